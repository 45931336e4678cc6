/** Decodes the chunks of LZMA2. The terms are those of the LZMA specification. */
import { demand } from './bytes'

/** Where each model begins in the table of probabilities. */
const IS_MATCH = 0
const IS_REP = IS_MATCH + 192
const IS_REP0 = IS_REP + 12
const IS_REP1 = IS_REP0 + 12
const IS_REP2 = IS_REP1 + 12
const IS_REP0_LONG = IS_REP2 + 12
const DISTANCE_SLOT = IS_REP0_LONG + 192
const DISTANCE_SPECIAL = DISTANCE_SLOT + 256
const DISTANCE_ALIGN = DISTANCE_SPECIAL + 128
const MATCH_LENGTH = DISTANCE_ALIGN + 16
const REP_LENGTH = MATCH_LENGTH + 514
const LITERAL = REP_LENGTH + 514
const LITERAL_SIZE = 0x300
/** The states below this follow a literal. */
const LITERAL_STATES = 7
const SIGN = 1 << 31

/** `range` and `code` are unsigned numbers of 32 bits, kept in signed ones. */
class RangeDecoder {
  readonly probabilities = new Uint16Array(LITERAL + (LITERAL_SIZE << 4))
  #input: Uint8Array = new Uint8Array()
  #at = 0
  #range = 0
  #code = 0

  begin(input: Uint8Array): void {
    demand(input[0] === 0)
    this.#input = input
    this.#range = -1
    this.#code = input.subarray(1, 5).reduce((code, byte) => (code << 8) | byte, 0)
    this.#at = 5
  }

  get isFinished(): boolean {
    return this.#at === this.#input.length && this.#code === 0
  }

  #normalize(): void {
    if (this.#range >>> 24 !== 0) return
    this.#range <<= 8
    this.#code = (this.#code << 8) | (this.#input[this.#at++] ?? 0)
  }

