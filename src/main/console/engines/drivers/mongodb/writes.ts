/**
 * The writes of a primary, from its successive samples: MongoDB neither counts acknowledged writes, nor dates a wait.
 * Pure.
 */
import { listed, t, type Text } from '#core/base'
import type { GroupFacts, WaitingWrites } from '#core/observation'
import { PATIENCE_MS } from '#core/progress'
import type { Blocking } from './current-operations'
import { positionOf } from './replication'
import type { ServerStatus, Status } from './responses'

export interface Sample {
  /** By a monotonic clock. */
  readonly atMs: number
  readonly status: Status
  readonly server: ServerStatus | null
  readonly blocking?: Blocking | undefined
}

export interface WriteFacts extends Pick<GroupFacts, 'commits' | 'waiting' | 'isPassable' | 'failedWrites'> {
  /** How long the commit point has stood still, where the default write concern does not wait for it. */
  readonly optionalMajorityMs?: number
}

/** Every 10 s, a primary writes a no-op unless the oplog has grown since it last looked. */
const NOOP_GAP_MS = 20_000
/** Secondaries confirm in batches, so under a bulk load a position rests for seconds. */
const BATCH_MS = 7_000
/** Lock statistics advance every 500 ms of a wait, so closer samples show no difference. */
const BASELINE_MS = 900
const RETAINED_MS = 40_000

type Counter = (server: ServerStatus) => number | undefined

const sum = (...values: readonly (number | undefined)[]): number =>
  values.reduce<number>((all, one = 0) => all + one, 0)
const documents: Counter = ({ metrics }) => sum(...Object.values(metrics?.document ?? {}))
const finished: Counter = ({ opLatencies }) => opLatencies?.writes.ops
const awaited: Counter = ({ metrics }) => metrics?.getLastError?.wtime.num
const timedOut: Counter = ({ metrics }) => metrics?.getLastError?.wtimeouts
const killed: Counter = ({ metrics }) =>
  sum(metrics?.operation?.killedDueToMaxTimeMSExpired, metrics?.operation?.killedDueToClientDisconnect)
/** Writes that ended without a wait for replication. */
const unreplicated: Counter = (server) => sum(finished(server)) - sum(awaited(server), killed(server))
const endedTransactions: Counter = ({ transactions }) => sum(transactions?.totalCommitted, transactions?.totalAborted)
const globalWaits: Counter = ({ locks }) => sum(locks?.Global?.timeAcquiringMicros?.w)
const tableWaits: Counter = ({ locks }) =>
  sum(locks?.Database?.timeAcquiringMicros?.w, locks?.Collection?.timeAcquiringMicros?.w)

/** NaN unless both samples have the counter. */
const rise = (counter: Counter, before: Sample | undefined, { server }: Sample): number =>
  before?.server && server ? (counter(server) ?? NaN) - (counter(before.server) ?? NaN) : NaN

const STAGES = {
  majority: ['lastCommittedOpTime', 'lastCommittedWallTime'],
  journal: ['durableOpTime', 'lastDurableWallTime'],
} as const
type Stage = keyof typeof STAGES

/** Returns the stage's position if that trails the last write. */
function trailing({ status: { optimes } }: Sample, stage: Stage): bigint | undefined {
  const [own, last] = [positionOf(optimes[STAGES[stage][0]]), positionOf(optimes.appliedOpTime)]
  return own !== undefined && last !== undefined && own < last ? own : undefined
}

/** Returns a lower bound on the age of the oplog entry that was due after the one of `wallMs`. */
const ageAfter = ({ date = NaN, members }: Status, wallMs = NaN): number =>
  date - Math.max(wallMs + NOOP_GAP_MS, 1_000 * (members.find(({ self }) => self)?.electionTime?.seconds ?? 0)) || 0

export const queuedWriters = (server: ServerStatus | null): number => server?.globalLock?.currentQueue.writers ?? 0
const activeWriters = (server: ServerStatus | null): number => server?.globalLock?.activeClients?.writers ?? 0

/** A write that needs a document of an open transaction does not queue: it retries, and counts as active. */
export const mayConflict = (server: ServerStatus | null): boolean =>
  activeWriters(server) > 1 && (server?.transactions?.currentInactive ?? 0) > 0

