/**
 * Drives one live move of slots between groups: copy them, catch up with concurrent writes, freeze the source, and hand
 * over. It runs on the leader of the configuration group. All progress is in the table and the two groups, so a new
 * leader can resume at any point. See docs/internals/protocols/shards.md.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. A page is one batch of copied entries, and the
 * dirty set holds those written during the copy. A frozen source no longer serves the slots. A step is a command in the
 * source's or target's log. A `Procedure` is a coroutine that yields to wait for replies and timers.
 *
 * In the table a move goes from `waiting` through `moving` and `ending` (the source cleans up) to `done`, or through
 * `taking-back` (rollback) to `taken-back`. It fails with `no-space`, `too-fast` (writes outpace the copy), `differs`
 * (checksum mismatch) or `group-lost` (a group has lost its state of the move). A forced recovery restarts a group from
 * a survivor after quorum loss, and may lose writes.
 */
import type { Move, MoveFailure, MoveProgress, ShardTable } from '#core/observation'
import { nextBackoff } from '#core/base'
import { all, currentEnvironment, pause, type Procedure } from '../procedure'
import { covers } from '#core/observation/slots'
import { groupOf } from '../table'
import { MoveCalls } from './calls'
import { bytesOf, CatchUp, PACE_LIMITS, PageSize } from './pace'
import type { MoveStatus, Page, ShardStatus } from './steps'

export const MOVE_LIMITS = {
  ...PACE_LIMITS,
  /** How long the slots stay closed to new transactions at first. The time doubles with each attempt. */
  closedMsMin: 100,
  closedMsMax: 800,
  /** Poll intervals for a transaction that blocks the freeze: while the slots are closed, and while it is in doubt. */
  closedPauseMs: 5,
  inDoubtPauseMs: 200,
  /** The target's disk space and the source's dirty set are checked each time this much was copied. */
  spaceCheckBytes: 1024 * 1024,
}
export type MoveLimits = Readonly<typeof MOVE_LIMITS>

export interface MoveHost {
  /** The table in this member's own state. */
  table(): ShardTable
  /** Reports progress, or null if no move is running. */
  report(progress: MoveProgress | null): void
  /** Returns false if a member of the group is known to lack disk space for `bytes` more. */
  hasSpace(group: number, bytes: number): Procedure<boolean>
  readonly limits?: Partial<MoveLimits>
}

/**
 * `arrived`: the target owns the slots. Null: a group did not respond or the table changed, so the attempt restarts.
 * Methods that also return `open` mean that the move can proceed.
 */
type MoveResult = 'arrived' | MoveFailure | null

function* now(): Procedure<number> {
  return (yield* currentEnvironment()).nowMs()
}