  bit(model: number): number {
    const probability = this.probabilities[model] ?? 0
    const bound = Math.imul(this.#range >>> 11, probability)
    const isZero = (this.#code ^ SIGN) < (bound ^ SIGN)
    this.probabilities[model] = isZero ? probability + ((2_048 - probability) >> 5) : probability - (probability >> 5)
    this.#range = isZero ? bound : (this.#range - bound) | 0
    if (!isZero) this.#code = (this.#code - bound) | 0
    this.#normalize()
    return isZero ? 0 : 1
  }

  tree(model: number, bits: number): number {
    let symbol = 1
    while (symbol < 1 << bits) symbol = (symbol << 1) | this.bit(model + symbol)
    return symbol - (1 << bits)
  }

  reverseTree(model: number, bits: number): number {
    let value = 0
    for (let at = 0, symbol = 1; at < bits; at++) {
      symbol = (symbol << 1) | this.bit(model + symbol)
      value |= (symbol & 1) << at
    }
    return value
  }

  direct(bits: number): number {
    let value = 0
    for (let at = 0; at < bits; at++) {
      this.#range >>>= 1
      const isOne = (this.#code ^ SIGN) >= (this.#range ^ SIGN)
      if (isOne) this.#code = (this.#code - this.#range) | 0
      value = (value << 1) | Number(isOne)
      this.#normalize()
    }
    return value
  }
}

export class LzmaDecoder {
  readonly dictionaryBytes: number
  /** A ring. Its size is a multiple of 16, so that a position in it has the low bits of that in the data. */
  readonly #dictionary: Uint8Array
  readonly #range = new RangeDecoder()
  #position = 0
  #isFull = false
  #state = 0
  /** The latest distances, less one. */
  readonly #reps = new Uint32Array(4)
  #properties = { lc: 0, lp: 0, pb: 0 }

  constructor(dictionaryBytes: number) {
    this.dictionaryBytes = dictionaryBytes
    this.#dictionary = new Uint8Array(dictionaryBytes)
  }

  resetDictionary(): void {
    this.#position = 0
    this.#isFull = false
    this.#dictionary[this.dictionaryBytes - 1] = 0
  }

  resetState(properties: number | undefined): void {
    if (properties !== undefined)
      this.#properties = { lc: properties % 9, lp: Math.floor(properties / 9) % 5, pb: Math.floor(properties / 45) }
    demand(this.#properties.lc + this.#properties.lp <= 4 && this.#properties.pb <= 4)
    this.#range.probabilities.fill(1_024)
    this.#reps.fill(0)
    this.#state = 0
  }

  store(data: Uint8Array): Uint8Array {
    for (const byte of data) this.#put(byte)
    return data
  }

  decode(input: Uint8Array, size: number): Uint8Array {
    const output = new Uint8Array(size)
    const positionMask = (1 << this.#properties.pb) - 1
    this.#range.begin(input)
    for (let at = 0; at < size;) {
      const positionState = this.#position & positionMask
      if (this.#range.bit(IS_MATCH + (this.#state << 4) + positionState) === 0) {
        output[at++] = this.#put(this.#literal())
        continue
      }
      const end = at + (this.#range.bit(IS_REP + this.#state) ? this.#rep(positionState) : this.#match(positionState))
      const distance = this.#reps[0] ?? 0
      demand(end <= size && distance < (this.#isFull ? this.dictionaryBytes : this.#position))
      while (at < end) output[at++] = this.#put(this.#byteAt(distance))
    }
    demand(this.#range.isFinished)
    return output
  }

  #put(byte: number): number {
    this.#dictionary[this.#position++] = byte
    if (this.#position === this.dictionaryBytes) {
      this.#position = 0
      this.#isFull = true
    }
    return byte
  }

  #byteAt(distance: number): number {
    const at = this.#position - distance - 1
    return this.#dictionary[at < 0 ? at + this.dictionaryBytes : at] ?? 0
  }

  #literal(): number {
    const { lc, lp } = this.#properties
    const model = LITERAL + LITERAL_SIZE * (((this.#position & ((1 << lp) - 1)) << lc) + (this.#byteAt(0) >> (8 - lc)))
    let symbol = 1
    // After a match, the byte that would have continued it is a guide, until a bit differs.
    if (this.#state >= LITERAL_STATES)
      for (let guide = this.#byteAt(this.#reps[0] ?? 0); symbol < 0x100; guide <<= 1) {
        const expected = (guide >> 7) & 1
        symbol = (symbol << 1) | this.#range.bit(model + ((1 + expected) << 8) + symbol)
        if ((symbol & 1) !== expected) break
      }
    while (symbol < 0x100) symbol = (symbol << 1) | this.#range.bit(model + symbol)
    this.#state = this.#state < 4 ? 0 : this.#state - (this.#state < 10 ? 3 : 6)
    return symbol & 0xff
  }

  #length(model: number, positionState: number): number {
    if (this.#range.bit(model) === 0) return 2 + this.#range.tree(model + 2 + (positionState << 3), 3)
    if (this.#range.bit(model + 1) === 0) return 10 + this.#range.tree(model + 130 + (positionState << 3), 3)
    return 18 + this.#range.tree(model + 258, 8)
  }

  /** Reads a match with a new distance, and returns its length. */
  #match(positionState: number): number {
    const length = this.#length(MATCH_LENGTH, positionState)
    const slot = this.#range.tree(DISTANCE_SLOT + (Math.min(length - 2, 3) << 6), 6)
    const bits = (slot >> 1) - 1
    let distance = slot < 4 ? slot : (2 | (slot & 1)) << bits
    if (slot >= 14) distance += (this.#range.direct(bits - 4) << 4) + this.#range.reverseTree(DISTANCE_ALIGN, 4)
    else if (slot >= 4) distance += this.#range.reverseTree(DISTANCE_SPECIAL + distance - slot, bits)
    this.#promote(3, distance)
    this.#state = this.#state < LITERAL_STATES ? 7 : 10
    return length
  }

  /** Reads a match with one of the latest distances, and returns its length. */
  #rep(positionState: number): number {
    const state = this.#state
    if (this.#range.bit(IS_REP0 + state) === 1) {
      const index = this.#range.bit(IS_REP1 + state) === 0 ? 1 : 2 + this.#range.bit(IS_REP2 + state)
      this.#promote(index, this.#reps[index] ?? 0)
    } else if (this.#range.bit(IS_REP0_LONG + (state << 4) + positionState) === 0) {
      this.#state = state < LITERAL_STATES ? 9 : 11
      return 1
    }
    this.#state = state < LITERAL_STATES ? 8 : 11
    return this.#length(REP_LENGTH, positionState)
  }

  /** Makes a distance the latest, in place of the one at `index`. */
  #promote(index: number, distance: number): void {
    for (let at = index; at > 0; at--) this.#reps[at] = this.#reps[at - 1] ?? 0
    this.#reps[0] = distance
  }
}
