/** Finds the permissions that the SSH user lacks for a member, and writes the commands that grant them. */
import { posix } from 'node:path'
import { dataDirectoryOf, isControlled } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import { factsOf } from '../hosts/detection/probe'
import type { HostedMember } from '../hosts/member-hosts'
import type { Permissions, Reading, Step } from './session'

const JOURNAL_GROUP = 'systemd-journal'
const SUDOERS_FILE = '/etc/sudoers.d/quorate'
/** A host's output must not add a command or a wildcard to a line of sudoers. */
const PLAIN_WORD = /^[\w@./-]+$/

/**
 * Prints `lacks WHAT` for each permission that is missing. Needs $owner, $unit, $directory, $program, and the logs in
 * "$@".
 */
const SCRIPT = String.raw`exec 2>/dev/null
echo "login $(id -un)"
echo "program $(command -v "$program")"
echo "readers $(command -v readlink) $(command -v ls)"
[ "$(id -u)" != 0 ] || exit 0
as_user "$owner" true || echo 'lacks owner'
as_user "$owner" readlink /proc/self >/dev/null || echo 'lacks names'
for log; do as_reader "$log" head -c 0 "$log" || printf 'unread %s\n' "$log"; done
if [ -n "$unit" ]; then
  id -Gn | grep -qwE 'adm|wheel|${JOURNAL_GROUP}' || may_sudo root journalctl || echo 'lacks journal'
  ! systemctl show -p PrivateUsers -p AmbientCapabilities -- "$unit" | grep -qE '=(yes|cap_)' ||
    may_sudo root readlink || echo 'lacks readers'
fi
[ -z "$directory" ] || [ -d "$directory" ] || [ "$(owner_of "$directory")" = "$owner" ] || may_sudo root install ||
  echo 'lacks directory'`

const createDirectory = (quotedPath: string, owner: string): string =>
  `[ -e ${quotedPath} ] || install -d -m 700 -o ${owner} ${quotedPath}`

const allow = (line: string): string => `allow ${shellQuote(line)}`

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
  const logFiles = service.logFiles ?? []
  const script = [...assignments, ['set --', ...logFiles.map(shellQuote)].join(' '), SCRIPT].join('\n')
  const read = await hosts.members.read(service, script, { signal })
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
  const rootReaders = lacks('readers') ? line('root', readers) : []
  const isInData = (file: string): boolean => file.startsWith(posix.join(dataDirectoryOf(service) ?? '.', '/'))
  const sharing = logFiles
    .filter((file) => facts('unread').includes(file) && !isInData(file))
    .map((file) => `share ${login} ${owner} ${shellQuote(file)} ${shellQuote(dataDirectoryOf(service) ?? '')}`)
  return {
    login,
    readingCommands: [...[...(lacks('names') ? line(owner, readers) : []), ...rootReaders].map(allow), ...sharing],
    // For a server that runs as root, this line would grant the whole host.
    asOwner: lacks('owner') && owner !== 'root' ? line(owner, [['ALL']]) : [],
    sudoers: [...rootReaders, ...(control === null ? [] : line('root', commands))],
    groups: lacks('journal') ? [JOURNAL_GROUP] : [],
    directoryCommand: lacks('directory')
      ? createDirectory(shellQuote(directory), owner)
      : hiddenUnit
        ? createBesideUnit(hiddenUnit, owner)
        : null,
  }
}

/**
 * `allow LINE` adds a line once, and only if sudo can parse it. sudo-rs before 0.2.11 checks no standard input.
 *
 * `share LOGIN OWNER LOG DATA` lets a user read a log: through a group for logs, or else through ACLs. The owner sets
 * those, so that a symbolic link leads to nothing of root's. Nobody else may gain access, so there is no ACL:
 * - on or in a data directory, whose mode PostgreSQL checks and passes on to its files;
 * - where a mask limits other entries, since setfacl would widen it;
 * - by default for new files, unless all files there are private. A default ACL replaces the umask, so it has to deny
 *   the group and others everything.
 */
