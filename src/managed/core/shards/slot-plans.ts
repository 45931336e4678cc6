/**
 * Plans which slots move between groups. Every plan starts from the current table, and moves as few slots as its goal
 * allows.
 */
import type { Move, ShardEntry } from '#core/observation'
import { cheapest } from './placement'
import { boundOf, rangesOf, SLOTS, slotsIn } from '#core/observation/slots'

export type Transfer = Pick<Move, 'slots' | 'from' | 'to'>

/**
 * Returns the transfers that empty the leaving groups, give every other group at least `minimumOf` slots, and bring all
 * within the load bound.
 */
export function evenOut(
  groups: readonly ShardEntry[],
  minimumOf: (id: number, mean: number) => number = () => 0,
): readonly Transfer[] {
  const shares = groups.map(({ id, slots, isLeaving }) => ({
    id,
    isLeaving,
    slots: [...slotsIn(slots)],
    count: isLeaving ? 0 : slotsIn(slots).length,
  }))
  const staying = shares.filter(({ isLeaving }) => !isLeaving)
  type Share = (typeof shares)[number]
  const fullest = (): Share => cheapest(staying, ({ count }) => -count) as Share
  const emptiest = (): Share => cheapest(staying, ({ count }) => count) as Share
  const moveOne = (from: Share, to: Share): void => {
    from.count--
    to.count++
  }

  for (let free = SLOTS - staying.reduce((sum, { count }) => sum + count, 0); free > 0; free--) emptiest().count++
  for (const share of staying)
    while (share.count < minimumOf(share.id, SLOTS / staying.length)) moveOne(fullest(), share)
  while (fullest().count > boundOf(staying.length)) moveOne(fullest(), emptiest())

  const transfers: Transfer[] = []
  for (const from of shares) {
    for (const to of staying) {
      const count = Math.min(from.slots.length - from.count, to.count - to.slots.length)
      if (count <= 0) continue
      const slots = from.slots.splice(-count)
      to.slots.push(...slots)
      transfers.push({ slots: rangesOf(slots), from: from.id, to: to.id })
    }
  }
  return transfers
}

/** Returns one transfer for each group that owns some of the slots. */
export function transfersTo(groups: readonly ShardEntry[], slots: readonly number[], to: number): readonly Transfer[] {
  const wanted = new Set(slots)
  return groups
    .map((group) => ({ slots: rangesOf(slotsIn(group.slots).filter((slot) => wanted.has(slot))), from: group.id, to }))
    .filter((transfer) => transfer.slots !== '')
}
