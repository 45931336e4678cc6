/**
 * Takes local snapshots, and installs those received from other members. In both cases the chunks are appended to the
 * log gradually, between the protocol's records. The end record commits the snapshot, with the protocol's hard state in
 * the same write. Once that is durable, the protocol is notified and the earlier log is released. One snapshot is
 * written at a time.
 *
 * A snapshot's head is its metadata: index, size and hash. `machine` is the replication protocol, and a witness is a
 * member that votes but stores no state.
 */
import { assert, present } from '#core/base'
import type { LogRecord, ProtocolMachine, ReceivedSnapshot, RecordLocation, SnapshotHead } from '../../core/machine'
import type { StateMachine } from '../../core/statemachine'
import type { DriverLimits } from './limits'
import { encodeChunk, encodeEnd } from './snapshot-records'
import { joinChunks, type SnapshotStore } from './snapshot-store'
import type { SnapshotStatistics } from './types'

const NO_STATE = new Uint8Array(0)

export interface SnapshotsHost {
  readonly machine: ProtocolMachine
  readonly stateMachine: StateMachine
  readonly store: SnapshotStore
  readonly limits: DriverLimits
  /** Calls `durable` once the records are durable; never if the storage fails or the driver stops. */
  readonly append: (records: readonly LogRecord[], durable: () => void) => readonly RecordLocation[]
  readonly release: (location: RecordLocation) => void
  /** A received snapshot is durable, and has replaced the state. */
  readonly installed: (head: SnapshotHead) => void
}

/** A snapshot that is being written. */
interface SnapshotWrite {
  readonly id: number
  readonly head: SnapshotHead
  readonly chunks: readonly Uint8Array[]
  /** Came from another member. */
  readonly isReceived: boolean
  readonly locations: RecordLocation[]
  /** The end record was appended, so the write can no longer be cancelled. */
  isEnded: boolean
}

export class Snapshots {
  readonly #host: SnapshotsHost
  /** The first is being written. */
  #queue: SnapshotWrite[] = []
  /** Bytes applied since the newest snapshot, whether taken or installed, durable or not. */
  #bytesSince = 0
  #previousIndex: number
  #previousStateBytes: number
  #taken = 0
  #installed = 0
  #refused = 0
  #bytesWritten = 0
  #releasedUpTo: RecordLocation = 0

  constructor(host: SnapshotsHost) {
    this.#host = host
    const newest = host.store.latest()
    this.#previousIndex = newest?.index ?? 0
    this.#previousStateBytes = newest?.stateBytes ?? 0
  }

  get isInstalling(): boolean {
    return this.#queue.some((each) => each.isReceived)
  }

  get newest(): SnapshotHead | null {
    return this.#host.store.latest()
  }

  statistics(): SnapshotStatistics {
    const { sent, bytesSent } = this.#host.store.reads
    return {
      taken: this.#taken,
      sent,
      installed: this.#installed,
      refused: this.#refused,
      inFlight: this.#queue.length,
      bytesWritten: this.#bytesWritten,
      bytesSent,
      newest: this.#host.store.latest(),
    }
  }

  /** Counts applied bytes towards the next snapshot. */
  applied(bytes: number): void {
    this.#bytesSince += bytes
  }

