/**
 * An even spread of writes over groups, and of leaders over members, by local search (the "move" neighbourhood of
 * makespan scheduling). Each step lowers the higher of two loads, so a steady load needs finitely many.
 */
export interface LoadedGroup {
  readonly id: number
  readonly leaderId: string
  /** The members that could lead it. */
  readonly voters: readonly string[]
  readonly slots: readonly number[]
  readonly writesPerSecond: number
}

export type SpreadStep =
  | { readonly kind: 'slots'; readonly group: number; readonly to: number; readonly slots: readonly number[] }
  | { readonly kind: 'leader'; readonly group: number; readonly to: string }

/** Below this many writes a second in all, differences are noise. */
const WRITES_MIN = 20
/** The busiest group may have this many times the mean. */
export const SKEW_MAX = 1.3
/** A transfer has to take this share off the load of the old leader, compared with both members afterwards. */
const GAIN_MIN = 0.15

const writesOf = (groups: readonly LoadedGroup[]): number => groups.reduce((sum, each) => sum + each.writesPerSecond, 0)

/** The writes of the busiest group over the mean; null for an idle cluster. */
export const skewOf = (groups: readonly LoadedGroup[]): number | null =>
  writesOf(groups) < WRITES_MIN
    ? null
    : (Math.max(...groups.map((each) => each.writesPerSecond)) * groups.length) / writesOf(groups)

/** Moves slots from the busiest group to the idlest. Writes are assumed to be even over a group's slots. */
export function slotStep(groups: readonly LoadedGroup[]): SpreadStep | null {
  const sorted = groups.toSorted((one, other) => other.writesPerSecond - one.writesPerSecond)
  const [hot, cold] = [sorted[0], sorted.at(-1)]
  if (!hot || !cold || (skewOf(groups) ?? 1) <= SKEW_MAX) return null
  const mean = writesOf(groups) / groups.length
  const share = Math.min(hot.writesPerSecond - mean, mean - cold.writesPerSecond) / hot.writesPerSecond
  const count = Math.floor(share * hot.slots.length)
  return count === 0 ? null : { kind: 'slots', group: hot.id, to: cold.id, slots: hot.slots.slice(-count) }
}

/** Returns the transfer that gains the most. In an idle cluster every group weighs the same. */
export function leaderStep(groups: readonly LoadedGroup[]): SpreadStep | null {
  const isIdle = skewOf(groups) === null
  const weightOf = ({ writesPerSecond }: LoadedGroup): number => (isIdle ? 1 : writesPerSecond)
  const loadOf = (id: string): number =>
    groups.reduce((sum, each) => sum + (each.leaderId === id ? weightOf(each) : 0), 0)
  // A transfer between members that are far from the busiest gains nothing worth a pause.
  const gainMin = (id: string): number =>
    isIdle ? 1 : GAIN_MIN * Math.max(loadOf(id), writesOf(groups) / groups.length)
  const [best] = groups
    .flatMap((group) =>
      group.voters.map((to) => ({
        group,
        to,
        gain: Math.min(weightOf(group), loadOf(group.leaderId) - loadOf(to) - weightOf(group)),
      })),
    )
    .filter(({ group, gain }) => gain >= gainMin(group.leaderId))
    .sort((one, other) => other.gain - one.gain || loadOf(one.to) - loadOf(other.to))
  return best ? { kind: 'leader', group: best.group.id, to: best.to } : null
}
