/**
 * Indexes a group's data by slot, for moves. Each slot has its sorted entry names (see names.ts), their count and size,
 * and the sum of their digests. Every write updates the index incrementally.
 *
 * An entry is a key-value pair, a counter, one queue item or one set element. An `Address` identifies it, and its name
 * is that address as a sortable string. A digest is a 64-bit hash in two words, `a` and `b`.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import {
  Fingerprint,
  FingerprintSum,
  OrderedKeys,
  readInteger,
  writeInteger,
  type Objects,
  type Digest,
  type Write,
} from '../../statemachine'
import type { SlotSize } from '../shard-queries'
import { slotOf, SLOTS } from '#core/observation/slots'
import { addressOf, nameOf, type Address } from './names'

/** A checksum of some slots. Two groups have the same data in them if their totals are equal. */
export interface Total extends Digest {
  readonly count: number
}

class Slot {
  readonly names = new OrderedKeys()
  readonly sum = new FingerprintSum()
  count = 0
  bytes = 0
}

/** The digest and size of one entry. */
interface Measure extends Digest {
  readonly bytes: number
}

function measure(name: string, key: string, value: Uint8Array | null): Measure | null {
  if (value === null) return null
  const { a, b } = new Fingerprint().text(name).bytes(value).finish()
  return { a, b, bytes: key.length + value.length }
}

export class SlotIndex {
  readonly #objects: Objects
  readonly #onChanged: (slot: number, name: string) => void
  readonly #slots = new Array<Slot | undefined>(SLOTS).fill(undefined)
  /** The highest queue item number so far. A new queue starts above it, so an entry name is never reused. */
  #lastItem = 0

  constructor(objects: Objects, onChanged: (slot: number, name: string) => void) {
    this.#objects = objects
    this.#onChanged = onChanged
  }

  /** Returns a view, valid until the next change, or null if there is no such entry. */
  read(address: Address): Uint8Array | null {
    const { pairs, counters, queues, sets } = this.#objects
    const { key } = address
    switch (address.kind) {
      case 'pair':
        return pairs.get(key) ?? null
      case 'counter':
        return counters.get(key) === 0 ? null : writeInteger(new ByteWriter(), counters.get(key)).bytes
      case 'item':
        return queues.item(key, address.number) ?? null
      case 'element':
        return sets.has(key, address.element) ? address.element : null
    }
  }

  /** Executes a write, and updates the index for the entry that it changes. */
  track<Reply>(write: Write, execute: () => Reply): Reply {
    this.#objects.queues.numberedAfter = this.#lastItem
    return this.#change(this.#addressOf(write), execute)
  }

