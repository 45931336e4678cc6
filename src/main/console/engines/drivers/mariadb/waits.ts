/** Finds the writes that wait at one server, in its threads and its counters. Pure. */
import type { ProgressReason, WaitingWrites } from '../../../../../core/observation'
import type { EngineId } from './dialect'
import { HiddenWaits, type Work } from './hidden-waits'
import { inState, STATES, type Threads } from './process-list'
import { WRITE_STATEMENTS, type CommonStatus } from './responses'

/** Neither a global lock nor a full disk is normal for this long. */
const BLOCKED_MS = 3_000
/** Waits for row locks that end after this long have timed out: their queue has not moved. */
const ROW_TIMEOUT_MS_MIN = 5_000
/** The start of a statement is known only roughly. */
const START_PRECISION_SECONDS = 4

export interface WaitSample {
  readonly server: CommonStatus
  /** By the server's clock. */
  readonly atSeconds: number
  /** Null if they cannot be read. */
  readonly threads: readonly Threads[] | null
  /** `running` includes those that wait for a row lock. */
  readonly work: Omit<Work, 'begun' | 'prepares'>
}

export const diskFullReason = (engineId: EngineId, detail?: string): ProgressReason => ({
  rule: `${engineId}.disk-full`,
  afterMs: BLOCKED_MS,
  ...(detail !== undefined && { detail }),
})

const countOf = (threads: readonly Threads[]): number => threads.reduce((sum, { sessions }) => sum + sessions, 0)

/** The oldest statement may have worked for long before it began to wait. */
const secondOldestMs = ([first, second]: readonly Threads[]): number =>
  1_000 * (((first?.sessions ?? 0) > 1 ? first : second)?.seconds ?? 0)

export class Waits {
  readonly #engineId: EngineId
  readonly #hidden = new HiddenWaits()
  #first: WaitSample | null = null
  #rowWaits: { readonly ended: number; readonly totalMs: number; readonly queueId: number } | null = null

  constructor(engineId: EngineId) {
    this.#engineId = engineId
  }

  /** Call it once per poll. */
  find(sample: WaitSample): WaitingWrites[] {
    const [{ server, threads, work }, first] = [sample, (this.#first ??= sample)]
    const hidden = this.#hidden.infer({
      ...work,
      running: Math.max(0, work.running - (server.innodb_row_lock_current_waits ?? 0)),
      begun: WRITE_STATEMENTS.reduce((sum, each) => sum + (server[each] ?? 0), 0),
      prepares: server.handler_prepare ?? 0,
    })
    const clients = threads?.filter(({ isClient }) => isClient).sort((one, other) => other.seconds - one.seconds)
    const rowQueue = this.#rowQueue(sample, clients)
    if (clients === undefined) return [...hidden, ...rowQueue]
    return [
      ...this.#commitQueue(clients, first.work.commits !== work.commits),
      ...tableQueue(clients, sample.atSeconds, first.atSeconds),
      ...rowQueue,
    ]
  }

  #commitQueue(clients: readonly Threads[], hasCommitted: boolean): WaitingWrites[] {
    // MySQL's backup lock holds up only schema changes.
    const locked = inState(clients, STATES.globalLock).filter(
      ({ state }) => this.#engineId !== 'mysql' || state !== 'Waiting for backup lock',
    )
    const [full, committing] = [inState(clients, STATES.diskFull), inState(clients, STATES.commit)]
    const all = [...full, ...locked, ...committing]
    if (all[0] === undefined) return []
    const [wait, detail] = [{ on: 'commit', count: countOf(all) } as const, all[0].state ?? '']
    const isBlocked = full.length + locked.length > 0
    // Ages include work, so they stand in only for the time before the first poll.
    const oldestMs = hasCommitted ? 0 : isBlocked ? 1_000 * all[0].seconds : secondOldestMs(committing)
    const reason: ProgressReason =
      full.length > 0
        ? diskFullReason(this.#engineId)
        : { detail, ...(isBlocked && { rule: `${this.#engineId}.commits-wait`, afterMs: BLOCKED_MS }) }
    return [{ ...wait, reason, ...(oldestMs > 0 && { oldestMs }) }]
  }

  #rowQueue({ server, work }: WaitSample, clients: readonly Threads[] | undefined): WaitingWrites[] {
    const { innodb_row_lock_current_waits: current = 0, innodb_row_lock_time: totalMs = 0 } = server
    const [before, ended] = [this.#rowWaits, (server.innodb_row_lock_waits ?? 0) - current]
    const hasMoved = before === null || totalMs - before.totalMs < ROW_TIMEOUT_MS_MIN * (ended - before.ended)
    const queueId = hasMoved ? ended : before.queueId
    this.#rowWaits = { ended, totalMs, queueId }
    const count = Math.min(current, clients === undefined ? work.running : countOf(clients))
    if (count < 2) return []
    const changing = inState(clients ?? [], STATES.changesRows)
    // With more such statements than waits, the oldest may be those that work.
    const oldestMs = countOf(changing) <= current + 1 ? secondOldestMs(changing) : 0
    return [{ on: 'row-lock', count, blockerId: String(queueId), ...(oldestMs > 0 && { oldestMs }) }]
  }
}

/** Readers count too: a lock that holds them up holds up every write to the table. */
function tableQueue(clients: readonly Threads[], atSeconds: number, firstPollSeconds: number): WaitingWrites[] {
  const queue = inState(clients, STATES.tableLock)
  if (queue[0] === undefined) return []
  const { seconds, state } = queue[0]
  return [
    {
      on: 'table-lock',
      count: countOf(queue),
      oldestMs: atSeconds - seconds < firstPollSeconds ? 1_000 * seconds : secondOldestMs(queue),
      blockerId: String(Math.round((atSeconds - seconds) / START_PRECISION_SECONDS)),
      reason: { detail: state ?? '' },
    },
  ]
}

/** Adds to each lock queue the session at its head, as far as `holderOf` can tell. */
export async function withHolders(
  waits: readonly WaitingWrites[],
  holderOf: (isRowLock: boolean) => Promise<string | null>,
): Promise<WaitingWrites[]> {
  const named: WaitingWrites[] = []
  for (const wait of waits) {
    const holder = wait.on === 'commit' ? null : await holderOf(wait.on === 'row-lock')
    const detail = [wait.reason?.detail, holder].filter(Boolean).join('; ')
    named.push(holder === null ? wait : { ...wait, reason: { detail } })
  }
  return named
}
