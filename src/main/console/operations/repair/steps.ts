/** The steps and conditions from which engines build their repairs. */
import { remedy, t, type Translations } from '#core/base'
import { LISTED_WRITES_MAX, type FoundWrites } from '#contract/lost-writes'
import { formatBytes } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import { CHECK_COMMANDS, commandFailure } from '../command-failure'
import type { Effect } from '../effects'
import { SAVED_WRITES_KEY } from '../progress'
import { stopAndStart } from '../restart/member-steps'
import { responds } from '../restart/readiness'
import { runStop, unitOf } from '../restart/transition'
import { factsOf } from '../member-facts'
import { OperationError, type Condition, type Context, type Step } from '../verb'
import type { Repair, Target } from './hook'
import { changeHost, fieldsOf, isDiskFull, PLAN_AGAIN, readHost, runOnHost } from './host'
import { asOwner, proven, toolsOf } from './shell'

export const HOST_TIMEOUT_MS = 20_000
const STOP_TIMEOUT_MS = 120_000
const SCRIPT_TIMEOUT_MS = 600_000
const LOG_BYTES_MAX = 16 * 1024 * 1024
const JOURNAL_BYTES_MAX = 4 * 1024 * 1024

const UNWRITABLE_HOME = `writable() { set -- "$(nearest "$1")"; [ -d "$1" ] && [ -w "$1" ]; }
case $saved in "$home"/*) ;; *) writable "$saved" || fail "$(id -un) may not create $saved." ;; esac
writable "$home" || echo "$home"`

/** It also finds out whether the repair can have its folder. */
export const provenCondition = <Control>(target: Target): Condition<Control> => ({
  code: 'directory-proven',
  text: t`${target.directory} on ${target.service.host} belongs to ${target.member.name}`,
  command: target.proof,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const lines = `home=$(${asOwner(target, `${proven(target)} >&2\n${UNWRITABLE_HOME}`)}) || exit
[ -z "$home" ] || as_user root install --version 2>/dev/null ||
  { echo "quorate: Create its folder first, as root: install -d -m 700 -o $owner $home" >&2; exit 1; }`
    await runOnHost(context, target, lines)
    return null
  },
})

/** No rollback starts it again: it may be a former primary. */
export function stopStep<Control>(target: Target): Step<Control> {
  const { member, service } = target
  // Between two crashes a unit has no process, but will have one again.
  const unit = unitOf(service)
  const restarts = unit === undefined ? ':' : `systemctl is-active ${shellQuote(unit)} | grep -x activating || :`
  const isDone = async (context: Context<Control>): Promise<boolean> =>
    (await readHost(context, target, `${proven(target)} >&2\nusers; ${restarts}`)).trim() === '' &&
    !responds((await context.observe()).moment, member.id)
  return {
    id: 'stop',
    memberId: member.id,
    host: service.host,
    title: t`Stop ${member.name}, if it is running`,
    command: service.stop,
    timeoutMs: STOP_TIMEOUT_MS,
    advice: CHECK_COMMANDS,
    changesTopology: true,
    ...(responds(target.cluster.moment, member.id) && { stopsMember: true }),
    isDone,
    async send(context) {
      const result = await runStop(context, member.id, service)
      if (result.exitCode !== 0 && !(await isDone(context)))
        throw new OperationError(commandFailure({ ...member, service }, result, service.stop))
    },
  }
}

/** For a target, it also removes the mark: the data is whole by now. */
export function startStep<Control>(
  repair: Repair | Target,
  isUp?: (context: Context<Control>) => Promise<boolean>,
): Step<Control> {
  const { cluster, member, service } = repair
  const own = { memberId: member.id, service, prefix: '', pausesWrites: false, afterStart: [] }
  const [, start] = stopAndStart<Control>(cluster, own, isUp)
  return {
    ...start,
    changesTopology: true,
    async send(context) {
      if ('directory' in repair) await readHost(context, repair, '! is_marked || unmark')
      await start.send?.(context)
    },
  }
}

