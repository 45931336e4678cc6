/**
 * Plans which slots move between groups. Every plan starts from the current table, and moves as few slots as its goal
 * allows.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. A leaving group is being removed. The load
 * bound (`boundOf`) is 10% above the mean number of slots.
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
  // `slots` is what a group owns, and `count` how many it should own. Settle the counts first, then the transfers.
  const shares = groups.map(({ id, slots, isLeaving }) => ({
    id,
    isLeaving,
    slots: [...slotsIn(slots)],
    count: isLeaving ? 0 : slotsIn(slots).length,
  }))
  const staying = shares.filter(({ isLeaving }) => !isLeaving)
  type Share = (typeof shares)[number]
  // `cheapest` returns the item with the lowest value.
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
