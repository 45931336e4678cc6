/** A quorum needs more than half of the weight in more than half of the groups. */

/** For each group, the weights of its members by their ids. Every group has some weight. */
export type VotingGroups = readonly Readonly<Record<string, number>>[]

const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0)

/**
 * Returns whether `present` have a majority of the group's weight, and the fewest members that must leave or join to
 * change that.
 */
function majorityStatusOf(
  group: VotingGroups[number],
  present: ReadonlySet<string>,
): { isHeld: boolean; changes: number } {
  const weightsOf = (isPresent: boolean): number[] =>
    Object.entries(group).flatMap(([id, weight]) => (present.has(id) === isPresent ? [weight] : []))
  const half = sum(Object.values(group)) / 2
  let weight = sum(weightsOf(true))
  const isHeld = weight > half
  const heaviestFirst = weightsOf(isHeld).sort((one, other) => other - one)
  const last = heaviestFirst.findIndex((each) => (isHeld ? (weight -= each) <= half : (weight += each) > half))
  return { isHeld, changes: last + 1 }
}

/** Returns how many of `present` may fail in the worst case. Without a quorum: minus the fewest that must return. */
export function hierarchicalSpare(groups: VotingGroups, present: ReadonlySet<string>): number {
  const statuses = groups.map((group) => majorityStatusOf(group, present))
  const cheapest = (isHeld: boolean, count: number): number =>
    sum(
      statuses
        .flatMap((each) => (each.isHeld === isHeld ? [each.changes] : []))
        .sort((a, b) => a - b)
        .slice(0, count),
    )
  const spareGroups = statuses.filter(({ isHeld }) => isHeld).length - (Math.floor(groups.length / 2) + 1)
  return spareGroups >= 0 ? cheapest(true, spareGroups + 1) - 1 : -cheapest(false, -spareGroups)
}
