/**
 * The form of a snapshot: magic, version, the parts of the state, and a checksum of all before it, 8 bytes. Equal
 * states give equal bytes: everything that has an order of its own keeps it, everything else is sorted by its key.
 */
import { ByteReader, ByteWriter, utf8Encode } from '#core/base'
import { writePackedClientId } from './client-id'
import { readKey } from './codec'
import { Fingerprint } from './hash'

const MAGIC = utf8Encode('QRTSTATE')
const VERSION = 1
/** Only a state that holds sets has this version, so earlier programs read every other one. */
const VERSION_WITH_SETS = 2
const HEADER_BYTES = MAGIC.length + 1
const CHECKSUM_BYTES = 8
const FIRST_BYTES = 4096

/** `room` is a guess at the size of the whole snapshot. */
export class SnapshotWriter extends ByteWriter {
  constructor(room: number, withSets = false) {
    super(Math.max(Math.ceil(room), FIRST_BYTES))
    this.raw(MAGIC).byte(withSets ? VERSION_WITH_SETS : VERSION)
  }

  clientId(packed: string): this {
    writePackedClientId(this, packed)
    return this
  }

  finish(): Uint8Array {
    const { a, b } = checksum(this.bytes)
    for (const lane of [a, b]) for (let shift = 24; shift >= 0; shift -= 8) this.byte((lane >>> shift) & 0xff)
    return this.bytes
  }
}

/** A reader of the parts; null where the frame around them is not that of a snapshot. */
export function openSnapshot(bytes: Uint8Array): ByteReader | null {
  const end = bytes.length - CHECKSUM_BYTES
  if (
    end < HEADER_BYTES ||
    MAGIC.some((byte, i) => bytes[i] !== byte) ||
    (bytes[MAGIC.length] !== VERSION && !holdsSets(bytes))
  )
    return null
  const { a, b } = checksum(bytes.subarray(0, end))
  for (let i = 0; i < CHECKSUM_BYTES; i++) {
    if (bytes[end + i] !== (((i < 4 ? a : b) >>> (24 - 8 * (i % 4))) & 0xff)) return null
  }
  return new ByteReader(bytes.subarray(0, end), HEADER_BYTES)
}

export const holdsSets = (snapshot: Uint8Array): boolean => snapshot[MAGIC.length] === VERSION_WITH_SETS

const checksum = (bytes: Uint8Array): Fingerprint => new Fingerprint().bytes(bytes).finish()

/**
 * A count of parts that each begin with their key, in rising order of the keys; fails the reader on any other order.
 */
export function readSorted(reader: ByteReader, read: (key: string) => void): void {
  const count = reader.varint()
  let last = ''
  for (let i = 0; i < count && !reader.failed; i++) {
    const key = readKey(reader)
    if (key <= last) reader.fail()
    if (reader.failed) return
    last = key
    read(key)
  }
}
