/** Reads the GTIDs of MySQL's binary logs where mysqlbinlog is missing, as in the official image. Pure. */
import { shellQuote } from '#main/ssh/shell'

/**
 * Takes a log in hexadecimal, and prints its header and GTIDs as mysqlbinlog would. An event begins with its time (4
 * bytes), type (1), server ID (4), size (4), end (4) and flags (2). It fails on what it cannot read: an encrypted log,
 * tagged GTIDs, and MariaDB's.
 */
const READ_EVENTS = String.raw`function number(offset, bytes,   n) {
  while (bytes-- > 0) n = n * 256 + byte[substr(hex, here + 2 * (offset + bytes), 2)]
  return n
}
function id(offset) { return sprintf("%.0f", number(offset, 8)) }
function uuid(offset,   s) {
  s = tolower(substr(hex, here + 2 * offset, 32))
  return substr(s, 1, 8) "-" substr(s, 9, 4) "-" substr(s, 13, 4) "-" substr(s, 17, 4) "-" substr(s, 21)
}
function fail() { hasFailed = 1; exit }
function begin(name) { printf "# at %.0f\n#%s server id 0 \t%s\n", at, strftime("%y%m%d %H:%M:%S", number(0, 4)), name }
function header(   sources, ranges, offset, line) {
  if (number(26, 1) != 0) fail()
  begin("Previous-GTIDs"); offset = 27
  for (sources = number(19, 8); sources > 0; sources--) {
    line = "# " uuid(offset); ranges = number(offset + 16, 8)
    for (offset += 24; ranges-- > 0; offset += 16) {
      if (offset + 16 > size) fail()
      line = line ":" id(offset) "-" sprintf("%.0f", number(offset + 8, 8) - 1)
    }
    if (offset > size) fail()
    print line
  }
}
function event() {
  if (type == 15 && number(17, 1) % 2) { isOpen = 1; print "# Warning: this binlog is either in use or was not closed properly." }
  if (type == 35) { hasHeader = 1; header() }
  if ((type != 33 && type != 34) || at < from) return
  begin("GTID")
  print "SET @@SESSION.GTID_NEXT= \047" (type == 33 ? uuid(20) ":" id(36) : "ANONYMOUS") "\047/*!*/;"
}
BEGIN { for (i = 0; i < 256; i++) byte[sprintf("%02x", i)] = byte[sprintf("%02X", i)] = i; at = 4; here = 9 }
{
  gsub(/ /, ""); seen += length($0) / 2
  if (NR == 1 && tolower(substr($0, 1, 8)) != "fe62696e") fail()
  if (here > length(hex)) { here -= length(hex); hex = $0 } else { hex = substr(hex, here) $0; here = 1 }
  while (here + 2 * 19 <= length(hex) + 1) {
    type = number(4, 1); size = number(9, 4)
    if (size < 19 || type > 41) fail()
    if (type >= 33 && type <= 35 && here + 2 * size > length(hex) + 1) break
    event(); at += size; here += 2 * size
  }
}
END { exit hasFailed || !hasHeader || seen < bytes || (at != seen && !isOpen) }`

const MARK = 'lacks-decoder'

/**
 * Precedes a script that has failed to decode, and makes `$decoder` a function. It ends the script if the program is
 * there after all. `seconds` limits the reading of one log; 0 does not.
 */
export const standInDecoder = (seconds = 0): string => `! command -v "$decoder" >/dev/null || exit 0
echo ${MARK}; decoder=read_ids
read_ids() (
  from=0; for log; do case $log in --start-position=*) from=\${log#*=} ;; esac; done
  # basenc is much faster, but recent.
  if command -v basenc >/dev/null; then set -- basenc --base16 -w 8192; else set -- od -An -v -tx1; fi
  bytes=$(stat -c %s "$log") || exit
  timeout ${seconds} "$@" "$log" | awk -v from="$from" -v bytes="$bytes" ${shellQuote(READ_EVENTS)}
)`

export const lacksDecoder = (output: string): boolean => output.split('\n').includes(MARK)
