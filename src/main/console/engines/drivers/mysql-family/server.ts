/** The part of the observation that is common to replication and Galera. Pure. */
import type {
  ClientCounters,
  EngineMetricName,
  FailureCount,
  LimitFacts,
  MemberMetrics,
  Reading,
  WaitingWrites,
} from '#core/observation'
import type { Text } from '#core/base'
import type { MemberResponse } from '../../engine'
import type { KnownMember } from '../../polling/membership'
import { clockOffsetMs, buildObservation, type Timed, startedAt } from '../../polling/observation-builders'
import type { ClientFacts } from './clients/reader'
import type { EngineId } from './dialect'
import type { Threads } from './process-list'
import type { CommonStatus } from './responses'

export type Metrics = Readonly<Record<EngineMetricName, number>>

/** What the threads and counters of a server show of its work. */
export interface Evidence extends ClientFacts {
  /** Those that serve a replica, wait for a lock or have been busy for seconds; null if they are not visible. */
  readonly threads: readonly Threads[] | null
  /** Counters of its work on data. */
  readonly rows: { readonly changed: number; readonly read: number; readonly pageWrites: number }
  readonly waiting: readonly WaitingWrites[]
  readonly failedWrites?: FailureCount
  readonly clients?: ClientCounters
  readonly accountLimits?: readonly LimitFacts[]
  /** Who holds most connections. Empty if that is not visible, or enough are free. */
  readonly busiestClient: string
  /** The session of a dump that runs while a SQL thread is stopped. */
  readonly dump?: Text | undefined
}

/** The context of one poll of one server. */
export interface PollContext extends Evidence {
  /** The prefix of rules and metrics. */
  readonly engineId: EngineId
  /** The endpoint that is polled. */
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  /** The server's clock, in Unix seconds. */
  readonly clock: Timed<number>
  /** Certificate expiry; Infinity without TLS. */
  readonly certificateEndsAtMs: number
  readonly rates: Metrics
  /** A global read lock or a backup stage blocks commits. */
  readonly isCommitLocked: boolean
  /** The status of each source, by channel name. */
  readonly sourceStatus: ReadonlyMap<string, 'up' | 'down'>
}

export const versionOf = (version: string): string => /^\d+\.\d+\.\d+/.exec(version)?.[0] ?? version

const NEAR_LIMIT = 0.95

export const isNearLimit = (server: CommonStatus): boolean =>
  server.threads_connected >= NEAR_LIMIT * server.max_connections

export const describeClient = (clients: readonly { client: string; sessions: number }[] | null): string =>
  clients?.[0] === undefined ? '' : `${clients[0].sessions} × ${clients[0].client}`

type ModeSpecificFields = Pick<
  MemberResponse['report'],
  'groups' | 'version' | 'extras' | 'clientAddress' | 'metrics' | 'pausedBy'
> & {
  readonly readings: readonly Reading[]
  readonly vitals?: MemberMetrics
  readonly peerStatus: Readonly<Record<string, 'up' | 'down'>>
}

/** Connection usage below this fraction is not reported: it changes with every poll. */
const CONNECTION_USAGE_MIN = 0.25

export const serverKeyOf = ({ hostname, port }: Pick<CommonStatus, 'hostname' | 'port'>): string =>
  `${hostname}:${port}`

export function buildServerObservation(
  server: CommonStatus,
  { engineId, endpoint, clock, certificateEndsAtMs, rates }: PollContext,
  { peerStatus, ...fields }: ModeSpecificFields,
): MemberResponse['report'] {
  const connectionUsage = Math.round((100 * server.threads_connected) / Math.max(1, server.max_connections)) / 100
  const lockWaits = server.innodb_row_lock_current_waits
  const reportsUsage =
    connectionUsage >= CONNECTION_USAGE_MIN &&
    !fields.readings.some(({ rule }) => rule === `${engineId}.no-connections`)
  return buildObservation({
    clientAddress: endpoint,
    ...fields,
    rttMs: clock.rttMs,
    ...startedAt(clock.value - (server.uptime ?? Number.NaN)),
    serverKey: serverKeyOf(server),
    ...(!endpoint.endsWith(`:${server.port}`) && { isRelayed: true }),
    ...(Object.keys(peerStatus).length > 0 && { peerStatus }),
    readings: [
      ...fields.readings,
      ...(reportsUsage ? [{ rule: `${engineId}.connections`, value: connectionUsage } as const] : []),
    ],
    vitals: {
      ...fields.vitals,
      'clock-offset-ms': clockOffsetMs(clock, Math.floor(clock.value * 1_000)),
      ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
    },
    metrics: {
      ...rates,
      ...fields.metrics,
      [`${engineId}.connections`]: connectionUsage,
      [`${engineId}.threads-running`]: server.threads_running,
      ...(lockWaits !== undefined && { [`${engineId}.row-lock-waits`]: lockWaits }),
    },
  })
}
