/**
 * What a store promises its clients about counters, sets and siblings, whatever its kind. Each read is judged when it
 * ends, by the writes of its key: it must reflect those that its level owes it, and may reflect any other that did not
 * fail.
 */
import type { Broken } from '../ledger'

export interface Written {
  /** The session that made it. */
  readonly process: string
  /** What it adds: a value, an element or an amount; null if it only takes away. */
  readonly value: string | number | null
  /** The values that its client had seen and meant to take away. */
  readonly saw: readonly string[]
  /** True: it takes away what its member holds (of a set: that element), not exactly what its client saw. */
  readonly isBlind: boolean
  readonly invokedAtMs: number
  /** Infinity unless it was acknowledged. */
  ackedAtMs: number
}

type IsOwed = (write: Written) => boolean

const broken = (invariant: string, message: string): Broken => ({
  invariant,
  source: 'docs/internals/simulator.md, stores',
  message,
})
const sum = (writes: readonly Written[]): number => writes.reduce((total, { value }) => total + Number(value), 0)

/** All amounts are above 0. */
export function judgeCounter(key: string, count: number, writes: readonly Written[], isOwed: IsOwed): Broken | null {
  const [least, most] = [sum(writes.filter(isOwed)), sum(writes)]
  return count >= least && count <= most
    ? null
    : broken('Every Change Once', `Counter ${key} shows ${count}; its changes add up to between ${least} and ${most}.`)
}

/** `isOrdered`: a removal has seen every add that was acknowledged before it began. */
export function judgeSet(
  key: string,
  shown: readonly string[],
  writes: readonly Written[],
  isOwed: IsOwed,
  isOrdered: boolean,
): Broken | null {
  const removals = (add: Written): readonly Written[] => writes.filter(({ saw }) => saw[0] === add.value)
  const lost = writes.find(
    (add) =>
      add.value !== null &&
      !shown.includes(String(add.value)) &&
      isOwed(add) &&
      removals(add).every(({ ackedAtMs }) => ackedAtMs < add.invokedAtMs),
  )
  if (lost)
    return broken('Add Wins', `Set ${key} lacks ${String(lost.value)}, which was added after every removal of it.`)
  const isRemoved = (add: Written): boolean =>
    isOrdered && removals(add).some((removal) => isOwed(removal) && add.ackedAtMs < removal.invokedAtMs)
  const back = shown.find((element) => writes.every((add) => add.value !== element || isRemoved(add)))
  return back === undefined
    ? null
    : broken('Add Wins', `Set ${key} shows ${back}, which was removed after every add of it.`)
}

export function judgeSiblings(
  key: string,
  shown: readonly string[],
  writes: readonly Written[],
  isOwed: IsOwed,
): Broken | null {
  const replaced = new Set<unknown>()
  let blindUntilMs = -1
  for (const write of writes) {
    if (write.isBlind) blindUntilMs = Math.max(blindUntilMs, write.ackedAtMs)
    for (const value of write.saw) {
      replaced.add(value)
      if (shown.includes(value) && (isOwed(write) || shown.includes(String(write.value)))) {
        return broken(
          'Siblings Concurrent',
          `Key ${key} still shows ${value}, although the writer of ${write.value ?? 'a deletion'} had seen it.`,
        )
      }
    }
  }
  const lost = writes.find(
    (write) =>
      write.value !== null &&
      write.invokedAtMs > blindUntilMs &&
      isOwed(write) &&
      !replaced.has(write.value) &&
      !shown.includes(String(write.value)),
  )
  return lost
    ? broken(
        'Nothing Lost',
        `Key ${key} lacks ${String(lost.value)}, which was acknowledged and which no writer had seen.`,
      )
    : judgeOrigin(key, shown, writes)
}

/** For `last-write`; the checkers of histories judge which write is shown. */
export function judgeOrigin(key: string, shown: readonly string[], writes: readonly Written[]): Broken | null {
  const invented = shown.find((each) => !writes.some(({ value }) => value === each))
  return invented === undefined
    ? null
    : broken('Nothing Invented', `Key ${key} shows ${invented}, whose write was refused or never made.`)
}
