/** Handlers of contract/activity.ts. */
import { PERIOD_MS_MAX, type activityContract, type ActivityQuery, type ActivityReport } from '#contract/activity'
import type { EngineRule } from '#contract/engines'
import type { ActivityBucket } from '#core/activity'
import { fail, ok, t, type Result } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { ReadPast } from '../../clusters/history/reading/past'
import type { ComparedMetric, MemberHost } from './metrics'
import { PAST_ACTIVITY } from './read'
import { replicationRules } from './replication'
import { withoutNames } from './without-names'

interface Sources {
  readonly read: ReadPast
  readonly exists: (clusterId: string) => boolean
  /** The latest buckets, which the history may not have yet. */
  readonly recent: (clusterId: string) => readonly ActivityBucket[]
  readonly metrics: (clusterId: string) => readonly ComparedMetric[]
  readonly hosts: (clusterId: string) => readonly MemberHost[]
  readonly rules: (clusterId: string) => readonly EngineRule[]
}

export type ReadActivity = (
  query: ActivityQuery,
  signal?: AbortSignal,
) => Promise<Result<ActivityReport, 'unavailable' | 'not-found' | 'invalid-input'>>

export const activityReader =
  (sources: Sources): ReadActivity =>
  async (query, signal) => {
    const { clusterId, range = query } = query
    if (!sources.exists(clusterId)) return fail('not-found', t`There is no such cluster.`)
    if (query.toMs <= query.fromMs || range.toMs <= range.fromMs)
      return fail('invalid-input', t`The period must end after it begins.`)
    if (query.toMs - query.fromMs > PERIOD_MS_MAX)
      return fail('invalid-input', t`The period may be at most 31 days long.`)
    const metrics = sources
      .metrics(clusterId)
      .flatMap(({ name, title, unit, isUncompared }) => (isUncompared ? [] : { name, title, unit }))
    const hosts = sources.hosts(clusterId).map(({ name, nodeIds = [] }) => ({ name, nodeIds }))
    const rules = replicationRules(sources.rules(clusterId))
    return sources.read(PAST_ACTIVITY, { ...query, recent: sources.recent(clusterId), metrics, hosts, rules }, signal)
  }

export const activityHandlers = (read: ReadActivity): Handlers<typeof activityContract> => ({
  'activity.read': async (query, { signal }) => {
    const report = await read(query, signal)
    return report.ok ? ok(withoutNames(report.value)) : report
  },
  'activity.readNamed': (query, { signal }) => read(query, signal),
})
