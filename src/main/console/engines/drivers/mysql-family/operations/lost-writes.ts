/** Finds the transactions of a server's binary logs that the leader lacks. Only their ids leave the host. Pure. */
import { LISTED_WRITES_MAX, type FoundWrites } from '#contract/lost-writes'
import { shellQuote } from '#main/ssh/shell'
import type { GtidRange } from './repair-dialect'

export interface Positions {
  readonly held: readonly GtidRange[]
  readonly purged: readonly GtidRange[]
}

export interface Comparison {
  readonly writes: FoundWrites
  /** The leader has purged binary logs that it needs. */
  readonly isBehind: boolean
  /** Of the first lost transaction, in `writes.path`. */
  readonly offset?: number
}

export const UNCOMPARED: Comparison = {
  writes: { state: 'on-disk', count: null, unit: 'transactions' },
  isBehind: false,
}

/** The text has each row twice: encoded, and as a comment. */
const DECODED_PER_LOGGED = 2

const domainOf = (source: string): string => source.replace(/^(\d+)-\d+$/, '$1')

/** For a running server. It does not count, since MariaDB's servers share their sequence numbers. */
export function hasErrant(own: readonly GtidRange[], held: readonly GtidRange[]): boolean {
  return own.some(([source, first, last]) => {
    const key = held.some(([each]) => each === source) ? source : domainOf(source)
    return !held.some(([each, from, to]) => each === key && from <= first && last <= to)
  })
}

export const isBehind = (own: readonly GtidRange[], purged: readonly GtidRange[]): boolean =>
  purged.some(([source, , last]) => !own.some(([each, , to]) => domainOf(each) === source && to >= last))

/** Reads one decoded log. Exits with 3 if its header names transactions that the leader lacks. */
const COMPARE = String.raw`function domain(source) { if (source ~ /^[0-9]+-[0-9]+$/) sub(/-.*/, "", source); return source }
function lacks(source, a, b,   i) {
  if (b + 0 > reached[domain(source)]) reached[domain(source)] = b + 0
  if (!(source in ranges)) source = domain(source)
  if (source in ranges) for (i = ranges[source]; i > 0; i--) if (first[source, i] <= a + 0 && b + 0 <= last[source, i]) return 0
  return 1
}
function transaction(id) {
  if (match(id, /[-:][0-9]+$/) && !lacks(substr(id, 1, RSTART - 1), substr(id, RSTART + 1), substr(id, RSTART + 1))) return
  if (count++ == 0) { offset = at; from = time }
  to = time; if (count <= ${LISTED_WRITES_MAX}) ids = ids "," id
}
BEGIN {
  n = split(held, w, " ")
  for (i = 1; i < n; i += 3) { k = ++ranges[w[i]]; first[w[i], k] = w[i + 1] + 0; last[w[i], k] = w[i + 2] + 0 }
}
/^# at [0-9]+$/ { at = $3; inHeader = 0; next }
/^#[0-9]+ +[0-9:]+ server id / {
  time = substr($1, 2) ":" $2
  if (match($0, /\tGTID [0-9]+-[0-9]+-[0-9]+/)) transaction(substr($0, RSTART + 6, RLENGTH - 6))
  else if (!hasHeader && sub(/.*\t(Gtid list|Previous-GTIDs)/, "")) { hasHeader = inHeader = 1; header = $0 }
  next
}
inHeader && /^# [0-9a-f]+-/ { header = header " " $2 }
/^SET @@SESSION.GTID_NEXT= / && !/AUTOMATIC/ { split($0, w, "\047"); transaction(w[2]) }
/^# Warning: this binlog is either in use/ { isOpen = 1 }
{ isWhole = $0 == "decoded" }
END {
  if (!isWhole || !hasHeader) exit 1
  gsub(/[^-0-9a-z_:]/, " ", header)
  for (n = split(header, sets, " "); n > 0; n--) {
    m = split(sets[n], parts, ":"); source = parts[1]
    if (m == 1) { split(source, w, "-"); isOlder += lacks(w[1] "-" w[2], 1, w[3]) }
    for (j = 2; j <= m; j++)
      if (parts[j] ~ /^[0-9]/) { k = split(parts[j], w, "-"); isOlder += lacks(source, w[1], w[k]) }
      else source = parts[1] ":" parts[j]
  }
  n = split(purged, w, " ")
  for (i = 1; i < n; i += 3) if (reached[w[i]] < w[i + 2] + 0) isBehind = 1
  if (isBehind) print "behind"
  if (isOpen && ENVIRON["is_stale"]) print "unsynced"
  if (count) print "lost", count, offset, from, to, substr(ids, 2), ENVIRON["log"]
  exit isOlder ? 3 : 0
}`

