/** What every server says of itself, with replication or with Galera. Pure. */
import type { EngineMetricName, Reading, Vitals } from '../../../../core/observation'
import type { Answer } from '../engine'
import type { KnownMember } from '../membership'
import { clockOffsetMs, saidWith, type Timed } from '../said'
import type { Server } from './answers'

export type Metrics = Readonly<Record<EngineMetricName, number>>

/** One round of questions to one server. */
export interface Round {
  /** Where the server is asked. */
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  /** The server's time, in seconds since 1970. */
  readonly clock: Timed<number>
  /** Infinity without TLS. */
  readonly certificateEndsAtMs: number
  readonly rates: Metrics
  /** Commits have waited without progress: for a semi-synchronous replica, or with Galera for flow control. */
  readonly isStalled: boolean
  /** A global read lock or a backup stage blocks commits. */
  readonly isCommitLocked: boolean
  /**
   * The state of statements that have waited for seconds while no commit was seen; null if there are none, or they
   * cannot be seen.
   */
  readonly waitState: string | null
  /** By the name of the replication channel. */
  readonly sourceStatus: ReadonlyMap<string, 'up' | 'down'>
}

export const versionOf = (version: string): string => /^\d+\.\d+\.\d+/.exec(version)?.[0] ?? version

type Told = Pick<Answer['said'], 'groups' | 'version' | 'extras' | 'clientAddress' | 'metrics'> & {
  readonly readings: readonly Reading[]
  readonly vitals?: Vitals
  readonly peerStatus: Readonly<Record<string, 'up' | 'down'>>
}

/** Below this share, the number of connections is left out: it changes with every answer. */
const CONNECTIONS_SHARE_MIN = 0.25

export function saidOf(
  server: Server,
  { endpoint, clock, certificateEndsAtMs, rates }: Round,
  { peerStatus, ...told }: Told,
): Answer['said'] {
  const share = Math.round((100 * server.threads_connected) / Math.max(1, server.max_connections)) / 100
  const lockWaits = server.innodb_row_lock_current_waits
  const isJudged =
    share >= CONNECTIONS_SHARE_MIN && !told.readings.some(({ rule }) => rule === 'mariadb.no-connections')
  return saidWith({
    clientAddress: endpoint,
    ...told,
    rttMs: clock.rttMs,
    ...(Object.keys(peerStatus).length > 0 && { peerStatus }),
    readings: [...told.readings, ...(isJudged ? [{ rule: 'mariadb.connections', value: share } as const] : [])],
    vitals: {
      ...told.vitals,
      'clock-offset-ms': clockOffsetMs(clock, Math.floor(clock.value * 1_000)),
      ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
    },
    metrics: {
      ...rates,
      ...told.metrics,
      'mariadb.connections': share,
      'mariadb.threads-running': server.threads_running,
      ...(lockWaits !== undefined && { 'mariadb.row-lock-waits': lockWaits }),
    },
  })
}
