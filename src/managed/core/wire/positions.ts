/**
 * The codec of session positions: in a request with the consistency level, in a reply with the state's staleness.
 * Decoding never throws; invalid input fails the reader.
 *
 * A position is how much a session has seen: a log index, or a vector of named counters. A lineage names a group's
 * history between forced recoveries; positions are comparable only within one. A forced recovery restarts a group from
 * a survivor after quorum loss, and may lose writes.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { LEVELS, type ConsistencyRequirement, type Position, type Freshness } from '../machine'

/** The most entries that a vector position may have. */
const POSITION_NAMES_MAX = 16_384

/** Part of the wire format. */
const FORMS = { none: 0, index: 1, vector: 2 } as const

function writePosition(writer: ByteWriter, position: Position | null): ByteWriter {
  if (position === null) return writer.byte(FORMS.none)
  if ('index' in position) return writer.byte(FORMS.index).text(position.lineage).varint(position.index)
  return writer
    .byte(FORMS.vector)
    .text(position.lineage)
    .list([...position.vector], ([name, number]) => writer.text(name).varint(number))
}

function readPosition(reader: ByteReader): Position | null {
  const form = reader.byte()
  if (form === FORMS.none) return null
  const lineage = reader.text()
  if (form === FORMS.index) return { lineage, index: reader.varint() }
  const names = reader.varint()
  if (form !== FORMS.vector || names > POSITION_NAMES_MAX) reader.fail()
  const vector = new Map<string, number>()
  for (let i = 0; i < names && !reader.failed; i++) vector.set(reader.text(), reader.varint())
  return { lineage, vector }
}

export const writeRequirement = (writer: ByteWriter, { level, after }: ConsistencyRequirement): ByteWriter =>
  writePosition(writer.byte(LEVELS.indexOf(level)), after)

export function readRequirement(reader: ByteReader): ConsistencyRequirement | undefined {
  const level = LEVELS[reader.byte()]
  const after = readPosition(reader)
  return level === undefined || reader.failed ? undefined : { level, after }
}

/** The age is rounded up and stored plus one; 0 means unknown. */
export const writeFreshness = (writer: ByteWriter, { position, ageMs }: Freshness): ByteWriter =>
  writePosition(writer, position).varint(ageMs === null ? 0 : Math.ceil(ageMs) + 1)

export function readFreshness(reader: ByteReader): Freshness | undefined {
  const position = readPosition(reader)
  const age = reader.varint()
  return position === null || reader.failed ? undefined : { position, ageMs: age === 0 ? null : age - 1 }
}
