/**
 * Encoding of Paxos configurations, for membership-change values and snapshot metadata.
 *
 * A member's _ordinal_ is its unique number within ballots. A _step_ is a configuration with the first slot to which it
 * applies. `alpha` is the pipeline window: a membership change chosen in slot i takes effect at slot i + alpha.
 * Decoders return null for malformed bytes.
 */
import { ByteReader, ByteWriter, readWhole } from '#core/base'
import { ORDINALS_MAX } from './ballot'
import { Configuration, VOTERS_MAX, type ConfigurationStep, type Member } from './configuration'

/** Member flags. `PROMOTE` marks a learner that becomes a voter once it has caught up. */
const VOTER = 1
const PROMOTE = 2

function write(writer: ByteWriter, { nextOrdinal, members }: Configuration): ByteWriter {
  return writer.varint(nextOrdinal).list(members, ({ ordinal, voter, promote, id, name, address }) =>
    writer
      .varint(ordinal)
      .byte((voter ? VOTER : 0) | (promote ? PROMOTE : 0))
      .text(id)
      .text(name)
      .text(address),
  )
}

function read(reader: ByteReader): Configuration | null {
  const nextOrdinal = reader.varint()
  const count = reader.varint()
  if (nextOrdinal > ORDINALS_MAX || count > nextOrdinal) return null
  const members: Member[] = []
  for (let i = 0; i < count; i++) {
    const ordinal = reader.varint()
    const flags = reader.byte()
    if (ordinal >= nextOrdinal || flags > (VOTER | PROMOTE)) return null
    members.push({
      ordinal,
      voter: (flags & VOTER) > 0,
      promote: (flags & PROMOTE) > 0,
      id: reader.text(),
      name: reader.text(),
      address: reader.text(),
    })
    if (reader.failed) return null
  }
  const distinct = (values: readonly unknown[]): boolean => new Set(values).size === values.length
  if (!distinct(members.map(({ id }) => id)) || !distinct(members.map(({ ordinal }) => ordinal))) return null
  if (members.filter(({ voter }) => voter).length > VOTERS_MAX) return null
  return new Configuration(members, nextOrdinal)
}

export const encodeConfiguration = (configuration: Configuration): Uint8Array =>
  write(new ByteWriter(), configuration).bytes

export const decodeConfiguration = (bytes: Uint8Array): Configuration | null => readWhole(bytes, read)

export interface SnapshotMeta {
  readonly alpha: number
  /** The configurations of the slots after the snapshot, as decided by the slots that it includes. */
  readonly steps: readonly ConfigurationStep[]
}

export function encodeSnapshotMeta({ alpha, steps }: SnapshotMeta): Uint8Array {
  const writer = new ByteWriter().varint(alpha)
  return writer.list(steps, ({ from, configuration }) => write(writer.varint(from), configuration)).bytes
}

export function decodeSnapshotMeta(bytes: Uint8Array): SnapshotMeta | null {
  const reader = new ByteReader(bytes)
  const alpha = reader.varint()
  const count = reader.varint()
  if (alpha === 0 || count === 0 || count > reader.left) return null
  const steps: ConfigurationStep[] = []
  for (let i = 0; i < count; i++) {
    const from = reader.varint()
    const configuration = read(reader)
    if (configuration === null || reader.failed || from <= (steps.at(-1)?.from ?? -1)) return null
    steps.push({ from, configuration })
  }
  return reader.finished ? { alpha, steps } : null
}
