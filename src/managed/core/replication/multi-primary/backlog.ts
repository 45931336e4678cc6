/**
 * The applied updates that some peer may still lack. It holds those of all writers, so that any member can relay an
 * update.
 */
import { EMPTY_VECTOR, withDot } from '../../clock'
import type { Encoded, Update } from './messages'

/** `offset` is the total size in bytes of the writer's earlier updates. */
type Kept = Encoded & { readonly offset: number }

/** One writer's consecutive updates after sequence number `purged`. */
class Line {
  readonly updates = new Map<number, Kept>()
  forgotten = 0
  end = 0
}

export class Backlog {
  count = 0
  bytes = 0
  forgotten = EMPTY_VECTOR
  readonly #lines = new Map<string, Line>()

  #line(writer: string): Line {
    const line = this.#lines.get(writer) ?? new Line()
    this.#lines.set(writer, line)
    return line
  }

  add({ update, bytes }: Encoded): void {
    const line = this.#line(update.dot.writer)
    line.updates.set(update.dot.number, { update, bytes, offset: line.end })
    line.end += bytes.length
    this.count++
    this.bytes += bytes.length
  }

  get(writer: string, number: number): Kept | undefined {
    return this.#lines.get(writer)?.updates.get(number)
  }

  /** The oldest update of each writer. */
  get firsts(): Update[] {
    return [...this.#lines.values()].flatMap((line) => line.updates.get(line.forgotten + 1)?.update ?? [])
  }

  /** Returns the total size of this update and its writer's later ones. */
  bytesFrom({ update, offset }: Kept): number {
    return this.#line(update.dot.writer).end - offset
  }

  forget(writer: string, upTo: number): void {
    const line = this.#line(writer)
    for (let kept; line.forgotten < upTo && (kept = line.updates.get(line.forgotten + 1));) {
      line.updates.delete(++line.forgotten)
      this.count--
      this.bytes -= kept.bytes.length
    }
    line.forgotten = Math.max(line.forgotten, upTo)
    this.forgotten = withDot(this.forgotten, { writer, number: upTo })
  }

  /** Drops the oldest updates beyond the size limit. A peer that lacks them needs a state transfer. */
  trim(bytesMax: number): void {
    while (this.bytes > bytesMax) {
      const [oldest] = this.firsts.sort((one, other) => one.stamp - other.stamp)
      if (!oldest) return
      this.forget(oldest.dot.writer, oldest.dot.number)
    }
  }
}
