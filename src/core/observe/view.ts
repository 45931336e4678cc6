/**
 * Groups by the rule 'last-view'. A claim is worth the number of its view: a member that wakes up in an old view agrees
 * with nobody. Members tell how large their view is, and not always who is in it.
 */
import { isUnknown, type Fence, type GroupObservation } from '../observation'
import { hierarchicalSpare } from './hierarchical-quorum'

export interface View {
  readonly fence: Fence
  readonly size: number
  /** How many of its members the next view takes, whichever they are. */
  readonly needed: number
  /** The members that say that they are in it. */
  readonly agreeing: ReadonlySet<string>
  /** How many of its members may be among those that do not answer. */
  readonly doubtful: number
  /** How many of its other members count on the word of those that agree. */
  readonly unasked: number
}

interface Speaker {
  readonly id: string
  readonly group: GroupObservation | null
}

type Weight = NonNullable<GroupObservation['view']>['weight']

/** The weight of the members that cannot be asked lies on one of them, unless it is 1 for each. */
function neededOf(size: number, reported: readonly Weight[]): number {
  const total = reported.find((each) => each !== undefined)?.total ?? 0
  if (total === 0) return Math.floor(size / 2) + 1
  const own = reported.map((each) => each?.own ?? 1)
  const [others, rest] = [
    size - own.length,
    Math.max(
      0,
      own.reduce((left, each) => left - each, total),
    ),
  ]
  const weights = [...own, ...(others <= 0 ? [] : rest === others ? Array<number>(others).fill(1) : [rest])]
  return size - Math.max(0, hierarchicalSpare([Object.fromEntries(weights.entries())], new Set(Object.keys(weights))))
}

/** Every view that some member is in, the newest first. */
export function viewsOf(speakers: readonly Speaker[]): View[] {
  const claims = speakers.flatMap(({ id, group }) =>
    group?.view === undefined || isUnknown(group.fence) ? [] : [{ id, fence: group.fence, ...group.view }],
  )
  const silent = speakers.filter(({ group }) => group === null).length
  return [...new Map(claims.map((claim) => [`${claim.fence.value} ${claim.size}`, claim])).values()]
    .map(({ fence, size, arbiters }) => {
      const members = claims.filter((each) => each.fence.value === fence.value && each.size === size)
      const agreeing = new Set(members.map(({ id }) => id))
      const others = Math.max(0, size - agreeing.size)
      const doubtful = Math.min(silent, Math.max(0, others - arbiters))
      return {
        fence,
        size,
        needed: neededOf(
          size,
          members.map(({ weight }) => weight),
        ),
        agreeing,
        doubtful,
        unasked: others - doubtful,
      }
    })
    .sort((one, other) => Number(other.fence.value - one.fence.value) || other.size - one.size)
}

export const newestView = (speakers: readonly Speaker[]): View | null => viewsOf(speakers)[0] ?? null