export const HOST_FUNCTIONS = String.raw`allow() {
  draft=$(mktemp)
  printf '%s\n' "$1" >"$draft"
  visudo -cqf "$draft" || { rm -f "$draft"; echo "sudo does not accept: $1" >&2; exit 1; }
  rm -f "$draft"
  grep -qsxF -- "$1" ${SUDOERS_FILE} || (umask 337; printf '\n%s\n' "$1" >>${SUDOERS_FILE})
}
acl_of() { getfacl -cp -- "$@" | grep -v "^\(default:\)\{0,1\}user:$reader:"; }
may_change() {
  [ "$(stat -Lc %U -- "$1")" = "$owner" ] && [ ! -e "$1/PG_VERSION" ] && ! acl_of "$1" | grep -q '#effective'
}
may_share() {
  command -v setfacl >/dev/null && [ -n "$data" ] && may_change "$log" || return
  case $log in "$(realpath -m -- "$data")"/*) return 1 ;; esac
  above=$log
  while above=$(dirname -- "$above"); [ "$above" != / ]; do
    runuser -u "$reader" -- test -x "$above" || may_change "$above" || return
  done
}
has_only_private_files() {
  [ -z "$(find "$1" -mindepth 1 -maxdepth 1 -type d)" ] &&
    ! { getfacl -dcp -- "$1"; find "$1" -mindepth 1 -maxdepth 1 -type f -exec getfacl -cp -- {} +; } |
      grep -qv "^user::\|^user:$reader:\|^mask:\|:---$\|^$"
}
add_acl() { runuser -u "$owner" -- setfacl -m "$1" -- "$2"; }
share() {
  case $(stat -Lc '%G %A' -- "$3") in
    'adm '????r*) usermod -aG adm "$1"; echo "$1 has joined adm. Restart Quorate to use that." >&2; return ;;
  esac
  reader=$1 owner=$2 log=$(realpath -m -- "$3") data=$4
  folder=$(dirname -- "$log")
  instead="Have the server write its logs outside the data directory, for the group adm with mode 0640, and add $1 to adm."
  may_share && add_acl "u:$1:r" "$log" || { echo "$1 cannot be given $3 alone. $instead" >&2; return; }
  above=$log
  while above=$(dirname -- "$above"); [ "$above" != / ]; do
    runuser -u "$1" -- test -x "$above" || add_acl "u:$1:x" "$above"
  done
  ! may_change "$folder" || add_acl "u:$1:rx" "$folder"
  if may_change "$folder" && has_only_private_files "$folder"; then
    add_acl "d:u::rwx,d:u:$1:r,d:g::-,d:o::-" "$folder"
    echo "$1 can read $3, and new files beside it, which no other user but $2 can read." >&2
  else
    echo "$1 can read $3 until it is rotated. $instead" >&2
  fi
}`

/** Returns shell commands for root, each of which can be repeated. Pure. */
export function permissionCommands(permissions: Permissions, operates: boolean, grantsRoot = false): string[] {
  const { login, asOwner, sudoers, groups, directoryCommand, readingCommands } = permissions
  const forRepairs = asOwner.map((line) => `${allow(line)} # for repairs: any command as that user, who owns all data`)
  return [
    ...new Set([...(operates && grantsRoot ? forRepairs : readingCommands), ...(operates ? sudoers.map(allow) : [])]),
    ...groups.map((group) => `usermod -aG ${group} ${login} # applies once Quorate has been restarted`),
    ...(operates && directoryCommand !== null ? [directoryCommand] : []),
  ]
}

/** Leaves out the problems that only more than the user has wished for would solve. Pure. */
export function withinWishes(reading: Reading, operates: boolean): Reading {
  const { permissions, problems } = reading
  return permissions === null || permissionCommands(permissions, operates).length > 0
    ? reading
    : { ...reading, problems: problems.filter(({ code }) => code !== 'no-permission') }
}
