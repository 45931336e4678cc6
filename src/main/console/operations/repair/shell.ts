/** The frame of every script of a repair. It runs as the owner of the data. Pure. */
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { MEMBER_RUNS } from '../../hosts/places/place'
import { agreementScript, factsOf } from '../member-facts'
import { BUSYBOX_FUNCTIONS, NEEDS_GNU } from './busybox'
import type { Target } from './hook'
import { SPACE } from './space'

/** `has_address HOST` succeeds if a name or address is one of this host's. */
export const HAS_ADDRESS = String.raw`has_address() {
  case $1 in localhost | 127.* | ::1) return 0 ;; esac
  q_own=$({ hostname -I; ip -o addr | awk '{ sub("/.*", "", $4); print $4 }'; } 2>/dev/null | tr ' ' '\n' | grep .)
  { echo "$1"; getent ahosts "$1" | cut -d' ' -f1; } | grep -qxF -e "$q_own" -e 127.0.1.1
}`

/** In the environment of a script that only reads. */
export const READER_MARK = 'QUORATE_ONLY_READS=1'

/**
 * `users` prints the processes that work in "$dir", write to a file there, or lock one. A server that has changed its
 * user hides its files even from that user, but not its locks or its PID file. Quorate's own readers do not count,
 * such as a `postgres -C` of the count of lost writes, nor does a process that has exited meanwhile.
 */
const USERS = String.raw`users() (
  set +e
  {
    find /proc/[0-9]*/cwd /proc/[0-9]*/fd -maxdepth 1 -type l -perm -200 -printf '%p %l/\n' | grep -F " $dir/" | cut -d/ -f3
    d=$(stat -c %d "$dir") && d=$(printf %02x:%02x $((d >> 8 & 4095)) $((d & 255 | d >> 12 & 1048320))) &&
      find "$dir" -xdev -maxdepth 3 -type f -printf " $d:%i \n" | grep -Ff - /proc/locks | awk '{ print $(NF - 3) }'
    for p in $(head -qn 1 "$dir"/*.pid); do
      [ -e "/proc/$p/cwd" ] || ! grep -q '^VmSize' "/proc/$p/status" || ! kill -0 "$p" || echo "$p"
    done
  } | sort -u | while read -r p; do
    [ "$p" -gt 0 ] || { echo 'a file lock'; continue; }
    c=$(cat "/proc/$p/comm") || continue
    case $c in sh | bash | dash | zsh | fish | less | tail | find) continue ;; esac
    grep -aqF ${READER_MARK} "/proc/$p/environ" || ! grep -q '^VmSize' "/proc/$p"/task/*/status || echo "$c ($p)"
  done
) 2>/dev/null
unused() {
  [ "$(find /proc/self/cwd -printf x)" = x ] || fail 'Without /proc and GNU find, no running server can be ruled out.'
  q_users=$(users | head -n 3 | paste -sd,)
  [ -z "$q_users" ] || fail "$dir is in use by $q_users."
}`

/**
 * The mark says that the data is incomplete, and whose it is. A prelude may define `bar` and `unbar`, which keep the
 * host from starting a marked member. `unchanged` fails if a server has run since the lost writes were saved.
 * `is_mount_point` holds wherever files cannot be renamed into "$home". `entries DIRECTORY ACTION…` is `find` for the
 * data in a directory.
 */
const FUNCTIONS = String.raw`${HAS_ADDRESS}
${USERS}
${SPACE}
bar() { :; }; unbar() { :; }
is_marked() { [ "$(cat "$home/replacing" 2>/dev/null)" = "$identity" ]; }
mark() { is_marked || { printf '%s\n' "$identity" >"$home/replacing" && sync "$home/replacing" "$home"; } && bar; }
unmark() { unbar && rm -f "$home/replacing" && sync "$home"; }
unchanged() {
  is_marked || [ ! -e "$work/saved-at" ] ||
    [ -z "$(find "$dir" -name '.quorate-*' -prune -o -type f -newer "$work/saved-at" -print -quit)" ] ||
    fail "$dir has changed since its lost writes were saved."
}
mounts() { awk '{ gsub(/\\040/, " ", $5); print " " $5 }' /proc/self/mountinfo; }
is_mount_point() {
  mounts | grep -qxF -e " $dir" -e " $home" || [ "$(stat -c %d "$(nearest "$dir")")" != "$(stat -c %d "$(nearest "$home")")" ]
}
entries() { q_in=$1; shift; find "$q_in" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.quorate-*' "$@"; }`

/**
 * A temporary container has neither the member's address nor its processes. The volumes are the member's by
 * construction, and its daemon says whether it runs.
 */
const IN_CONTAINER = `
has_address() { :; }
[ -z "$${MEMBER_RUNS}" ] || users() { echo 'its container'; }`

/** Provides the tools that an image lacks, or fails. */
export function toolsOf({ service, suitsBusyBox }: Target): string {
  if (service.deployment === undefined) return ''
  return suitsBusyBox ? BUSYBOX_FUNCTIONS : NEEDS_GNU
}

