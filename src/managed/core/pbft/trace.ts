/**
 * A bounded log of a replica's protocol events, for the simulator's invariants. Recorded only if `isWatched` is set.
 */
import { TRACE_MAX } from './limits'
import type { StatementKind } from './types'

export type TraceEntry =
  /** The replica signed this statement, and the records that imply it are durable. */
  | {
      readonly kind: 'said'
      readonly statement: StatementKind
      readonly view: number
      readonly sequence: number
      readonly digest: string
    }
  | {
      readonly kind: 'executed'
      readonly sequence: number
      readonly digest: string
      readonly requests: readonly ExecutedRequest[]
    }
  /** Executed before its commit. `view` is the one in which it was prepared. */
  | { readonly kind: 'executed-tentatively'; readonly view: number; readonly sequence: number; readonly digest: string }
  | { readonly kind: 'checkpoint-sent'; readonly sequence: number }
  /** Its view-change for `view` is durable: it will not vote in earlier views again. */
  | { readonly kind: 'left'; readonly view: number }
  /** `signers` sent the prepares (which excludes the primary) or the commits. */
  | {
      readonly kind: 'prepared' | 'committed'
      readonly view: number
      readonly primary: string
      readonly sequence: number
      readonly digest: string
      readonly signers: readonly string[]
    }
  /** As primary, it sent the new-view. */
  | { readonly kind: 'opened'; readonly view: number }
  | { readonly kind: 'proposed'; readonly view: number; readonly sequence: number; readonly digest: string }
  | { readonly kind: 'stable'; readonly sequence: number; readonly digest: string }
  /** It computed a checkpoint's state, or installed it from another replica. */
  | { readonly kind: 'checkpointed' | 'installed'; readonly sequence: number; readonly digest: string }
  /**
   * It entered a view. `senders` sent the view changes, `given` lists all their prepared certificates, and `chosen` the
   * one selected for each sequence number.
   */
  | {
      readonly kind: 'entered'
      readonly view: number
      readonly senders: readonly string[]
      readonly given: readonly PreparedSlot[]
      readonly chosen: readonly PreparedSlot[]
    }

export interface PreparedSlot {
  readonly sequence: number
  /** The view in which it was prepared. */
  readonly view: number
}

export interface ExecutedRequest {
  readonly id: string
  readonly command: Uint8Array
  /** A deliberate retry, served from the state machine's sessions. */
  readonly isRepeat: boolean
}

export class Trace {
  #entries: TraceEntry[] = []
  #base = 0

  note(entry: TraceEntry): void {
    this.#entries.push(entry)
    if (this.#entries.length < 2 * TRACE_MAX) return
    this.#entries = this.#entries.slice(TRACE_MAX)
    this.#base += TRACE_MAX
  }

  /** The number of entries recorded since this process started. */
  get end(): number {
    return this.#base + this.#entries.length
  }

  /** The retained entries from position `from` on. */
  since(from: number): readonly TraceEntry[] {
    return from >= this.end ? [] : this.#entries.slice(Math.max(0, from - this.#base))
  }
}
