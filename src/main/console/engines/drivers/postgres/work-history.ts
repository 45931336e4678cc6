/** Turns successive statuses into the commits and ages that PostgreSQL does not report. Pure. */
import type { ClientCounters } from '#core/observation'
import { countClients } from './client-counters'
import type { Diagnosis } from './diagnosis'
import { doReadersRollBack, updateKnownClients, type KnownClients } from './known-clients'
import type { Status } from './queries'
import { extendRun, type Run } from './rollbacks'
import { walEndOf } from './wal-positions'

/** A server that writes this much WAL between two polls is busy with its disk, and not blocked by it. */
const WORKING_BYTES = 65_536n

/** What only the comparison with earlier polls shows. Times are by the server's clock, and 0 if not seen. */
export interface WorkHistory {
  readonly status: Status
  readonly firstAtMs: number
  readonly wereClientsActive: boolean
  /** The highest committed ID, and the highest while applications were active: ANALYZE by autovacuum commits too. */
  readonly committed: bigint
  readonly committedByClient: bigint
  /** PostgreSQL tells when a statement began, but not when its wait did. A wait is no older than this. */
  readonly syncWaitAfterMs: number
  readonly diskWaitAfterMs: number
  readonly workedAtMs: number
  /** Transactions that have aborted while the disk was full. */
  readonly failed: number
  readonly known: KnownClients
  readonly clients: ClientCounters | undefined
  readonly commits: Run | undefined
  readonly rollbacks: Run | undefined
}

export function updateWorkHistory(
  last: WorkHistory | undefined,
  status: Status,
  { isDiskFull }: Diagnosis,
): WorkHistory {
  const { sessions, counters, transactions } = status
  const before = last?.status ?? status
  // Before version 14, a session that lasts less than a poll leaves no trace.
  const wereClientsActive =
    sessions?.activity === undefined ||
    sessions.activity !== before.sessions?.activity ||
    (counters?.logins ?? NaN) !== before.counters?.logins
  const committed = transactions?.committed ?? last?.committed ?? 0n
  const isByClient = committed !== last?.committed && (wereClientsActive || last?.wereClientsActive)
  const isWritingWal = (walEndOf(status) ?? 0n) - (walEndOf(before) ?? 0n) >= WORKING_BYTES
  // Loading an unlogged table writes no WAL, but is sometimes seen at work.
  const isWorking = isWritingWal || ((sessions?.workingWrites ?? 0) > 0 && !/:wal/i.test(sessions?.diskEvents ?? ''))
  const isSameDiskWait = !isWorking && sessions?.diskWaitsSinceMs === before.sessions?.diskWaitsSinceMs
  const aborted = transactions?.aborted ?? before.transactions?.aborted ?? 0n
  const known = updateKnownClients(last?.known, status)
  const areRollbacksOfReaders = doReadersRollBack(known, status.nowMs)
  const haveRolledBack = areRollbacksOfReaders
    ? aborted > (before.transactions?.aborted ?? 0n)
    : (counters?.rollbacks ?? 0) > (before.counters?.rollbacks ?? Infinity)
  return {
    status,
    firstAtMs: last?.firstAtMs ?? status.nowMs,
    wereClientsActive,
    committed,
    committedByClient: isByClient ? committed : (last?.committedByClient ?? committed),
    syncWaitAfterMs:
      sessions?.waitsSinceMs === before.sessions?.waitsSinceMs ? (last?.syncWaitAfterMs ?? 0) : status.nowMs,
    diskWaitAfterMs: isSameDiskWait ? (last?.diskWaitAfterMs ?? 0) : status.nowMs,
    workedAtMs: isWorking ? status.nowMs : (last?.workedAtMs ?? 0),
    known,
    clients: countClients(last?.clients, before, status, areRollbacksOfReaders),
    commits: extendRun(last?.commits, last !== undefined && isByClient === true, status.nowMs),
    rollbacks: extendRun(last?.rollbacks, haveRolledBack, status.nowMs),
    failed: (last?.failed ?? 0) + (isDiskFull ? Number(aborted - (before.transactions?.aborted ?? aborted)) : 0),
  }
}

/** How long the oldest commit has waited for a standby. Undefined in the first poll, which cannot tell. */
export const syncWaitMs = ({
  status: { sessions, nowMs },
  firstAtMs,
  syncWaitAfterMs,
}: WorkHistory): number | undefined =>
  sessions?.waitsSinceMs && nowMs > firstAtMs ? nowMs - Math.max(sessions.waitsSinceMs, syncWaitAfterMs) : undefined
