/**
 * The replicated record of which slots a group owns, and of its role in at most one move. It applies the steps of
 * steps.ts. A step that does not match the current state is ignored, so late and duplicate steps are safe.
 *
 * A move copies hash slots from a source group to a target in batches (pages). The source then freezes (stops serving
 * them), and the target takes over. To roll back, the target refuses the slots and the source thaws. The source's
 * phases are `sending`, `closing` (no new transactions), `frozen` and `overrun` (too many concurrent writes); the
 * target's are `receiving` and `differs` (checksum mismatch). A group's version rises with each change of its slots;
 * the higher of its own and the shard table's wins. `addTo` contributes to the state hash that replicas compare.
 */
import { ByteWriter, type ByteReader } from '#core/base'
import type { ShardObservation, SlotRanges } from '#core/observation'
import type { Fingerprint, Reply } from '../../statemachine'
import { readChoice, readRanges } from '../codes'
import { rangesOf, SLOTS, slotsIn } from '#core/observation/slots'
import type { SlotIndex } from './slot-index'
import { MoveTarget } from './target'
import { MoveSource } from './source'
import {
  encodePage,
  PHASES,
  START,
  type StartStep,
  type MoveStatus,
  type Page,
  type PageRequest,
  type ShardStatus,
  type Step,
} from './steps'

/** Limits of one `forget` step, which blocks all writes of the process while it is applied. */
const DELETE_ENTRIES_MAX = 250
const DELETE_BYTES_MAX = 1024 * 1024

interface ActiveMove {
  readonly id: number
  readonly ranges: SlotRanges
  readonly slots: ReadonlySet<number>
  /** The other group of the move. */
  readonly peer: number
  /** This group's role in the move, with its state. */
  readonly side: MoveSource | MoveTarget
}

export class Ownership {
  readonly #index: SlotIndex
  readonly #holderOf: (isMoving: (slot: number) => boolean) => string | null
  #version = 1
  #lastMoveId = 0
  #owned: ReadonlySet<number>
  #ranges: SlotRanges
  /** Redirects for slots that this group does not own. */
  readonly #hints = new Map<number, { readonly group: number; readonly version: number }>()
  /** The cached encoding of slots and hints, for snapshots and the hash. Null after a change. */
  #bytes: Uint8Array | null = null
  #move: ActiveMove | null = null

  /** `holderOf` returns a transaction that holds keys of the slots, or null. */
  constructor(
    slots: readonly number[],
    index: SlotIndex,
    holderOf: (isMoving: (slot: number) => boolean) => string | null,
  ) {
    this.#owned = new Set(slots)
    this.#ranges = rangesOf(slots)
    this.#index = index
    this.#holderOf = holderOf
  }

  get slots(): SlotRanges {
    return this.#ranges
  }

  get holdsForeignKeys(): boolean {
    return this.#index.find((slot) => !this.owns(slot)) !== null
  }

  describe(): Pick<ShardObservation, 'slots' | 'keys' | 'bytes'> {
    const { count, bytes } = this.#index.total(this.#owned)
    return { slots: this.#ranges, keys: count, bytes }
  }

  owns(slot: number): boolean {
    return this.#owned.has(slot)
  }

  /** True while a freeze waits for this slot's prepared transactions. No new transaction may lock its keys. */
  isClosing(slot: number): boolean {
    return this.#move?.side.phase === 'closing' && this.#move.slots.has(slot)
  }

  /**
   * Returns the other group of the slot's last move. Undefined if the slot is owned here, or never moved here or away.
   */
  peerOf(slot: number): number | undefined {
    return this.#hints.get(slot)?.group
  }

  /** The redirect for a slot that is not owned here. Group 0 means that the owner is unknown. */
  moved(slot: number): Reply {
    return { kind: 'moved', group: 0, version: 0, ...this.#hints.get(slot) }
  }

  markDirty(slot: number, name: string): void {
    if (this.#move?.side instanceof MoveSource && this.#move.slots.has(slot)) this.#move.side.markDirty(name)
  }

  apply(step: Step): void {
    const move = 'id' in step && step.id === this.#move?.id ? this.#move : null
    switch (step.kind) {
      case 'receive':
      case 'send':
        this.#begin(step)
        break
      case 'load':
        if (move) this.#loadPage(move, step.page)
        break
      case 'freeze':
        if (move) this.#freeze(move)
        break
      case 'reopen':
        if (move?.side.phase === 'closing') move.side.phase = 'sending'
        break
      case 'refuse':
        this.#end(step.id, move?.side instanceof MoveTarget)
        break
      case 'thaw':
        this.#thaw(step.id, move, step.isRefused)
        break
      case 'settle':
        this.#settle(step.version, step.slots)
        break
      case 'forget':
        this.#deleteLeftovers()
    }
  }

  #newMove(kind: StartStep['kind'], id: number, ranges: SlotRanges, peer: number): ActiveMove {
    const slots = new Set(slotsIn(ranges))
    return {
      id,
      ranges,
      slots,
      peer,
      side: kind === 'send' ? new MoveSource(slots, this.#index) : new MoveTarget(slots, this.#index),
    }
  }

  #begin({ kind, id, version, slots, peer }: StartStep): void {
    if (id <= this.#lastMoveId || version !== this.#version || this.#move !== null) return
    const move = this.#newMove(kind, id, slots, peer)
    if (![...move.slots].every((slot) => this.owns(slot) === (kind === 'send'))) return
    if (kind === 'receive' && this.#index.total(move.slots).count > 0) return
    this.#move = move
    this.#lastMoveId = id
    if (kind === 'receive') this.#pointToPeer(move)
  }

  /** Applies a page at the target, which owns the slots once the copy is complete and verified. */
  #loadPage({ side, slots }: ActiveMove, page: Page): void {
    if (side instanceof MoveTarget && side.apply(page))
      this.#settle(this.#version + 1, rangesOf([...this.#owned, ...slots]))
  }

  #freeze(move: ActiveMove): void {
    const { side, slots } = move
    if (side.phase !== 'sending' && side.phase !== 'closing') return
    side.phase = this.#holderOf((slot) => slots.has(slot)) === null ? 'frozen' : 'closing'
    if (side.phase === 'closing') return
    this.#own([...this.#owned].filter((slot) => !slots.has(slot)))
    this.#pointToPeer(move)
  }

  /** Aborts the move at the source. Frozen slots return only if the target has refused them, or both could own them. */
  #thaw(id: number, move: ActiveMove | null, isRefused: boolean): void {
    if (move?.side.phase === 'frozen') {
      if (!isRefused) return
      this.#own([...this.#owned, ...move.slots])
    }
    this.#end(id, move?.side instanceof MoveSource)
  }

  /** Records the id even if the move never began here, because its first step may still be in flight. */
  #end(id: number, isActive: boolean): void {
    this.#lastMoveId = Math.max(this.#lastMoveId, id)
    if (isActive) this.#move = null
  }

