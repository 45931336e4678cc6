/** The facts of progress of one server. Pure. */
import type { LimitFacts, ProgressFacts, ReplicaFacts, TimedWrites, WaitingWrites } from '#core/observation'
import type { BusiestClient, SrvrStatus } from './four-letter-words'
import { ZXID_COUNTER, type MetricsSample } from './mntr-samples'

const STALLED = { rule: 'zookeeper.stalled', afterMs: 3_000 } as const
const COMPLETED = ['cnt_readlatency', 'cnt_updatelatency']

export const isWriter = ({ mode }: SrvrStatus): boolean => mode === 'leader' || mode === 'standalone'

/** Outstanding requests may be a stream of reads, so they count only while none completes. */
function waitingOf(status: SrvrStatus, { metrics, roseAtMs, atMs, backlogs }: MetricsSample): WaitingWrites[] {
  const isCompleting = COMPLETED.some((name) => roseAtMs.get(name) === atMs)
  const count = Math.max(backlogs.proposals, isCompleting ? 0 : (status.metrics.get('Outstanding') ?? 0))
  return count > 0 && metrics.get(ZXID_COUNTER) === Number(status.counter)
    ? [{ on: 'commit', count, reason: STALLED }]
    : []
}

/** A server applies what the others have committed even while its own log hangs, and a leader stays in office. */
function replicaOf({ mode }: SrvrStatus, zxid: bigint, { metrics, backlogs }: MetricsSample): ReplicaFacts {
  if (backlogs.log === 0 || mode === 'standalone') return { applied: { position: zxid } }
  const position = BigInt(Math.floor(metrics.get('cnt_sync_process_time') ?? 0))
  return { received: { position, isBehind: true, reason: { rule: 'zookeeper.log-stalled' } } }
}

/** `connectionLimit` describes the limit, and who has reached it. */
export function progressOf(status: SrvrStatus, sample: MetricsSample, connectionLimit: string): ProgressFacts {
  const [zxid, rejected] = [(status.epoch << 32n) + status.counter, sample.metrics.get('connection_rejected')]
  if (status.mode === 'read-only') return {}
  // Until the first transaction of an epoch, only the leader's zxid is of that epoch.
  const position = status.counter === 0n ? 0n : zxid
  const znodes = status.metrics.get('Node count')
  return {
    ...(isWriter(status) && { commits: position, logEnd: position }),
    ...(COMPLETED.every((name) => sample.metrics.has(name)) && {
      waiting: isWriter(status) ? waitingOf(status, sample) : [],
      isPassable: sample.backlogs.proposals === 0 && status.metrics.get('Outstanding') === 0,
    }),
    replicas: [replicaOf(status, zxid, sample)],
    ...(znodes !== undefined && { contents: { position: String(zxid), counters: `znodes=${znodes}` } }),
    // maxClientCnxns limits each address by itself.
    ...(rejected !== undefined && {
      rejectedConnections: { total: rejected, reason: { detail: connectionLimit }, stopsWriters: false },
    }),
  }
}

/** Only the leader has them, and for the writes of all servers. */
export const commitTotalsOf = ({ metrics }: MetricsSample): TimedWrites => ({
  count: metrics.get('cnt_quorum_ack_latency') ?? NaN,
  totalMs: metrics.get('sum_quorum_ack_latency') ?? NaN,
})

export const limitsOf = (
  { metrics }: MetricsSample,
  busiest: BusiestClient | null,
  clientLimit: number | null,
): LimitFacts[] => [
  {
    of: 'connections',
    setting: 'maxClientCnxns',
    ...(busiest && { scope: busiest.host, used: busiest.count }),
    max: clientLimit ?? undefined,
    raises: 'near',
  },
  {
    of: 'connections',
    setting: 'zk_max_file_descriptor_count',
    used: metrics.get('open_file_descriptor_count'),
    max: metrics.get('max_file_descriptor_count'),
  },
  { of: 'connections', setting: 'outstandingHandshake.limit', rejections: metrics.get('tls_handshake_exceeded') },
  { of: 'requests', setting: 'largeRequestMaxBytes', rejections: metrics.get('large_requests_rejected') },
]
