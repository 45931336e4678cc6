/**
 * Tracks the log records that a PBFT replica still needs, so that storage can free everything before them.
 *
 * A record's _need_ is either a sequence number (needed until a stable checkpoint covers it) or a kind of _hard state_,
 * such as the current view (only the latest record of each kind is needed).
 */
import type { RecordLocation } from '../machine'
import type { HardStateKind, RecordNeed } from './outputs'

interface SequenceRecord {
  readonly location: RecordLocation
  readonly sequence: number
}

export class RecordLocations {
  #sequences: SequenceRecord[] = []
  /** The latest hard-state record of each kind that has not yet been rewritten with a snapshot. */
  readonly #newest = new Map<HardStateKind, RecordLocation>()
  #rewriting = new Map<HardStateKind, RecordLocation>()

  add(need: RecordNeed, location: RecordLocation): void {
    if (typeof need === 'number') this.#sequences.push({ location, sequence: need })
    else this.#newest.set(need, location)
  }

  /** Called when the hard-state records are emitted to be rewritten after the next snapshot. */
  beginRewrite(): void {
    this.#rewriting = new Map(this.#newest)
  }

  /** The snapshot and the rewritten records are durable, so the originals are released. */
  finishRewrite(): void {
    for (const [kind, location] of this.#rewriting) if (this.#newest.get(kind) === location) this.#newest.delete(kind)
    this.#rewriting.clear()
  }

  /** The oldest record that is either after the stable checkpoint, or the latest hard state of its kind. */
  oldest(stable: number): RecordLocation | null {
    const first = this.#sequences.findIndex(({ sequence }) => sequence > stable)
    this.#sequences = first < 0 ? [] : this.#sequences.slice(first)
    const candidates = [...this.#newest.values()]
    if (this.#sequences[0]) candidates.push(this.#sequences[0].location)
    return candidates.length === 0 ? null : Math.min(...candidates)
  }
}
