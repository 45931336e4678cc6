/** Counts the writes and errors of clients. No status variable counts failed statements, so they are inferred. Pure. */
import type { ClientCounters } from '#core/observation'
import type { EngineId } from './dialect'
import { WRITE_STATEMENTS, type CommonStatus } from './responses'

const KINDS = {
  Aborted_clients: 'disconnect',
  Aborted_connects: 'login',
  ER_ACCESS_DENIED_ERROR: 'login',
  ER_ACCESS_DENIED_ERROR_WITH_PASSWORD: 'login',
  ER_ACCOUNT_HAS_BEEN_LOCKED: 'login',
  ER_DUP_ENTRY: 'conflict',
  ER_LOCK_DEADLOCK: 'conflict',
} as const

/**
 * MySQL looks a missing table up in its dictionary, which counts as one commit and adds 30 to Handler_external_lock. An
 * ordinary statement adds 2 for each of its tables, and those of a poll less than 1 on average.
 */
const LOCKS = { perStatement: 1, perCommitMax: 18, perLookupBeyond: 10 } as const

type Counter = {
  [Name in keyof CommonStatus]-?: CommonStatus[Name] extends number | undefined ? Name : never
}[keyof CommonStatus]

export interface ClientSample {
  readonly server: CommonStatus
  /** Undefined without a binary log. */
  readonly commits: number | undefined
  readonly rowsChanged: number
  /** MariaDB's Handler_write, which includes the rows that INSERT IGNORE skips. */
  readonly rowsOffered?: number
  /** By the name of the error, where the Performance Schema shows them. */
  readonly raised?: Readonly<Record<string, number>>
}

/** Returns a lower bound, because a write that matches no row must not count. */
function failedWritesBetween(before: ClientSample, now: ClientSample): number {
  const rise = (name: Counter): number => (now.server[name] ?? NaN) - (before.server[name] ?? NaN)
  const begun = WRITE_STATEMENTS.reduce((sum, name) => sum + rise(name), 0)
  // MyISAM commits nothing, and shows only by the use of its keys.
  const withoutEffect = begun - (now.rowsChanged - before.rowsChanged) - rise('key_read_requests')
  const rolledBack = Math.min(begun, rise('handler_rollback') - rise('com_rollback'))
  const uncommitted = Math.min(withoutEffect, begun - rise('handler_commit'))
  const usualLocks = LOCKS.perStatement * rise('questions') + LOCKS.perCommitMax * rise('handler_commit')
  const lookups = Math.ceil((rise('handler_external_lock') - usualLocks) / LOCKS.perLookupBeyond)
  const withoutRow = rise('com_insert') - ((now.rowsOffered ?? NaN) - (before.rowsOffered ?? NaN))
  const denied = rise('access_denied_errors') - rise('aborted_connects')
  const bounds = [uncommitted, withoutRow, Math.min(withoutEffect, lookups), Math.min(withoutEffect, denied)]
  // Writes that queue behind a lock have begun without effect too. One more thread may be just another poll.
  const queued = Math.max(0, rise('threads_running') - 1)
  return Math.max(0, rolledBack || 0, ...bounds.map((each) => each - queued).filter(Number.isFinite))
}

/** Returns a function that takes the sample of each poll. Create one per session. */
export function createClientCounting(engineId: EngineId): (sample: ClientSample) => ClientCounters {
  let last: ClientSample | undefined
  let failedWrites = 0
  return (sample) => {
    const { server, commits, rowsChanged, rowsOffered, raised } = sample
    if (last !== undefined && !server.read_only) failedWrites += failedWritesBetween(last, sample)
    last = sample
    return {
      chart: `${engineId}.writes`,
      // MariaDB also counts a row that it then rejects.
      writes: commits ?? rowsChanged - (rowsOffered === undefined ? 0 : failedWrites),
      failedWrites,
      errors: {
        ...raised,
        // The port checks of load balancers end before the login.
        Aborted_connects: (server.aborted_connects ?? NaN) - (server.aborted_connects_preauth ?? 0),
        Access_denied_errors: server.access_denied_errors ?? NaN,
        Max_statement_time_exceeded: server.max_statement_time_exceeded ?? NaN,
        Max_execution_time_exceeded: server.max_execution_time_exceeded ?? NaN,
        Aborted_clients: server.aborted_clients ?? NaN,
        // A client's own rollback counts for InnoDB and for the binary log.
        Handler_rollback: (server.handler_rollback ?? NaN) - 2 * (server.com_rollback ?? 0),
      },
      kinds: KINDS,
    }
  }
}