  /** Adopts a newer slot assignment, which ends any move. */
  #settle(version: number, slots: SlotRanges): void {
    if (version <= this.#version) return
    this.#version = version
    this.#move = null
    this.#own(slotsIn(slots))
  }

  #own(slots: readonly number[]): void {
    this.#owned = new Set(slots)
    this.#ranges = rangesOf(slots)
    for (const slot of slots) this.#hints.delete(slot)
    this.#bytes = null
  }

  #pointToPeer({ id, slots, peer }: ActiveMove): void {
    for (const slot of slots) this.#hints.set(slot, { group: peer, version: id })
    this.#bytes = null
  }

  /** A slot that still has data here, but is neither owned nor moving; null if there is none. */
  #leftover(): number | null {
    return this.#index.find((slot) => !this.owns(slot) && this.#move?.slots.has(slot) !== true)
  }

  #deleteLeftovers(): void {
    let slot = this.#leftover()
    for (let count = 0, bytes = 0; slot !== null && count < DELETE_ENTRIES_MAX && bytes < DELETE_BYTES_MAX; count++) {
      const removed = this.#index.removeFirst(slot)
      if (removed === null) slot = this.#leftover()
      else bytes += removed
    }
  }

  /** Null unless this group is the source of that move and can still complete it. */
  page({ id, cursor, bytesMax }: PageRequest): Uint8Array | null {
    const side = this.#move?.id === id ? this.#move.side : null
    return side instanceof MoveSource && side.phase !== 'overrun' ? encodePage(side.page(cursor, bytesMax)) : null
  }

  status(): Omit<ShardStatus, 'isBusy'> {
    const move = this.#move && this.#statusOf(this.#move)
    return {
      version: this.#version,
      slots: this.#ranges,
      lastMoveId: this.#lastMoveId,
      move,
      hasLeftovers: this.#leftover() !== null,
    }
  }

  #statusOf({ id, ranges, slots, peer, side }: ActiveMove): MoveStatus {
    const status = {
      id,
      phase: side.phase,
      slots: ranges,
      peer,
      bytes: this.#index.total(slots).bytes,
      cursor: START,
      readAt: 0,
      holder: null,
      dirtyBytes: 0,
    }
    if (side instanceof MoveTarget) return { ...status, cursor: side.cursor, readAt: side.readAt }
    return { ...status, holder: this.#holderOf((slot) => slots.has(slot)), dirtyBytes: side.dirtyBytes }
  }

  #slotsAndHints(): Uint8Array {
    if (this.#bytes) return this.#bytes
    const out = new ByteWriter().text(this.#ranges)
    const hints = [...this.#hints].sort(([one], [other]) => one - other)
    this.#bytes = out.list(hints, ([slot, { group, version }]) => out.varint(slot).varint(group).varint(version)).bytes
    return this.#bytes
  }

  save(out: ByteWriter): void {
    const move = this.#move
    out
      .varint(this.#version)
      .varint(this.#lastMoveId)
      .raw(this.#slotsAndHints())
      .byte(Number(move !== null))
    move?.side.save(out.byte(PHASES.indexOf(move.side.phase)).varint(move.id).text(move.ranges).varint(move.peer))
  }

  load(reader: ByteReader): void {
    this.#version = reader.varint()
    this.#lastMoveId = reader.varint()
    this.#own(slotsIn(readRanges(reader)))
    reader.list(() => this.#hints.set(reader.varint() % SLOTS, { group: reader.varint(), version: reader.varint() }))
    if (!reader.flag()) return
    const phase = readChoice(reader, PHASES)
    this.#move = this.#newMove(
      phase === 'receiving' || phase === 'differs' ? 'receive' : 'send',
      reader.varint(),
      readRanges(reader),
      reader.varint(),
    )
    this.#move.side.phase = phase
    this.#move.side.load(reader)
  }

  addTo(digest: Fingerprint): void {
    const move = this.#move
    digest.number(this.#version).number(this.#lastMoveId).bytes(this.#slotsAndHints())
    move?.side.addTo(digest.text(move.side.phase).number(move.id).text(move.ranges).number(move.peer))
  }
}
