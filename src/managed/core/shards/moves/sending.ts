/**
 * The source's side of a slot move. It tracks which entries change during the copy (the dirty set), and produces pages:
 * first the unchanged entries, then the dirty ones in order of their last change.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { Fingerprint, FingerprintSum, OrderedKeys } from '../../statemachine'
import { SLOTS } from '#core/observation/slots'
import type { Holdings } from './holdings'
import { addressOf, digitsOf, isName, NUMBER_DIGITS } from './names'
import { ENTRIES_MAX, PAGE_BYTES_MAX, type Cursor, type Entry, type Page } from './steps'

/** The dirty set may exceed the slots' initial entry count by this much. Beyond that the move is `overrun`. */
const EXTRA_NOTES_MAX = 100_000

/** Returns the number of the last change that a cursor in the dirty set has reached. */
export const changeAt = ({ place }: Cursor): number => parseInt(place.slice(0, NUMBER_DIGITS), 36) || 0

const printOf = (note: string): Fingerprint => new Fingerprint().text(note).finish()

export class Sending {
  phase: 'sending' | 'closing' | 'frozen' | 'overrun' = 'sending'
  /** The total size of the dirty entries' names and values. */
  notedBytes = 0
  readonly #slots: ReadonlySet<number>
  readonly #holdings: Holdings
  /** By name: each dirty entry's last change number and size. */
  readonly #changes = new Map<string, { readonly change: number; readonly bytes: number }>()
  /** Each dirty key is the change number followed by the name, so they sort by last change. */
  #notes = new OrderedKeys()
  #sum = new FingerprintSum()
  #lastChange = 0
  #notesMax: number

  constructor(slots: ReadonlySet<number>, holdings: Holdings) {
    this.#slots = slots
    this.#holdings = holdings
    this.#notesMax = holdings.total(slots).count + EXTRA_NOTES_MAX
  }

  note(name: string): void {
    if (this.phase === 'overrun') return
    this.#set(name, ++this.#lastChange)
    if (this.#changes.size <= this.#notesMax) return
    this.phase = 'overrun'
    this.notedBytes = 0
    this.#changes.clear()
    this.#notes = new OrderedKeys()
    this.#sum = new FingerprintSum()
  }

  #set(name: string, change: number): void {
    const earlier = this.#changes.get(name)
    if (earlier !== undefined) {
      this.#notes.delete(digitsOf(earlier.change) + name)
      this.#sum.subtract(printOf(digitsOf(earlier.change) + name))
      this.#changes.delete(name)
    }
    const note = digitsOf(change) + name
    const bytes = name.length + (this.#holdings.read(addressOf(name))?.length ?? 0)
    this.notedBytes += bytes - (earlier?.bytes ?? 0)
    this.#changes.set(name, { change, bytes })
    this.#notes.add(note)
    this.#sum.add(printOf(note))
  }

  /**
   * A dirty entry is sent only from the dirty set. Otherwise a new queue item could overtake an earlier one that the
   * cursor had already passed.
   */
  *#entriesFrom(from: Cursor): Generator<{ readonly slot: number; readonly place: string; readonly name: string }> {
    const placeIn = (slot: number): string => (slot === from.slot ? from.place : '')
    for (const slot of this.#slots) {
      if (slot >= from.slot)
        for (const name of this.#holdings.names(slot, placeIn(slot)))
          if (!this.#changes.has(name)) yield { slot, place: name, name }
    }
    for (const note of this.#notes.from(placeIn(SLOTS)))
      yield { slot: SLOTS, place: note, name: note.slice(NUMBER_DIGITS) }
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
      total: isLast && this.phase === 'frozen' ? this.#holdings.total(this.#slots) : null,
    })
    for (const { slot, place, name } of this.#entriesFrom(from)) {
      const offset = slot === from.slot && place === from.place ? from.offset : 0
      const value = this.#holdings.read(addressOf(name))?.subarray(offset) ?? null
      // A character of a name takes at most three bytes.
      bytes += 3 * name.length + (value?.length ?? 0) + 8
      if (entries.length > 0 && (bytes > bytesMax || entries.length === ENTRIES_MAX)) return page(false)
      isContinued ||= offset > 0
      const isCut = value !== null && value.length > bytesMax
      entries.push({ name, value: isCut ? value.subarray(0, bytesMax) : value })
      to = isCut ? { slot, place, offset: offset + bytesMax } : { slot, place: `${place}\0`, offset: 0 }
      if (isCut) return page(false)
    }
    if (to.slot < SLOTS) to = { slot: SLOTS, place: '', offset: 0 }
    return page(true)
  }

  save(out: ByteWriter): void {
    out
      .varint(this.#notesMax)
      .varint(this.#lastChange)
      .list([...this.#changes], ([name, { change }]) => out.text(name).varint(change))
  }

  load(reader: ByteReader): void {
    this.#notesMax = reader.varint()
    this.#lastChange = reader.varint()
    for (const [name, change] of reader.list(() => [reader.text(), reader.varint()] as const)) {
      if (!isName(name) || change > this.#lastChange) reader.fail()
      this.#set(name, change)
    }
  }

  addTo(print: Fingerprint): void {
    this.#sum.addTo(print.number(this.#notesMax).number(this.#lastChange))
  }
}
