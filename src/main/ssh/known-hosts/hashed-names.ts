/**
 * Hashed names in known_hosts, `|1|salt|hash`: the hash is the HMAC-SHA1 (RFC 2104) of the host name, keyed with the
 * salt.
 *
 * Each line has its own salt, so looking up one name takes one hash per line. node:crypto needs 3 to 6 µs for each,
 * mostly for setup. SHA-1 (RFC 3174) is implemented here because it then takes 0.7 µs: the part that depends only on
 * the salt is precomputed when the line is parsed.
 */
import { createHmac, randomBytes } from 'node:crypto'

const BLOCK_BYTES = 64
const HASH_BYTES = 20
/** 20 bytes in base64. OpenSSH compares the encoded text, so the padding bits must be 0. */
const HASH = '([A-Za-z0-9+/]{26}[AEIMQUYcgkosw048]=)'
const HASHED_NAME = new RegExp(`^\\|1\\|${HASH}\\|${HASH}$`)

/** 32-bit words: the states of the inner and outer hash after the salt, and the expected hash. */
export interface HashedName {
  readonly inner: Int32Array
  readonly outer: Int32Array
  readonly hash: Int32Array
}

/** Returns null if the text is not a hashed name. */
export function parseHashedName(text: string): HashedName | null {
  const [, salt, hash] = HASHED_NAME.exec(text) ?? []
  if (salt === undefined || hash === undefined) return null
  const key = wordsOf(Buffer.from(salt, 'base64'))
  return {
    inner: hashOfKey(key, 0x36363636),
    outer: hashOfKey(key, 0x5c5c5c5c),
    hash: wordsOf(Buffer.from(hash, 'base64')),
  }
}

/** Returns `name` hashed, with a new salt if none is given. */
export function hashName(name: string, salt = randomBytes(HASH_BYTES)): string {
  return `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update(name).digest('base64')}`
}

/** Returns a function that tests whether a hashed name matches `name`. */
export function hashedNameMatcher(name: string): (hashed: HashedName) => boolean {
  const message = blocksAfterKey(Buffer.from(name))
  const [digest] = blocksAfterKey(Buffer.alloc(HASH_BYTES)) as [Int32Array]
  const state = new Int32Array(HASH_BYTES / 4)
  return ({ inner, outer, hash }) => {
    state.set(inner)
    for (const block of message) addBlock(state, block)
    digest.set(state)
    state.set(outer)
    addBlock(state, digest)
    return state.every((word, i) => word === hash[i])
  }
}

function wordsOf(bytes: Buffer): Int32Array {
  const words = new Int32Array(bytes.length / 4)
  for (let i = 0; i < words.length; i += 1) words[i] = bytes.readInt32BE(i * 4)
  return words
}

/**
 * Returns the blocks of a message that follows a key block. SHA-1 pads each message with a 1 bit and its length in
 * bits.
 */
function blocksAfterKey(message: Buffer): Int32Array[] {
  const padded = Buffer.alloc(Math.ceil((message.length + 9) / BLOCK_BYTES) * BLOCK_BYTES)
  message.copy(padded)
  padded[message.length] = 0x80
  padded.writeUInt32BE((BLOCK_BYTES + message.length) * 8, padded.length - 4)
  return Array.from({ length: padded.length / BLOCK_BYTES }, (_, i) =>
    wordsOf(padded.subarray(i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES)),
  )
}

const START = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0)
const keyBlock = new Int32Array(BLOCK_BYTES / 4)
const schedule = new Int32Array(80)

function hashOfKey(key: Int32Array, mask: number): Int32Array {
  for (let i = 0; i < keyBlock.length; i += 1) keyBlock[i] = (key[i] ?? 0) ^ mask
  const state = START.slice()
  addBlock(state, keyBlock)
  return state
}

function addBlock(state: Int32Array, block: Int32Array): void {
  const before = {
    a: state[0] as number,
    b: state[1] as number,
    c: state[2] as number,
    d: state[3] as number,
    e: state[4] as number,
  }
  let { a, b, c, d, e } = before
  schedule.set(block)
  for (let i = 0; i < schedule.length; i += 1) {
    if (i >= 16) {
      const word =
        (schedule[i - 3] as number) ^
        (schedule[i - 8] as number) ^
        (schedule[i - 14] as number) ^
        (schedule[i - 16] as number)
      schedule[i] = (word << 1) | (word >>> 31)
    }
    const mixed =
      i < 20
        ? (d ^ (b & (c ^ d))) + 0x5a827999
        : i < 40
          ? (b ^ c ^ d) + 0x6ed9eba1
          : i < 60
            ? ((b & c) | (d & (b | c))) + 0x8f1bbcdc
            : (b ^ c ^ d) + 0xca62c1d6
    const next = (((a << 5) | (a >>> 27)) + mixed + e + (schedule[i] as number)) | 0
    e = d
    d = c
    c = (b << 30) | (b >>> 2)
    b = a
    a = next
  }
  state[0] = before.a + a
  state[1] = before.b + b
  state[2] = before.c + c
  state[3] = before.d + d
  state[4] = before.e + e
}
