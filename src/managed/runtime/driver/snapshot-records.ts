/**
 * The log records of a snapshot: chunks of the state, then an end record that commits them. Both carry the snapshot's
 * id within this log, so they can be interleaved with other records, and incomplete snapshots can be recognised.
 */
import { ByteWriter, readWhole } from '#core/base'
import { MACHINE_RECORD_TYPE_MAX, type LogRecord, type SnapshotHead } from '../../core/machine'

/** Part of the format of the log. */
export const SNAPSHOT_RECORD_TYPES = { chunk: MACHINE_RECORD_TYPE_MAX + 1, end: MACHINE_RECORD_TYPE_MAX + 2 } as const

export interface ChunkRecord {
  readonly id: number
  /** 0 to `chunks - 1`. */
  readonly chunk: number
  readonly bytes: Uint8Array
}

export interface EndRecord {
  readonly id: number
  readonly head: SnapshotHead
}

export const encodeChunk = ({ id, chunk, bytes }: ChunkRecord): LogRecord => ({
  type: SNAPSHOT_RECORD_TYPES.chunk,
  payload: new ByteWriter().varint(id).varint(chunk).raw(bytes).bytes,
})

/** Null if the payload is invalid. `bytes` is a view of it. */
export const decodeChunk = (payload: Uint8Array): ChunkRecord | null =>
  readWhole(payload, (reader) => {
    const record = { id: reader.varint(), chunk: reader.varint(), bytes: reader.raw(reader.left) }
    return record.id > 0 ? record : null
  })

export function encodeEnd({ id, head }: EndRecord): LogRecord {
  const { index, meta, stateBytes, stateHash, chunks } = head
  const writer = new ByteWriter().varint(id).varint(index).varint(stateBytes).varint(chunks).text(stateHash).sized(meta)
  return { type: SNAPSHOT_RECORD_TYPES.end, payload: writer.bytes }
}

/** Null if the payload is invalid. `meta` is a view of it. */
export const decodeEnd = (payload: Uint8Array): EndRecord | null =>
  readWhole(payload, (reader) => {
    const id = reader.varint()
    const head = {
      index: reader.varint(),
      stateBytes: reader.varint(),
      chunks: reader.varint(),
      stateHash: reader.text(),
      meta: reader.sized(),
    }
    return id > 0 ? { id, head } : null
  })
