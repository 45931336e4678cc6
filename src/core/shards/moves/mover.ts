/** One move, from whatever state the table and the two groups are in. It keeps nothing that the next leader would need. */
import type { Move, MoveFailure, MoveProgress, ShardTable } from '../../observation'
import { all, currentReach, pause, type Procedure } from '../procedure'
import { covers, SLOTS } from '../slots'
import { groupOf } from '../table'
import { Calls } from './calls'
import { changeAt } from './sending'
import { PAGE_BYTES_MAX, type MoveStatus, type Page, type ShardStatus } from './steps'

export const MOVE_LIMITS = {
  pageBytesMin: 16 * 1024,
  pageBytesMax: PAGE_BYTES_MAX,
  /** Pages shrink if one takes this much longer than the fastest step, because writes wait behind it. They grow below half of it. */
  pageDelayMs: 80,
  /** The source freezes after a round of changes that is at most this large. */
  fewBytes: 128 * 1024,
  /** How many rounds in a row may fail to shrink before the move is taken back. A round that grows far above `fewBytes` counts twice. */
  stalledRoundsMax: 6,
  /** How long the slots stay closed to new transactions at first. The time doubles with each attempt. */
  closedMsMin: 100,
  closedMsMax: 800,
  /** Between two looks at a transaction that holds keys: while the slots are closed, and while it is in doubt. */
  closedPauseMs: 5,
  inDoubtPauseMs: 200,
  /** The target's disks and the size of the source are checked after this much was copied. */
  spaceCheckBytes: 1024 * 1024,
}
export type MoveLimits = Readonly<typeof MOVE_LIMITS>

export interface MoveHost {
  /** The table in this member's own state. */
  table(): ShardTable
  /** Null if no move is under way. */
  report(progress: MoveProgress | null): void
  /** Returns false if a member of the group is known to lack disk space for `bytes` more. */
  hasSpace(group: number, bytes: number): Procedure<boolean>
  readonly limits?: Partial<MoveLimits>
}

/** `arrived`: the target owns the slots. Null: a group was silent or the table has changed, so the attempt begins again. */
type Ending = 'arrived' | MoveFailure | null

function* now(): Procedure<number> {
  return (yield* currentReach()).nowMs()
}

const bytesOf = ({ entries }: Page): number => entries.reduce((sum, { name, value }) => sum + name.length + (value?.length ?? 0), 0)

export class Mover {
  readonly move: Move
  readonly #host: MoveHost
  readonly #limits: MoveLimits
  readonly #calls = new Calls((group, isSilent) => { this.#heard(group, isSilent) })
  readonly #silent = new Set<number>()
  #progress: MoveProgress
  #holder: string | null = null
  /** The target's part, as it last answered. */
  #copy: MoveStatus | null = null
  #isFrozen = false
  #pageBytes: number
  #fastestMs = Infinity
  #uncheckedBytes = 0
  /** How much more the source held than the target at the last check, and in how many checks in a row that grew. */
  #behind = { bytes: Infinity, checks: 0 }

  constructor(host: MoveHost, move: Move) {
    this.move = move
    this.#host = host
    this.#limits = { ...MOVE_LIMITS, ...host.limits }
    this.#pageBytes = Math.min(2 * this.#limits.pageBytesMin, this.#limits.pageBytesMax)
    this.#progress = { id: move.id, copiedBytes: 0, totalBytes: 0, waitsFor: null }
  }

