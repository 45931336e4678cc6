/**
 * Updates that came before their causes. They wait in memory only: nobody is told that this member has them, so they
 * are sent again if need be.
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

  /** Looks at all waiting updates again, after a state has brought some of them. */
  review(): void {
    const waiting = [...this.#lines.values()].flatMap(({ updates }) => [...updates.values()])
    this.#clear()
    this.take(waiting)
  }

  /** `after` names the writer's previous update too. */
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
    // The causes of some may have been lost with a disk, so what has waited longest must be able to go.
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
