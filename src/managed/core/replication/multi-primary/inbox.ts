/**
 * Causal delivery: buffers each received update until its dependencies are applied. The buffer is in memory only.
 * Buffered updates are not acknowledged, so peers resend them if they are lost.
 */
import { covers, coversAll, EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { Encoded } from './messages'
import type { Replica } from './replica'

const WAITING_BYTES_MAX = 16 * 1024 * 1024
const WAITING_WRITERS_MAX = 64

export class Inbox {
  readonly #replica: Replica
  readonly #lines = new Map<string, { highest: number; readonly updates: Map<number, Encoded> }>()
  #bytes = 0

  constructor(replica: Replica) {
    this.#replica = replica
  }

  get highest(): Vector {
    return this.#lines.size === 0
      ? EMPTY_VECTOR
      : new Map([...this.#lines].map(([writer, { highest }]) => [writer, highest]))
  }

  take(updates: readonly Encoded[]): void {
    for (const each of updates) {
      if (covers(this.#replica.applied, each.update.dot)) continue
      if (this.#isReady(each)) this.#apply(each)
      else this.#keep(each)
    }
    for (let before; before !== this.#replica.applied;) {
      before = this.#replica.applied
      for (const [writer, line] of this.#lines) {
        const next = line.updates.get(numberOf(before, writer) + 1)
        if (next && this.#isReady(next)) this.#apply(next)
      }
    }
  }

  /** Rechecks all buffered updates after a state transfer, which may have covered some of them. */
  review(): void {
    const waiting = [...this.#lines.values()].flatMap(({ updates }) => [...updates.values()])
    this.#clear()
    this.take(waiting)
  }

  /** `after` includes the writer's previous update, so this also enforces each writer's order. */
  #isReady({ update }: Encoded): boolean {
    return coversAll(this.#replica.applied, update.after)
  }

  #apply(each: Encoded): void {
    this.#replica.apply(each)
    const { writer, number } = each.update.dot
    const updates = this.#lines.get(writer)?.updates
    this.#bytes -= updates?.get(number)?.bytes.length ?? 0
    if (updates?.delete(number) && updates.size === 0) this.#lines.delete(writer)
  }

  #keep(each: Encoded): void {
    // Some dependencies may have been lost with a disk and never arrive, so old updates must be evictable.
    if (this.#bytes > WAITING_BYTES_MAX || this.#lines.size > WAITING_WRITERS_MAX) this.#clear()
    const { writer, number } = each.update.dot
    const line = this.#lines.get(writer) ?? { highest: 0, updates: new Map<number, Encoded>() }
    if (line.updates.has(number)) return
    line.updates.set(number, each)
    line.highest = Math.max(line.highest, number)
    this.#lines.set(writer, line)
    this.#bytes += each.bytes.length
  }

  #clear(): void {
    this.#lines.clear()
    this.#bytes = 0
  }
}
