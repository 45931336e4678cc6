/**
 * The applied updates that some peer may still lack. It holds those of all writers, so that any member can relay an
 * update.
 *
 * An update is identified by its _dot_: its writer (the originating member) and that writer's sequence number. A
 * _stamp_ is a hybrid logical clock timestamp.
 */
import { EMPTY_VECTOR, withDot } from '../../clock'
import type { EncodedUpdate, Update } from './messages'

/** `offset` is the total size in bytes of the writer's earlier updates. */
type BacklogEntry = EncodedUpdate & { readonly offset: number }

/** One writer's consecutive updates after sequence number `purged`. */
class WriterLog {
  readonly updates = new Map<number, BacklogEntry>()
  purged = 0
  /** The offset that the next update will get. */
  end = 0
}

export class Backlog {
  count = 0
  bytes = 0
  /** A version vector of the updates that are no longer available here. */
  purged = EMPTY_VECTOR
  readonly #byWriter = new Map<string, WriterLog>()

  #logOf(writer: string): WriterLog {
    const log = this.#byWriter.get(writer) ?? new WriterLog()
    this.#byWriter.set(writer, log)
    return log
  }

  add({ update, bytes }: EncodedUpdate): void {
    const log = this.#logOf(update.dot.writer)
    log.updates.set(update.dot.number, { update, bytes, offset: log.end })
    log.end += bytes.length
    this.count++
    this.bytes += bytes.length
  }

  get(writer: string, number: number): BacklogEntry | undefined {
    return this.#byWriter.get(writer)?.updates.get(number)
  }

  /** The oldest update of each writer. */
  get oldestUpdates(): Update[] {
    return [...this.#byWriter.values()].flatMap((log) => log.updates.get(log.purged + 1)?.update ?? [])
  }

  /** Returns the total size of this update and its writer's later ones. */
  bytesFrom({ update, offset }: BacklogEntry): number {
    return this.#logOf(update.dot.writer).end - offset
  }

  /** Discards a writer's updates up to sequence number `upTo`. */
  purge(writer: string, upTo: number): void {
    const log = this.#logOf(writer)
    for (let entry; log.purged < upTo && (entry = log.updates.get(log.purged + 1));) {
      log.updates.delete(++log.purged)
      this.count--
      this.bytes -= entry.bytes.length
    }
    log.purged = Math.max(log.purged, upTo)
    this.purged = withDot(this.purged, { writer, number: upTo })
  }

  /** Drops the oldest updates beyond the size limit. A peer that lacks them needs a state transfer. */
  trim(bytesMax: number): void {
    while (this.bytes > bytesMax) {
      const [oldest] = this.oldestUpdates.sort((one, other) => one.stamp - other.stamp)
      if (!oldest) return
      this.purge(oldest.dot.writer, oldest.dot.number)
    }
  }
}
