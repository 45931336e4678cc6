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
  ER_DUP_ENTRY_WITH_KEY_NAME: 'conflict',
  ER_DUP_KEY: 'conflict',
  ER_LOCK_DEADLOCK: 'conflict',
  ER_NEW_ABORTING_CONNECTION: 'login',
  Handler_rollback: 'rollback',
  init_connect: 'login',
} as const

/**
 * MySQL looks a missing table up in its dictionary, which counts as one commit and adds 30 to Handler_external_lock. An
 * ordinary statement adds 2 for each of its tables, and those of a poll less than 1 on average.
 */
const LOCKS = { perStatement: 1, perCommitMax: 18, perLookup: 30, perLookupBeyond: 10 } as const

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
  /** Set if the server runs `init_connect`. `ownQueries` is the number of queries that this session has sent. */
  readonly initConnect?: { readonly ownQueries: number }
}

function changeBetween(before: ClientSample, now: ClientSample): { rise: (name: Counter) => number; begun: number } {
  const rise = (name: Counter): number => (now.server[name] ?? NaN) - (before.server[name] ?? NaN)
  return { rise, begun: WRITE_STATEMENTS.reduce((sum, name) => sum + rise(name), 0) }
}

/**
 * Returns lower bounds, because a write that matches no row must not count. `suspected` also has the errors that a
 * reader may have caused, and MariaDB's rollbacks, which may be those of duplicate keys.
 */
function failedWritesBetween(before: ClientSample, now: ClientSample): { proven: number; suspected: number } {
  const { rise, begun } = changeBetween(before, now)
  // MyISAM commits nothing, and shows only by the use of its keys.
  const withoutEffect = begun - (now.rowsChanged - before.rowsChanged) - rise('key_read_requests')
  const rolledBack = Math.min(begun, rise('handler_rollback') - rise('com_rollback'))
  const usualLocks = LOCKS.perStatement * rise('questions') + LOCKS.perCommitMax * rise('handler_commit')
  const lookups = Math.ceil((rise('handler_external_lock') - usualLocks) / LOCKS.perLookupBeyond)
  const ofLookups = Math.max(0, Math.min(lookups, Math.floor(rise('handler_external_lock') / LOCKS.perLookup))) || 0
  const uncommitted = Math.min(withoutEffect, begun - rise('handler_commit') + ofLookups)
  const withoutRow = rise('com_insert') - ((now.rowsOffered ?? NaN) - (before.rowsOffered ?? NaN))
  const denied = rise('access_denied_errors') - rise('aborted_connects')
  // Writes that queue behind a lock have begun without effect too. One more thread may be just another poll.
  const queued = Math.max(0, rise('threads_running') - 1)
  const most = (...bounds: number[]): number =>
    Math.max(0, ...bounds.map((each) => each - queued).filter(Number.isFinite))
  const proven = most(uncommitted, withoutRow)
  const beside = most(Math.min(withoutEffect, lookups), Math.min(withoutEffect, denied))
  return { proven, suspected: Math.max(proven, beside, rolledBack || 0) }
}

/** A session whose `init_connect` fails counts as broken off. Unlike others that break off, it has done no work. */
function failedInitsBetween(before: ClientSample, now: ClientSample): number {
  const { rise, begun } = changeBetween(before, now)
  const aborted = rise('aborted_clients')
  const ownQueries = (now.initConnect?.ownQueries ?? NaN) - (before.initConnect?.ownQueries ?? NaN)
  const work = Math.min(begun + rise('handler_commit'), rise('questions') - ownQueries - aborted)
  return Math.max(0, aborted - Math.max(0, work)) || 0
}

/** Returns a function that takes the sample of each poll. Create one per session. */
export function createClientCounting(engineId: EngineId): (sample: ClientSample) => ClientCounters {
  let last: ClientSample | undefined
  let [failedWrites, suspectedWrites, failedInits] = [0, 0, 0]
  return (sample) => {
    const { server, commits, rowsChanged, rowsOffered, raised } = sample
    if (last !== undefined && !server.read_only) {
      const { proven, suspected } = failedWritesBetween(last, sample)
      failedWrites += proven
      suspectedWrites += suspected
      failedInits += failedInitsBetween(last, sample)
    }
    last = sample
    return {
      chart: `${engineId}.writes`,
      // MariaDB also counts a row that it then rejects.
      writes: commits ?? rowsChanged - (rowsOffered === undefined ? 0 : suspectedWrites),
      failedWrites,
      suspectedWrites,
      errors: {
        ...raised,
        // The port checks of load balancers end before the login.
        Aborted_connects: (server.aborted_connects ?? NaN) - (server.aborted_connects_preauth ?? 0),
        Access_denied_errors: server.access_denied_errors ?? NaN,
        Max_statement_time_exceeded: server.max_statement_time_exceeded ?? NaN,
        Max_execution_time_exceeded: server.max_execution_time_exceeded ?? NaN,
        init_connect: failedInits,
        Aborted_clients: server.aborted_clients ?? NaN,
        // A client's own rollback counts for InnoDB and for the binary log.
        Handler_rollback: (server.handler_rollback ?? NaN) - 2 * (server.com_rollback ?? 0),
      },
      kinds: KINDS,
    }
  }
}