export interface Script<Control>
  extends Pick<Step<Control>, 'id' | 'title'>, Partial<Omit<Step<Control>, 'id' | 'title'>> {
  /** It must be safe to repeat. */
  readonly script: string
  /** Lines that precede the script, and are in neither plan nor journal. */
  secrets?(this: void, context: Context<Control>): Promise<string> | string
}

export const hostStep = <Control>(target: Target, { script, secrets, ...step }: Script<Control>): Step<Control> => ({
  memberId: target.member.id,
  host: target.service.host,
  command: script,
  timeoutMs: SCRIPT_TIMEOUT_MS,
  advice: PLAN_AGAIN,
  send: async (context) => void (await changeHost(context, target, `${(await secrets?.(context)) ?? ''}\n${script}`)),
  ...step,
})

export const replacesData = ({ member, leader }: Repair): Effect[] =>
  leader ? [{ kind: 'replaces-data', memberId: member.id, leaderId: leader.id }] : []

export const copiesFromLeader = ({ leader }: Repair, locksTables?: true): Effect[] =>
  leader ? [{ kind: 'copies-from', memberId: leader.id, ...(locksTables && { locksTables }) }] : []

export const takesSpace = ({ member, directory }: Target, bytes: number, path = directory): Effect => ({
  kind: 'takes-space',
  memberId: member.id,
  path,
  bytes,
})

/** The warning of a plan whose checks and scripts log in at the leader. */
export const sendsPassword = ({ service: { host, deployment } }: Repair, user: string): Translations =>
  deployment
    ? t`The password for ${user} will be sent to a temporary container, to log in to the leader from there. It has already been sent to check this plan.`
    : t`The password for ${user} will be sent to ${host} over SSH, to log in to the leader from there. It has already been sent to check this plan.`

/** "3 transactions". */
export function amountOf({ count, unit, isLowerBound }: FoundWrites): Translations {
  if (count === null) return t`an unknown number of writes`
  if (unit === 'bytes' && isLowerBound) return t`at least ${formatBytes(count)} of writes`
  if (unit === 'bytes') return t`${formatBytes(count)} of writes`
  return t`${count} transaction${count === 1 ? '' : 's'}`
}

