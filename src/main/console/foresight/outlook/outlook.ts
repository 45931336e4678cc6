/** Keeps the forecasts of every cluster current, at a bounded cost. */
import { setImmediate } from 'node:timers/promises'
import { CONSOLE_ALERTS_ID } from '#contract/health'
import type { OutlookItem, outlookContract } from '#contract/outlook'
import { ok, UNIT_MS } from '#core/base'
import type { HealthIssue } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { ServerCertificate } from '../../platform/system/certificate'
import { dueAtMs, issueOf, itemAt, type Prediction } from './items'
import { predict, type ReadSeries } from './predict'
import { targetsOf, type Target, type TargetSources } from './targets'

export interface OutlookPorts {
  readonly nowMs: () => number
  readonly clusterIds: () => readonly string[]
  /** Null if nothing is known of the cluster. */
  readonly sources: (clusterId: string) => TargetSources | null
  readonly past: (clusterId: string, atMs: number) => Promise<readonly Prediction[]>
  readonly series: ReadSeries
  readonly certificate?: () => ServerCertificate | null
}

interface Entry {
  readonly target: Target
  readonly prediction: Prediction
  readonly atMs: number
}

interface ClusterOutlook {
  readonly entries: Map<string, Entry>
  checkAtMs: number
  issues: readonly HealthIssue[]
}

const CHECK_EVERY_MS = 10 * UNIT_MS.s
/** A forecast is made again after this share of its history, or of the time left. */
const AGE_SHARES = { growing: 1 / 100, flat: 1 / 10, left: 1 / 20 } as const
const FLAT_AGE_MS_MIN = 2 * UNIT_MS.min
/** It is made at once when the room to the limit has changed by this share. */
const ROOM_SHARE = 0.05
/** After forecasting in the background, the console pauses for this many times as long. */
const PAUSE_FACTOR = 50
/** The window asks again this soon, and should then see a young history's forecast change. */
const ASKED_AGE_MS_MIN = 2 * UNIT_MS.s

const roomOf = ({ series, value }: Target): number => (series?.limit ?? 0) - value

function isCurrent(
  { target: before, prediction: { trend, forecast }, atMs }: Entry,
  target: Target,
  nowMs: number,
  flatMs: number,
): boolean {
  if (trend === null || nowMs < atMs) return false
  const spanMs = atMs - trend.fromMs
  const ageMsMax =
    forecast.kind === 'expected'
      ? Math.min(spanMs * AGE_SHARES.growing, (forecast.atMs - atMs) * AGE_SHARES.left)
      : Math.max(flatMs, Math.min(UNIT_MS.h, spanMs * AGE_SHARES.flat))
  return nowMs - atMs <= ageMsMax && Math.abs(roomOf(target) - roomOf(before)) <= ROOM_SHARE * Math.abs(roomOf(before))
}

export class Outlook {
  private readonly ports: OutlookPorts
  private readonly clusters = new Map<string, ClusterOutlook>()
  private pausedUntilMs = 0

  constructor(ports: OutlookPorts) {
    this.ports = ports
  }

  readonly handlers: Handlers<typeof outlookContract> = {
    'outlook.list': async ({ clusterId, atMs, isComplete }) => {
      const items: OutlookItem[] = clusterId === null && atMs === null ? this.ownItems() : []
      for (const id of clusterId === null ? this.ports.clusterIds() : [clusterId]) {
        // The overview of many clusters takes the background's forecasts.
        const flatMs = clusterId === null ? FLAT_AGE_MS_MIN : ASKED_AGE_MS_MIN
        const predictions = await (atMs === null ? this.refreshed(id, flatMs) : this.ports.past(id, atMs))
        items.push(...predictions.map((each) => itemAt(each, atMs ?? this.ports.nowMs())))
      }
      const due = (item: OutlookItem): number => Math.min(Number.MAX_VALUE, dueAtMs(item, atMs ?? this.ports.nowMs()))
      const wanted = items.filter((item) => isComplete || due(item) < Number.MAX_VALUE)
      return ok(
        wanted
          .map((item) => ({ item, due: due(item) }))
          .sort((one, other) => one.due - other.due)
          .map(({ item }) => item),
      )
    },
  }

  /** The issues of the rule "runs out within `days`". Call it often: a call makes at most one forecast. */
  issuesOf(clusterId: string, days: number): readonly HealthIssue[] {
    const [cluster, nowMs] = [this.clusterOf(clusterId), this.ports.nowMs()]
    // A clock that was set back must not postpone the check.
    const isWaiting = (untilMs: number): boolean => nowMs < untilMs && untilMs - nowMs < UNIT_MS.h
    if (isWaiting(cluster.checkAtMs) || isWaiting(this.pausedUntilMs)) return cluster.issues
    const targets = this.targets(clusterId).filter(({ series }) => series !== null)
    const outdated = targets.find(
      (target) =>
        this.current(clusterId, target, FLAT_AGE_MS_MIN) === null &&
        nowMs - (cluster.entries.get(target.key)?.atMs ?? 0) >= CHECK_EVERY_MS,
    )
    if (outdated === undefined) cluster.checkAtMs = nowMs + CHECK_EVERY_MS
    else {
      this.update(clusterId, outdated)
      this.pausedUntilMs = nowMs + PAUSE_FACTOR * (this.ports.nowMs() - nowMs)
    }
    const raised = new Set(cluster.issues.map(({ key }) => key))
    for (const key of cluster.entries.keys()) if (!targets.some((each) => each.key === key)) cluster.entries.delete(key)
    cluster.issues = [...cluster.entries].flatMap(
      ([key, { prediction }]) => issueOf(prediction, days, raised.has(`runs-out:${key}`), nowMs) ?? [],
    )
    return cluster.issues
  }

  forget(clusterId: string): void {
    this.clusters.delete(clusterId)
  }

  private ownItems(): OutlookItem[] {
    const [certificate, nowMs] = [this.ports.certificate?.(), this.ports.nowMs()]
    if (!certificate) return []
    const { file, endsAtMs: value } = certificate
    const target: Target = {
      key: 'certificate',
      kind: 'certificate',
      nodeId: null,
      name: `Quorate (${file})`,
      slot: null,
      series: null,
      value,
    }
    return [itemAt(predict(CONSOLE_ALERTS_ID, target, this.ports.series, nowMs), nowMs)]
  }

  private async refreshed(clusterId: string, flatMs: number): Promise<Prediction[]> {
    const predictions: Prediction[] = []
    for (const target of this.targets(clusterId)) {
      const known = this.current(clusterId, target, flatMs)
      predictions.push(known ?? this.update(clusterId, target))
      if (known === null) await setImmediate()
    }
    return predictions
  }

  private targets(clusterId: string): Target[] {
    const sources = this.ports.sources(clusterId)
    return sources === null ? [] : targetsOf(sources)
  }

  private current(clusterId: string, target: Target, flatMs: number): Prediction | null {
    const entry = this.clusters.get(clusterId)?.entries.get(target.key)
    return entry !== undefined && isCurrent(entry, target, this.ports.nowMs(), flatMs) ? entry.prediction : null
  }

  private update(clusterId: string, target: Target): Prediction {
    const atMs = this.ports.nowMs()
    const prediction = predict(clusterId, target, this.ports.series, atMs)
    this.clusterOf(clusterId).entries.set(target.key, { target, prediction, atMs })
    return prediction
  }

  private clusterOf(clusterId: string): ClusterOutlook {
    const cluster = this.clusters.get(clusterId) ?? { entries: new Map(), checkAtMs: 0, issues: [] }
    this.clusters.set(clusterId, cluster)
    return cluster
  }
}
