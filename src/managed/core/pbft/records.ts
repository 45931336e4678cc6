/** The write-ahead log records that a PBFT replica persists before it sends messages. Decoding never throws. */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import type { LogRecord } from '../machine'
import {
  readCheckpointCertificate,
  readEntry,
  readNumber,
  readPrepared,
  writeCheckpointCertificate,
  writeEntry,
  writePrepared,
} from './certificate-codec'
import { decodeFrame } from './codec'
import type { CheckpointCertificate, CommittedEntry, NewView, PrePrepare, PreparedCertificate } from './types'

/** The numbers are part of the on-disk format: append only. */
export const RECORD_TYPES = {
  prePrepare: 1,
  batch: 2,
  prepared: 3,
  committed: 4,
  viewChange: 5,
  newView: 6,
  stable: 7,
  refill: 8,
} as const

export type PbftRecord =
  /** A pre-prepare that was accepted, or sent as primary. It implies this replica's prepare. */
  | { readonly kind: 'pre-prepare'; readonly message: PrePrepare }
  /** The batch of a pre-prepare that came inside a new-view. */
  | { readonly kind: 'batch'; readonly sequence: number; readonly batch: Uint8Array }
  /** A prepared certificate. It implies this replica's commit, and later view changes must carry it. */
  | { readonly kind: 'prepared'; readonly certificate: PreparedCertificate }
  | { readonly kind: 'committed'; readonly entry: CommittedEntry }
  /** This replica's view-change message. It no longer participates in earlier views. */
  | { readonly kind: 'view-change'; readonly view: number; readonly frame: Uint8Array }
  /** A new-view that was accepted, or sent as primary. */
  | { readonly kind: 'new-view'; readonly message: NewView; readonly frame: Uint8Array }
  | { readonly kind: 'stable'; readonly certificate: CheckpointCertificate }
  /** Rebuild progress (rebuild.ts): the first view in which this replica may vote, or 0 once it is complete. */
  | { readonly kind: 'refill'; readonly votesFromView: number }

const record = (type: number, payload: Uint8Array): LogRecord => ({ type, payload })

export const prePrepareRecord = (frame: Uint8Array): LogRecord => record(RECORD_TYPES.prePrepare, frame)
export const viewChangeRecord = (frame: Uint8Array): LogRecord => record(RECORD_TYPES.viewChange, frame)
export const newViewRecord = (frame: Uint8Array): LogRecord => record(RECORD_TYPES.newView, frame)
export const batchRecord = (sequence: number, batch: Uint8Array): LogRecord =>
  record(RECORD_TYPES.batch, new ByteWriter().varint(sequence).sized(batch).bytes)
export const preparedRecord = (certificate: PreparedCertificate): LogRecord =>
  record(RECORD_TYPES.prepared, writePrepared(new ByteWriter(), certificate).bytes)
export const committedRecord = (entry: CommittedEntry): LogRecord =>
  record(RECORD_TYPES.committed, writeEntry(new ByteWriter(), entry).bytes)
export const stableRecord = (certificate: CheckpointCertificate): LogRecord =>
  record(RECORD_TYPES.stable, writeCheckpointCertificate(new ByteWriter(), certificate).bytes)
export const rebuildRecord = (votesFromView: number): LogRecord =>
  record(RECORD_TYPES.refill, new ByteWriter().varint(votesFromView).bytes)

/** Returns null if the record is malformed or of an unknown type. */
export function decodeRecord({ type, payload }: LogRecord): PbftRecord | null {
  if (type === RECORD_TYPES.prePrepare || type === RECORD_TYPES.viewChange || type === RECORD_TYPES.newView)
    return decodeFrameRecord(payload)
  return readWhole(payload, (reader) => readRecord(reader, type))
}

function decodeFrameRecord(frame: Uint8Array): PbftRecord | null {
  const message = decodeFrame(frame)?.message
  switch (message?.kind) {
    case 'pre-prepare':
      return { kind: 'pre-prepare', message }
    case 'view-change':
      return { kind: 'view-change', view: message.view, frame }
    case 'new-view':
      return { kind: 'new-view', message, frame }
    default:
      return null
  }
}

function readRecord(reader: ByteReader, type: number): PbftRecord | null {
  switch (type) {
    case RECORD_TYPES.batch:
      return { kind: 'batch', sequence: readNumber(reader), batch: reader.sized() }
    case RECORD_TYPES.prepared:
      return { kind: 'prepared', certificate: readPrepared(reader) }
    case RECORD_TYPES.committed:
      return { kind: 'committed', entry: readEntry(reader) }
    case RECORD_TYPES.stable:
      return { kind: 'stable', certificate: readCheckpointCertificate(reader) }
    case RECORD_TYPES.refill:
      return { kind: 'refill', votesFromView: readNumber(reader) }
    default:
      return null
  }
}
