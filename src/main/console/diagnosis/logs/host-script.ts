/**
 * The script that reads a member's logs on its host. It writes nothing there. In its output, a log's lines begin with
 * a digit or a space, so none can pass for a marker, which begins with `@`. Any other line is a program's error.
 */
import path from 'node:path'
import type { Service } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import type { PoolerLogs } from '../../engines/log-format'
import { BLOCK_BYTES, SEEK, SELECT, SKEW } from './awk'
import { LINE_BYTES_MAX, type Selection } from '../../hosts/places/log-source'

const MIB = 1024 * 1024
/** How much of a range is examined, from its end. */
const SCANNED = { plain: { bytes: 24 * MIB, lines: 10_000 }, search: { bytes: 96 * MIB, lines: 200_000 } }
const PROGRAM_SECONDS_MAX = 6
const ROTATIONS_MAX = 32
const POOLER_BYTES_MAX = 128 * 1024
/** The kind of source in the output that stands for a pooler's file. */
export const POOLER = 'pooler'

const DATED = /20\d\d-?[01]\d-?[0-3]\d(?:[-_T]\d+)*|\d{10,}|(?<=[-_.])(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)(?![a-z])/g

export const isDated = (name: string): boolean => name.search(DATED) >= 0

/** Matches the names that a log has before and after rotation. Other numbers, such as a port, tell logs apart. */
export function rotationPattern(name: string): string {
  const { name: stem, ext } = path.posix.parse(name)
  const pattern = (text: string): string =>
    text
      .replace(/[\\^$.*+?()[{|]/g, '\\$&')
      .replace(DATED, (date) => (/\d/.test(date) ? '[0-9][-0-9_T]{7,}' : '[A-Z][a-z]{2}'))
  return `^${pattern(stem)}(-[0-9][-0-9T.]{9,})?${pattern(ext)}([-._]([0-9][-0-9T_.:]*|old))?(\\.(gz|zst|xz|bz2))?$`
}

/** True for two names that one log has before and after rotation. */
export const isSameSeries = (one: string, other: string): boolean =>
  path.posix.dirname(one) === path.posix.dirname(other) &&
  rotationPattern(path.posix.basename(one)) === rotationPattern(path.posix.basename(other))

/** A reader of files may be another user, who gets these definitions on standard input. */
const DEFINITIONS = String.raw`
limit=; command -v timeout >/dev/null && limit="timeout ${PROGRAM_SECONDS_MAX}"
awk=$(command -v mawk || echo awk)
bounded() { "$@"; case $? in 0 | 141) ;; 124 | 143) echo @late >&3 ;; *) echo @failed >&3 ;; esac; }
narrow() { tr -d '\000' | cut -b 1-${LINE_BYTES_MAX}; }
choose() { $awk ${shellQuote(SELECT)} | tail -c "$left" | sed '1{/^@whole$/d;s/.*/@truncated/;}'; }
# Newest first. Names count before times, which a copy or a compressor may have changed.
rotations() {
  { ls -t -- "$1" 2>/dev/null || printf '%s\n' "$2"; } | grep -E -- "$3" | $awk '{
    rank = match($0, /\.[0-9][0-9]?(\.(gz|zst|xz|bz2))?$/) ? 1 + substr($0, RSTART + 1, 2) : $0 ~ /([0-9]|\.(gz|zst|xz))$/
    print rank, NR, $0 }' | sort -k1,1n -k2,2n | cut -d ' ' -f 3- | grep . || printf '%s\n' "$2"
}
plain() {
  set -- $($limit $awk ${shellQuote(SEEK)})
  [ $# = 3 ] || { echo @late; return; }
  [ "$3" = 0 ] || echo @truncated
  { [ "$1" != 0 ] || echo @whole; bounded $limit dd if="$file" bs=${BLOCK_BYTES} skip="$1" count="$2" 2>/dev/null; } |
    narrow | if [ -n "$words$phrases" ]; then cat; else tail -c $((left + 4 * ${BLOCK_BYTES})); fi | choose
}
unpacked() { { echo @whole; bounded $limit "$1" -dc <"$file"; } | narrow | choose; }
files() {
  exec 3>&1; export file size mtime skew=; count=0
  rotations "$2" "$3" "$4" | while IFS= read -r name; do
    file=$2/$name
    [ "$name" != "$3" ] && [ -L "$file" ] && continue
    [ -e "$file" ] || { echo @missing; break; }
    [ -f "$file" ] || { echo @irregular; break; }
    about=$(stat -Lc '%s %Y' "$file" 2>/dev/null || stat -Lf '%z %m' "$file")
    size=${'$'}{about% *}; mtime=${'$'}{about#* }
    # The newest is always read: a network file system dates it by another clock.
    [ "$count" != 0 ] && [ $((mtime * 1000 + 2000)) -lt "$since" ] && break
    [ $((count += 1)) -gt ${ROTATIONS_MAX} ] && { echo @truncated; break; }
    [ "$size" = 0 ] && continue
    printf '@source %s %s\n' "$1" "$file"
    [ -r "$file" ] || { echo @denied; continue; }
    case $name in
      (*.gz) out=$(unpacked gzip) ;;
      (*.zst) out=$(unpacked zstd) ;;
      (*.xz) out=$(unpacked xz) ;;
      (*.bz2) out=$(unpacked bzip2) ;;
      (*) [ -n "$skew" ] || skew=$(tail -c ${BLOCK_BYTES} "$file" | narrow | $awk ${shellQuote(SKEW)}); out=$(plain) ;;
    esac
    printf '%s\n' "$out"
    left=$((left - ${'$'}{#out}))
    [ "$left" -gt 0 ] || { echo @truncated; break; }
    printf '%s\n' "$out" 2>/dev/null | grep -qE '^@(older|truncated)' && break
  done
}`

const READERS = String.raw`
exec 3>&1
read_files() {
  printf '@source %s %s\n' "$1" "$2/$3"
  printf '%s\nfiles "$@"\n' "$shared" | as_reader "$2/$(rotations "$2" "$3" "$4" | head -n 1)" sh -s "$@"
}
# Sets $as so that the command prints something: directly, or as root.
permitted() {
  as=; [ -n "$($limit "$@" 2>/dev/null)" ] && return
  q_become root "$@" && as=$q_as && [ -n "$($limit $as "$@" 2>/dev/null)" ]
}
# refused GROUP PROGRAM…: succeeds if it can name what is missing.
refused() {
  group=$1; shift
  command -v "$1" >/dev/null || { echo "@absent $1"; return; }
  $limit "$@" 2>&1 | grep -qiE 'permi(ssion|tted)' && ! q_become root "$@" || return
  if [ -n "$group" ]; then ! q_deny "$(id -un) to the group $group."; else ! q_sudoers root "$(command -v "$1")"; fi
}
framed() { narrow | (export framed=$lines; choose); }
# Only in reverse does every version stop at the newest lines of a range.
read_journal() {
  bounded $limit $as journalctl -qar --no-pager --no-hostname -o short-unix -n "$lines" --since "@$((since / 1000))" \
    ${'$'}{to:+--until "@$to"} "$@" | narrow |
    $awk '/^[0-9]/ { n++ } /^[0-9 ]/ { all[n] = all[n] $0 "\n" } (bytes += length($0)) > 5e7 { exit }
      END { while (n) printf "%s", all[n--] }' | framed
}
read_unit() {
  printf '@source journal %s\n' "$1"
  if ! permitted journalctl -q --system -n 1; then refused systemd-journal journalctl --system -n 1 || echo @absent journald
  elif [ -z "$($limit $as journalctl -q -n 1 -u "$1")" ] && ! $limit systemctl cat "$1" >/dev/null 2>&1; then echo @missing
  else read_journal -u "$1"; fi
}
read_kernel() {
  if permitted journalctl -q -n 1 _TRANSPORT=kernel; then echo @source kernel journal; read_journal _TRANSPORT=kernel
  elif [ -s /var/log/kern.log ]; then read_files kernel /var/log kern.log ${shellQuote(rotationPattern('kern.log'))}
  else
    echo @source kernel dmesg
    if permitted dmesg; then bounded $limit $as dmesg --time-format iso | framed
    else command -v journalctl >/dev/null && refused systemd-journal journalctl --system -n 1 || refused '' dmesg; fi
  fi
}
read_container() {
  printf '@source container %s\n' "$1"
  set -- "$1" '@state {{.State.Status}} {{.State.FinishedAt}} {{.State.ExitCode}} {{.State.OOMKilled}}'
  permitted docker container inspect -f "$2" "$1" || { refused docker docker version && return; }
  $limit $as docker container inspect -f "$2" "$1" || { echo @failed; return; }
  if [ -n "$to" ]; then range="--until $to"; else range="--tail $lines"; fi
  bounded $limit $as docker logs -t --since $((since / 1000)) $range "$1" 2>&1 | framed
}`

/**
 * Reads the first log that exists: the one that a running pooler's configuration names, one beside the member's, or a
 * running pooler's usual one. Its routine lines would crowd out the member's, so they stay on the host.
 */
function poolerScript({ logFiles = [], runAs }: Service, { program, users, usualFiles, phrases }: PoolerLogs): string {
  const beside = logFiles.map((file) => path.posix.join(path.posix.dirname(file), `${program}.log`))
  const quoted = (words: readonly string[]): string => words.map(shellQuote).join(' ')
  const [start, end] = rotationPattern('NAME').split('NAME').map(shellQuote)
  return String.raw`(
shared="$shared; "${shellQuote(`phrases=${shellQuote(phrases.join('|'))} left=${POOLER_BYTES_MAX}`)}
pids=$(for user in ${quoted([...new Set([...users, runAs ?? 'root', 'root'])])}; do pgrep -xu "$user" ${program}; done)
absolute() { case $1 in /*) printf '%s\n' "$1" ;; ?*) cwd=$(readlink "/proc/$pid/cwd") && printf '%s\n' "$cwd/$1" ;; esac; }
{
  for pid in $pids; do
    ini=$(absolute "$(tr '\000' '\n' <"/proc/$pid/cmdline" | grep '\.ini$' | tail -n 1)")
    [ -z "$ini" ] || absolute "$(as_reader "$ini" sed -n 's/^ *logfile *= *\([^ ;#]*\).*/\1/p' "$ini" | tail -n 1)"
  done
  printf '%s\n' ${quoted(beside)}
  [ -z "$pids" ] || printf '%s\n' ${quoted(usualFiles)}
} | grep -E '^/[A-Za-z0-9_./ @'\''-]+$' | while IFS= read -r log; do
  for own in ${quoted(logFiles)}; do [ "$log" != "$own" ] || exit; done
  [ -f "$log" ] || { [ -n "$pids" ] && [ ! -x "${'$'}{log%/*}" ] && as_reader "$log" test -f "$log"; } </dev/null || continue
  read_files ${POOLER} "${'$'}{log%/*}" "${'$'}{log##*/}" ${start}"${'$'}{log##*/}"${end}
  exit
done
) 2>/dev/null`
}

export function hostScript(service: Service, selection: Selection, pooler: PoolerLogs | undefined): string {
  const { logFiles = [], unit, container } = service
  const { sinceMs, untilMs, words, anyOf = [], bytesMax } = selection
  const { bytes, lines } = words.length + anyOf.length > 0 ? SCANNED.search : SCANNED.plain
  const variables = Object.entries({
    LC_ALL: 'C',
    since: Math.max(0, Math.floor(sinceMs)),
    until: Math.ceil(untilMs ?? Number.MAX_SAFE_INTEGER),
    to: untilMs === null ? '' : Math.floor(untilMs / 1_000) + 1,
    words: words.join(' '),
    phrases: anyOf.join('|'),
    left: bytesMax,
    scan: bytes / BLOCK_BYTES,
    lines,
  }).map(([name, value]) => `${name}=${shellQuote(String(value))}`)
  const files = logFiles.map((file) => {
    const { dir, base } = path.posix.parse(file)
    return `read_files file ${[dir, base, rotationPattern(base)].map(shellQuote).join(' ')}`
  })
  return [
    `shared=${shellQuote(`export ${variables.join(' ')}${DEFINITIONS}`)}; eval "$shared"`,
    READERS,
    ...files,
    ...(unit === undefined ? [] : [`read_unit ${shellQuote(unit)}`]),
    ...(container === undefined ? [] : [`read_container ${shellQuote(container)}`]),
    ...(pooler && anyOf.length === 0 ? [poolerScript(service, pooler)] : []),
    ...(selection.skipsKernel ? [] : ['read_kernel']),
  ].join('\n')
}
