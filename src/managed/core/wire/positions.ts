/** The binary form of demands and standings. Reading is total: what cannot be read fails the reader. */
import type { ByteReader, ByteWriter } from '#core/base'
import { LEVELS, type Demand, type Position, type Standing } from '../machine'

/** How many names the vector of one position may have. */
const POSITION_NAMES_MAX = 16_384

/** These numbers are the format. */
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

export const writeDemand = (writer: ByteWriter, { level, after }: Demand): ByteWriter =>
  writePosition(writer.byte(LEVELS.indexOf(level)), after)

export function readDemand(reader: ByteReader): Demand | undefined {
  const level = LEVELS[reader.byte()]
  const after = readPosition(reader)
  return level === undefined || reader.failed ? undefined : { level, after }
}

/** An age is rounded up. 0 stands for unknown. */
export const writeStanding = (writer: ByteWriter, { position, ageMs }: Standing): ByteWriter =>
  writePosition(writer, position).varint(ageMs === null ? 0 : Math.ceil(ageMs) + 1)

export function readStanding(reader: ByteReader): Standing | undefined {
  const position = readPosition(reader)
  const age = reader.varint()
  return position === null || reader.failed ? undefined : { position, ageMs: age === 0 ? null : age - 1 }
}
