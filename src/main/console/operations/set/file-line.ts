/** Changes one line of a configuration file on a member's host, and nothing else. */
import { mountOf } from '#contract/deployment'
import type { ControlledService } from '#contract/operation-settings'
import { asTranslations, remedy, t, type Translations } from '#core/base'
import { missingPermission, PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { commandFailure } from '../command-failure'
import { ATTACH_PROJECT, isContained } from '../repair/host'
import { repairOf } from '../repair/request'
import { piped } from '../repair/shell'
import { HOST_TIMEOUT_MS } from '../repair/steps'
import { OperationError, type ClusterSnapshot, type Condition, type Context } from '../verb'

export interface OnHost {
  readonly id: string
  readonly name: string
  readonly service: ControlledService
}

/** Throws an OperationError if the member's files are out of reach. */
export function hostWithFiles(cluster: ClusterSnapshot, id: string): OnHost {
  const repair = repairOf(cluster, { member: id, waive: [] })
  if ('code' in repair) throw new OperationError(repair)
  const { member, service } = repair
  if (!isContained(repair)) return { ...member, service }
  throw new OperationError({
    message: t`${member.name} runs in a container, whose files Quorate does not touch.`,
    advice: ATTACH_PROJECT,
  })
}

export const notOnHost = ({ name, service: { host } }: OnHost): OperationError =>
  new OperationError({
    message: t`${name} does not seem to run on ${host}, so the files there may be another server’s.`,
    advice: t`Correct the member’s host and files ${remedy.with('cluster service')}`,
  })

export interface LineEdit {
  readonly file: string
  /** An extended regular expression without character classes. It sees each line in lower case. */
  readonly pattern: string
  /** Replaces the last line that matches, or is appended. Null removes that line. */
  readonly line: string | null
  /** Is appended before the line, and removed with it. */
  readonly header?: string
  /** The file is Quorate's: it is created for everybody to read, and removed with its last line. */
  readonly isOwnFile?: boolean
}

const REPLACE = `{ lines[NR] = $0 } tolower($0) ~ ENVIRON["pattern"] { last = NR }
END {
  line = ENVIRON["line"]; header = ENVIRON["header"]
  for (i = 1; i <= NR; i++)
    if (i == last) { if (line != "") print line }
    else if (i != last - 1 || line != "" || header == "" || lines[i] != header) print lines[i]
  if (!last && line != "") print (header == "" ? "" : header "\\n") line
}`

/**
 * It writes in place, which keeps the mode, owner, links and mounts. The file is valid throughout: blank lines first
 * claim the space, and one write replaces the content. A file that the server renames over it meanwhile is left alone.
 */
const EDIT = `set -e; trap '' HUP INT TERM PIPE; export LC_ALL=C pattern line header
blank() { [ "$1" -le 0 ] || head -c "$1" /dev/zero | tr '\\0' '\\n'; }
if [ ! -e "$file" ]; then
  [ -n "$line" ] || exit 0
  [ -n "$own" ] || { echo "$file does not exist." >&2; exit 1; }
  : >"$file"; chmod 644 "$file"
fi
exec 3<>"$file"; held=/proc/self/fd/3
old=$(cat $held && echo .); old=\${old%.}
new=$(printf %s "$old" | awk ${shellQuote(REPLACE)} && echo .); new=\${new%.}
[ -n "$new" ] || [ -z "$own" ] || exec rm "$file"
[ "$new" != "$old" ] || exit 0
blank $((\${#new} - \${#old})) >>$held
{ printf %s "$new"; blank $((\${#old} - \${#new})); } | dd of=$held obs=16M conv=notrunc,fsync 2>/dev/null
dd if=/dev/null of=$held bs=1 seek=\${#new} conv=fsync 2>/dev/null`

/** As the SSH user if it may write the file, or else as the file's owner. */
const asWriter = (file: string): string => `cd /\n${PRIVILEGES}
file=${shellQuote(file)}; if [ -w "$file" ]; then writer=; else writer=$(owner_of "$file"); fi`

export function editScript({ file, pattern, line, header = '', isOwnFile }: LineEdit): string {
  const variables = Object.entries({ file, pattern, line: line ?? '', header, own: isOwnFile ? 'yes' : '' })
  const script = `${variables.map(([name, value]) => `${name}=${shellQuote(value)}`).join('; ')}\n${EDIT}`
  return `${asWriter(file)}\n${piped(script, 'as_user "$writer"')}`
}

/** Returns the output. Throws an OperationError if the script fails. */
export async function runOn(context: Pick<Context<unknown>, 'shell'>, member: OnHost, script: string): Promise<string> {
  const result = await context.shell(member.id, script)
  if (result.exitCode === 0) return result.output
  const [{ name, service }, grant] = [member, missingPermission(result.output)]
  const reason =
    grant === null
      ? commandFailure(member, result)
      : {
          message: t`On ${service.host}, the SSH user is not allowed to access ${name}’s files.`,
          advice: asTranslations(grant),
        }
  throw new OperationError(reason, { hadNoEffect: true })
}

/** It may be repeated. */
export async function editLine(
  context: Pick<Context<unknown>, 'shell'>,
  member: OnHost,
  edit: LineEdit,
): Promise<void> {
  await runOn(context, member, editScript(edit))
}

export function writableCondition<Control>(member: OnHost, file: string): Condition<Control> {
  const command = 'q_visible "$file"; as_user "$writer" test -w "$q_path"'
  return {
    code: 'file-writable',
    text: t`${file} on ${member.service.host} can be changed`,
    command: `test -w ${shellQuote(file)}`,
    timeoutMs: HOST_TIMEOUT_MS,
    check: (context) =>
      runOn(context, member, `${asWriter(file)}\n${command} || { echo "$q_path is not writable."; exit 1; }`).then(
        () => null,
        (error: unknown) => {
          if (error instanceof OperationError) return error.explanation
          throw error
        },
      ),
  }
}

/** Null on a host, and for a file that outlasts its container and belongs to no other. */
export function whyNotOwnFile({ name, service: { deployment } }: OnHost, file: string): Translations | null {
  if (deployment === undefined || mountOf(deployment, file)?.kind === 'own') return null
  return t`${file} on ${name} is read-only, shared with another container, or outside any volume.`
}
