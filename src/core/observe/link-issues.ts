/** One issue for each cut: a partition, a link that is cut both ways, or a single direction. */
import { areOnDifferentSides, isLinkSuspect } from './partition'
import { formatNames, message } from './message-builders'
import { nameOf, type GroupState, type MemberState } from './group-state'
import type { HealthIssue, TopologyLink } from './types'

/** The key names no side, because the smaller side can change while the partition stays the same. */
export const PARTITION_ISSUE_KEY = 'link-failed:partition'

/** Returns the sides of a partition, the one with the most voters first; empty if there is no partition. */
export function partitionSides({ partition, memberStates }: GroupState): MemberState[][] {
  if (partition?.isCertain !== true) return []
  const votes = (side: readonly MemberState[]): number => side.filter(({ voter }) => voter).length
  const sides = new Set(memberStates.map(({ id }) => partition.sideOf.get(id)).filter((side) => side !== undefined))
  return [...sides]
    .map((side) => memberStates.filter(({ id }) => side.has(id)))
    .sort((left, right) => votes(right) - votes(left))
}

export const cutOffMembers = (groupState: GroupState): MemberState[] => partitionSides(groupState).slice(1).flat()

/** True if both members respond to the console, and `to` has recently received nothing from `from`. */
function isDirectionDown({ byId, thresholds }: GroupState, from: string, to: string): boolean {
  const linkOf = (id: string, peerId: string) => byId.get(id)?.observation?.links.find((link) => link.peerId === peerId)
  const incoming = linkOf(to, from)
  const isMissed =
    linkOf(from, to)?.connected === false ||
    (typeof incoming?.silentForMs === 'number' && isLinkSuspect(incoming, thresholds.staleAfterMs))
  return isMissed && [from, to].every((id) => byId.get(id)?.answering)
}

export const isCutBetween = (groupState: GroupState, one: string, other: string): boolean =>
  areOnDifferentSides(groupState.partition, one, other) ||
  isDirectionDown(groupState, other, one) ||
  isDirectionDown(groupState, one, other)

/** True if the member is cut off from the leader, which explains why it disagrees or lags. */
export const isCutFromLeader = (groupState: GroupState, id: string): boolean =>
  isCutBetween(groupState, id, groupState.leaderTerm?.leaderId ?? id)

export function linkIssues({
  groupState,
  links,
}: {
  readonly groupState: GroupState
  readonly links: readonly TopologyLink[]
}): HealthIssue[] {
  const common = {
    code: 'link-failed',
    severity: 'warning',
    clusterId: groupState.moment.clusterId,
    advice: 'advice.check-network',
  } as const
  // A member that is down explains the failure of its links.
  const down = links.filter(
    ({ state, from, to }) =>
      state === 'down' &&
      [from, to].every((id) => groupState.byId.get(id)?.answering) &&
      !areOnDifferentSides(groupState.partition, from, to),
  )
  const cuts = new Map(
    down.map((link): [string, HealthIssue] => {
      const isBoth = isDirectionDown(groupState, link.to, link.from)
      const [from, to] = isBoth && link.to < link.from ? [link.to, link.from] : [link.from, link.to]
      const key = `link-failed:${from}${isBoth ? '<>' : '>'}${to}`
      return [
        key,
        {
          ...common,
          key,
          nodeId: from,
          peerId: to,
          nodeIds: [from, to],
          by: [from, to],
          cause: isBoth ? 'cause.network-cut-both' : 'cause.network-cut',
          sentence: message(isBoth ? 'issue.link-cut' : 'issue.link-failed', {
            from: nameOf(groupState, from),
            to: nameOf(groupState, to),
          }),
        },
      ]
    }),
  )
  const [main, ...others] = partitionSides(groupState)
  if (main === undefined) return [...cuts.values()]
  const nodeIds = others.flat().map(({ id }) => id)
  return [
    {
      ...common,
      key: PARTITION_ISSUE_KEY,
      nodeIds,
      by: [...nodeIds, ...main.map(({ id }) => id)],
      cause: 'cause.network-cut-both',
      sentence: message(others.length === 1 ? 'issue.partition' : 'issue.partitions', {
        names: formatNames(others.flat()),
        count: nodeIds.length,
        others: formatNames(main),
        sides: others.length + 1,
      }),
    },
    ...cuts.values(),
  ]
}
