/** The versions of a key and the conflicts between them in a leaderless group, with their encoding. */
import type { ByteReader, ByteWriter } from '#core/base'
import { readDot, writeDot, type Dot } from '../clock'
import { readClientId, writeClientId } from './client-id'
import { readKey, readOptional, writeOptional } from './codec'

/** Who made a write, and when. */
export interface Origin {
  /** The write's unique id, as in dotted version vectors: its writer and that writer's counter. */
  readonly dot: Dot
  /** The hybrid clock's timestamp, which decides last-write-wins. */
  readonly stamp: number
  /** Wall time of the member that accepted the write, in whole milliseconds. */
  readonly atMs: number
  /** The id of the client. */
  readonly by: string
}

export interface Version extends Origin {
  /** Null if the write deleted the key. */
  readonly value: Uint8Array | null
}

/** A version with only the beginning of its value. */
export interface Excerpt extends Version {
  /** The size of the whole value. */
  readonly bytes: number
}

/** Encoded by index: do not reorder. */
const OUTCOMES = ['open', 'later-stamp', 'higher-name', 'joined'] as const

/** Concurrent writes to one key. */
export interface Conflict {
  readonly key: string
  /**
   * `open`: the siblings are unresolved. `later-stamp`, `higher-name`: last-write-wins decided by timestamp or writer
   * name. `joined`: a write replaced the siblings.
   */
  readonly outcome: (typeof OUTCOMES)[number]
  /** When the reporting member detected the conflict. */
  readonly sinceMs: number
  readonly versions: readonly Excerpt[]
  /** One of `versions`, or the write that replaced them. Null if the conflict is open. */
  readonly winner: Excerpt | null
}

export const writeOrigin = (writer: ByteWriter, { dot, stamp, atMs, by }: Origin): ByteWriter =>
  writeClientId(writeDot(writer, dot).varint(stamp).varint(atMs), by)
export const readOrigin = (reader: ByteReader): Origin => ({
  dot: readDot(reader),
  stamp: reader.varint(),
  atMs: reader.varint(),
  by: readClientId(reader),
})

export const versionOf = ({ dot, stamp, atMs, by }: Origin, value: Uint8Array | null): Version => ({
  dot,
  stamp,
  atMs,
  by,
  value,
})
export const writeVersion = (writer: ByteWriter, version: Version): ByteWriter =>
  writeOptional(writeOrigin(writer, version), version.value)

/** The value is a copy: versions outlive their frames. */
export function readVersion(reader: ByteReader): Version {
  const origin = readOrigin(reader)
  const value = readOptional(reader)
  return versionOf(origin, value && new Uint8Array(value))
}

const writeExcerpt = (writer: ByteWriter, excerpt: Excerpt): ByteWriter =>
  writeVersion(writer, excerpt).varint(excerpt.bytes)
const readExcerpt = (reader: ByteReader): Excerpt => ({ ...readVersion(reader), bytes: reader.varint() })

export function writeConflict(writer: ByteWriter, { key, outcome, sinceMs, versions, winner }: Conflict): void {
  writer
    .byte(OUTCOMES.indexOf(outcome))
    .text(key)
    .varint(sinceMs)
    .list(versions, (each) => writeExcerpt(writer, each))
  if (winner) writeExcerpt(writer, winner)
}

export function readConflict(reader: ByteReader): Conflict {
  const outcome = OUTCOMES[reader.byte()]
  if (outcome === undefined) reader.fail()
  return {
    outcome: outcome ?? 'open',
    key: readKey(reader),
    sinceMs: reader.varint(),
    versions: reader.list(readExcerpt),
    winner: outcome === 'open' ? null : readExcerpt(reader),
  }
}
