/** Handlers of contract/summaries.ts: what a server sends to the desktop apps that show it as a site. */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { Status } from '#contract/ranking'
import {
  overviewMarginOf,
  overviewMetricsOf,
  type ClusterSummary,
  type summariesContract,
  type SummaryChange,
  type SummaryUpdate,
} from '#contract/summaries'
import { diff, fail, ok, t } from '#core/base'
import { isUnknown, type Measured } from '#core/observation'
import type { Handlers } from '#wire/handlers'
import { derivedStatus, type StatusSources } from './status'

const TICK_MS = 500
/** How often numbers are refreshed, in ticks. A change of state or wording is sent at the next tick. */
const REFRESH_TICKS = { quiet: 60, needsAttention: 4 } as const
/** Shorter than the silence after which a client pings, so that a quiet link carries nothing else. */
const HEARTBEAT_TICKS = 18

const NO_SUCH_CLUSTER = fail('not-found', t`There is no such cluster.`)

/** Three significant digits, so that noise is not sent. */
const rounded = (value: Measured<number>): Measured<number> => (isUnknown(value) ? value : Number(value.toPrecision(3)))

function summaryOf(clusterId: string, status: Status, { moment, derivation, thresholds }: ClusterView): ClusterSummary {
  const { state, need, sentence, writes, isReadOnly, isDependencyAtRisk, margin } = status
  const { requests, commit, lag, lagBytes } = overviewMetricsOf(moment, derivation)
  const isCurrent = state !== 'stopped' && state !== 'behind'
  return {
    clusterId,
    status: {
      state,
      need,
      sentence,
      writes,
      ...(isReadOnly !== undefined && { isReadOnly }),
      ...(isDependencyAtRisk && { isDependencyAtRisk }),
      ...(margin && { margin: { canLose: margin.canLose } }),
    },
    canLose: isCurrent ? derivation.margin.canLose : null,
    evidence: isCurrent ? (derivation.evidence?.kind ?? 'none') : 'none',
    margin: isCurrent ? overviewMarginOf(derivation) : null,
    staleAfterMs: thresholds.staleAfterMs,
    requests: rounded(requests),
    commit: rounded(commit),
    lag: rounded(lag),
    lagBytes: rounded(lagBytes),
  }
}

/** Everything but the numbers in the sentence, which may change at each poll. */
const signatureOf = ({ state, need, writes, sentence }: Status, { derivation }: ClusterView): string =>
  JSON.stringify([state, need, writes, String(derivation.margin.canLose), sentence], (_key, value: unknown) =>
    typeof value === 'number' ? 0 : value,
  )

export interface SummarySources {
  readonly clusters: () => readonly ClusterInfo[]
  readonly viewOf: (clusterId: string) => ClusterView
  readonly nowMs: () => number
}

/**
 * Returns a function that publishes all summaries, then their changes, until the function that it returns is called.
 * All subscribers share one computation.
 */
export function shareSummaries(sources: SummarySources): (publish: (update: SummaryUpdate) => void) => () => void {
  const subscribers = new Set<(update: SummaryUpdate) => void>()
  let sent = new Map<
    string,
    { readonly summary: ClusterSummary; readonly signature: string; readonly status: Status }
  >()
  let timer: NodeJS.Timeout | undefined
  let [ticks, publishedAtTick] = [0, -Infinity]
  function tick(): void {
    const [atMs, before] = [sources.nowMs(), sent]
    sent = new Map()
    const changes = sources.clusters().flatMap((cluster): SummaryChange[] => {
      const [view, last] = [sources.viewOf(cluster.id), before.get(cluster.id)]
      const status = derivedStatus(cluster, view, atMs)
      const signature = last?.status === status ? last.signature : signatureOf(status, view)
      const isDue = ticks % REFRESH_TICKS[status.need === 'needs-you' ? 'needsAttention' : 'quiet'] === 0
      const summary = last?.signature === signature && !isDue ? last.summary : summaryOf(cluster.id, status, view)
      sent.set(cluster.id, { summary, signature, status })
      if (summary === last?.summary) return []
      const changed = Object.entries(summary).filter(
        ([key, value]) => diff(last?.summary[key as keyof ClusterSummary], value) !== undefined,
      )
      return changed.length === 0 ? [] : [{ ...Object.fromEntries(changed), clusterId: cluster.id }]
    })
    if (changes.length > 0 || ticks - publishedAtTick >= HEARTBEAT_TICKS) {
      publishedAtTick = ticks
      const update = Object.freeze({ atMs, changes })
      for (const publish of subscribers) publish(update)
    }
    ticks += 1
  }
  return (publish) => {
    if (subscribers.size === 0) [ticks, publishedAtTick, timer] = [0, -Infinity, setInterval(tick, TICK_MS).unref()]
    tick()
    subscribers.add(publish)
    publish({ atMs: sources.nowMs(), changes: [...sent.values()].map(({ summary }) => summary) })
    return () => {
      if (subscribers.delete(publish) && subscribers.size === 0) clearInterval(timer)
    }
  }
}

export function summaryHandlers({
  registry,
  live,
  nowMs,
}: Pick<StatusSources, 'registry' | 'live' | 'nowMs'>): Handlers<typeof summariesContract> {
  const watchSummaries = shareSummaries({
    clusters: registry.list,
    viewOf: (clusterId) => live.lastPublishedView(clusterId) ?? live.view(clusterId),
    nowMs,
  })
  return {
    'clusters.summaries': (_input, sink) => ok(watchSummaries(sink.push)),
    'clusters.follow': ({ clusterId }, sink) =>
      registry.get(clusterId)
        ? ok(live.watch((change) => void (change.clusterId === clusterId && sink.push(change))))
        : NO_SUCH_CLUSTER,
  }
}
