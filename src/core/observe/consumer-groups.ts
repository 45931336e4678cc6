/** Merges the consumer groups that the members coordinate. */
import type { ClusterMoment, ConsumerGroup } from '../observation'
import type { ClusterDerivation, HealthIssue } from './types'

export interface ConsumerGroupRow extends ConsumerGroup {
  readonly coordinator: string
  readonly atMs: number
  /** Of an engine's rule `consumer-…` that has the group as its subject. */
  readonly issue: HealthIssue | undefined
}

export interface ConsumerGroups {
  /** Worst first. */
  readonly rows: readonly ConsumerGroupRow[]
  readonly omitted: number
  /** The members that do not respond, by name. Their groups are missing until others coordinate them. */
  readonly silent: readonly string[]
}

export function consumerGroupsOf(
  { observations }: ClusterMoment,
  { issues }: Pick<ClusterDerivation, 'issues'>,
): ConsumerGroups {
  const bySubject = new Map(
    issues.filter(({ code }) => code.includes('.consumer-')).map((each) => [each.sentence.parameters['subject'], each]),
  )
  const lists = observations.flatMap(({ name, consumerGroups }) => (consumerGroups ? { name, ...consumerGroups } : []))
  // A group that moves has two coordinators for a moment.
  const rows = new Map<string, ConsumerGroupRow>()
  for (const { name: coordinator, atMs, listed } of lists.sort((one, other) => one.atMs - other.atMs))
    for (const group of listed) rows.set(group.name, { ...group, coordinator, atMs, issue: bySubject.get(group.name) })
  return {
    rows: [...rows.values()].sort(
      (one, other) =>
        Number(!one.issue) - Number(!other.issue) ||
        (other.lag ?? 0) - (one.lag ?? 0) ||
        (one.name < other.name ? -1 : 1),
    ),
    omitted: lists.reduce((sum, { total, listed }) => sum + total - listed.length, 0),
    silent: observations.flatMap(({ name, reachability, isUnpolled }) =>
      reachability === 'ok' || isUnpolled ? [] : name,
    ),
  }
}
