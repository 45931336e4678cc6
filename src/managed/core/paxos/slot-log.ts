/**
 * The Paxos log: the value that this member has accepted in each slot, and which slots it knows to be chosen. There may
 * be gaps. An in-memory window holds recent slots, including all that are not yet chosen, applied and durable; older
 * ones are read back from storage.
 */
import { assert, present } from '#core/base'
import type { RecordLocation, RecordReader } from '../machine'
import type { Ballot } from './ballot'
import { SlotLocations } from './slot-locations'
import type { Accepted } from './types'

/** Added to a value's data length in every byte limit. */
export const SLOT_OVERHEAD_BYTES = 24
/** The window's evicted prefix is freed once it has this length and is more than half of the array. */
const WINDOW_HEAD_MAX = 1024

/** Slots further than this beyond the chosen index are rejected, because the window is a dense array. */
const SLOTS_AHEAD_MAX = 2 ** 20

export const entryBytes = (entry: { readonly data: Uint8Array }): number => entry.data.length + SLOT_OVERHEAD_BYTES

export interface Slot {
  readonly accepted: Accepted
  isDurable: boolean
  isChosen: boolean
  /** Bit mask of the voters that accepted it in this member's own ballot (see `Configuration.bitOf`). */
  acceptors: number
}

export class SlotLog {
  /** The first slot that can still be served to peers. */
  first = 1
  /** Every slot up to here is chosen, and its value is here (or in a snapshot). */
  chosen = 0
  /** The ballot in which slot `chosen` was accepted here; null if it came in a snapshot. */
  chosenIn: Ballot | null = null
  applied = 0
  /** The highest slot in which anything is accepted. */
  last = 0
  /** The highest ballot of any accepted value in the retained log. */
  highestBallot: Ballot = 0
  /** The current values of all slots up to here are durable. */
  durable = 0
  readonly locations: SlotLocations
  readonly #windowBytesMax: number
  #window: (Slot | undefined)[] = []
  /** Position in #window of #windowFirst. */
  #head = 0
  #windowFirst = 1
  windowBytes = 0
  /** Accepted slots that `takeUnwritten` has not returned yet. */
  readonly #unwritten = new Set<number>()
  /** The first slot that `takeChosen` has not returned yet. */
  #nextToApply = 1
  /** `markChosen` has already scanned up to this slot for #scannedBallot. */
  #scanned = 0
  #scannedBallot: Ballot = 0

  constructor(storage: RecordReader, windowBytesMax: number) {
    this.locations = new SlotLocations(storage)
    this.#windowBytesMax = windowBytesMax
  }

  /** Returns undefined if the slot is empty or was evicted. */
  get(slot: number): Slot | undefined {
    return slot < this.#windowFirst ? undefined : this.#window[this.#head + slot - this.#windowFirst]
  }

  /** True if the slot cannot be stored until the chosen index advances. */
  isTooFar(slot: number): boolean {
    return slot > this.chosen + SLOTS_AHEAD_MAX
  }

  get windowFirst(): number {
    return this.#windowFirst
  }

  /** Accepts a value. It replaces what was accepted in an earlier ballot. */
  put(accepted: Accepted): Slot {
    const { slot } = accepted
    assert(
      slot > this.chosen && slot >= this.#windowFirst,
      'a slot whose value is known to be chosen is not written again',
    )
    const slots = this.#window
    const at = this.#head + slot - this.#windowFirst
    while (slots.length < at) slots.push(undefined)
    const before = slots[at]
    if (before) this.windowBytes -= entryBytes(before.accepted)
    const entry: Slot = { accepted, isDurable: false, isChosen: before?.isChosen ?? false, acceptors: 0 }
    slots[at] = entry
    this.windowBytes += entryBytes(accepted)
    this.#unwritten.add(slot)
    this.last = Math.max(this.last, slot)
    this.highestBallot = Math.max(this.highestBallot, accepted.ballot)
    this.durable = Math.min(this.durable, slot - 1)
    this.#scanned = Math.min(this.#scanned, slot - 1)
    return entry
  }

