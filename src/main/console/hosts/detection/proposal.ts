/** Turns a member's process into the service to approve, and names the permissions that the SSH user lacks. */
import type { ServiceProposal } from '#contract/hosts'
import { isControlled, LOG_FILES_MAX, type ReportedFiles, type Service } from '#contract/operation-settings'
import { fail, t, type Failure, type Text } from '#core/base'
import { missingLogPermission, shellQuote } from '#main/ssh/shell'
import type { MemberHosts } from '../member-hosts'
import { isNamedLikeLog, needsApproval, ownedFiles } from '../places/current-logs'
import type { Layout } from './layout'
import type { HostProcess } from './probe'
import type { Examined } from './processes'

type Proposed = Pick<ServiceProposal, 'service' | 'problems'>

interface Known {
  readonly reported?: ReportedFiles | undefined
  /** Repairs of the engine run its programs, so their directory matters. */
  readonly runsPrograms?: boolean
}

const JOURNAL_GROUP = 'systemd-journal'

const commandOf = (words: readonly string[]): string =>
  words.map((word) => (/^[\w@./-]+$/.test(word) ? word : shellQuote(word))).join(' ')

const sudoersHint = (login: string, user: string, commands: string): Text =>
  t`Add to sudoers: ${login} ALL=(${user}) NOPASSWD: ${commands}`

/** A unit that gives its process capabilities or a user namespace hides its files even from its own user. */
const openFilesHint = (login: string, process: HostProcess | null): Text =>
  sudoersHint(
    login,
    process === null || process.facts('confined').length > 0 ? 'root' : process.user,
    '/usr/bin/readlink, /usr/bin/ls',
  )

function withoutProcess(service: Service, { finding, probe, sought: { endpoint } }: Examined): Proposed {
  const { host } = service
  const keep = ({ error }: { error: Failure }): Proposed => ({ service, problems: [error] })
  const refuse = ({ error }: { error: Failure }): Proposed => ({ service: null, problems: [error] })
  switch (finding.kind) {
    case 'other-host':
      return refuse(
        fail('other-host', t`${endpoint} is not an address of ${host}.`, t`Specify the host that runs the member.`),
      )
    case 'other-program':
      return refuse(
        fail(
          'other-program',
          t`On ${host}, no visible process of this engine is listening on ${endpoint}.`,
          t`If a pooler or a proxy is listening on that port, enter the member’s host and files manually.`,
        ),
      )
    case 'hidden':
      return keep(
        fail(
          'no-permission',
          t`The SSH user cannot see which process is listening on ${endpoint}.`,
          openFilesHint(probe.facts('login')[0] ?? '', finding.process),
        ),
      )
    case 'absent':
      return keep(
        fail(
          'not-running',
          t`On ${host}, nothing is listening on ${endpoint}.`,
          t`Check the port. If it is correct, specify the member’s systemd unit, container or log file manually.`,
        ),
      )
    default:
      return keep(
        fail('unsupported', t`Automatic detection requires a Linux host and a member that listens on a TCP port.`),
      )
  }
}

/** Prints `may` if sudo permits both commands, and a line for each log. Nothing is stopped or started. */
function permissionScript({ logFiles = [] }: Service, control: Layout['control']): string {
  const permits = (action: string): string =>
    commandOf(['may_sudo', control?.user ?? '', ...(control?.words(action) ?? [])])
  return [
    control ? `${permits('stop')} && ${permits('start')} && echo may` : '',
    control ? `echo "program $(command -v ${control.words('')[0] ?? ''})"` : '',
    'command -v journalctl >/dev/null && ! as_user root journalctl --version >/dev/null 2>&1 && echo no-journal',
    ...logFiles.map(shellQuote).map((file, at) => `echo "log ${at} $(as_reader ${file} head -c 0 ${file} 2>&1)"`),
  ].join('\n')
}

/** Those that the server names. One with an unusual name must belong to the owner of the data. */
async function namedLogs(
  hosts: Pick<MemberHosts, 'read'>,
  service: Service,
  { logFiles = [] }: ReportedFiles,
): Promise<string[]> {
  const run = async (script: string): Promise<string> => {
    const read = await hosts.read(service, script)
    return read.ok ? read.value.output : ''
  }
  return [...logFiles.filter(isNamedLikeLog), ...(await ownedFiles(run, service, logFiles.filter(needsApproval)))]
}

