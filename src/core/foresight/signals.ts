/** The metrics that are watched for anomalies, and their values in one moment. All are gauges or rates. */
import { isUnknown, knownOr, type Measured, type NodeObservation } from '../observation'

export interface Signal {
  readonly unit: 'ms' | 'seconds' | 'rate' | 'count' | 'bytes' | 'share'
  /** A smaller change is of no interest, however unusual. */
  readonly changeMin: number
  /** Whom a member is compared with: all others, or those in its role if a leader differs by nature. */
  readonly siblings: 'all' | 'role' | null
  /** What is compared with its own past: a rise of the highest member, or any change of the sum. */
  readonly past: 'highest' | 'sum' | null
}

const MIB = 1024 * 1024

export const SIGNALS = {
  'response-time': { unit: 'ms', changeMin: 100, siblings: 'role', past: 'highest' },
  silence: { unit: 'ms', changeMin: 1_000, siblings: 'all', past: 'highest' },
  flush: { unit: 'ms', changeMin: 5, siblings: 'all', past: 'highest' },
  commit: { unit: 'ms', changeMin: 25, siblings: 'role', past: 'highest' },
  // Clients choose their member, so only the total means anything.
  load: { unit: 'rate', changeMin: 10, siblings: null, past: 'sum' },
  errors: { unit: 'rate', changeMin: 2, siblings: 'role', past: 'highest' },
  backlog: { unit: 'count', changeMin: 100, siblings: 'role', past: 'highest' },
  // It grows with the data, and is forecast instead.
  memory: { unit: 'bytes', changeMin: 256 * MIB, siblings: 'role', past: null },
  connections: { unit: 'share', changeMin: 0.1, siblings: null, past: 'highest' },
  waits: { unit: 'count', changeMin: 5, siblings: null, past: 'highest' },
  evictions: { unit: 'rate', changeMin: 10, siblings: null, past: 'highest' },
  'lag-entries': { unit: 'count', changeMin: 1_000, siblings: 'all', past: 'highest' },
  'lag-bytes': { unit: 'bytes', changeMin: MIB, siblings: 'all', past: 'highest' },
  'lag-seconds': { unit: 'seconds', changeMin: 10, siblings: 'all', past: 'highest' },
  'link-latency': { unit: 'ms', changeMin: 25, siblings: 'all', past: 'highest' },
  'link-loss': { unit: 'share', changeMin: 0.02, siblings: 'all', past: 'highest' },
  'host-cpu': { unit: 'share', changeMin: 0.3, siblings: 'role', past: 'highest' },
  'host-memory': { unit: 'share', changeMin: 0.1, siblings: 'role', past: 'highest' },
  'host-volume': { unit: 'share', changeMin: 0.1, siblings: 'all', past: 'highest' },
  'host-inodes': { unit: 'share', changeMin: 0.1, siblings: 'all', past: 'highest' },
  'host-io': { unit: 'ms', changeMin: 25, siblings: 'all', past: 'highest' },
  'host-clock': { unit: 'ms', changeMin: 250, siblings: 'all', past: 'highest' },
} as const satisfies Record<string, Signal>
export type SignalName = keyof typeof SIGNALS

const VITALS = [
  ['flush-p50-ms', 'flush'],
  ['commit-p50-ms', 'commit'],
  ['requests-per-second', 'load'],
  ['proposals-failed-per-second', 'errors'],
  ['proposals-pending', 'backlog'],
  ['memory-bytes', 'memory'],
] as const
const LAG_UNITS = [
  ['entries', 'lag-entries'],
  ['bytes', 'lag-bytes'],
  ['seconds', 'lag-seconds'],
] as const
/** The member itself is silent. With any other error, the console cannot tell. */
const SILENT: readonly NodeObservation['reachability'][] = ['timeout', 'refused', 'ended']

export interface WatchedMoment {
  /** The metrics of hosts, each under a member that runs there. */
  readonly hosts?: readonly (readonly [metric: string, signal: SignalName, nodeId: string, value: number])[]
  readonly atMs: number
  readonly observations: readonly NodeObservation[]
  readonly lag: readonly ({ readonly nodeId: string } & Readonly<
    Record<(typeof LAG_UNITS)[number][0], Measured<bigint | number>>
  >)[]
}

/** The engine's own metrics that are watched. */
export type EngineSignals = readonly { readonly name: `${string}.${string}`; readonly watchedAs?: SignalName }[]

/** The values of one metric by member. A member has one for each of its links. */
export interface Readings {
  readonly signal: SignalName
  readonly values: Map<string, number[]>
}

/** The share of the peer's frames that were lost between two reports; NaN if none were counted, or after a restart. */
function lossShare(before: NodeObservation | undefined, after: NodeObservation, peerId: string): number {
  const rise = (name: string): number =>
    Number(after.extras[name] ?? 0) - Number(before ? (before.extras[name] ?? 0) : NaN)
  const [received, missing] = [rise(`framesReceived.${peerId}`), rise(`framesMissing.${peerId}`)]
  return received >= 0 && missing >= 0 ? missing / (received + missing) : NaN
}

/** Returns the readings by metric name. `responses` holds each member's last response before this moment. */
export function readingsOf(
  { atMs, observations, lag, hosts = [] }: WatchedMoment,
  responses: ReadonlyMap<string, NodeObservation>,
  engineSignals: EngineSignals = [],
): Map<string, Readings> {
  const all = new Map<string, Readings>()
  const put = (metric: string, signal: SignalName, nodeId: string, value: Measured<number | bigint> = NaN): void => {
    const number = Number(knownOr(value, NaN))
    if (!Number.isFinite(number)) return
    const readings = all.get(metric) ?? { signal, values: new Map<string, number[]>() }
    all.set(metric, readings)
    if (!readings.values.get(nodeId)?.push(number)) readings.values.set(nodeId, [number])
  }
  const responding = new Set(observations.filter((each) => each.reachability === 'ok').map(({ nodeId }) => nodeId))
  for (const observation of observations) {
    const { nodeId, reachability, vitals, metrics, links, extras } = observation
    const before = responses.get(nodeId)
    if (SILENT.includes(reachability)) put('silent-ms', 'silence', nodeId, atMs - (before?.atMs ?? NaN))
    if (reachability !== 'ok') continue
    put('rtt-ms', 'response-time', nodeId, observation.rttMs)
    for (const [metric, signal] of VITALS) put(metric, signal, nodeId, vitals?.[metric])
    for (const { name, watchedAs } of engineSignals) if (watchedAs) put(name, watchedAs, nodeId, metrics?.[name])
    // Only a managed member that is not quiescent probes its peers often enough for their silence to mean anything.
    const isProbing = extras['resting'] === false
    if (!isProbing || responding.size === 1) put('silent-ms', 'silence', nodeId, 0)
    for (const { peerId, rttMs, silentForMs, connected } of links) {
      if (!responding.has(peerId)) continue
      if (isProbing) put('silent-ms', 'silence', peerId, silentForMs)
      const loss = lossShare(before, observation, peerId)
      for (const end of connected === false ? [] : [nodeId, peerId]) {
        put('link-rtt-ms', 'link-latency', end, rttMs)
        put('link-loss-share', 'link-loss', end, loss)
      }
    }
  }
  for (const reading of hosts) put(...reading)
  for (const each of lag) {
    const [field, metric] = LAG_UNITS.find(([unit]) => !isUnknown(each[unit])) ?? LAG_UNITS[0]
    if (responding.has(each.nodeId)) put(metric, metric, each.nodeId, each[field])
  }
  return all
}