  /** True if enough was applied since the last snapshot, and none is being written. */
  isDue(appliedIndex: number): boolean {
    const { snapshotAfterEntries, snapshotAfterBytes, snapshotExpansion } = this.#host.limits
    if (this.#queue.length > 0 || appliedIndex === this.#previousIndex) return false
    const isLong = appliedIndex - this.#previousIndex >= snapshotAfterEntries || this.#bytesSince >= snapshotAfterBytes
    return isLong && this.#bytesSince >= snapshotExpansion * this.#previousStateBytes
  }

  /** Snapshots the current state, which is that of `index`. */
  take(index: number): void {
    const { machine, stateMachine, limits, store } = this.#host
    // A witness writes no chunks, so that it knows after a restart that it has no state.
    const isStateless = machine.isStateless === true
    const state = isStateless ? NO_STATE : stateMachine.snapshot()
    const chunks: Uint8Array[] = []
    // Any other member writes at least one, to distinguish an empty state from none.
    for (let at = 0; !isStateless && (at === 0 || at < state.length); at += limits.snapshotChunkBytes)
      chunks.push(state.subarray(at, at + limits.snapshotChunkBytes))
    const meta = machine.snapshotMeta(index, state)
    const head: SnapshotHead = {
      index,
      meta,
      stateBytes: state.length,
      stateHash: isStateless ? '' : stateMachine.hash(),
      chunks: chunks.length,
    }
    this.#begin({ id: store.nextId(), head, chunks, isReceived: false, locations: [], isEnded: false })
  }

  /** Starts to install a received snapshot. Returns false, changing nothing, if its chunks do not match its head. */
  install({ head, chunks }: ReceivedSnapshot): boolean {
    if (!this.#verify(head, chunks)) {
      this.#refused++
      return false
    }
    // Cancel incomplete writes: they are older, and nothing waits for them.
    const [first] = this.#queue
    this.#queue = first?.isEnded === true ? [first] : []
    this.#begin({ id: this.#host.store.nextId(), head, chunks, isReceived: true, locations: [], isEnded: false })
    return true
  }

  stop(): void {
    this.#queue = []
  }

  /**
   * Restores the snapshot on trial before writing it, because the next start relies on any complete snapshot in the
   * log. The state is then reverted, since it must not run ahead of the applied index.
   */
  #verify(head: SnapshotHead, chunks: readonly Uint8Array[]): boolean {
    if (chunks.length !== head.chunks) return false
    // A snapshot for a witness has no state.
    if (chunks.length === 0) return true
    const state = joinChunks(chunks, head.stateBytes)
    if (state === null) return false
    const { stateMachine } = this.#host
    const before = stateMachine.snapshot()
    if (!stateMachine.restore(state).ok) return false
    const isSame = stateMachine.hash() === head.stateHash
    assert(stateMachine.restore(before).ok, 'a state machine restores its own snapshot')
    return isSame
  }

  #begin(writing: SnapshotWrite): void {
    this.#previousIndex = writing.head.index
    this.#previousStateBytes = writing.head.stateBytes
    this.#bytesSince = 0
    this.#queue.push(writing)
    if (this.#queue[0] === writing) this.#writeNext(writing)
  }

  #writeNext(writing: SnapshotWrite): void {
    const { limits, machine, append } = this.#host
    const { id, head, chunks, locations } = writing
    const records: LogRecord[] = []
    for (let bytes = 0; locations.length + records.length < chunks.length;) {
      const chunk = locations.length + records.length
      const data = chunks[chunk] as Uint8Array
      bytes += data.length
      if (records.length > 0 && bytes > limits.snapshotWriteBytesMax) break
      records.push(encodeChunk({ id, chunk, bytes: data }))
      this.#bytesWritten += data.length
    }
    writing.isEnded = locations.length + records.length === chunks.length
    // The snapshot's own records, without the protocol's hard state that follows them.
    const own = records.length + (writing.isEnded ? 1 : 0)
    if (writing.isEnded) records.push(encodeEnd({ id, head }), ...machine.hardRecords())
    const at = append(records, () => {
      // It may have been cancelled for a newer one.
      if (this.#queue[0] !== writing) return
      if (writing.isEnded) this.#finish(writing)
      else this.#writeNext(writing)
    })
    for (const location of at.slice(0, own)) locations.push(location)
  }

  #finish(writing: SnapshotWrite): void {
    const { machine, store, stateMachine, installed } = this.#host
    const { id, head, locations } = writing
    this.#queue.shift()
    store.becameDurable({ id, head, locations })
    if (writing.isReceived) {
      this.#installed++
      if (head.chunks > 0) {
        const state = present(joinChunks(writing.chunks, head.stateBytes), 'a verified snapshot is complete')
        assert(
          stateMachine.restore(state).ok && stateMachine.hash() === head.stateHash,
          'a verified snapshot can be restored',
        )
      }
      installed(head)
    } else {
      this.#taken++
      machine.snapshotDurable(head)
    }
    this.#release()
    const [next] = this.#queue
    if (next !== undefined && next.locations.length === 0) this.#writeNext(next)
  }

  /** Releases the log before the newest snapshot, except for records that the protocol still needs. */
  #release(): void {
    const { machine, store, release } = this.#host
    const oldest = present(store.oldest(), 'there is a durable snapshot')
    const location = Math.min(oldest, machine.oldestNeeded() ?? oldest)
    if (location <= this.#releasedUpTo) return
    this.#releasedUpTo = location
    release(location)
  }
}
