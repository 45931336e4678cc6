/** What follows from successive readings of `mntr`. */
import { monitorOf } from './words'

/** A counter of errors is of interest for this long after it rose. */
const RECENT_MS = 30_000

export const QUOTA_ERRORS = 'quota_exceeded_error_per_namespace'
/** Rises with each packet that the leader sends to this server, and so with each ping. */
export const packetsTo = (serverId: string): string => `cnt_${serverId}_learner_handler_qp_size`

const RATES = ['Received', 'sum_fsynctime', 'cnt_fsynctime', 'sum_snapshottime']
/** As patterns. */
const WANTED = [
  ...RATES,
  'approximate_data_size',
  'watch_count',
  'open_file_descriptor_count',
  'digest_mismatches_count',
  'global_sessions',
  'synced_followers',
  'synced_non_voting_followers',
  'synced_observers',
  'throttled_ops',
  'cnt_readlatency',
  'cnt_updatelatency',
  packetsTo(String.raw`\d{1,19}`),
  String.raw`[^\t\n]{1,100}_(?:quota_(?:count|bytes)_(?:limit|usage)_per_namespace|${QUOTA_ERRORS})`,
]

export interface Monitored {
  /** By their names in `mntr` without `zk_`, or in `srvr`. */
  readonly figures: ReadonlyMap<string, number>
  /** For each second. */
  readonly rates: ReadonlyMap<string, number>
  /** When each figure last rose, if that was recently. */
  readonly roseAtMs: ReadonlyMap<string, number>
  /** By `performance.now()`. */
  readonly atMs: number
}

export const NOT_MONITORED: Monitored = { figures: new Map(), rates: new Map(), roseAtMs: new Map(), atMs: -Infinity }

export function afterReading(before: Monitored, mntr: string, ofSrvr: Monitored['figures'], atMs: number): Monitored {
  const figures = new Map([...monitorOf(mntr, WANTED), ...ofSrvr])
  // A counter of a namespace appears with its first error.
  const riseOf = (name: string): number =>
    (figures.get(name) ?? NaN) -
    (before.figures.get(name) ?? (name.endsWith(QUOTA_ERRORS) && before.figures.has('watch_count') ? 0 : NaN))
  const rates = RATES.map(
    (name) => [name, Number(((riseOf(name) * 1_000) / (atMs - before.atMs)).toPrecision(3))] as const,
  )
  return {
    // Counters begin again after each election.
    figures,
    atMs,
    rates: new Map(rates.filter(([, rate]) => rate >= 0)),
    roseAtMs: new Map([
      ...[...before.roseAtMs].filter(([, roseAtMs]) => atMs - roseAtMs < RECENT_MS),
      ...[...figures.keys()].flatMap((name) => (riseOf(name) > 0 ? [[name, atMs] as const] : [])),
    ]),
  }
}

/** How many requests the server has answered; null without `mntr`. */
export function answeredIn({ figures }: Monitored): bigint | null {
  const count = (figures.get('cnt_readlatency') ?? NaN) + (figures.get('cnt_updatelatency') ?? NaN)
  return Number.isInteger(count) ? BigInt(count) : null
}
