/**
 * The target's side of a slot move. It applies each page once and in order, ignoring late and duplicate ones, and
 * finally verifies the copy against the source's checksum.
 *
 * A page is a batch of entries between two cursors. The last one carries the checksum (`total`), once the source is
 * frozen and accepts no more writes. `addTo` contributes to the state hash that replicas compare.
 */
import { ByteWriter, type ByteReader } from '#core/base'
import { VALUE_BYTES_MAX, type Fingerprint } from '../../statemachine'
import { slotOf } from '#core/observation/slots'
import type { SlotIndex, Total } from './slot-index'
import { addressOf } from './names'
import { isSameCursor, readCursor, START, writeCursor, type Cursor, type Page } from './steps'

const EMPTY: Uint8Array = new Uint8Array(0)
/** More than any value that a client can write. */
const PIECES_BYTES_MAX = 4 * VALUE_BYTES_MAX

const totalsMatch = (one: Total, other: Total): boolean =>
  one.count === other.count && one.a === other.a && one.b === other.b

export class MoveTarget {
  /** `differs`: the checksum did not match, and the move has failed. */
  phase: 'receiving' | 'differs' = 'receiving'
  cursor: Cursor = START
  /** The source's change counter when it read the last applied page. */
  readAt = 0
  readonly #slots: ReadonlySet<number>
  readonly #index: SlotIndex
  /** The beginning of a value that is larger than a page. */
  #pieces = EMPTY

  constructor(slots: ReadonlySet<number>, index: SlotIndex) {
    this.#slots = slots
    this.#index = index
  }

  /** Applies a page. Returns true if the copy is now complete and matches the frozen source. */
  apply(page: Page): boolean {
    if (this.phase !== 'receiving' || !isSameCursor(page.from, this.cursor) || page.readAt < this.readAt) return false
    const earlier = page.isContinued ? this.#pieces : EMPTY
    this.#pieces = EMPTY
    for (const [at, entry] of page.entries.entries()) {
      const address = addressOf(entry.name)
      const value = entry.value && at === 0 ? new ByteWriter().raw(earlier).raw(entry.value).bytes : entry.value
      if (!this.#slots.has(slotOf(address.key)) || (value?.length ?? 0) > PIECES_BYTES_MAX) continue
      // A cursor with an offset points into a value, which the next page continues.
      if (page.to.offset > 0) this.#pieces = new Uint8Array(value ?? EMPTY)
      else this.#index.put(address, value)
    }
    this.cursor = page.to
    this.readAt = page.readAt
    if (page.total === null) return false
    if (totalsMatch(page.total, this.#index.total(this.#slots))) return true
    this.phase = 'differs'
    return false
  }

  save(out: ByteWriter): void {
    writeCursor(out, this.cursor).varint(this.readAt).sized(this.#pieces)
  }

  load(reader: ByteReader): void {
    this.cursor = readCursor(reader)
    this.readAt = reader.varint()
    this.#pieces = new Uint8Array(reader.sized())
  }

  addTo(digest: Fingerprint): void {
    digest
      .number(this.cursor.slot)
      .text(this.cursor.position)
      .number(this.cursor.offset)
      .number(this.readAt)
      .bytes(this.#pieces)
  }
}
