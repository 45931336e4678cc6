/**
 * Causal delivery: buffers each received update until its dependencies are applied. The buffer is in memory only.
 * Buffered updates are not acknowledged, so peers resend them if they are lost.
 *
 * A _dot_ (writer, sequence number) identifies one write, and a version vector _covers_ the dots up to its number for
 * each writer. An update's `after` is the version vector of its dependencies.
 */
import { covers, coversAll, EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { EncodedUpdate } from './messages'
import type { Replica } from './replica'

const WAITING_BYTES_MAX = 16 * 1024 * 1024
const WAITING_WRITERS_MAX = 64

export class Inbox {
  readonly #replica: Replica
  readonly #byWriter = new Map<string, { highest: number; readonly updates: Map<number, EncodedUpdate> }>()
  #bytes = 0

  constructor(replica: Replica) {
    this.#replica = replica
  }

  /** The highest buffered sequence number of each writer. */
  get highest(): Vector {
    return this.#byWriter.size === 0
      ? EMPTY_VECTOR
      : new Map([...this.#byWriter].map(([writer, { highest }]) => [writer, highest]))
  }

  receive(updates: readonly EncodedUpdate[]): void {
    for (const encoded of updates) {
      if (covers(this.#replica.applied, encoded.update.dot)) continue
      if (this.#isReady(encoded)) this.#apply(encoded)
      else this.#buffer(encoded)
    }
    // Apply buffered updates until a pass makes no progress.
    for (let before; before !== this.#replica.applied;) {
      before = this.#replica.applied
      for (const [writer, log] of this.#byWriter) {
        const next = log.updates.get(numberOf(before, writer) + 1)
        if (next && this.#isReady(next)) this.#apply(next)
      }
    }
  }

  /** Rechecks all buffered updates after a state transfer, which may have covered some of them. */
  recheck(): void {
    const waiting = [...this.#byWriter.values()].flatMap(({ updates }) => [...updates.values()])
    this.#clear()
    this.receive(waiting)
  }

  /** True if all dependencies are applied. They include the writer's previous update, which enforces its order. */
  #isReady({ update }: EncodedUpdate): boolean {
    return coversAll(this.#replica.applied, update.after)
  }

  #apply(encoded: EncodedUpdate): void {
    this.#replica.apply(encoded)
    const { writer, number } = encoded.update.dot
    const updates = this.#byWriter.get(writer)?.updates
    this.#bytes -= updates?.get(number)?.bytes.length ?? 0
    if (updates?.delete(number) && updates.size === 0) this.#byWriter.delete(writer)
  }

  #buffer(encoded: EncodedUpdate): void {
    // Some dependencies may have been lost with a disk and never arrive, so old updates must be evictable.
    if (this.#bytes > WAITING_BYTES_MAX || this.#byWriter.size > WAITING_WRITERS_MAX) this.#clear()
    const { writer, number } = encoded.update.dot
    const log = this.#byWriter.get(writer) ?? { highest: 0, updates: new Map<number, EncodedUpdate>() }
    if (log.updates.has(number)) return
    log.updates.set(number, encoded)
    log.highest = Math.max(log.highest, number)
    this.#byWriter.set(writer, log)
    this.#bytes += encoded.bytes.length
  }

  #clear(): void {
    this.#byWriter.clear()
    this.#bytes = 0
  }
}