export class Mover {
  readonly move: Move
  readonly #host: MoveHost
  readonly #limits: MoveLimits
  readonly #calls = new MoveCalls((group, isSilent) => {
    this.#recordResponse(group, isSilent)
  })
  readonly #unresponsiveGroups = new Set<number>()
  #progress: MoveProgress
  /** The in-doubt transaction whose locks block the freeze; null if there is none. */
  #blocker: string | null = null
  /** The target's last reported status of the move. */
  #targetStatus: MoveStatus | null = null
  #isFrozen = false
  readonly #pageSize: PageSize
  /** Retained across attempts, because some calls time out under heavy writes. */
  #catchUpState: CatchUp
  /** Bytes copied since the last check of disk space. */
  #uncheckedBytes = 0

  constructor(host: MoveHost, move: Move) {
    this.move = move
    this.#host = host
    this.#limits = { ...MOVE_LIMITS, ...host.limits }
    this.#pageSize = new PageSize(this.#limits)
    this.#catchUpState = new CatchUp(this.#limits)
    this.#progress = { id: move.id, copiedBytes: 0, totalBytes: 0, waitsFor: null }
  }

  get #state(): Move['state'] | undefined {
    return this.#host.table().moves.find(({ id }) => id === this.move.id)?.state
  }

  #recordResponse(group: number, isSilent: boolean): void {
    if (isSilent) this.#unresponsiveGroups.add(group)
    else this.#unresponsiveGroups.delete(group)
    this.#report()
  }

  #report(change: Partial<MoveProgress> = {}): void {
    const [group] = this.#unresponsiveGroups
    const transaction = this.#blocker
    const progress = {
      ...this.#progress,
      ...change,
      waitsFor: group !== undefined ? { group } : transaction === null ? null : { transaction },
    }
    this.#progress = { ...progress, totalBytes: Math.max(progress.totalBytes, progress.copiedBytes) }
    this.#host.report(this.#progress)
  }

  /** Makes one attempt to bring the move to its next state in the table. */
  *advance(): Procedure<void> {
    const next = yield* this.#nextState()
    if (next) yield* this.#calls.change({ kind: 'move-state', id: this.move.id, failure: null, ...next })
  }

  *#nextState(): Procedure<{ readonly state: Move['state']; readonly failure?: MoveFailure } | null> {
    const { from, to } = this.move
    this.#blocker = null
    switch (this.#state) {
      case 'waiting':
        return { state: 'moving' }
      case 'moving': {
        const result =
          (yield* this.#transfer()) ??
          (this.#unresponsiveGroups.has(to) && !(yield* this.#host.hasSpace(to, 0)) ? 'no-space' : null)
        return result && (result === 'arrived' ? { state: 'ending' } : { state: 'taking-back', failure: result })
      }
      case 'ending':
        return (
          (yield* this.#calls.deleteLeftovers(from, yield* this.#calls.settle(from, this.#host.table()))) && {
            state: 'done',
          }
        )
      case 'taking-back': {
        const outcome = yield* this.#calls.rollBack(this.move)
        return outcome && { state: outcome === 'arrived' ? 'ending' : 'taken-back' }
      }
      default:
        return null
    }
  }

  /** Brings both groups up to date with the table (`settle`), starts the move at each, and copies the slots. */
  *#transfer(): Procedure<MoveResult> {
    const { id, slots, from, to } = this.move
    const table = this.#host.table()
    const [target, source] = yield* all([this.#calls.settle(to, table), this.#calls.settle(from, table)])
    if (target && covers(target.slots, slots)) return 'arrived'
    if (
      !target ||
      !source ||
      (yield* this.#calls.reportIfAhead(to, target, table)) ||
      (yield* this.#calls.reportIfAhead(from, source, table))
    )
      return null
    if (!(yield* this.#calls.deleteLeftovers(to, target))) return null

    const targetResult = yield* this.#startTarget()
    if (targetResult !== 'open') return targetResult
    const sourceStatus = yield* this.#calls.step(from, {
      kind: 'send',
      id,
      version: groupOf(table, from)?.version ?? 0,
      slots,
      peer: to,
    })
    const sourceResult = this.#handleSourceStatus(sourceStatus)
    if (sourceResult !== 'open') return sourceResult
    return (yield* this.#hasSpace()) ? yield* this.#copyAndFreeze() : 'no-space'
  }

  /** Starts the move at the target. Repeating the step changes nothing, so it also measures commit latency. */
  *#startTarget(): Procedure<MoveResult | 'open'> {
    const { id, slots, from, to } = this.move
    if (this.#state !== 'moving') return null
    const begunAtMs = yield* now()
    const status = yield* this.#calls.step(to, {
      kind: 'receive',
      id,
      version: groupOf(this.#host.table(), to)?.version ?? 0,
      slots,
      peer: from,
    })
    this.#pageSize.stepMs = (yield* now()) - begunAtMs
    return this.#handleTargetStatus(status)
  }

  #handleTargetStatus(status: ShardStatus | null): MoveResult | 'open' {
    if (status === null) return null
    if (covers(status.slots, this.move.slots)) return 'arrived'
    if (status.move?.id !== this.move.id) return 'group-lost'
    this.#targetStatus = status.move
    this.#report({ copiedBytes: status.move.bytes })
    return status.move.phase === 'differs' ? 'differs' : 'open'
  }

  #handleSourceStatus(status: ShardStatus | null): MoveResult | 'open' {
    if (status === null) return null
    if (status.move?.id !== this.move.id) return 'group-lost'
    this.#isFrozen = status.move.phase === 'frozen'
    this.#catchUpState.setBaseline(status.move.dirtyBytes)
    this.#report({ totalBytes: status.move.bytes })
    return status.move.phase === 'overrun' ? 'too-fast' : 'open'
  }

  *#hasSpace(): Procedure<boolean> {
    this.#uncheckedBytes = 0
    return (
      this.#isFrozen ||
      (yield* this.#host.hasSpace(this.move.to, this.#progress.totalBytes - this.#progress.copiedBytes))
    )
  }

  /** Checks that the copy keeps up with writes, and that the target still has disk space. */
  *#check(): Procedure<MoveResult | 'open'> {
    const status = yield* this.#calls.status(this.move.from)
    const source = this.#handleSourceStatus(status)
    if (source !== 'open') return source
    this.#catchUpState.check(status?.move?.dirtyBytes ?? 0)
    return (yield* this.#hasSpace()) ? 'open' : 'no-space'
  }

  /**
   * Catches up and freezes the source. While a prepared transaction holds keys, the slots are only closed to new
   * transactions. One that outlasts that period is in doubt: the slots reopen until it ends, and copying continues.
   */
  *#copyAndFreeze(): Procedure<MoveResult> {
    const { id, from } = this.move
    let closedMs = this.#limits.closedMsMin
    let closedAtMs: number | null = null
    for (;;) {
      const copied = yield* this.#catchUp()
      if (copied !== 'open') return copied
      const source =
        this.#blocker === null ? yield* this.#calls.step(from, { kind: 'freeze', id }) : yield* this.#calls.status(from)
      const sourceResult = this.#handleSourceStatus(source)
      if (sourceResult !== 'open') return sourceResult
      const holder = source?.move?.holder ?? null
      // Either nothing blocks the freeze, or this is a poll for the end of an in-doubt transaction.
      if (holder === null || this.#blocker !== null) {
        if (holder === null || holder !== this.#blocker) this.#blocker = null
        else yield* pause(this.#limits.inDoubtPauseMs)
        continue
      }
      closedAtMs ??= yield* now()
      yield* pause(this.#limits.closedPauseMs)
      if ((yield* now()) - closedAtMs < closedMs) continue
      closedAtMs = null
      closedMs = nextBackoff(closedMs, this.#limits.closedMsMax)
      const reopened = yield* this.#calls.step(from, { kind: 'reopen', id })
      if (reopened === null) return null
      // A different holder means that transactions are slow but not stuck, so close again for longer.
      this.#blocker = reopened.move?.holder === holder ? holder : null
    }
  }

  /** Copies until few changes are left. */
  *#catchUp(): Procedure<MoveResult | 'open'> {
    while (this.#isFrozen || !this.#catchUpState.hasFailed) {
      const page = yield* this.#copyPage()
      if (page === null || typeof page === 'string') return page
      // Only a frozen source sends a checksum (`total`).
      if (page.isLast) this.#isFrozen = page.total !== null
      if (this.#isFrozen || !this.#catchUpState.copied(page, this.#pageSize.bytes)) continue
      this.#catchUpState = new CatchUp(this.#limits)
      return 'open'
    }
    return 'too-fast'
  }

  *#copyPage(): Procedure<Page | MoveResult> {
    const { id, from, to } = this.move
    const [targetStatus, size] = [this.#targetStatus, this.#pageSize]
    if (this.#state !== 'moving' || targetStatus === null) return null
    const checked = this.#uncheckedBytes >= this.#limits.spaceCheckBytes ? yield* this.#check() : 'open'
    if (checked !== 'open') return checked
    const page = yield* this.#calls.page(from, {
      id,
      cursor: targetStatus.cursor,
      bytesMax: this.#isFrozen || this.#catchUpState.isFallingBehind ? size.urgentBytes : size.bytes,
    })
    if (page === null) {
      size.timedOut()
      return null
    }
    // The source has lost changes that the target has: a forced recovery reset it to an older state.
    if (page.readAt < targetStatus.readAt) return 'group-lost'

    const sentAtMs = yield* now()
    const loaded = this.#handleTargetStatus(yield* this.#calls.step(to, { kind: 'load', id, page }))
    const tookMs = (yield* now()) - sentAtMs
    if (loaded === null) size.timedOut()
    if (loaded !== 'open') return loaded
    this.#uncheckedBytes += bytesOf(page)
    // A slow small page may mean that all commits are slow, so measure the baseline again.
    const remeasureResult = !this.#isFrozen && size.isSuspect(tookMs) ? yield* this.#startTarget() : 'open'
    size.loaded(tookMs)
    return remeasureResult === 'open' ? page : remeasureResult
  }
}