/** The commands that `before` has stay, and so does whatever was not detected. */
export async function propose(
  hosts: Pick<MemberHosts, 'read'>,
  before: Service,
  examined: Examined,
  { reported = {}, runsPrograms = true }: Known = {},
): Promise<Proposed> {
  const { probe, layout, finding } = examined
  // What was saved while the member ran is better evidence than its remains.
  const isKnown = (before.unit ?? before.container ?? before.logFiles) !== undefined
  if (layout === null || (finding.kind !== 'found' && isKnown)) return withoutProcess(before, examined)
  const { dataDir, binDir, ...fields } = layout.fields
  const isOnHost = finding.kind === 'found' && finding.main.facts('contained').length === 0
  const current = isOnHost ? await namedLogs(hosts, { ...before, ...layout.fields }, reported) : []
  const logFiles = [...new Set([...(fields.logFiles ?? []), ...current, ...(before.logFiles ?? [])])].slice(
    0,
    LOG_FILES_MAX,
  )
  let service: Service = {
    ...before,
    ...fields,
    ...(runsPrograms && binDir && { binDir }),
    ...(dataDir && (before.pgdata === undefined ? { dataDir } : { pgdata: dataDir })),
    ...(finding.kind !== 'found' && before),
    ...(logFiles.length > 0 && { logFiles }),
  }
  const control = isControlled(before) ? null : layout.control
  const checked = await hosts.read(before, permissionScript(service, control))
  if (!checked.ok) return { service, problems: [checked.error] }
  const lines = checked.value.output.split('\n')
  const after = (start: string): string => lines.find((line) => line.startsWith(start))?.slice(start.length) ?? ''
  const [login = '', groups = ''] = [probe.facts('login')[0], probe.facts('groups')[0]]
  const isIn = (...names: string[]): boolean => groups.split(' ').some((each) => names.includes(each))
  const problems: { readonly error: Failure }[] = []
  if (control) {
    const isDirect = ['root', control.user].includes(login) || (service.container !== undefined && isIn('docker'))
    const sudo = isDirect ? [] : ['sudo', '-n', ...(control.user === 'root' ? [] : ['-u', control.user])]
    const command = (action: string): string => commandOf([...sudo, ...control.words(action)])
    const needed = ['stop', 'start'].map((action) => [after('program '), ...control.words(action).slice(1)].join(' '))
    if (isDirect || lines.includes('may')) service = { ...service, stop: command('stop'), start: command('start') }
    else
      problems.push(
        fail(
          'no-permission',
          t`The SSH user is not allowed to stop and start the member.`,
          sudoersHint(login, control.user, needed.join(', ')),
        ),
      )
  } else if (!isControlled(service))
    problems.push(
      fail(
        'no-commands',
        t`The member has no systemd unit or container.`,
        t`To enable restarts, enter the member’s stop and start commands manually.`,
      ),
    )
  if (finding.kind !== 'found')
    problems.push(
      fail(
        'not-running',
        t`The member is not running, so these settings were inferred from the host’s units, containers and files.`,
        t`Check the settings, and run detection again once the member is running.`,
      ),
    )
  else if (finding.main.facts('cwd').length === 0)
    problems.push(
      fail('no-permission', t`The SSH user cannot see the member’s open files.`, openFilesHint(login, finding.main)),
    )
  for (const [at, file] of logFiles.entries()) {
    const remedy = missingLogPermission(after(`log ${at} `))
    if (remedy !== null) problems.push(fail('no-permission', t`The SSH user cannot read ${file}.`, remedy))
  }
  if (service.unit && lines.includes('no-journal') && !isIn('adm', JOURNAL_GROUP, 'wheel'))
    problems.push(
      fail('no-permission', t`The SSH user cannot read the journal.`, t`Add ${login} to the group ${JOURNAL_GROUP}.`),
    )
  return { service, problems: problems.map(({ error }) => error) }
}
