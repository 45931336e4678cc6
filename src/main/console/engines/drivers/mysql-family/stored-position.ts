/** Reads a stopped server's Galera state, or else the GTIDs of its last binary log. Only their ids leave the host. */
import type { PositionReader } from '../../stored-position'

/** Prints the GTIDs in the log's header, and then its own as runs. It fails unless the log was decoded to its end. */
const LIST_GTIDS = String.raw`function flush(source) { if (source in last) print "gtids", source ":" first[source] "-" last[source] }
/^# at [0-9]+$/ { inHeader = 0 }
/^#[0-9]+ +[0-9:]+ server id / {
  if (match($0, /\tGTID [0-9]+-[0-9]+-[0-9]+/)) { id = substr($0, RSTART + 6, RLENGTH - 6); split(id, w, "-"); latest[w[1], w[2]] = id }
  else if (sub(/.*\t(Gtid list|Previous-GTIDs)/, "")) inHeader = 1
}
inHeader { print "gtids", $0 }
/^SET @@SESSION.GTID_NEXT= / && !/AUTOMATIC/ {
  split($0, w, "\047"); if (split(w[2], part, ":") != 2) exit
  source = part[1]
  if (!(source in last) || part[2] != last[source] + 1) { flush(source); first[source] = part[2] }
  last[source] = part[2]
}
{ isWhole = $0 == "decoded" }
END { for (each in latest) print "gtids", latest[each]; for (each in last) flush(each); exit !isWhole }`

/** A Galera state that is much older than the data is left over from an earlier set-up. */
const SCRIPT = String.raw`if [ -e grastate.dat ]; then
  [ ! -e sst_in_progress ] && [ $(($(stat -c %Y ibdata1) - $(stat -c %Y grastate.dat))) -lt 600 ] && cat grastate.dat
  exit
fi
log=$(tail -n 1 "$(ls -d ./*.index | grep -v relay)") || exit
decoder=mysqlbinlog; [ -e auto.cnf ] || decoder=$(command -v mariadb-binlog || echo mysqlbinlog)
{ "$decoder" --no-defaults --base64-output=decode-rows "$log" && echo decoded; } | awk '${LIST_GTIDS}'`

/** By source: the last sequence number for MariaDB, and for MySQL, whose sets have gaps, the number of transactions. */
function reachOf(gtids: string): Map<string, bigint> {
  const reach = new Map<string, bigint>()
  for (const [, source = '', last = ''] of gtids.matchAll(/[ [,](\d+-\d+)-(\d{1,20})(?![\w-])/g))
    reach.set(source, BigInt(last))
  for (const [, source = '', ranges = ''] of gtids.matchAll(/([\da-f-]{36})(:[\w:-]+)/g))
    for (const [, first = '', last = first] of ranges.matchAll(/:(\d{1,20})(?:-(\d{1,20}))?/g))
      reach.set(source, (reach.get(source) ?? 0n) + BigInt(last) - BigInt(first) + 1n)
  return reach
}

export const POSITION: PositionReader = {
  script: SCRIPT,
  parse(output) {
    // After a crash the sequence number is -1, and only a recovery, which writes, can find it.
    const [, group, seqno] = /^uuid: +(?![0-]+$)([\da-f-]{36})\nseqno: +(\d{1,20})$/m.exec(output) ?? []
    if (group && seqno) return { label: `seqno ${seqno}`, reach: new Map([[group, BigInt(seqno)]]) }
    const reach = reachOf(output.match(/^gtids .*/gm)?.join(' ') ?? '')
    if (reach.size === 0) return null
    const isCounted = output.includes(':')
    const total = [...reach.values()].reduce((sum, each) => sum + each)
    return { label: isCounted ? `${total} GTIDs` : [...reach].map((each) => each.join('-')).join(), reach }
  },
}