/** Beside a data directory that is a whole volume, files would go with the temporary container. */
export function homeOf({ service: { deployment }, directory }: Target): string {
  const isWhole = deployment?.mounts.some(({ path }) => path === directory.replace(/\/+$/, ''))
  return deployment && isWhole ? shellQuote(`${deployment.repairVolume.path}/repairs`) : '$dir.quorate'
}

/** Defines the variables and functions of a script. */
export function header(target: Target): string {
  const { cluster, member, service, directory, stamp, prelude = '' } = target
  const { saveTo } = target.request
  const endpoint = cluster.moment.expected.find(({ id }) => id === member.id)?.endpoint || member.name
  const claims = factsOf(target, { configured: target.configured }).dataDir
  const folder = `${member.name.replace(/[^\w.-]/g, '_')}-${stamp}`
  return `export LC_ALL=C; PATH=$PATH:/usr/sbin:/sbin; umask 077; aside=
fail() { printf '%s\\n' "quorate: $*" >&2; exit 1; }${toolsOf(target)}
dir=$(readlink -m -- ${shellQuote(directory)}); identity=${shellQuote(`${cluster.info.name} ${endpoint}`)}
case $dir in /?*) ;; *) fail 'The data directory cannot be resolved.' ;; esac${agreementScript(claims)}
home=${homeOf(target)}; work=$home/${shellQuote(stamp)}
saved=${saveTo === undefined ? '$work/lost-writes' : `$(readlink -m -- ${shellQuote(`${saveTo}/${folder}`)})`}
case $saved in "$dir"/* | "$home"/new-data/*) fail "Lost writes cannot be saved inside $dir." ;; esac
${FUNCTIONS}
${prelude}${service.deployment ? IN_CONTAINER : ''}`
}

/** Each change renews the mark as it ends, so a newer file is somebody else's work, or that of a change cut short. */
export const RENEW_MARK = 'touch -c "$home/replacing"'

export const proven = ({ proof }: Target): string => `if is_marked; then
  [ -z "$(find "$dir" -name '.quorate-*' -prune -o -type f -newer "$home/replacing" -print -quit)" ] ||
    fail "$dir has changed since a repair left it incomplete. If you have made it whole: rm $home/replacing. If no server has run on it: touch $home/replacing"
else :
${proof}
fi`

/** Sets "$owner" in the SSH user's shell. */
export const login = ({ service: { runAs }, directory }: Target): string =>
  `cd /\n${PRIVILEGES}\nowner=${runAs === undefined ? `$(owner_of ${shellQuote(directory)})` : shellQuote(runAs)}`

/** A script on standard input is in neither the process list nor the log of sudo. */
export const piped = (script: string, launcher: string): string =>
  `printf %s ${shellQuote(script)} | ${launcher} sh -c 'eval "$(cat)"'`

export const asOwner = (target: Target, script: string): string =>
  piped(`${header(target)}\n${script}`, 'as_user "$owner"')

/** Prints the directories that the owner may not create. "$home/absent" lists those that a rollback may remove. */
const MAKE_HOME = String.raw`missing() { [ -e "$1" ] || { missing "$(dirname "$1")"; printf '%s\n' "$1"; }; }
absent=$(missing "$dir")
{ (umask 022; mkdir -p "$(dirname "$home")") && mkdir "$home"; } 2>/dev/null || { missing "$home"; exit 0; }
[ -z "$absent" ] || printf '%s\n' "$absent" >"$home/absent"`

/** The owner of the data often may not write to its parent. Missing parents become the owner's too. */
export const makeHome = (target: Target): string =>
  `missing=$(${asOwner(target, `[ -d "$home" ] && exit\n${proven(target)} >&2\n${MAKE_HOME}`)}) || exit
printf '%s\\n' "$missing" | sed '$d' | while read -r parent; do as_user root install -d -m 755 -o "$owner" "$parent" || exit; done || exit
[ -z "$missing" ] || as_user root install -d -m 700 -o "$owner" "$(printf '%s\\n' "$missing" | tail -n 1)" || exit`

/** Prints "$home" if only root can remove it. */
const REMOVE_HOME = String.raw`rm -rf "$work"
[ -d "$home" ] && [ -z "$(ls -A "$home" | grep -vx absent)" ] || exit 0
absent=$(sort -r "$home/absent"); rm -f "$home/absent"; rmdir "$home" || echo "$home"
printf '%s\n' "$absent" | while read -r each; do rmdir "$each" || :; done`

/** Removes the run's folder, and then whatever is empty of the directories that were missing when it began. */
export const removeHome = (target: Target): string =>
  `home=$(${asOwner(target, `exec 2>/dev/null\n${REMOVE_HOME}`)}) || exit
[ -z "$home" ] || as_user root rmdir "$home" || :`

/** One change at a time, also among consoles. A job inherits the lock. */
export const locked = (target: Target, script: string): string =>
  `[ -O "$home" ] && [ ! -L "$home" ] || fail "$home is not a directory of $(id -un)."
exec 9<"$home"; flock -w 5 9 || fail "Another repair still works on $dir."
${proven(target)}
(set -e; mkdir -p "$work"
${script}
); code=$?; ${RENEW_MARK}; exit $code`
