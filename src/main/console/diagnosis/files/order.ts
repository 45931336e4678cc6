/** Puts log files into the order in which they were written, and drops what they repeat. Pure. */
import { stampOf, type DigestEntry, type MemberDigest } from '#core/log-files'

/** Threads may write their lines this much out of order. */
const JITTER_MS = 1_000

function isNewestFirst(entries: readonly DigestEntry[]): boolean {
  const lastByClock = new Map<string, number>()
  let balance = 0
  for (const { clock, atMs } of entries) {
    balance += Math.sign(atMs - (lastByClock.get(clock) ?? atMs))
    lastByClock.set(clock, atMs)
  }
  return balance < 0
}

const linesOf = (entry: DigestEntry | undefined): string[] => entry?.text.split('\n') ?? []

/** Most tools reverse lines. Only a continuation with the time of the line above shows that entries were kept whole. */
function hasWholeEntries(entries: readonly DigestEntry[]): boolean {
  const votes = entries.flatMap((entry, at) =>
    linesOf(entry)
      .slice(1)
      .map((line) => stampOf(line)?.atMs)
      .map((atMs) => Number(atMs === entry.atMs) - Number(atMs === (entries[at + 1]?.atMs ?? NaN))),
  )
  return votes.reduce((sum, each) => sum + each, 0) > 0
}

/** In a file whose lines are reversed, the continuations of a line were read with the entry above it. */
function regrouped(entries: readonly DigestEntry[]): DigestEntry[] {
  const continuationsOf = (entry: DigestEntry | undefined): string[] =>
    linesOf(entry)
      .slice(entry?.clock === 'none' ? 0 : 1)
      .reverse()
  const whole = entries.flatMap((entry, at) =>
    entry.clock === 'none'
      ? []
      : { ...entry, text: [...linesOf(entry).slice(0, 1), ...continuationsOf(entries[at - 1])].join('\n') },
  )
  const text = continuationsOf(entries.at(-1)).join('\n')
  return text === '' ? whole : [...whole, { text, atMs: 0, clock: 'none', count: 1 }]
}

export function oldestFirst<Log extends MemberDigest>(digest: Log): Log {
  const { entries } = digest
  if (!isNewestFirst(entries)) return digest
  const isRegrouped = entries.every(({ count }) => count === 1) && !digest.hasWholeEntries && !hasWholeEntries(entries)
  return { ...digest, entries: (isRegrouped ? regrouped(entries) : entries).toReversed() }
}

/** Files that were joined into one show by a step back in time. */
export function stretchesOf<Log extends MemberDigest>(digest: Log): Log[] {
  const stretches: DigestEntry[][] = [[]]
  let lastMs = -Infinity
  for (const entry of digest.entries) {
    if (entry.clock !== 'none') {
      if (entry.atMs <= lastMs - JITTER_MS) stretches.push([])
      lastMs = entry.atMs
    }
    stretches.at(-1)?.push(entry)
  }
  return stretches.map((entries) => ({ ...digest, entries }))
}

export const keyOf = ({ atMs, text }: DigestEntry): string => `${atMs} ${text.split('\n', 1)[0]}`

/** Drops the stretches of a file that are another member's whole log. */
export function withoutPrependedLogs<Log extends MemberDigest>(digests: readonly Log[]): Log[] {
  const logs = digests.map(({ name, entries }) => ({ name, keys: new Set(entries.map(keyOf)) }))
  const isForeign = ({ name, entries }: MemberDigest): boolean => {
    const own = new Set(entries.map(keyOf))
    return logs.some(
      (log) => log.name !== name && log.keys.size === own.size && [...own].every((key) => log.keys.has(key)),
    )
  }
  return digests.map((digest) => {
    const stretches = stretchesOf(digest)
    const own = stretches.filter((each) => stretches.length === 1 || !isForeign(each))
    return { ...digest, entries: own.flatMap(({ entries }) => entries) }
  })
}

const startOf = ({ entries }: MemberDigest): number => entries.find(({ clock }) => clock !== 'none')?.atMs ?? Infinity

/** Takes the files of one member, on one clock. An entry counts as often as one stretch of them has it. */
export function withoutRepeats(digests: readonly MemberDigest[]): MemberDigest[] {
  const kept = new Map<string, number>()
  function novelOf(stretch: MemberDigest): DigestEntry[] {
    const seen = new Map<string, number>()
    return stretch.entries.filter((entry) => {
      const key = keyOf(entry)
      const count = (seen.get(key) ?? 0) + 1
      seen.set(key, count)
      if (count <= (kept.get(key) ?? 0)) return false
      kept.set(key, count)
      return true
    })
  }
  // Lines of the same second keep the order of their files, so the older file comes first.
  return digests
    .toSorted((one, other) => startOf(one) - startOf(other) || 0)
    .map((digest) => ({ ...digest, entries: stretchesOf(digest).flatMap(novelOf) }))
}
