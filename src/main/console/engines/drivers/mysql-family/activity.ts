/** Derives what needs successive polls of one server: rates, and the liveness of its replication sources. */
import { createRates } from '../../polling/rates'
import type { EngineId } from './dialect'
import type { CommonStatus, GaleraStatus, CommonSource, ServerStatus } from './responses'
import type { Metrics } from './server'

/** A source counts as up for this long after data was last received from it. */
const FRESH_MS = 5_000
/** Client library errors for a failed or lost connection to the source. A rejected login is not among them. */
const CONNECT_ERRORS = [2002, 2003, 2006, 2013]

export class ActivityTracker {
  readonly #rates = createRates<keyof Metrics>()
  readonly #now: () => number
  /** By channel. `changedAtMs` is the poll before the last change, so the source was last seen no earlier than that. */
  #received = new Map<
    string,
    { readonly mark: string; readonly polledAtMs: number; readonly changedAtMs: number; readonly sameSinceMs: number }
  >()

  constructor(now = (): number => performance.now()) {
    this.#now = now
  }

  /** `ownQueries` is the number of queries that this session has sent. */
  rates(
    server: CommonStatus | ServerStatus,
    galera: GaleraStatus | null,
    ownQueries: number,
    engineId: EngineId = 'mariadb',
  ): Metrics {
    const rates = this.#rates(
      {
        [`${engineId}.queries`]: server.questions - ownQueries,
        [`${engineId}.slow-queries`]: server.slow_queries,
        ...('binlog_bytes_written' in server && {
          'mariadb.binlog-rate': server.binlog_bytes_written,
          'mariadb.rows-changed': server.handler_write + server.handler_update + server.handler_delete,
        }),
        // `wsrep_flow_control_paused` is an average since startup, which hides a recent pause.
        ...(galera && {
          'mariadb.flow-control': Number(galera.wsrep_flow_control_paused_ns) / 1e9,
          'mariadb.conflicts': galera.wsrep_local_cert_failures + galera.wsrep_local_bf_aborts,
        }),
      },
      this.#now(),
    )
    const paused = rates['mariadb.flow-control']
    return {
      ...rates,
      ...(paused !== undefined && { 'mariadb.flow-control': Math.min(1, Math.round(100 * paused) / 100) }),
    }
  }

  /**
   * Returns the status of each channel's source. An IO thread reports Yes for `slave_net_timeout` after its source
   * stops responding, so that alone proves nothing.
   */
  sourceStatus(sources: readonly CommonSource[]): ReadonlyMap<string, 'up' | 'down'> {
    const [nowMs, before] = [this.#now(), this.#received]
    const status = new Map<string, 'up' | 'down'>()
    this.#received = new Map()
    for (const {
      Connection_name: channel,
      Slave_IO_Running: io,
      Slave_heartbeat_period: heartbeatSeconds,
      ...source
    } of sources) {
      if (io === 'Connecting' && CONNECT_ERRORS.includes(source.Last_IO_Errno)) status.set(channel, 'down')
      if (io !== 'Yes') continue
      const progressKey = `${source.Read_Master_Log_Pos} ${source.Slave_received_heartbeats}`
      const last = before.get(channel)
      const { changedAtMs, sameSinceMs } =
        last?.mark === progressKey ? last : { changedAtMs: last?.polledAtMs ?? -Infinity, sameSinceMs: nowMs }
      this.#received.set(channel, { mark: progressKey, polledAtMs: nowMs, changedAtMs, sameSinceMs })
      if (nowMs - changedAtMs <= FRESH_MS) status.set(channel, 'up')
      else if (heartbeatSeconds > 0 && nowMs - sameSinceMs > 1_000 * heartbeatSeconds + FRESH_MS)
        status.set(channel, 'down')
    }
    return status
  }
}