  get #state(): Move['state'] | undefined {
    return this.#host.table().moves.find(({ id }) => id === this.move.id)?.state
  }

  #heard(group: number, isSilent: boolean): void {
    if (isSilent) this.#silent.add(group)
    else this.#silent.delete(group)
    this.#report()
  }

  #report(change: Partial<MoveProgress> = {}): void {
    const [group] = this.#silent
    const transaction = this.#holder
    const progress = { ...this.#progress, ...change, waitsFor: group !== undefined ? { group } : transaction === null ? null : { transaction } }
    this.#progress = { ...progress, totalBytes: Math.max(progress.totalBytes, progress.copiedBytes) }
    this.#host.report(this.#progress)
  }

  /** Makes one attempt to bring the move to its next state in the table. */
  * advance(): Procedure<void> {
    const next = yield* this.#nextState()
    if (next) yield* this.#calls.change({ kind: 'move-state', id: this.move.id, failure: null, ...next })
  }

  * #nextState(): Procedure<{ readonly state: Move['state']; readonly failure?: MoveFailure } | null> {
    const { from, to } = this.move
    this.#holder = null
    switch (this.#state) {
      case 'waiting': return { state: 'moving' }
      case 'moving': {
        const ending = (yield* this.#carryOver()) ?? (this.#silent.has(to) && !(yield* this.#host.hasSpace(to, 0)) ? 'no-space' : null)
        return ending && (ending === 'arrived' ? { state: 'ending' } : { state: 'taking-back', failure: ending })
      }
      case 'ending': return (yield* this.#calls.forget(from, yield* this.#calls.settle(from, this.#host.table()))) && { state: 'done' }
      case 'taking-back': {
        const outcome = yield* this.#calls.takeBack(this.move)
        return outcome && { state: outcome === 'arrived' ? 'ending' : 'taken-back' }
      }
      default: return null
    }
  }

  * #carryOver(): Procedure<Ending> {
    const { id, slots, from, to } = this.move
    const table = this.#host.table()
    const [target, source] = yield* all([this.#calls.settle(to, table), this.#calls.settle(from, table)])
    if (target && covers(target.slots, slots)) return 'arrived'
    if (!target || !source || (yield* this.#calls.reportIfAhead(to, target, table)) || (yield* this.#calls.reportIfAhead(from, source, table))) return null
    if (!(yield* this.#calls.forget(to, target))) return null

    const begunAtMs = yield* now()
    const receiving = yield* this.#calls.step(to, { kind: 'receive', id, version: groupOf(table, to)?.version ?? 0, slots, peer: from })
    this.#fastestMs = Math.min(this.#fastestMs, (yield* now()) - begunAtMs)
    const ended = this.#readTarget(receiving)
    if (ended !== 'open') return ended
    const sending = yield* this.#calls.step(from, { kind: 'send', id, version: groupOf(table, from)?.version ?? 0, slots, peer: to })
    const stopped = this.#readSource(sending)
    if (stopped !== 'open') return stopped
    return (yield* this.#hasSpace()) ? yield* this.#copyAndFreeze() : 'no-space'
  }

  #readTarget(status: ShardStatus | null): Ending | 'open' {
    if (status === null) return null
    if (covers(status.slots, this.move.slots)) return 'arrived'
    if (status.move?.id !== this.move.id) return 'group-lost'
    this.#copy = status.move
    this.#report({ copiedBytes: status.move.bytes })
    return status.move.phase === 'differs' ? 'differs' : 'open'
  }

  #readSource(status: ShardStatus | null): Ending | 'open' {
    if (status === null) return null
    if (status.move?.id !== this.move.id) return 'group-lost'
    this.#isFrozen = status.move.phase === 'frozen'
    this.#report({ totalBytes: status.move.bytes })
    return status.move.phase === 'overrun' ? 'too-fast' : 'open'
  }

  * #hasSpace(): Procedure<boolean> {
    this.#uncheckedBytes = 0
    return this.#isFrozen || (yield* this.#host.hasSpace(this.move.to, this.#progress.totalBytes - this.#progress.copiedBytes))
  }

  /** The first round never ends while new keys or items come faster than they are copied. Later rounds repeat entries, so sizes say nothing there. */
  * #checkSizes(isFirstRound: boolean): Procedure<Ending | 'open'> {
    const source = this.#readSource(yield* this.#calls.status(this.move.from))
    if (source !== 'open') return source
    const bytes = this.#progress.totalBytes - this.#progress.copiedBytes
    this.#behind = { bytes, checks: isFirstRound && bytes > this.#behind.bytes ? this.#behind.checks + 1 : 0 }
    if (this.#behind.checks >= this.#limits.stalledRoundsMax) return 'too-fast'
    return (yield* this.#hasSpace()) ? 'open' : 'no-space'
  }

  /** A transaction that outlasts the closing is in doubt. The slots then stay open until it has ended, and the copy keeps up. */
  * #copyAndFreeze(): Procedure<Ending> {
    const { id, from } = this.move
    let closedMs = this.#limits.closedMsMin
    let closedAtMs: number | null = null
    for (;;) {
      const copied = yield* this.#catchUp()
      if (copied !== 'open') return copied
      const source = this.#holder === null ? yield* this.#calls.step(from, { kind: 'freeze', id }) : yield* this.#calls.status(from)
      const stopped = this.#readSource(source)
      if (stopped !== 'open') return stopped
      const holder = source?.move?.holder ?? null
      if (holder === null || this.#holder !== null) {
        if (holder === null || holder !== this.#holder) this.#holder = null
        else yield* pause(this.#limits.inDoubtPauseMs)
        continue
      }
      closedAtMs ??= yield* now()
      yield* pause(this.#limits.closedPauseMs)
      if ((yield* now()) - closedAtMs < closedMs) continue
      closedAtMs = null
      closedMs = Math.min(2 * closedMs, this.#limits.closedMsMax)
      const reopened = yield* this.#calls.step(from, { kind: 'reopen', id })
      if (reopened === null) return null
      // If the holder is another one by now, they only end slowly: the next closing is longer.
      this.#holder = reopened.move?.holder === holder ? holder : null
    }
  }

  /** Copies until few changes are left. A round ends with the last change that was noted when it began. */
  * #catchUp(): Procedure<Ending | 'open'> {
    let round = { until: -1, bytes: 0 }
    let [smallestBytes, lastBytes, stalledRounds] = [Infinity, Infinity, 0]
    for (;;) {
      const page = yield* this.#copyPage(this.#isFrozen || stalledRounds > 0)
      if (page === null || typeof page === 'string') return page
      round.bytes += bytesOf(page)
      if (page.isLast) this.#isFrozen = page.total !== null
      if (this.#isFrozen || page.to.slot < SLOTS || (!page.isLast && changeAt(page.to) < round.until)) continue
      if (page.isLast && round.bytes <= this.#limits.fewBytes) return 'open'
      if (round.until >= 0) {
        stalledRounds = round.bytes < smallestBytes ? 0 : stalledRounds + (round.bytes > Math.max(lastBytes, 4 * this.#limits.fewBytes) ? 2 : 1)
        lastBytes = round.bytes
        smallestBytes = Math.min(smallestBytes, round.bytes)
        if (stalledRounds >= this.#limits.stalledRoundsMax) return 'too-fast'
      }
      round = { until: page.readAt, bytes: 0 }
    }
  }

  * #copyPage(isUrgent: boolean): Procedure<Page | Ending> {
    const { id, from, to } = this.move
    const { pageBytesMin, pageBytesMax, pageDelayMs, spaceCheckBytes } = this.#limits
    const copy = this.#copy
    if (this.#state !== 'moving' || copy === null) return null
    const checked = this.#uncheckedBytes >= spaceCheckBytes ? yield* this.#checkSizes(copy.cursor.slot < SLOTS) : 'open'
    if (checked !== 'open') return checked
    const page = yield* this.#calls.page(from, { id, cursor: copy.cursor, bytesMax: isUrgent ? pageBytesMax : this.#pageBytes })
    if (page === null) return null
    // The source has lost changes that the target holds: it was forced to go on from an older state.
    if (page.readAt < copy.readAt) return 'group-lost'

    const sentAtMs = yield* now()
    const ending = this.#readTarget(yield* this.#calls.step(to, { kind: 'load', id, page }))
    const tookMs = (yield* now()) - sentAtMs
    this.#fastestMs = Math.min(this.#fastestMs, tookMs)
    this.#uncheckedBytes += bytesOf(page)
    if (tookMs > this.#fastestMs + pageDelayMs) this.#pageBytes = Math.max(Math.ceil(this.#pageBytes / 2), pageBytesMin)
    else if (tookMs < this.#fastestMs + pageDelayMs / 2) this.#pageBytes = Math.min(2 * this.#pageBytes, pageBytesMax)
    return ending === 'open' ? page : ending
  }
}
