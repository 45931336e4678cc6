/**
 * Groups with the rule 'last-view'. A report counts only for its view number: a member that wakes up in an old view
 * agrees with nobody. Members report the size of their view, but not always its members.
 */
import { isUnknown, type Epoch, type GroupObservation } from '../observation'
import { hierarchicalSpare } from './hierarchical-quorum'

export interface MembershipView {
  readonly fence: Epoch
  readonly size: number
  /** How many of its members the next view needs, in the worst case. */
  readonly needed: number
  /** The members that report being in it. */
  readonly agreeing: ReadonlySet<string>
  /** How many of its members may be among the unreachable ones. */
  readonly doubtful: number
  /** How many of its other members cannot be polled, and count on the basis of the agreeing members' reports. */
  readonly unasked: number
}

interface Reporter {
  readonly id: string
  readonly group: GroupObservation | null
}

type Weight = NonNullable<GroupObservation['view']>['weight']

/** The weight of the members that cannot be polled is assumed to be on one of them, unless it is 1 for each. */
function quorumSizeOfView(size: number, reported: readonly Weight[]): number {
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

/** Returns every view that some member is in, newest first. */
export function viewsOf(reporters: readonly Reporter[]): MembershipView[] {
  const reports = reporters.flatMap(({ id, group }) =>
    group?.view === undefined || isUnknown(group.fence) ? [] : [{ id, fence: group.fence, ...group.view }],
  )
  const unreachable = reporters.filter(({ group }) => group === null).length
  return [...new Map(reports.map((report) => [`${report.fence.value} ${report.size}`, report])).values()]
    .map(({ fence: epoch, size, arbiters }) => {
      const members = reports.filter((each) => each.fence.value === epoch.value && each.size === size)
      const agreeing = new Set(members.map(({ id }) => id))
      const others = Math.max(0, size - agreeing.size)
      const doubtful = Math.min(unreachable, Math.max(0, others - arbiters))
      return {
        fence: epoch,
        size,
        needed: quorumSizeOfView(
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

export const newestView = (reporters: readonly Reporter[]): MembershipView | null => viewsOf(reporters)[0] ?? null