/** Documents are counted when an operation ends, also if its write concern failed. No-ops and TTL deletes are not. */
function hasCommitted(earlier: Sample | undefined, before: Sample, now: Sample): boolean {
  if (!(rise(documents, before, now) > 0)) return false
  const isHeld = (stage: Stage): boolean =>
    trailing(now, stage) !== undefined && trailing(now, stage) === positionOf(before.status.optimes[STAGES[stage][0]])
  if (!isHeld('majority') && !isHeld('journal'))
    return !(rise(timedOut, before, now) >= Math.max(1, rise(finished, before, now)))
  // The counters are not read at one instant, so a rise may only make up for a dip. Statements of a transaction wait
  // for nothing, but commit nothing either.
  return (
    rise(unreplicated, before, now) > 0 &&
    rise(unreplicated, earlier ?? before, now) > 0 &&
    !(rise(({ transactions }) => transactions?.totalStarted, earlier ?? before, now) > 0)
  )
}

/** True if a majority has just confirmed the end of the oplog. An idle primary's no-ops pass where writes do. */
function hasConfirmedAll(before: Sample, now: Sample): boolean {
  const [earlier, committed] = [before, now].map(({ status }) => positionOf(status.optimes.lastCommittedOpTime))
  return committed !== earlier && (trailing(now, 'majority') ?? trailing(now, 'journal')) === undefined
}

function lockWaits(baseline: Sample | undefined, now: Sample): WaitingWrites[] {
  const { server, blocking } = now
  const detail = blocking?.blockers ?? t`db.currentOp() shows the holder`
  const isQueued = queuedWriters(server) > 0 && rise(tableWaits, baseline, now) > 0
  const isRetrying =
    mayConflict(server) &&
    rise(endedTransactions, baseline, now) === 0 &&
    rise(({ wiredTiger }) => wiredTiger?.transaction['update conflicts'], baseline, now) > activeWriters(server)
  const wait = (on: 'table' | 'row', count: number, blockerId: number | undefined): WaitingWrites[] => {
    const { subject = '', ...queue } = blocking?.[on] ?? { count }
    const blocker = on === 'table' && blocking?.holder
    return queue.count === 0
      ? []
      : [
          {
            on: `${on}-lock`,
            ...queue,
            blockerId: String(blockerId),
            reason: { subject, detail, ...(blocker && { blocker }) },
          },
        ]
  }
  const { Database, Collection } = server?.locks ?? {}
  return [
    ...wait(
      'table',
      isQueued ? queuedWriters(server) : 0,
      sum(Database?.acquireWaitCount?.W, Collection?.acquireWaitCount?.W),
    ),
    ...wait('row', isRetrying ? activeWriters(server) : 0, server ? endedTransactions(server) : undefined),
  ]
}

/** Writes that have not reached the oplog, and wait for something that all of them need. */
function admissionWait(baseline: Sample, now: Sample): WaitingWrites | null {
  const { status, server, blocking } = now
  const { appliedOpTime, lastAppliedWallTime } = status.optimes
  const silentMs = ageAfter(status, lastAppliedWallTime)
  const count = queuedWriters(server)
  // One long write ends no operation, but writes many entries a second. A no-op is the first of its second.
  const isFlowing =
    positionOf(appliedOpTime) !== positionOf(baseline.status.optimes.appliedOpTime) &&
    (appliedOpTime?.ts.counter ?? 0) > 2
  const wait = (what: Text, waiters: number, isOnLock = false): WaitingWrites => ({
    on: 'commit',
    count: waiters,
    ...(silentMs > 0 && { oldestMs: silentMs }),
    reason: {
      detail: blocking?.blockers ? listed([what, blocking.blockers], 'clauses') : what,
      ...(isOnLock && { blocker: {} }),
    },
  })
  if (isFlowing) return null
  if (count === 0)
    return silentMs > BATCH_MS && activeWriters(server) > 0 ? wait(t`the storage engine`, activeWriters(server)) : null
  if (rise(globalWaits, baseline, now) > 0)
    return wait(blocking ? t`the global lock` : t`the global lock; check db.currentOp().fsyncLock`, count)
  const isOnTable = rise(tableWaits, baseline, now) > 0
  const tickets = server?.queues?.execution.write ?? server?.wiredTiger?.concurrentTransactions?.write
  if ((tickets?.available ?? 1) <= 0)
    return wait(
      isOnTable
        ? t`no write ticket is free: the ticket holders are waiting for a collection lock`
        : t`no write ticket is free`,
      count,
      isOnTable,
    )
  if (server?.flowControl?.isLagged) return wait(t`flow control`, count)
  // Otherwise it may be a lone schema change, which holds up nobody yet.
  return silentMs > BATCH_MS && !isOnTable ? wait('globalLock.currentQueue', count) : null
}

