/**
 * Simulated signatures: a keyed hash with private keys, so that only a node's own signer can sign for it. Fast and
 * identical on every platform. It withstands our simulated Byzantine members, but is not cryptographically secure.
 */
import type { Random } from '#core/base'
import type { Signer } from '../core/machine'

const SIGNATURE_BYTES = 16
const DIGEST_BYTES = 32
const WORD = 2 ** 32

export class SimulatedKeys {
  readonly #seed: number
  readonly #keys = new Map<string, number>()
  readonly #expected = new Uint8Array(SIGNATURE_BYTES)

  constructor(seed: number) {
    this.#seed = seed
  }

  /** The signer with which `nodeId` signs its own messages and verifies others. */
  signerOf(nodeId: string): Signer {
    return {
      sign: (bytes) => mix(this.#key(nodeId), bytes, new Uint8Array(SIGNATURE_BYTES)),
      verify: (id, bytes, signature) => {
        if (signature.length !== SIGNATURE_BYTES) return false
        const expected = mix(this.#key(id), bytes, this.#expected)
        for (let i = 0; i < SIGNATURE_BYTES; i++) if (expected[i] !== signature[i]) return false
        return true
      },
      digest: (bytes) => mix(0, bytes, new Uint8Array(DIGEST_BYTES)),
    }
  }

  /** Stands in for the system's secure random source: derived from `random`, but unpredictable from earlier outputs. */
  secretRandom(nodeId: string, random: Random): Random {
    const next = (): number => {
      const word = random.integer(0, WORD)
      return (
        new DataView(
          mix(this.#key(nodeId), Uint8Array.of(word, word >>> 8, word >>> 16, word >>> 24), new Uint8Array(4)).buffer,
        ).getUint32(0) / WORD
      )
    }
    return { next, integer: (low, high) => low + Math.floor(next() * (high - low)) }
  }

  #key(nodeId: string): number {
    let key = this.#keys.get(nodeId)
    if (key === undefined) {
      key = this.#seed | 0
      for (let i = 0; i < nodeId.length; i++) key = Math.imul(key ^ nodeId.charCodeAt(i), 0x9e3779b1)
      key = (key ^ (key >>> 15)) | 1
      this.#keys.set(nodeId, key)
    }
    return key
  }
}

/** Four lanes of multiply and rotate over the bytes, then as many words as fill `out`. */
function mix(key: number, bytes: Uint8Array, out: Uint8Array): Uint8Array {
  let a = key ^ 0x243f6a88
  let b = Math.imul(key, 0x85ebca6b) ^ 0x85a308d3
  let c = (key + bytes.length) ^ 0x13198a2e
  let d = Math.imul(key ^ bytes.length, 0xc2b2ae35) ^ 0x03707344
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] as number
    a = Math.imul(a ^ byte, 0x01000193)
    b = Math.imul((b << 5) ^ (b >>> 27) ^ byte, 0x9e3779b1)
    c = (c ^ Math.imul(byte + 1 + i, 0x85ebca6b)) | 0
    c = (c << 13) | (c >>> 19)
    d = (Math.imul(d, 0x297a2d39) + (a ^ c)) | 0
  }
  for (let at = 0; at < out.length; at += 4) {
    a = scramble(a ^ d ^ at)
    b = scramble(b ^ a)
    c = scramble(c ^ b)
    d = scramble(d ^ c)
    const word = (a ^ b ^ c ^ d) >>> 0
    out[at] = word & 0xff
    out[at + 1] = (word >>> 8) & 0xff
    out[at + 2] = (word >>> 16) & 0xff
    out[at + 3] = word >>> 24
  }
  return out
}

function scramble(word: number): number {
  let z = word | 0
  z = Math.imul(z ^ (z >>> 16), 0x21f0aaad)
  z = Math.imul(z ^ (z >>> 15), 0x735a2d97)
  return z ^ (z >>> 15)
}
