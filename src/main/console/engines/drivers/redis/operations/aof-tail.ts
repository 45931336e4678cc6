/** Compares servers by the last commands of their AOFs, which record no offset. Only digests leave a host. Pure. */
import type { Shortfall } from '#core/leadership'

/** Their digests fit into the output of a script. */
const COMMANDS_MAX = 2_000
const DIGEST_CHARACTERS = 7
const TAIL_BYTES = 512 * 1_024
/** Fewer different commands in a row may well recur, and so do not identify a place in the stream. */
const RUN_COMMANDS_MIN = 8

export interface AofTail {
  /** Of its last whole commands, the oldest first. */
  readonly digests: readonly string[]
  /** These commands, applied to an empty server, give all of its data. */
  readonly isWhole: boolean
}

/**
 * Reads decimal bytes that may begin anywhere, and resynchronises after invalid RESP. A server adds SELECT,
 * MULTI and annotations as it needs them, and drops an unfinished transaction when it loads the file.
 */
const DIGEST = String.raw`function endCommand() {
  name = tolower(name)
  if (name == "multi\r") inTransaction = 1
  else if (name == "exec\r") inTransaction = 0
  else if (name != "select\r") digests[++parsed] = digest
  if (!inTransaction) count = parsed
}
function endLine() {
  if (!words && line ~ /^\*[0-9]+\r$/) { words = substr(line, 2) + 0; word = 0; digest = 1; name = "" }
  else if (words && line ~ /^\$[0-9]+\r$/) { left = substr(line, 2) + 2; word++ }
  else if (words || line !~ /^#/) { words = parsed = count = inTransaction = 0; isCut = 1 }
  line = ""
}
BEGIN { for (i = 0; i < 256; i++) letter[i] = i == 10 ? "" : i == 13 || (i > 31 && i < 127) ? sprintf("%c", i) : "?" }
{
  for (i = 1; i <= NF; i++)
    if (left) {
      digest = (digest * 1000003 + $i) % 268435399
      if (word == 1 && length(name) < 8) name = name letter[$i]
      if (!--left && word == words) { words = 0; endCommand() }
    }
    else if ($i == 10) endLine()
    else if (length(line) < 24) line = line letter[$i]
}
END {
  printf "digests="
  for (i = count > ${COMMANDS_MAX} ? count - ${COMMANDS_MAX - 1} : 1; i <= count; i++) printf "%0${DIGEST_CHARACTERS}x", digests[i]
  print "\nisCut=" (isCut || count > ${COMMANDS_MAX} ? "yes" : "no")
}`

/** Defines `digest FILE…`, for files that continue each other. */
export const DIGEST_FUNCTION = `digest() {
  [ "$(stat -Lc %s "$@" | awk '{ sum += $1 } END { print (sum > ${TAIL_BYTES}) }')" = 0 ] || echo isLong=yes
  for file; do tail -c ${TAIL_BYTES} "$file"; done | tail -c ${TAIL_BYTES} | od -An -v -tu1 | awk '${DIGEST}'
}`

/** `isBaseEmpty` is the caller's field. Undefined if nothing was digested. */
export function parseTail({ digests, isCut, isLong, isBaseEmpty }: Record<string, string>): AofTail | undefined {
  if (digests === undefined) return undefined
  return {
    digests: digests.match(new RegExp(`.{${DIGEST_CHARACTERS}}`, 'g')) ?? [],
    isWhole: isBaseEmpty === 'yes' && isCut === 'no' && isLong === undefined,
  }
}

/** How the two lists continue after the commands that they share. */
interface Match {
  readonly shared: readonly string[]
  readonly ownRest: number
  readonly otherRest: number
}

/** `shift` is the index in `own` at which `other` begins, and negative if that begins earlier. */
function matchAt(own: AofTail['digests'], other: AofTail['digests'], shift: number): Match {
  const from = Math.max(0, shift)
  let to = from
  while (to < own.length && own[to] === other[to - shift]) to += 1
  return { shared: own.slice(from, to), ownRest: own.length - to, otherRest: other.length - (to - shift) }
}

const isRun = ({ shared }: Match): boolean => new Set(shared).size >= RUN_COMMANDS_MIN

function shortfallAfter({ ownRest, otherRest }: Match): Shortfall {
  if (otherRest === 0) return 'none'
  return ownRest === 0 ? { count: otherRest, unit: 'changes' } : 'diverged'
}

export const isEmpty = ({ isWhole, digests }: AofTail): boolean => isWhole && digests.length === 0

/** Returns what `own` lacks of `other`. Unless both are whole, they must share a run at exactly one alignment. */
export function compareTails(own: AofTail, other: AofTail): Shortfall {
  if (isEmpty(other)) return 'none'
  if (own.isWhole && other.isWhole) {
    const match = matchAt(own.digests, other.digests, 0)
    if (match.ownRest === 0 || match.otherRest === 0) return shortfallAfter(match)
  }
  if (isEmpty(own)) return other.digests.length > 0 ? 'some' : 'unknown'
  let found: Match | undefined
  for (let shift = 1 - other.digests.length; shift < own.digests.length; shift += 1) {
    const match = matchAt(own.digests, other.digests, shift)
    if (!isRun(match)) continue
    if (found !== undefined) return 'unknown'
    found = match
  }
  return found ? shortfallAfter(found) : 'unknown'
}