export class WriteSampler {
  /** Of one term, the oldest first. */
  #samples: Sample[] = []
  #commits = 0

  /** True until the samples span enough time to tell a wait from a batch. */
  get isNew(): boolean {
    return (this.#samples.at(-1)?.atMs ?? 0) - (this.#samples[0]?.atMs ?? 0) < BATCH_MS
  }

  record(now: Sample): WriteFacts {
    const { atMs, status, server } = now
    const past = this.#samples.filter(
      (each, at, all) => each.status.term === status.term && atMs - (all[at + 1]?.atMs ?? atMs) < RETAINED_MS,
    )
    const [earlier, before] = [past.at(-2), past.at(-1)]
    if (before !== undefined && hasCommitted(earlier, before, now)) this.#commits += 1
    this.#samples = [...past, now]

    const baseline = past.findLast((each) => atMs - each.atMs >= BASELINE_MS)
    const needsMajority =
      server === null || ![0, 1].includes(Number(server.defaultRWConcern?.defaultWriteConcern.w ?? 1))
    const majorityMs = this.#heldMs(now, 'majority')
    const wait =
      (baseline && admissionWait(baseline, now)) ??
      (needsMajority || majorityMs < BATCH_MS ? this.#confirmationWait(now, majorityMs) : null)
    // Ages are lower bounds, so at a first look a small one does not show that the wait is young.
    const isUndated = this.isNew && Math.max(wait?.oldestMs ?? 0, majorityMs) < PATIENCE_MS.writes
    const isPassable = before !== undefined && hasConfirmedAll(before, now)
    return {
      ...(isPassable && { isPassable }),
      waiting: [...(isUndated ? this.#undatedWaits(now) : wait ? [wait] : []), ...lockWaits(baseline, now)],
      ...(!needsMajority && { optionalMajorityMs: majorityMs }),
      ...(server?.metrics?.document && {
        commits: this.#commits,
        ...(needsMajority && {
          failedWrites: { total: sum(timedOut(server)), isCauseGone: isPassable, reason: { detail: 'wtimeout' } },
        }),
      }),
    }
  }

  /** Returns for how long every sample has passed the test. */
  #spanMs({ atMs }: Sample, test: (sample: Sample) => boolean): number {
    return atMs - (this.#samples[this.#samples.findLastIndex((each) => !test(each)) + 1]?.atMs ?? atMs)
  }

  /** Returns a lower bound on how long the stage has stood still behind the last write. */
  #heldMs(now: Sample, stage: Stage): number {
    const position = trailing(now, stage)
    if (position === undefined) return 0
    const isHeld = (each: Sample): boolean => trailing(each, stage) === position
    const seenMs = this.#spanMs(now, isHeld)
    if (!this.#samples.every(isHeld)) return seenMs
    return Math.max(seenMs, ageAfter(now.status, now.status.optimes[STAGES[stage][1]]))
  }

  /** Writes that are in the oplog, and wait for their write concern. */
  #confirmationWait(now: Sample, majorityMs: number): WaitingWrites | null {
    const waiters = ({ server }: Sample): number => server?.metrics?.repl.waiters?.replication ?? 0
    const waits: [number, Text][] = [
      [this.#heldMs(now, 'journal'), t`the journal is not being flushed`],
      [majorityMs, t`the majority commit point is not advancing`],
      [this.#spanMs(now, (each) => waiters(each) > 0 && rise(awaited, each, now) === 0), t`their write concern`],
    ]
    const found = waits.find(([oldestMs]) => oldestMs >= BATCH_MS)
    return found
      ? {
          on: 'commit',
          oldestMs: found[0],
          reason: { detail: found[1] },
          ...(waiters(now) > 0 && { count: waiters(now) }),
        }
      : null
  }

  /** What has waited in all of the first samples, so that a single look takes more of them. */
  #undatedWaits(now: Sample): WaitingWrites[] {
    const isWaiting = (each: Sample): boolean =>
      queuedWriters(each.server) > 0 ||
      mayConflict(each.server) ||
      (trailing(now, 'majority') !== undefined && trailing(each, 'majority') === trailing(now, 'majority')) ||
      (each.server?.metrics?.repl.waiters?.replication ?? 0) > 0
    const isDated = Boolean(now.blocking?.table ?? now.blocking?.row)
    return !isDated && this.#samples.every(isWaiting) ? [{ on: 'commit', isUncertain: true }] : []
  }
}
