/**
 * The source's side of a slot move. It tracks which entries change during the copy (the dirty set), and produces pages:
 * first the unchanged entries, then the dirty ones in order of their last change.
 *
 * An entry is a pair, a counter, a queue item or a set element, identified by a sortable name. A page is a batch of
 * entries. A cursor walks the slots, and then the dirty set as the pseudo-slot `SLOTS`. `addTo` contributes to the
 * state hash that replicas compare.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { Fingerprint, FingerprintSum, OrderedKeys } from '../../statemachine'
import { SLOTS } from '#core/observation/slots'
import type { SlotIndex } from './slot-index'
import { addressOf, digitsOf, isName, NUMBER_DIGITS } from './names'
import { ENTRIES_MAX, PAGE_BYTES_MAX, type Cursor, type Entry, type Page } from './steps'

/** The dirty set may exceed the slots' initial entry count by this much. Beyond that the move is `overrun`. */
const EXTRA_DIRTY_MAX = 100_000

/** Returns the number of the last change that a cursor in the dirty set has reached. */
export const changeAt = ({ position }: Cursor): number => parseInt(position.slice(0, NUMBER_DIGITS), 36) || 0

const digestOf = (dirtyKey: string): Fingerprint => new Fingerprint().text(dirtyKey).finish()

export class MoveSource {
  /**
   * `closing`: no new transactions may lock the slots. `frozen`: they are no longer served, so the last page carries
   * their checksum (`total`). `overrun`: the dirty set grew too large, and the move has failed.
   */
  phase: 'sending' | 'closing' | 'frozen' | 'overrun' = 'sending'
  /** The total size of the dirty entries' names and values. */
  dirtyBytes = 0
  readonly #slots: ReadonlySet<number>
  readonly #index: SlotIndex
  /** By name: each dirty entry's last change number and size. */
  readonly #changes = new Map<string, { readonly change: number; readonly bytes: number }>()
  /** Each dirty key is the change number followed by the name, so they sort by last change. */
  #dirtyKeys = new OrderedKeys()
  #sum = new FingerprintSum()
  #lastChange = 0
  #dirtyMax: number

  constructor(slots: ReadonlySet<number>, index: SlotIndex) {
    this.#slots = slots
    this.#index = index
    this.#dirtyMax = index.total(slots).count + EXTRA_DIRTY_MAX
  }

  markDirty(name: string): void {
    if (this.phase === 'overrun') return
    this.#set(name, ++this.#lastChange)
    if (this.#changes.size <= this.#dirtyMax) return
    this.phase = 'overrun'
    this.dirtyBytes = 0
    this.#changes.clear()
    this.#dirtyKeys = new OrderedKeys()
    this.#sum = new FingerprintSum()
  }

  #set(name: string, change: number): void {
    const earlier = this.#changes.get(name)
    if (earlier !== undefined) {
      this.#dirtyKeys.delete(digitsOf(earlier.change) + name)
      this.#sum.subtract(digestOf(digitsOf(earlier.change) + name))
      this.#changes.delete(name)
    }
    const dirtyKey = digitsOf(change) + name
    const bytes = name.length + (this.#index.read(addressOf(name))?.length ?? 0)
    this.dirtyBytes += bytes - (earlier?.bytes ?? 0)
    this.#changes.set(name, { change, bytes })
    this.#dirtyKeys.add(dirtyKey)
    this.#sum.add(digestOf(dirtyKey))
  }

  /**
   * Yields the entries left to copy, each with its cursor position. A dirty entry is sent only from the dirty set.
   * Otherwise a new queue item could overtake an earlier one that the cursor had already passed.
   */
  *#entriesFrom(from: Cursor): Generator<{ readonly slot: number; readonly position: string; readonly name: string }> {
    const positionIn = (slot: number): string => (slot === from.slot ? from.position : '')
    for (const slot of this.#slots) {
      if (slot >= from.slot)
        for (const name of this.#index.names(slot, positionIn(slot)))
          if (!this.#changes.has(name)) yield { slot, position: name, name }
    }
    for (const dirtyKey of this.#dirtyKeys.from(positionIn(SLOTS)))
      yield { slot: SLOTS, position: dirtyKey, name: dirtyKey.slice(NUMBER_DIGITS) }
  }

  /**
   * Reads the next page. A value larger than a page is sent in pieces. If it changes in between, it is dirty and is
   * sent again later.
   */
  page(from: Cursor, bytesWanted: number): Page {
    const bytesMax = Math.max(1, Math.min(bytesWanted, PAGE_BYTES_MAX))
    const entries: Entry[] = []
    let [to, bytes, isContinued] = [from, 0, false]
    const page = (isLast: boolean): Page => ({
      from,
      to,
      readAt: this.#lastChange,
      isContinued,
      entries,
      isLast,
      total: isLast && this.phase === 'frozen' ? this.#index.total(this.#slots) : null,
    })
    for (const { slot, position, name } of this.#entriesFrom(from)) {
      const offset = slot === from.slot && position === from.position ? from.offset : 0
      const value = this.#index.read(addressOf(name))?.subarray(offset) ?? null
      // A character of a name takes at most three bytes.
      bytes += 3 * name.length + (value?.length ?? 0) + 8
      if (entries.length > 0 && (bytes > bytesMax || entries.length === ENTRIES_MAX)) return page(false)
      isContinued ||= offset > 0
      const isCut = value !== null && value.length > bytesMax
      entries.push({ name, value: isCut ? value.subarray(0, bytesMax) : value })
      to = isCut ? { slot, position, offset: offset + bytesMax } : { slot, position: `${position}\0`, offset: 0 }
      if (isCut) return page(false)
    }
    if (to.slot < SLOTS) to = { slot: SLOTS, position: '', offset: 0 }
    return page(true)
  }

  save(out: ByteWriter): void {
    out
      .varint(this.#dirtyMax)
      .varint(this.#lastChange)
      .list([...this.#changes], ([name, { change }]) => out.text(name).varint(change))
  }

  load(reader: ByteReader): void {
    this.#dirtyMax = reader.varint()
    this.#lastChange = reader.varint()
    for (const [name, change] of reader.list(() => [reader.text(), reader.varint()] as const)) {
      if (!isName(name) || change > this.#lastChange) reader.fail()
      this.#set(name, change)
    }
  }

  addTo(digest: Fingerprint): void {
    this.#sum.addTo(digest.number(this.#dirtyMax).number(this.#lastChange))
  }
}
