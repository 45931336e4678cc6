/** The load generator: a separate process that reads from and writes to a managed cluster, as clients would. */
import * as v from 'valibot'
import type { Localized } from '#core/base'
import { call, WRITES_DATA, stream } from './define'
import { clusterId } from './fields'
import { marked } from './marks'

export const loadSettingsSchema = marked(
  v.object({
    /** Target operations per second, across all clients. Null: unthrottled. */
    ratePerSecond: v.nullable(v.pipe(v.number(), v.minValue(1), v.maxValue(200_000))),
    valueBytes: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_536)),
    /** The fraction of operations that are reads. */
    readShare: v.pipe(v.number(), v.minValue(0), v.maxValue(1)),
    clients: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(512)),
  }),
  'audited',
)
export type LoadSettings = v.InferOutput<typeof loadSettingsSchema>

export const LOAD_DEFAULTS: LoadSettings = { ratePerSecond: 200, valueBytes: 256, readShare: 0.5, clients: 8 }

const number = v.pipe(v.number(), v.finite())
const latency = v.nullable(number)

/**
 * The results of one interval of about a second. Latencies are of completed operations, and null if there were none.
 */
export const loadSampleSchema = v.object({
  atMs: number,
  intervalMs: number,
  completed: number,
  reads: number,
  writes: number,
  errors: number,
  /** Requests without a response. They may or may not have taken effect. */
  unknownOutcomes: number,
  /** Responses that enough other members contradicted: Byzantine behaviour, if the protocol tolerates it. */
  outvoted: number,
  /** Operations that took, or are taking, much longer than usual; each is counted once. */
  waited: number,
  writesWaited: number,
  /** Writes that ended with an error or without a response. */
  writesFailed: number,
  p50Ms: latency,
  p90Ms: latency,
  p99Ms: latency,
  maxMs: latency,
})
export type LoadSample = Readonly<v.InferOutput<typeof loadSampleSchema>>

export interface LoadState extends Localized<'reason'> {
  readonly clusterId: string
  readonly running: boolean
  readonly settings: LoadSettings
  readonly startedAtMs: number | null
  /** The newest last; at most 600. */
  readonly samples: readonly LoadSample[]
  readonly totals: {
    readonly completed: number
    readonly errors: number
    readonly unknownOutcomes: number
    readonly outvoted: number
  }
  readonly reason?: string
}

export const loadContract = {
  'load.start': call<null>('operate', WRITES_DATA)(v.object({ clusterId, settings: loadSettingsSchema }), [
    'not-a-sandbox',
    'not-running',
    'start-failed',
  ]),
  'load.adjust': call<null>('operate', WRITES_DATA)(v.object({ clusterId, settings: loadSettingsSchema }), [
    'not-running',
  ]),
  'load.stop': call<null>('operate')(v.object({ clusterId }), []),
  'load.watch': stream<LoadState>('read')(v.object({ clusterId }), { policy: 'coalesce', itemsMax: 1 }),
} as const
