/** Finds the permissions that the SSH user lacks for a member, and writes the commands that grant them. */
import { dataDirectoryOf, isControlled } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import { factsOf } from '../hosts/detection/probe'
import type { HostedMember } from '../hosts/member-hosts'
import type { Permissions, Step } from './session'

const JOURNAL_GROUP = 'systemd-journal'
const SUDOERS_FILE = '/etc/sudoers.d/quorate'
/** A host's output must not add a command or a wildcard to a line of sudoers. */
const PLAIN_WORD = /^[\w@./-]+$/

/** Prints `lacks WHAT` for each permission that is missing. Needs $owner, $unit, $directory and $program. */
const SCRIPT = String.raw`exec 2>/dev/null
echo "login $(id -un)"
echo "program $(command -v "$program")"
echo "readers $(command -v readlink) $(command -v ls)"
[ "$(id -u)" != 0 ] || exit 0
as_user "$owner" true || echo 'lacks owner'
if [ -n "$unit" ]; then
  id -Gn | grep -qwE 'adm|wheel|${JOURNAL_GROUP}' || may_sudo root journalctl || echo 'lacks journal'
  ! systemctl show -p PrivateUsers -p AmbientCapabilities -- "$unit" | grep -qE '=(yes|cap_)' ||
    may_sudo root readlink || echo 'lacks readers'
fi
[ -z "$directory" ] || [ -d "$directory" ] || [ "$(owner_of "$directory")" = "$owner" ] || may_sudo root install ||
  echo 'lacks directory'`

const createDirectory = (quotedPath: string, owner: string): string =>
  `[ -e ${quotedPath} ] || install -d -m 700 -o ${owner} ${quotedPath}`

/** Root can see the data directory that is still hidden from the SSH user. */
const createBesideUnit = (unit: string, owner: string): string =>
  `if data=$(readlink "/proc/$(systemctl show -p MainPID --value -- ${shellQuote(unit)})/cwd") && ` +
  `[ "$(stat -c %U "$data")" = ${owner} ]; then ${createDirectory('"$data.quorate"', owner)}; fi`

/** Null if the host does not tell. `isDenied`: detection has reported a missing permission. */
export async function missingPermissions(
  { hosts, engines, signal }: Step,
  member: HostedMember,
  isDenied: boolean,
): Promise<Permissions | null> {
  const { service } = member
  const examined = isDenied ? await hosts.processes.examine(member, { signal }) : null
  const { finding, layout } = examined?.ok ? examined.value : {}
  const owner = service.runAs ?? (finding?.kind === 'hidden' ? finding.process?.user : undefined)
  if (owner === undefined) return null
  const control = isControlled(service) || layout?.control?.user !== 'root' ? null : layout.control
  const isRepairable = (await engines.engineOf(member.clusterId)?.loadOperations?.())?.OPERATIONS.repairHook
  const data = isRepairable && dataDirectoryOf(service)
  const directory = data ? `${data}.quorate` : ''
  const variables = { owner, directory, unit: service.unit ?? '', program: control?.words('')[0] ?? '' }
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${shellQuote(value)}`)
  const read = await hosts.members.read(service, [...assignments, SCRIPT].join('\n'), { signal })
  const facts = factsOf(read.ok ? read.value.output : '')
  const [login = ''] = facts('login')
  if (!PLAIN_WORD.test(login) || !PLAIN_WORD.test(owner)) return null
  const lacks = (what: string): boolean => facts('lacks').includes(what)
  const line = (user: string, commands: readonly (readonly string[])[]): string[] =>
    commands.flat().every((word) => PLAIN_WORD.test(word))
      ? [`${login} ALL=(${user}) NOPASSWD: ${commands.map((words) => words.join(' ')).join(', ')}`]
      : []
  const readers = (facts('readers')[0] ?? '').split(' ').map((program) => [program])
  const commands = ['stop', 'start'].map((action) => control?.words(action).with(0, facts('program')[0] ?? '') ?? [])
  const worksInData = examined?.ok && examined.value.sought.signature.layout?.worksInData
  const hiddenUnit = isRepairable && !data && worksInData ? service.unit : undefined
  return {
    login,
    sudoers: [
      // For a server that runs as root, this line would grant everything.
      ...(lacks('owner') && owner !== 'root' ? line(owner, [['ALL']]) : []),
      ...(lacks('readers') ? line('root', readers) : []),
      ...(control === null ? [] : line('root', commands)),
    ],
    groups: lacks('journal') ? [JOURNAL_GROUP] : [],
    directoryCommand: lacks('directory')
      ? createDirectory(shellQuote(directory), owner)
      : hiddenUnit
        ? createBesideUnit(hiddenUnit, owner)
        : null,
  }
}

/** `allow LINE` adds a line once, and only if sudo can parse it. */
export const ALLOW_FUNCTION = String.raw`allow() {
  printf '%s\n' "$1" | visudo -cqf -
  grep -qsxF -- "$1" ${SUDOERS_FILE} || (umask 337; printf '\n%s\n' "$1" >>${SUDOERS_FILE})
}`

/** Returns shell commands for root, each of which can be repeated. Pure. */
export function permissionCommands(
  { login, sudoers, groups, directoryCommand }: Permissions,
  repairs: boolean,
): string[] {
  return [
    ...sudoers.map((line) => `allow ${shellQuote(line)}`),
    ...groups.map((group) => `usermod -aG ${group} ${login} # applies once Quorate has been restarted`),
    ...(repairs && directoryCommand !== null ? [directoryCommand] : []),
  ]
}
