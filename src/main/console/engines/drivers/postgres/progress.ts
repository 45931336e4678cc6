/** The facts of progress in a server's status. Pure. */
import { listed, t } from '#core/base'
import type { LimitFacts, ProgressFacts, ReplicaFacts, WaitingWrites } from '#core/observation'
import type { Diagnosis } from './diagnosis'
import { headOf, lockWaitsOf } from './lock-queues'
import { CAPACITY_SETTINGS, type Status } from './queries'
import { haveReplacedCommits } from './rollbacks'
import { commitsWait } from './synchronous-commit'
import { walEndOf } from './wal-positions'
import { syncWaitMs, type WorkHistory } from './work-history'

/** A bulk load waits for the disk often. WAL must stand still this long: after a load, and at a first look. */
const STILL_MS = { afterLoad: 6_000, atFirst: 2_500 } as const
/** WAL that ends with a page may end within a record, which cannot be replayed yet. */
const WAL_PAGE_BYTES = 8_192n
const SYNC_REP_PATIENCE_MS = 5_000

function waitingOf(
  work: WorkHistory,
  { locks, isDiskFull }: Diagnosis,
  hasStandbys: boolean,
): WaitingWrites[] | undefined {
  const { sessions, nowMs } = work.status
  if (sessions === undefined) return undefined
  const oldestMs = syncWaitMs(work)
  const found: readonly (WaitingWrites | false)[] = [
    commitsWait(work.status) &&
      sessions.commitWaits > 0 && {
        on: 'commit',
        count: sessions.commitWaits,
        ...(oldestMs !== undefined && { oldestMs }),
        reason: {
          detail: 'SyncRep',
          ...(hasStandbys && { rule: 'postgres.commits-blocked', afterMs: SYNC_REP_PATIENCE_MS }),
        },
      },
    sessions.diskWaits > 0 &&
      nowMs - work.workedAtMs >= STILL_MS.afterLoad && {
        on: 'commit',
        count: sessions.diskWaits,
        ...(nowMs - work.firstAtMs >= STILL_MS.atFirst && {
          oldestMs: nowMs - Math.max(sessions.diskWaitsSinceMs ?? nowMs, work.diskWaitAfterMs),
        }),
        reason: { detail: sessions.diskEvents ?? '' },
      },
  ]
  const waiting = [...found.filter((each) => each !== false), ...(locks ? lockWaitsOf(locks) : [])]
  if (waiting.length === 0 && !isDiskFull && haveReplacedCommits(work.rollbacks, work.commits, nowMs))
    return [{ on: 'commit', isUncertain: true, isInferred: true, reason: { rule: 'postgres.rollbacks' } }]
  return locks === null && waiting.length === 0 ? undefined : waiting
}

function replayObstacle(
  { sessions }: Status,
  { locks, oldestSnapshot }: Diagnosis,
): Pick<NonNullable<ReplicaFacts['applied']>, 'reason' | 'stillForMs'> {
  const event = sessions?.replayEvent
  if (!event) return {}
  if (!/^(Lock|BufferPin):|RecoveryConflict/.test(event)) return { reason: { detail: `startup process, ${event}` } }
  const queue = locks?.queues.find(({ isReplay }) => isReplay)
  const blocker =
    locks && queue ? headOf(locks, queue)?.detail : oldestSnapshot && t`oldest snapshot: ${oldestSnapshot}`
  const facts = [event, queue?.relation, blocker].flatMap((each) => each || [])
  return {
    reason: { rule: 'postgres.replay-conflict', detail: listed(facts, 'phrases') },
    ...(locks && queue?.sinceMs ? { stillForMs: locks.nowMs - queue.sinceMs } : {}),
  }
}

/** A standby that is not connected, or has paused, is reported as such. */
function replicaOf(status: Status, diagnosis: Diagnosis): ReplicaFacts {
  const { standby, receiver, sessions } = status
  const [received, replayed] = [walEndOf(status), standby?.replayed ?? null]
  if (standby === null || received === null || replayed === null) return {}
  const detail = sessions?.receiverEvent
  return {
    ...(receiver?.isStreaming && { received: { position: received, ...(detail && { reason: { detail } }) } }),
    ...(standby.delayMs === 0 &&
      !standby.isPaused && {
        applied: {
          position: replayed,
          isBehind: replayed < received || /^Lock:|RecoveryConflict/.test(sessions?.replayEvent ?? ''),
          ...(standby.replayedCommitAtMs && received % WAL_PAGE_BYTES !== 0n
            ? { stillForMs: status.nowMs - standby.replayedCommitAtMs }
            : {}),
          ...replayObstacle(status, diagnosis),
        },
      }),
  }
}

const limitsOf = ({ limits, sessions, preparedCount, capacities, primary }: Status): LimitFacts[] => [
  { of: 'connections', setting: 'max_connections', used: sessions?.open, max: sessions?.allowed, raises: 'nothing' },
  {
    of: 'statements',
    setting: 'max_prepared_transactions',
    used: primary ? preparedCount : undefined,
    max: capacities[CAPACITY_SETTINGS.indexOf('max_prepared_transactions')],
  },
  ...limits.map(({ isIdlePool, ...each }): LimitFacts => ({
    of: 'connections',
    setting: 'CONNECTION LIMIT',
    ...each,
    // A role may only read, whereas a full database turns away all of its clients.
    stopsWriters: each.scope.startsWith('DATABASE '),
    ...(isIdlePool && { raises: 'near' }),
  })),
]

/** True if all WAL is flushed, also by the standbys for which commits wait. */
function isFlushed(status: Status, { written, flushed }: NonNullable<Status['primary']>): boolean {
  const awaited = status.senders.filter(({ sync }) => sync === 'sync' || sync === 'quorum')
  const isConfirmed = awaited.length > 0 && awaited.every((each) => (each.flushed ?? 0n) >= flushed)
  return flushed >= written && (isConfirmed || !commitsWait(status))
}

/** `hasStandbys`: enough synchronous standbys are connected and reply. */
export function progressOf(work: WorkHistory, diagnosis: Diagnosis, hasStandbys: boolean): ProgressFacts {
  const { status } = work
  const ofAnyRole = { limits: limitsOf(status), ...(work.clients && { clients: work.clients }) }
  if (status.primary === null) return { replicas: [replicaOf(status, diagnosis)], ...ofAnyRole }
  const waiting = waitingOf(work, diagnosis, hasStandbys)
  return {
    logEnd: status.primary.flushed,
    ...ofAnyRole,
    ...(waiting && { waiting, isPassable: isFlushed(status, status.primary) }),
    ...(status.transactions && {
      commits: work.committedByClient,
      failedWrites: {
        total: work.failed,
        isCauseGone: diagnosis.isDiskFull === false,
        reason: { rule: 'postgres.disk-full', detail: 'disk_full' },
      },
    }),
  }
}
