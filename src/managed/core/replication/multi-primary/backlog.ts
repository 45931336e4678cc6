/**
 * The applied updates that some member may still lack, of every writer: any member that holds an update can forward it.
 */
import { EMPTY_VECTOR, withDot } from '../../clock'
import type { Encoded, Update } from './messages'

/** `offset`: the bytes of the writer's earlier updates. */
type Kept = Encoded & { readonly offset: number }

/** The updates of one writer after `forgotten`, without a gap. */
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

  /** Returns the bytes of a writer's updates from this one on. */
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

  /** Forgets the oldest updates beyond the limit. A member that lacks them gets the state instead. */
  trim(bytesMax: number): void {
    while (this.bytes > bytesMax) {
      const [oldest] = this.firsts.sort((one, other) => one.stamp - other.stamp)
      if (!oldest) return
      this.forget(oldest.dot.writer, oldest.dot.number)
    }
  }
}
