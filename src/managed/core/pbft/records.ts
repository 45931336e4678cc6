/** What a replica writes before it speaks: the formats of its durable records. Reading is total. */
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

/** The numbers are the format: only ever append. */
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
  /** Accepted, or sent as primary: a prepare of this replica follows from it. */
  | { readonly kind: 'pre-prepare'; readonly message: PrePrepare }
  /** The batch of a pre-prepare that came inside a new-view. */
  | { readonly kind: 'batch'; readonly sequence: number; readonly batch: Uint8Array }
  /** Collected: a commit of this replica follows from it, and later view changes must carry it. */
  | { readonly kind: 'prepared'; readonly certificate: PreparedCertificate }
  | { readonly kind: 'committed'; readonly entry: CommittedEntry }
  /** Sent: this replica takes no part in earlier views any more. */
  | { readonly kind: 'view-change'; readonly view: number; readonly frame: Uint8Array }
  /** Accepted, or sent as primary. */
  | { readonly kind: 'new-view'; readonly message: NewView; readonly frame: Uint8Array }
  | { readonly kind: 'stable'; readonly certificate: CheckpointCertificate }
  /** It lost its log, and may speak from this view on; 0 once it takes part like the others. */
  | { readonly kind: 'refill'; readonly speaksFrom: number }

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
export const refillRecord = (speaksFrom: number): LogRecord =>
  record(RECORD_TYPES.refill, new ByteWriter().varint(speaksFrom).bytes)

/** Null where the record is none of ours. */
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
      return { kind: 'refill', speaksFrom: readNumber(reader) }
    default:
      return null
  }
}