  /**
   * The leader of `ballot` reports all slots up to `index` as chosen. Marks those that were accepted in that ballot.
   */
  markChosen(ballot: Ballot, index: number): void {
    if (ballot !== this.#scannedBallot) {
      this.#scannedBallot = ballot
      this.#scanned = 0
    }
    const to = Math.min(index, this.last)
    for (let slot = Math.max(this.chosen, this.#scanned) + 1; slot <= to; slot++) {
      const entry = this.get(slot)
      if (entry?.accepted.ballot === ballot) entry.isChosen = true
    }
    this.#scanned = Math.max(this.#scanned, to)
  }

  /** Advances the chosen index by one slot and returns its value, or null if that slot is not known to be chosen. */
  advance(): Accepted | null {
    const entry = this.get(this.chosen + 1)
    if (!entry?.isChosen) return null
    this.chosen++
    this.chosenIn = entry.accepted.ballot
    return entry.accepted
  }

  /** Returns consecutive in-memory values in [from, to), limited to `bytesMax`, but at least one if available. */
  slice(from: number, to: number, bytesMax: number): Accepted[] {
    const found: Accepted[] = []
    let bytes = 0
    for (let slot = from; slot < to; slot++) {
      const entry = this.get(slot)
      if (!entry) break
      bytes += entryBytes(entry.accepted)
      if (found.length > 0 && bytes > bytesMax) break
      found.push(entry.accepted)
    }
    return found
  }

  /** Returns the chosen values in [from, to] from memory or storage, limited to `bytesMax`, but at least one. */
  read(from: number, to: number, bytesMax: number): Accepted[] {
    assert(from >= this.first && to <= this.chosen, 'only chosen, untrimmed slots are read')
    const found: Accepted[] = []
    let bytes = 0
    for (let slot = from; slot <= to; slot++) {
      const accepted = this.get(slot)?.accepted ?? this.locations.read(slot)
      bytes += entryBytes(accepted)
      if (found.length > 0 && bytes > bytesMax) break
      found.push(accepted)
    }
    return found
  }

  get hasUnwritten(): boolean {
    return this.#unwritten.size > 0
  }

  /** Returns the accepted values to write, in slot order, each only once. */
  takeUnwritten(): Accepted[] {
    if (this.#unwritten.size === 0) return []
    const slots = [...this.#unwritten].sort((one, other) => one - other)
    this.#unwritten.clear()
    return slots.map((slot) => present(this.get(slot), 'a slot stays in memory until it is durable').accepted)
  }

  /** Records the storage location of slots `from` to `to`. */
  located(from: number, to: number, location: RecordLocation): void {
    for (let slot = Math.max(from, this.first); slot <= to; slot++) this.locations.set(slot, location)
  }

  /** Marks the slots written in `ballot` as durable, except those since accepted in another ballot. */
  persisted(from: number, to: number, ballot: Ballot): void {
    for (let slot = from; slot <= to; slot++) {
      const entry = this.get(slot)
      if (entry?.accepted.ballot === ballot) entry.isDurable = true
    }
    while (this.get(this.durable + 1)?.isDurable) this.durable++
    this.#evict()
  }

  get hasToApply(): boolean {
    return this.#nextToApply <= this.chosen
  }

  /** Returns the next chosen values to apply, each only once, limited to `bytesMax`. */
  takeChosen(bytesMax: number): Accepted[] {
    if (!this.hasToApply) return []
    const entries = this.read(this.#nextToApply, this.chosen, bytesMax)
    this.#nextToApply += entries.length
    return entries
  }

  appliedTo(index: number): void {
    assert(index >= this.applied && index < this.#nextToApply, 'slots are applied in order, once handed out')
    this.applied = index
    this.#evict()
  }

  #evict(): void {
    const evictable = Math.min(this.applied, this.chosen, this.durable)
    while (this.windowBytes > this.#windowBytesMax && this.#windowFirst <= evictable) this.#evictOldest()
    this.#compact()
  }

  #evictOldest(): void {
    const entry = this.#window[this.#head]
    if (entry) this.windowBytes -= entryBytes(entry.accepted)
    this.#window[this.#head] = undefined
    this.#unwritten.delete(this.#windowFirst)
    if (this.#head < this.#window.length) this.#head++
    this.#windowFirst++
  }

  #compact(): void {
    if (this.#head < WINDOW_HEAD_MAX || this.#head * 2 <= this.#window.length) return
    this.#window = this.#window.slice(this.#head)
    this.#head = 0
  }

  /** Discards the slots before `slot`, which a snapshot covers. */
  trim(slot: number): void {
    assert(slot <= this.chosen + 1, 'only what is chosen is trimmed')
    if (slot <= this.first) return
    this.first = slot
    while (this.#windowFirst < Math.min(slot, this.applied + 1)) this.#evictOldest()
    this.#compact()
    this.locations.trim(slot)
    // The snapshot that covers them is durable.
    this.durable = Math.max(this.durable, slot - 1)
    while (this.get(this.durable + 1)?.isDurable) this.durable++
  }

  /** Skips to an installed snapshot at `index`. Values accepted after it are retained. */
  installed(index: number): void {
    assert(index > this.applied, 'an installed snapshot is ahead of the applied index')
    while (this.#windowFirst <= index && this.#head < this.#window.length) this.#evictOldest()
    this.#windowFirst = Math.max(this.#windowFirst, index + 1)
    this.#compact()
    this.locations.trim(index + 1)
    this.first = index + 1
    if (index > this.chosen) this.chosenIn = null
    this.chosen = Math.max(this.chosen, index)
    this.last = Math.max(this.last, index)
    this.durable = Math.max(this.durable, index)
    while (this.get(this.durable + 1)?.isDurable) this.durable++
    this.applied = index
    this.#nextToApply = index + 1
    this.#scanned = Math.max(this.#scanned, index)
  }

  /** Initialises the log from storage at startup. */
  restore({ applied, chosen, chosenIn, located, accepted }: RestoredSlots): void {
    this.applied = applied
    this.#nextToApply = applied + 1
    this.chosen = chosen
    this.chosenIn = chosenIn
    this.durable = chosen
    this.last = chosen
    this.#windowFirst = chosen + 1
    this.first = applied + 1
    while (located.has(this.first - 1)) this.first--
    this.locations.trim(this.first)
    for (const [slot, location] of located) this.locations.set(slot, location)
    for (const entry of accepted) this.put(entry).isDurable = true
    this.#unwritten.clear()
    while (this.get(this.durable + 1)?.isDurable) this.durable++
  }
}

export interface RestoredSlots {
  /** The index of the snapshot that the state was restored from; 0 for none. */
  readonly applied: number
  /** All slots up to here are chosen, and are in storage or in the snapshot. */
  readonly chosen: number
  readonly chosenIn: Ballot | null
  readonly located: ReadonlyMap<number, RecordLocation>
  /** The values accepted after `chosen`. */
  readonly accepted: Iterable<Accepted>
}
