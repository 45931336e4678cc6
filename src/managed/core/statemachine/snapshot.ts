/**
 * The snapshot format: magic, version, the parts of the state, and an 8-byte checksum of all preceding bytes. Equal
 * states give equal bytes: ordered collections keep their order, and all others are sorted by key.
 */
import { ByteReader, ByteWriter, utf8Encode } from '#core/base'
import { writePackedClientId } from './client-id'
import { readKey } from './codec'
import { Fingerprint } from './hash'

const MAGIC = utf8Encode('QRTSTATE')
const VERSION = 1
/** Used only if the state contains sets, so that earlier releases can read all other snapshots. */
const VERSION_WITH_SETS = 2
const HEADER_BYTES = MAGIC.length + 1
const CHECKSUM_BYTES = 8
const FIRST_BYTES = 4096

/** `capacity` is an estimate of the snapshot's size. */
export class SnapshotWriter extends ByteWriter {
  constructor(capacity: number, withSets = false) {
    super(Math.max(Math.ceil(capacity), FIRST_BYTES))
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

/** Returns a reader for the body, or null if the magic, version or checksum is wrong. */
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
 * Reads a counted list of items that each begin with a key. Fails the reader unless the keys are strictly ascending.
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
