/** The checksums of zip, xz and zstd. The libraries for those of 64 bits need WebAssembly, or are too slow. */
import CRC32 from 'crc-32'
import { sha256 as library } from 'js-sha256'
import { concatenated, viewOf } from './bytes'

export interface Checksum {
  update(bytes: Uint8Array): void
  /** In the order in which a file stores them: the least significant byte of a number comes first. */
  digest(): readonly number[]
}

const bytesOfWord = (word: number): number[] => [0, 8, 16, 24].map((shift) => (word >>> shift) & 0xff)

/** Unsigned. `before` is that of the preceding bytes. */
export const crc32Of = (bytes: Uint8Array, before = 0): number => CRC32.buf(bytes, before) >>> 0

export function crc32(): Checksum {
  let crc = 0
  return { update: (bytes) => void (crc = crc32Of(bytes, crc)), digest: () => bytesOfWord(crc) }
}

export function sha256(): Checksum {
  const hash = library.create()
  return { update: (bytes) => void hash.update(bytes), digest: () => hash.array() }
}

/** ECMA-182, reflected. */
const CRC64_POLYNOMIAL = 0xc96c5795d7870f42n
const CRC64_TABLE = Array.from({ length: 256 }, (_, byte) => {
  let crc = BigInt(byte)
  for (let bit = 0; bit < 8; bit++) crc = (crc >> 1n) ^ (crc & 1n ? CRC64_POLYNOMIAL : 0n)
  return crc
})
const CRC64_LOW = Int32Array.from(CRC64_TABLE, (crc) => Number(BigInt.asIntN(32, crc)))
const CRC64_HIGH = Int32Array.from(CRC64_TABLE, (crc) => Number(crc >> 32n))

export function crc64(): Checksum {
  const halves = Int32Array.of(-1, -1)
  function update(bytes: Uint8Array): void {
    let [low = 0, high = 0] = halves
    for (let at = 0; at < bytes.length; at++) {
      const index = (low ^ (bytes[at] ?? 0)) & 0xff
      low = ((low >>> 8) | (high << 24)) ^ (CRC64_LOW[index] ?? 0)
      high = (high >>> 8) ^ (CRC64_HIGH[index] ?? 0)
    }
    halves.set([low, high])
  }
  return { update, digest: () => [...halves].flatMap((half) => bytesOfWord(~half)) }
}

const PRIME1 = 0x9e3779b185ebca87n
const PRIME2 = 0xc2b2ae3d27d4eb4fn
const PRIME3 = 0x165667b19e3779f9n
const PRIME4 = 0x85ebca77c2b2ae63n
const PRIME5 = 0x27d4eb2f165667c5n
const STRIPE_BYTES = 32

const u64 = (value: bigint): bigint => BigInt.asUintN(64, value)
const rotated = (value: bigint, bits: bigint): bigint => u64(value << bits) | (u64(value) >> (64n - bits))

const round = (lane: bigint, input: bigint): bigint => u64(rotated(lane + input * PRIME2, 31n) * PRIME1)

/** The upper half of the product of two unsigned numbers of 32 bits. The second is given in parts of 16 bits. */
function carryOf(value: number, upper: number, lower: number): number {
  const middle = (Math.imul(value >>> 16, lower) + (Math.imul(value & 0xffff, lower) >>> 16)) | 0
  const other = (Math.imul(value & 0xffff, upper) + (middle & 0xffff)) | 0
  return (Math.imul(value >>> 16, upper) + (middle >>> 16) + (other >>> 16)) | 0
}

/** Does `round` with each of the words for the lanes in turn. All are in halves, since `bigint` is far slower. */
function consume(lanes: Int32Array, words: Int32Array): void {
  for (let at = 0; at < words.length; at += 2) {
    const lane = at & 7
    const word = words[at] ?? 0
    const product = Math.imul(word, 0x27d4eb4f)
    const low = (product + (lanes[lane] ?? 0)) | 0
    const above =
      carryOf(word, 0x27d4, 0xeb4f) + Math.imul(word, 0xc2b2ae3d) + Math.imul(words[at + 1] ?? 0, 0x27d4eb4f)
    const high = (above + (lanes[lane + 1] ?? 0) + Number(low >>> 0 < product >>> 0)) | 0
    const turned = (low << 31) | (high >>> 1)
    lanes[lane] = Math.imul(turned, 0x85ebca87)
    lanes[lane + 1] =
      carryOf(turned, 0x85eb, 0xca87) +
      Math.imul(turned, 0x9e3779b1) +
      Math.imul((high << 31) | (low >>> 1), 0x85ebca87)
  }
}

function merged(lanes: BigUint64Array): bigint {
  const [first = 0n, second = 0n, third = 0n, fourth = 0n] = lanes
  const sum = rotated(first, 1n) + rotated(second, 7n) + rotated(third, 12n) + rotated(fourth, 18n)
  return lanes.reduce((hash, lane) => u64((hash ^ round(0n, lane)) * PRIME1 + PRIME4), u64(sum))
}

/** The lower half of XXH64 with the seed 0, as zstd stores it. */
export function xxh64(): Checksum {
  const lanes = BigUint64Array.of(PRIME1 + PRIME2, PRIME2, 0n, -PRIME1)
  let tail: Uint8Array = new Uint8Array()
  let length = 0
  function update(bytes: Uint8Array): void {
    const input = concatenated([tail, bytes])
    const words = new Int32Array(input.buffer, 0, 8 * Math.floor(input.length / STRIPE_BYTES))
    consume(new Int32Array(lanes.buffer), words)
    tail = input.slice(words.byteLength)
    length += bytes.length
  }
  function digest(): number[] {
    const view = viewOf(tail)
    let hash = (length < STRIPE_BYTES ? PRIME5 : merged(lanes)) + BigInt(length)
    let at = 0
    for (; at + 8 <= tail.length; at += 8)
      hash = rotated(hash ^ round(0n, view.getBigUint64(at, true)), 27n) * PRIME1 + PRIME4
    for (; at + 4 <= tail.length; at += 4)
      hash = rotated(hash ^ (BigInt(view.getUint32(at, true)) * PRIME1), 23n) * PRIME2 + PRIME3
    for (const byte of tail.subarray(at)) hash = rotated(hash ^ (BigInt(byte) * PRIME5), 11n) * PRIME1
    hash = u64((hash ^ (u64(hash) >> 33n)) * PRIME2)
    hash = u64((hash ^ (hash >> 29n)) * PRIME3)
    return bytesOfWord(Number(BigInt.asUintN(32, hash ^ (hash >> 32n))))
  }
  return { update, digest }
}
