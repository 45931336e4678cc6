/** Handlers of contract/summaries.ts: what windows, and consoles that show this one as a site, get of all clusters. */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { Status } from '#contract/ranking'
import { rosterOf } from '#contract/roster'
import {
  summarize,
  SUMMARY_PACES,
  type ClusterSummary,
  type summariesContract,
  type SummaryChange,
  type SummaryPace,
  type SummaryUpdate,
} from '#contract/summaries'
import { diff, fail, ok, t } from '#core/base'
import type { EngineMetricName } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { Topic } from '#wire/topic'
import { BEAT_MS, every } from '../platform/time/beat'
import { derivedStatus, type StatusSources } from './status'

/** A change of state waits this long for those of other clusters. */
const GATHER_MS = 25
/** Keeps the messages about a large fleet small. */
const CHANGES_MAX = 250

const NO_SUCH_CLUSTER = fail('not-found', t`There is no such cluster.`)

/** Everything but the metrics and the numbers in the sentence, which may change at each poll. */
const signatureOf = ({ state, need, writes, sentence }: Status, { derivation }: ClusterView): string =>
  JSON.stringify([state, need, writes, derivation.margin.canLose, rosterOf(derivation)]) +
  JSON.stringify(sentence, (_key, value: unknown) => (typeof value === 'number' ? 0 : value))

export interface SummarySources {
  readonly clusters: () => readonly ClusterInfo[]
  readonly viewOf: (clusterId: string) => ClusterView
  readonly trafficOf: (kind: string) => EngineMetricName | undefined
  readonly derivations: Topic<ClusterDerivation>
  readonly nowMs: () => number
}

interface Sent {
  readonly summary: ClusterSummary
  readonly signature: string
  /** The latest one, and whether the summary was made from it. */
  readonly status: Status
  readonly isCurrent: boolean
}

function changeBetween(before: ClusterSummary | undefined, after: ClusterSummary): SummaryChange[] {
  if (before === after) return []
  const changed = Object.entries(after).filter(
    ([key, value]) => diff(before?.[key as keyof ClusterSummary], value) !== undefined,
  )
  return changed.length === 0 ? [] : [{ ...Object.fromEntries(changed), clusterId: after.clusterId }]
}

const updatesOf = (atMs: number, changes: readonly SummaryChange[]): SummaryUpdate[] =>
  Array.from({ length: Math.max(1, Math.ceil(changes.length / CHANGES_MAX)) }, (_, at) =>
    Object.freeze({ atMs, changes: changes.slice(at * CHANGES_MAX, (at + 1) * CHANGES_MAX) }),
  )

/** Publishes all summaries, then their changes. All subscribers share one computation. */
export class SharedSummaries {
  readonly #sources: SummarySources
  readonly #pace: SummaryPace
  readonly #subscribers = new Set<(update: SummaryUpdate) => void>()
  #sent = new Map<string, Sent>()
  /** Both count beats, so that a clock that is set delays nothing. */
  #elapsedMs = 0
  #publishedAtMs = 0
  #gathering: NodeJS.Timeout | undefined
  #stops: readonly (() => void)[] = []

  constructor(sources: SummarySources, pace: SummaryPace) {
    this.#sources = sources
    this.#pace = pace
  }

  subscribe(publish: (update: SummaryUpdate) => void): () => void {
    if (this.#subscribers.size === 0)
      this.#stops = [
        every(BEAT_MS, () => this.#beat()),
        this.#sources.derivations.subscribe((derivation) => this.#onDerived(derivation)),
      ]
    this.#refresh()
    this.#subscribers.add(publish)
    const summaries = [...this.#sent.values()].map(({ summary }) => summary)
    for (const update of updatesOf(this.#sources.nowMs(), summaries)) publish(update)
    return () => {
      if (!this.#subscribers.delete(publish) || this.#subscribers.size > 0) return
      for (const stop of this.#stops) stop()
      this.#stopGathering()
      this.#sent.clear()
    }
  }

  #beat(): void {
    this.#elapsedMs += BEAT_MS
    const { quietMs, needsAttentionMs, heartbeatMs } = this.#pace
    this.#refresh(({ need }) => this.#elapsedMs % (need === 'needs-you' ? needsAttentionMs : quietMs) === 0)
    if (this.#elapsedMs - this.#publishedAtMs >= heartbeatMs) this.#publish([])
  }

  #onDerived({ clusterId, state, need }: ClusterDerivation): void {
    const last = this.#sent.get(clusterId)?.status
    if (last?.state === state && last.need === need) return
    // A refresh visits every cluster, so a large fleet gathers for longer.
    this.#gathering ??= setTimeout(() => this.#refresh(), GATHER_MS + this.#sent.size).unref()
  }

  #stopGathering(): void {
    clearTimeout(this.#gathering)
    this.#gathering = undefined
  }

  #refresh(areNumbersDue: (status: Status) => boolean = () => false): void {
    const { clusters, viewOf, trafficOf, nowMs } = this.#sources
    const [atMs, before] = [nowMs(), this.#sent]
    this.#stopGathering()
    this.#sent = new Map()
    const isShown = this.#pace === SUMMARY_PACES.shown
    function next(cluster: ClusterInfo, last: Sent | undefined): Sent {
      const view = viewOf(cluster.id)
      const status = derivedStatus(cluster, view, atMs)
      // The status of a quiet cluster gets a new timestamp at each tick, and keeps its other fields.
      const isSame =
        last !== undefined && last.status.sentence === status.sentence && last.status.margin === status.margin
      if (isSame && (last.isCurrent || !areNumbersDue(status))) return last
      const signature = isSame ? last.signature : signatureOf(status, view)
      if (last?.signature === signature && !areNumbersDue(status)) return { ...last, status, isCurrent: false }
      const fresh = summarize(view, status, trafficOf(cluster.kind))
      const hasOnlyAged =
        last?.signature === signature &&
        fresh.silentSinceMs !== null &&
        fresh.silentSinceMs === last.summary.silentSinceMs
      const summary = isShown && hasOnlyAged ? { ...fresh, status: last.summary.status } : fresh
      return { summary, signature, status, isCurrent: true }
    }
    const changes = clusters().flatMap((cluster) => {
      const last = before.get(cluster.id)
      const sent = next(cluster, last)
      this.#sent.set(cluster.id, sent)
      return changeBetween(last?.summary, sent.summary)
    })
    if (changes.length > 0) this.#publish(changes)
  }

  #publish(changes: readonly SummaryChange[]): void {
    this.#publishedAtMs = this.#elapsedMs
    for (const update of updatesOf(this.#sources.nowMs(), changes))
      for (const publish of this.#subscribers) publish(update)
  }
}

export function summaryHandlers({
  registry,
  live,
  ...others
}: Pick<StatusSources, 'registry' | 'live'> & Omit<SummarySources, 'clusters' | 'viewOf'>): Handlers<
  typeof summariesContract
> {
  const sources: SummarySources = {
    ...others,
    clusters: registry.list,
    viewOf: (clusterId) => live.lastPublishedView(clusterId) ?? live.view(clusterId),
  }
  const shown = new SharedSummaries(sources, SUMMARY_PACES.shown)
  const mirrored = new SharedSummaries(sources, SUMMARY_PACES.mirrored)
  return {
    'clusters.summaries': ({ isShown }, sink) => ok((isShown ? shown : mirrored).subscribe(sink.push)),
    'clusters.follow': ({ clusterId }, sink) =>
      registry.get(clusterId) ? ok(live.watch(sink.push, clusterId)) : NO_SUCH_CLUSTER,
  }
}