/** Each with the words that run a program on it. One that only the server has named is read as the data's owner. */
const logsOf = (target: Target) =>
  factsOf(target).logFiles.map(({ value, source }) => ({
    name: value.replace(/.*\//, ''),
    file: shellQuote(value),
    reader: source === 'user' ? `as_reader ${shellQuote(value)}` : 'as_user "$owner"',
  }))

/** A log that cannot be read stops no repair; its copy then holds the reason. */
function copyLogs(target: Target, saved: string, spareBytes: number): string {
  const [logFiles, { unit }] = [logsOf(target), target.service]
  const share = Math.max(0, Math.floor(spareBytes / (logFiles.length + 1)))
  const into = (name: string, bytesMax = LOG_BYTES_MAX): string =>
    `2>&1 | tail -c ${Math.min(share, bytesMax)} | as_user "$owner" sh -c 'umask 077; mkdir -p "$1" && cat >"$1/$2"' sh ${shellQuote(`${saved}/logs`)} ${shellQuote(name)}`
  const journal = `journalctl --no-pager -o short-iso-precise -n 20000 -u ${shellQuote(unit ?? '')}`
  return [
    ...logFiles.map(
      ({ name, file, reader }, i) => `${reader} tail -c ${LOG_BYTES_MAX} ${file} ${into(`${i + 1}-${name}`)}`,
    ),
    ...(unit === undefined
      ? []
      : [`{ as_user root ${journal} || ${journal}; } ${into('journal.log', JOURNAL_BYTES_MAX)}`]),
    ':',
  ].join('\n')
}

export interface SaveSize {
  readonly path: string
  readonly bytes: number
  /** It is on the volume of the data. */
  readonly sharesVolume: boolean
}

/** For an `inspect`. `script` prints the bytes of each thing that the engine saves, one a line. The logs are added. */
export async function measureSave(
  context: Pick<Context<unknown>, 'shell'>,
  target: Target,
  script: string,
): Promise<SaveSize> {
  const { unit } = target.service
  const own = `echo "path=$saved"
[ "$(stat -c %d "$(nearest "$saved")")" != "$(stat -c %d "$(nearest "$dir")")" ] || echo shares=yes
( :\n${script}\n) | awk '{ sum += $1 } END { printf "bytes=%.0f\\n", sum }'`
  const logs = logsOf(target).map(({ file, reader }) => `echo "log=$(${reader} stat -Lc %s ${file})"`)
  const output = await runOnHost(context, target, [...logs, asOwner(target, own)].join('\n'))
  const { path = '', bytes, shares } = fieldsOf(output)
  const logBytes = Array.from(output.matchAll(/^log=(\d+)$/gm), ([, size]) => Math.min(Number(size), LOG_BYTES_MAX))
  return {
    path,
    bytes: logBytes.reduce((sum, each) => sum + each, Number(bytes) + (unit === undefined ? 0 : JOURNAL_BYTES_MAX)),
    sharesVolume: shares !== undefined,
  }
}

/** Removes what an unfinished save has added. Its originals are untouched, and what an earlier save has kept stays. */
const DROP_UNFINISHED = `if [ -e "$work/before-save" ]; then
  find "$saved" -type f | grep -vxFf "$work/before-save" | xargs -rd '\\n' rm -f --; rm "$work/before-save"
fi`

/** A save that is killed cannot clean up, so a detached process does, once the lock is free. */
const guardedSave = (target: Target, script: string): string => `mkdir -p "$saved"; ${DROP_UNFINISHED}
find "$saved" -type f >"$work/listing"; mv "$work/listing" "$work/before-save"
saved=$saved work=$work setsid -f flock "$home" sh -c ${shellQuote(`${toolsOf(target)}\n${DROP_UNFINISHED}`.trim())} 9<&- </dev/null >/dev/null 2>&1
( :\n${script}\n) &
trap ${shellQuote(DROP_UNFINISHED)} EXIT; watched "$saved"
chmod -R go= "$saved"; sync -f "$saved"; rm "$work/before-save"`

export interface Saving<Control> extends Pick<Script<Control>, 'script' | 'secrets' | 'command'> {
  /** From `measureSave`. */
  readonly size?: SaveSize | undefined
  /** Asked once the script has written to "$saved", with its output. */
  found(this: void, context: Context<Control>, output: string): Promise<FoundWrites> | FoundWrites
}

export function saveStep<Control>(target: Target, { found, size, ...saving }: Saving<Control>): Step<Control> {
  const [{ name }, { host }] = [target.member, target.service]
  return hostStep(target, {
    ...saving,
    id: 'save-lost-writes',
    title: t`Save ${name}’s lost writes and logs`,
    effects: size ? [takesSpace(target, size.bytes, size.path)] : [],
    async send(context) {
      const script = `${(await saving.secrets?.(context)) ?? ''}
${guardedSave(target, saving.script)}
[ -n "$(users)" ] || touch "$work/saved-at"
printf '\\nsaved=%s\\nspare=%s\\n' "$saved" "$(spare "$saved")"`
      const output = await changeHost(context, target, script).catch((error: unknown) => {
        if (!(error instanceof OperationError) || !isDiskFull(error.message)) throw error
        const advice = t`The member’s data is untouched. Free some space, or plan again and use ${remedy.flag('--save-to', 'DIRECTORY')} to choose another volume.`
        throw new OperationError({ ...error.explanation, advice })
      })
      const { saved: path = '', spare } = fieldsOf(output)
      await runOnHost(context, target, copyLogs(target, path, Number(spare)))
      const writes = await found(context, output)
      if (writes.state !== 'on-disk' && writes.state !== 'saved') return
      const saved = { path, ...writes, ...(writes.state === 'on-disk' && { state: 'saved', path }) }
      context.remember(
        SAVED_WRITES_KEY,
        JSON.stringify({ ...saved, listed: saved.listed?.slice(0, LISTED_WRITES_MAX) }),
      )
      const amount = amountOf(writes)
      context.report(t`Saved ${amount} that existed only on ${name} to ${String(saved.path)} on ${host}.`)
    },
  })
}
