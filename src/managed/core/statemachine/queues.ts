/**
 * The state machine's named FIFO queues. An empty queue is not stored.
 *
 * `#sum` is an order-independent hash of the contents, updated with each change. `addTo` adds it to the state hash that
 * replicas compare.
 */
import type { ByteReader } from '#core/base'
import { FingerprintSum, type Digest } from './fingerprint-sum'
import { Fingerprint } from './hash'
import type { QueueOperation } from './operations'
import type { Reply } from './replies'
import { readSorted, type SnapshotWriter } from './snapshot'

/** The maximum length of a queue. */
export const QUEUE_ITEMS_MAX = 1_000_000
/** The dequeued prefix of the array is freed once it has this many items and is at least half of the array. */
const COMPACT_AFTER_ITEMS = 1024

interface Item extends Digest {
  readonly value: Uint8Array
}

/** Items are numbered consecutively. The head has number `dequeued` + 1. */
class Queue {
  #items: (Item | null)[] = []
  #head = 0
  dequeued: number

  constructor(dequeued: number) {
    this.dequeued = dequeued
  }

  get length(): number {
    return this.#items.length - this.#head
  }

  get first(): Item | null {
    return this.#items[this.#head] ?? null
  }

  item(number: number): Item | null {
    return this.#items[this.#head + number - this.dequeued - 1] ?? null
  }

  push(item: Item): void {
    this.#items.push(item)
  }

  shift(): void {
    this.#items[this.#head++] = null
    this.dequeued++
    if (this.#head < COMPACT_AFTER_ITEMS || this.#head * 2 < this.#items.length) return
    this.#items = this.#items.slice(this.#head)
    this.#head = 0
  }

  *values(): Generator<Uint8Array> {
    for (let at = this.#head; at < this.#items.length; at++) yield (this.#items[at] as Item).value
  }
}

export class Queues {
  readonly #queues = new Map<string, Queue>()
  readonly #sum = new FingerprintSum()

  /** A queue that was empty numbers its items from one more than this. Only shards change it. */
  numberedAfter = 0

  keys(): Iterable<string> {
    return this.#queues.keys()
  }

  /** Returns the head's item number minus one. */
  dequeued(key: string): number {
    return this.#queues.get(key)?.dequeued ?? this.numberedAfter
  }

  item(key: string, number: number): Uint8Array | undefined {
    return this.#queues.get(key)?.item(number)?.value
  }

  peek(key: string): Uint8Array | undefined {
    return this.#queues.get(key)?.first?.value
  }

  length(key: string): number {
    return this.#queues.get(key)?.length ?? 0
  }

  operate(operation: QueueOperation): Reply {
    if (operation.kind === 'dequeue') return this.#dequeue(operation.key)
    const queue = this.#queues.get(operation.key) ?? new Queue(this.numberedAfter)
    if (queue.length >= QUEUE_ITEMS_MAX) return { kind: 'limit-reached' }
    this.#enqueue(operation.key, queue, operation.value)
    return { kind: 'done' }
  }

  #enqueue(key: string, queue: Queue, value: Uint8Array): void {
    const digest = new Fingerprint()
      .text(key)
      .number(queue.dequeued + queue.length + 1)
      .bytes(value)
      .finish()
    queue.push({ value: value.slice(), a: digest.a, b: digest.b })
    this.#queues.set(key, queue)
    this.#sum.add(digest)
  }

  #dequeue(key: string): Reply {
    const queue = this.#queues.get(key)
    const item = queue?.first
    if (!queue || !item) return { kind: 'not-found' }
    this.#sum.subtract(item)
    queue.shift()
    if (queue.length === 0) this.#queues.delete(key)
    return { kind: 'value', value: item.value }
  }

  addTo(digest: Fingerprint): void {
    this.#sum.addTo(digest)
    digest.number(this.#queues.size)
  }

  save(out: SnapshotWriter): void {
    out.varint(this.#queues.size)
    for (const key of [...this.#queues.keys()].sort()) {
      const queue = this.#queues.get(key) as Queue
      out.text(key).varint(queue.dequeued)
      out.varint(queue.length)
      for (const value of queue.values()) out.sized(value)
    }
  }

  load(reader: ByteReader): void {
    readSorted(reader, (key) => {
      const queue = new Queue(reader.varint())
      const length = reader.varint()
      // Each item takes at least one byte, so an impossible count is rejected before any work.
      if (
        length === 0 ||
        length > Math.min(QUEUE_ITEMS_MAX, reader.left) ||
        !Number.isSafeInteger(queue.dequeued + QUEUE_ITEMS_MAX)
      )
        reader.fail()
      for (let i = 0; i < length && !reader.failed; i++) this.#enqueue(key, queue, reader.sized())
    })
  }
}