/** Defines `scan`, which goes from the newest log back to the fork, and prints `complete` if it gets there. */
export const scanner = ({ held, purged }: Positions): string => String.raw`decode() (
  # An errant transaction puts MariaDB's sequence numbers out of order.
  case $decoder in *mariadb-binlog) set -- --loose-gtid-strict-mode=0 "$@" ;; esac
  TZ=UTC "$decoder" --no-defaults "$@"
)
scan() (
  set +e; echo began; purged=${shellQuote(purged.flat().join(' '))}; export log is_stale=
  [ "$(stat -c %Y "$(logs | tail -n 1)")" -ge "$(awk '$1 == "btime" { print $2 }' /proc/stat)" ] || is_stale=yes
  logs | tac | while read -r log; do
    { decode --base64-output=decode-rows "$log" </dev/null && echo decoded; } |
      awk -v held=${shellQuote(held.flat().join(' '))} -v purged="$purged" ${shellQuote(COMPARE)}
    case $? in 0) echo complete; break ;; 3) purged=; is_stale= ;; *) break ;; esac
  done
)`

/** Unless the scan is complete, it keeps all logs. A hard link takes no space. "$@" is for the decoder. */
export const SAVE = String.raw`found=$(scan)
lost() { printf '%s\n' "$found" | grep '^lost ' | tac; }
if printf '%s\n' "$found" | grep -qx complete; then lost | cut -d' ' -f7-; else logs; fi | while read -r log; do
  [ ! -e "$log" ] || [ "$log" -ef "$saved/$(basename "$log")" ] || ln -f "$log" "$saved" || cp "$log" "$saved"
done
[ -z "$(lost)" ] || lost | while read -r _ _ offset _ _ _ log; do
  decode --verbose --start-position="$offset" "$@" "$log" </dev/null
  # The decoder does not notice a full disk.
  env echo
done >"$saved/lost-writes.sql"
printf '%s\n' "$found" "kept=$(ls "$saved" | grep -vx logs | head -n 1)"`

/**
 * Prints about what `SAVE` writes: the logs that it cannot link, and their text from the fork on, unless the decoder
 * `omitsHeld` transactions.
 */
export function sizeOfSave({ writes, offset = 0 }: Comparison, omitsHeld: boolean): string {
  if (writes.state === 'none') return ':'
  const decodes = writes.path !== undefined && !omitsHeld
  return `first=${shellQuote(writes.path ?? '')}; offset=${offset}
logs | while read -r log; do
  [ -z "$first" ] || [ "$log" = "$first" ] && size=$(stat -c %s "$log") || continue
  [ "$(stat -c %d "$log")" = "$(stat -c %d "$(nearest "$saved")")" ] || echo "$size"
  ${decodes ? `echo $((${DECODED_PER_LOGGED} * (size - offset)))` : ':'}; first=; offset=0
done`
}

function timeOf(printed: string): number {
  const [, year = 0, month = 0, ...rest] = /^(\d\d)(\d\d)(\d\d):(\d+):(\d+):(\d+)$/.exec(printed)?.map(Number) ?? []
  return Date.UTC(2000 + year, month - 1, ...(rest as [number, number, number, number]))
}

/** Unless each commit `isSynced`, data and binary log may disagree after a crash of the host. */
export function parseScan(output: string, isSynced: boolean): Comparison {
  const lines = output.split('\n')
  const files = [...output.matchAll(/^lost (\d+) (\d+) (\S+) (\S+) (\S+) (.+)$/gm)].reverse()
  const isKnown = lines.includes('began') && lines.includes('complete') && (isSynced || !lines.includes('unsynced'))
  const [oldest, newest] = [files[0], files.at(-1)]
  return {
    isBehind: lines.includes('behind'),
    ...(oldest && { offset: Number(oldest[2]) }),
    writes: {
      state: isKnown && oldest === undefined ? 'none' : 'on-disk',
      count: isKnown ? files.reduce((sum, [, count]) => sum + Number(count), 0) : null,
      unit: 'transactions',
      ...(oldest && {
        fromMs: timeOf(oldest[3] ?? ''),
        toMs: timeOf(newest?.[4] ?? ''),
        path: oldest[6] ?? '',
        listed: files
          .flatMap((each) => each[5]?.split(',') ?? [])
          .slice(0, LISTED_WRITES_MAX)
          .map((id) => id.slice(0, 100)),
      }),
    },
  }
}
