/** A replica's peak of lag, with what the replica was working on and who was writing then. */
import type { ClientName, Work } from '../observation'
import { BUCKET_MS, type ActivityBucket } from './bucket'
import { clientKey } from './names'
import { sumOf } from './numbers'

/** No lower peak is worth telling. The preferred unit comes first: a time lag peaks only once the backlog is gone. */
const PEAK_MIN = { bytes: 2 ** 20, seconds: 3, entries: 1_000 } as const
/** A peak is this many times what the lag stayed below for most of the time before. */
const USUAL = { factor: 2, share: 0.9 } as const
/** The time before may hold the start of the rise, so the lag at rest is that of its lowest part. */
const FLOOR_SHARE = 0.1
/** The lag has begun once it has risen by this share of its peak. */
const ONSET_SHARE = 0.1
/** Where a transaction is sent only once it has committed, its writer is done before the lag begins. */
const LEAD_MS = 5_000
const WRITERS_MAX = 3

export type LagUnit = keyof typeof PEAK_MIN

export interface LagSamples {
  readonly nodeId: string
  readonly unit: LagUnit
  /** Oldest first. */
  readonly points: readonly { readonly atMs: number; readonly value: number }[]
}

export interface LagPeak extends Pick<LagSamples, 'nodeId' | 'unit'> {
  readonly atMs: number
  readonly value: number
  /** When the lag was last low. */
  readonly onsetMs: number
}

function peakOf({ nodeId, unit, points }: LagSamples, fromMs: number): LagPeak | undefined {
  const earlier = points.flatMap(({ atMs, value }) => (atMs < fromMs ? value : [])).sort((one, other) => one - other)
  const below = (share: number): number => earlier[Math.floor(share * (earlier.length - 1))] ?? 0
  const [usual, floor] = [below(USUAL.share), below(FLOOR_SHARE)]
  const [peak] = points.filter(({ atMs }) => atMs >= fromMs).sort((one, other) => other.value - one.value)
  if (peak === undefined || peak.value < Math.max(PEAK_MIN[unit], USUAL.factor * usual)) return undefined
  const low = floor + ONSET_SHARE * peak.value
  const onset = points.findLast(({ atMs, value }) => atMs < peak.atMs && value <= low) ?? points[0] ?? peak
  // A time lag itself tells when the oldest of the missing writes was made.
  const madeAtMs = unit === 'seconds' ? peak.atMs - 1_000 * (peak.value - floor) : Infinity
  return { nodeId, unit, ...peak, onsetMs: Math.min(onset.atMs, madeAtMs) }
}

/** At most one for each replica. The samples cover the period from `fromMs` on, and the time before it. */
export function lagPeaksIn(samples: readonly LagSamples[], fromMs: number): LagPeak[] {
  const rank = ({ unit }: LagPeak): number => Object.keys(PEAK_MIN).indexOf(unit)
  const peaks = samples
    .flatMap((each) => peakOf(each, fromMs) ?? [])
    .sort((one, other) => rank(one) - rank(other) || other.value - one.value)
  return peaks.filter((peak) => peak === peaks.find(({ nodeId }) => nodeId === peak.nodeId))
}

/** Those that had not been writing before come first, so that a brief load stands out among steady clients. */
function writersAt({ onsetMs, atMs }: LagPeak, buckets: readonly ActivityBucket[]): ClientName[] {
  const startMs = onsetMs - LEAD_MS
  const all = buckets
    .flatMap(({ takesWrites, clients }) => (takesWrites ? clients : []))
    .flatMap(({ writing, ...client }) => (writing && (client.application || client.user) ? { ...client, writing } : []))
  const then = all.filter(({ writing }) => writing.toMs >= startMs && writing.fromMs <= atMs)
  const steady = new Set(all.filter(({ writing }) => writing.fromMs < startMs - BUCKET_MS).map(clientKey))
  const loadOf = (name: ClientName): number =>
    sumOf(then, (each) => (clientKey(each) === clientKey(name) ? sumOf(Object.values(each.active), Number) : 0))
  return [...new Map(then.map(({ application, user }) => [clientKey({ application, user }), { application, user }]))]
    .map(([key, name]) => ({ name, isSteady: steady.has(key), load: loadOf(name) }))
    .sort((one, other) => Number(one.isSteady) - Number(other.isSteady) || other.load - one.load)
    .slice(0, WRITERS_MAX)
    .map(({ name }) => name)
}

export function workAtPeak(peak: LagPeak, buckets: readonly ActivityBucket[]): Work & { writers?: ClientName[] } {
  const { nodeId, onsetMs, atMs } = peak
  const own = buckets.filter((each) => each.nodeId === nodeId && each.fromMs + BUCKET_MS > onsetMs)
  const writers = writersAt(peak, buckets)
  return {
    ...own.findLast(({ applying, fromMs }) => applying && fromMs <= atMs)?.applying,
    ...(writers.length > 0 && { writers }),
  }
}
