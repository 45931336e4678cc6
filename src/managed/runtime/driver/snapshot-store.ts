/**
 * Locates this node's newest durable snapshot in the log, and reads it back chunk by chunk. An incomplete snapshot is
 * ignored during recovery, and compacted with the records around it.
 *
 * A snapshot is stored as chunk records, followed by an end record with its head (index, size and hash).
 */
import { assert, fail, ok, present, type Result } from '#core/base'
import type {
  LogRecord,
  RecordLocation,
  RecordReader,
  RecoveredRecord,
  SnapshotHead,
  SnapshotSource,
} from '../../core/machine'
import { decodeChunk, decodeEnd, SNAPSHOT_RECORD_TYPES } from './snapshot-records'

/** A complete snapshot in storage. */
export interface StoredSnapshot {
  readonly id: number
  readonly head: SnapshotHead
  /** One for each chunk, in order, and the end record last. */
  readonly locations: readonly RecordLocation[]
}

export interface SnapshotReads {
  /** How often the last chunk of a snapshot was handed out. */
  readonly sent: number
  readonly bytesSent: number
}

const HINT = 'Rebuild this member from the others.'
const corrupt = (message: string): Result<never, 'corrupt'> => fail('corrupt', message, HINT)

export class SnapshotStore implements SnapshotSource {
  readonly #storage: RecordReader
  /** During recovery: the chunks that have no end record yet, by snapshot id. */
  readonly #unfinished = new Map<number, RecordLocation[]>()
  #newest: StoredSnapshot | null = null
  /** The last replayed end record lacked chunks. That is corruption unless a complete snapshot follows. */
  #isNewestIncomplete = false
  #id = 0
  #sent = 0
  #bytesSent = 0

  constructor(storage: RecordReader) {
    this.#storage = storage
  }

  /** A number that no snapshot in storage has. */
  nextId(): number {
    return ++this.#id
  }

  get reads(): SnapshotReads {
    return { sent: this.#sent, bytesSent: this.#bytesSent }
  }

  latest(): SnapshotHead | null {
    return this.#newest?.head ?? null
  }

  /** Reads a chunk to send to a peer. Null if it does not exist, or a newer snapshot has replaced this one. */
  read(head: SnapshotHead, chunk: number): Uint8Array | null {
    const newest = this.#newest
    if (newest === null || newest.head.index !== head.index || newest.head.stateHash !== head.stateHash) return null
    if (chunk < 0 || chunk >= newest.head.chunks) return null
    const bytes = this.#chunk(newest, chunk)
    this.#bytesSent += bytes.length
    if (chunk === newest.head.chunks - 1) this.#sent++
    return bytes
  }

  /** The state of the newest snapshot; null if its size does not match the end record. */
  state(): Uint8Array | null {
    const newest = present(this.#newest, 'there is a snapshot')
    return joinChunks(
      Array.from({ length: newest.head.chunks }, (_, chunk) => this.#chunk(newest, chunk)),
      newest.head.stateBytes,
    )
  }

  /** The first record of the newest snapshot; null without a snapshot. */
  oldest(): RecordLocation | null {
    return this.#newest?.locations[0] ?? null
  }

  becameDurable(snapshot: StoredSnapshot): void {
    assert(snapshot.locations.length === snapshot.head.chunks + 1, 'a snapshot is its chunks and its end')
    this.#newest = snapshot
  }

  /** Replays one record during recovery, in log order. Returns the head of the snapshot that it completes, or null. */
  replay(record: RecoveredRecord): Result<SnapshotHead | null, 'corrupt'> {
    if (record.type === SNAPSHOT_RECORD_TYPES.chunk) return this.#replayChunk(record, record.location)
    if (record.type === SNAPSHOT_RECORD_TYPES.end) return this.#replayEnd(record, record.location)
    return corrupt(`The log holds a record of type ${record.type}, which this version does not know.`)
  }

  /** Ends the recovery, after the last record. */
  finish(): Result<undefined, 'corrupt'> {
    this.#unfinished.clear()
    return this.#isNewestIncomplete ? corrupt('The newest snapshot in the log has lost a part.') : ok()
  }

  #replayChunk(record: LogRecord, location: RecordLocation): Result<null, 'corrupt'> {
    const found = decodeChunk(record.payload)
    if (!found) return corrupt('A part of a snapshot cannot be read.')
    this.#id = Math.max(this.#id, found.id)
    const locations = this.#unfinished.get(found.id)
    // A snapshot whose first chunks were compacted is never completed.
    if (locations?.length === found.chunk) locations.push(location)
    else if (found.chunk === 0) this.#unfinished.set(found.id, [location])
    return ok(null)
  }

  #replayEnd(record: LogRecord, location: RecordLocation): Result<SnapshotHead | null, 'corrupt'> {
    const found = decodeEnd(record.payload)
    if (!found) return corrupt('The end of a snapshot cannot be read.')
    const { id, head } = found
    this.#id = Math.max(this.#id, id)
    const locations = this.#unfinished.get(id) ?? []
    for (const each of this.#unfinished.keys()) if (each <= id) this.#unfinished.delete(each)
    this.#isNewestIncomplete = locations.length !== head.chunks
    if (this.#isNewestIncomplete) return ok(null)
    this.#newest = { id, head, locations: [...locations, location] }
    return ok(head)
  }

  #chunk(snapshot: StoredSnapshot, chunk: number): Uint8Array {
    const record = this.#storage.read(snapshot.locations[chunk] as RecordLocation)
    assert(record.type === SNAPSHOT_RECORD_TYPES.chunk, 'a location of a chunk holds a chunk')
    const found = present(decodeChunk(record.payload), 'a record that was written can be read')
    assert(found.id === snapshot.id && found.chunk === chunk, 'a location holds the chunk that was written there')
    return found.bytes
  }
}

/** Concatenates the chunks; null if their total length is not `stateBytes`. */
export function joinChunks(chunks: readonly Uint8Array[], stateBytes: number): Uint8Array | null {
  if (chunks.reduce((sum, chunk) => sum + chunk.length, 0) !== stateBytes) return null
  const state = new Uint8Array(stateBytes)
  let at = 0
  for (const chunk of chunks) {
    state.set(chunk, at)
    at += chunk.length
  }
  return state
}