  #addressOf(write: Write): Address {
    const { queues } = this.#objects
    const { key } = write
    switch (write.kind) {
      case 'add':
        return { kind: 'counter', key }
      case 'enqueue':
        return { kind: 'item', key, number: queues.dequeued(key) + queues.length(key) + 1 }
      case 'dequeue':
        return { kind: 'item', key, number: queues.dequeued(key) + 1 }
      case 'set-add':
      case 'set-remove':
        return { kind: 'element', key, element: write.value }
      default:
        return { kind: 'pair', key }
    }
  }

  #change<Reply>(address: Address, execute: () => Reply): Reply {
    const name = nameOf(address)
    const before = measure(name, address.key, this.read(address))
    const reply = execute()
    const after = measure(name, address.key, this.read(address))
    if (before?.a === after?.a && before?.b === after?.b) return reply
    if (address.kind === 'item') this.#lastItem = Math.max(this.#lastItem, address.number)
    const slot = slotOf(address.key)
    this.#account(slot, name, before, after)
    this.#onChanged(slot, name)
    return reply
  }

  /** Replaces an entry's contribution to slot `at`. Null means that the entry is absent. */
  #account(at: number, name: string, before: Measure | null, after: Measure | null): void {
    const slot = (this.#slots[at] ??= new Slot())
    if (before) slot.sum.subtract(before)
    else slot.names.add(name)
    if (after) slot.sum.add(after)
    else slot.names.delete(name)
    slot.count += Number(after !== null) - Number(before !== null)
    slot.bytes += (after?.bytes ?? 0) - (before?.bytes ?? 0)
    if (slot.count === 0) this.#slots[at] = undefined
  }

  /** Sets the entry to `value`. Null removes it. */
  put(address: Address, value: Uint8Array | null): void {
    const { pairs, counters, sets } = this.#objects
    const { key } = address
    if (address.kind === 'item') {
      this.#putItem(key, address.number, value)
      return
    }
    this.#change(address, () => {
      if (address.kind === 'element')
        return sets.operate({ kind: value === null ? 'set-remove' : 'set-add', key, value: address.element })
      if (address.kind === 'pair')
        return pairs.operate(value === null ? { kind: 'delete', key } : { kind: 'put', key, value })
      counters.operate({ kind: 'add', key, delta: -counters.get(key) })
      return counters.operate({ kind: 'add', key, delta: (value && readWhole(value, readInteger)) ?? 0 })
    })
  }

  /**
   * Queue items arrive in order. So a removed item, or a gap before this one, means that all earlier ones were
   * dequeued.
   */
  #putItem(key: string, number: number, value: Uint8Array | null): void {
    const { queues } = this.#objects
    const next = (): number => queues.dequeued(key) + queues.length(key) + 1
    if (value === null || number > next()) {
      const dequeue = { kind: 'dequeue', key } as const
      while (queues.length(key) > 0 && queues.dequeued(key) < number) this.track(dequeue, () => queues.operate(dequeue))
    }
    queues.numberedAfter = number - 1
    if (value !== null && number === next())
      this.#change({ kind: 'item', key, number }, () => queues.operate({ kind: 'enqueue', key, value }))
  }

  /** Removes the first entry of the slot. Returns its bytes, or null if the slot is empty. */
  removeFirst(slot: number): number | null {
    const [name] = this.names(slot, '')
    if (name === undefined) return null
    const address = addressOf(name)
    const bytes = this.read(address)?.length ?? 0
    this.put(address, null)
    return bytes
  }

  names(slot: number, from: string): Iterable<string> {
    return this.#slots[slot]?.names.from(from) ?? []
  }

  /** Returns the first slot that holds anything and passes the test, or null. */
  find(test: (slot: number) => boolean): number | null {
    const slots = this.#slots
    for (let at = 0; at < SLOTS; at++) if (slots[at] !== undefined && test(at)) return at
    return null
  }

  sizes(): readonly SlotSize[] {
    return this.#slots.flatMap((slot, at) => (slot ? [{ slot: at, keys: slot.count, bytes: slot.bytes }] : []))
  }

  total(slots: Iterable<number>): Total & { readonly bytes: number } {
    const sum = new FingerprintSum()
    let [count, bytes] = [0, 0]
    for (const at of slots) {
      const slot = this.#slots[at]
      if (!slot) continue
      sum.add(slot.sum.digest)
      count += slot.count
      bytes += slot.bytes
    }
    return { ...sum.digest, count, bytes }
  }

  save(out: ByteWriter): void {
    out.varint(this.#lastItem)
  }

  /** Rebuilds the index from the objects. It is not part of the snapshot. */
  load(reader: ByteReader): void {
    this.#lastItem = reader.varint()
    const { pairs, counters, queues, sets } = this.#objects
    const add = (address: Address, value = this.read(address)): void => {
      const name = nameOf(address)
      this.#account(slotOf(address.key), name, null, measure(name, address.key, value))
    }
    for (const [key, value] of pairs.all()) add({ kind: 'pair', key }, value)
    for (const key of counters.keys()) add({ kind: 'counter', key })
    for (const key of sets.keys()) for (const element of sets.elements(key)) add({ kind: 'element', key, element })
    for (const key of queues.keys()) {
      if (queues.dequeued(key) + queues.length(key) > this.#lastItem) reader.fail()
      for (let at = 1; at <= queues.length(key); at++) add({ kind: 'item', key, number: queues.dequeued(key) + at })
    }
  }

  addTo(digest: Fingerprint): void {
    digest.number(this.#lastItem)
  }
}
