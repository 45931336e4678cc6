/** The recorded delays of a cluster's members. */
import { UNIT_MS } from '#core/base'
import type { Metric, SeriesPoints, SeriesQuery } from '#contract/history'
import { delayOf, type Delay } from '#core/foresight'

export const ms = (value: number): string => `${value < 10 ? Number(value.toFixed(1)) : Math.round(value)} ms`

const [SPAN_MS, POINTS_MAX] = [UNIT_MS.h, 4_000]
const METRICS = ['link-rtt-ms', 'rtt-ms', 'flush-p50-ms', 'flush-p99-ms'] as const

export class Measurements {
  readonly #series: readonly SeriesPoints[]

  constructor(series: readonly SeriesPoints[]) {
    this.#series = series
  }

  static query(clusterId: string, nowMs: number): SeriesQuery {
    const metrics = [...METRICS]
    return {
      clusterId,
      metrics,
      nodeIds: null,
      fromMs: Math.max(0, nowMs - SPAN_MS),
      toMs: nowMs,
      pointsMax: POINTS_MAX,
    }
  }

  has(metric: Metric): boolean {
    return this.#series.some(({ key }) => key.metric === metric)
  }

  samples(metric: Metric, nodeId: string, peerId?: string): readonly number[] {
    const found = this.#series.find(
      ({ key }) => key.metric === metric && key.nodeId === nodeId && key.peerId === peerId,
    )
    return found?.maximum ?? []
  }

  /** Either end may have measured it. */
  link(one: string, other: string): readonly number[] {
    const [there, back] = [this.samples('link-rtt-ms', one, other), this.samples('link-rtt-ms', other, one)]
    return there.length >= back.length ? there : back
  }

  /** Null while too little has been written. */
  flush(nodeId: string): Delay | null {
    const [usual, slow] = (['flush-p50-ms', 'flush-p99-ms'] as const).map((each) => delayOf(this.samples(each, nodeId)))
    return usual && slow ? { typicalMs: usual.typicalMs, tailMs: slow.tailMs } : null
  }
}
