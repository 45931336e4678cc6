/** The two entropy codes of Zstandard: finite state entropy (FSE) and Huffman. The terms are those of RFC 8878. */
import { demand, viewOf } from './bytes'

const HUFFMAN_BITS_MAX = 11
const WEIGHTS = { accuracyLogMax: 6, countMax: 255 }

const highestBit = (value: number): number => 31 - Math.clz32(value)

/** Zeros follow the bytes, so that a word can be read at any of them. */
function padded(bytes: Uint8Array): DataView {
  const copy = new Uint8Array(bytes.length + 4)
  copy.set(bytes)
  return viewOf(copy)
}

/** At most 25 bits. */
const bitsAt = (view: DataView, position: number, count: number): number =>
  (view.getInt32(position >> 3, true) >> (position & 7)) & ((1 << count) - 1)

/** Reads from the last set bit toward the first byte. Zeros follow after that. */
export class BackwardBits {
  readonly #view: DataView
  /** Negative once more has been read than there is. */
  left: number

  constructor(bytes: Uint8Array) {
    const last = bytes.at(-1) ?? 0
    demand(last !== 0)
    this.#view = padded(bytes)
    this.left = 8 * (bytes.length - 1) + highestBit(last)
  }

  peek(count: number): number {
    if (count <= this.left) return bitsAt(this.#view, this.left - count, count)
    return this.left > 0 ? bitsAt(this.#view, 0, this.left) << (count - this.left) : 0
  }

  /** At most 25 bits. */
  read(count: number): number {
    const value = this.peek(count)
    this.left -= count
    return value
  }
}

export class FseTable {
  readonly accuracyLog: number
  /** By state. */
  readonly #symbols: Uint8Array
  readonly #bitCounts: Uint8Array
  readonly #baselines: Uint16Array

  /** `counts` has the number of states of each symbol, or -1 for a symbol that is rarer than one state. */
  constructor(accuracyLog: number, counts: readonly number[]) {
    const size = 1 << accuracyLog
    this.accuracyLog = accuracyLog
    this.#symbols = new Uint8Array(size)
    this.#bitCounts = new Uint8Array(size)
    this.#baselines = new Uint16Array(size)
    let end = size
    for (const [symbol, count] of counts.entries()) if (count < 0) this.#symbols[--end] = symbol
    let position = 0
    for (const [symbol, count] of counts.entries())
      for (let left = count; left > 0; left--) {
        this.#symbols[position] = symbol
        do position = (position + (size >> 1) + (size >> 3) + 3) & (size - 1)
        while (position >= end)
      }
    const ranks = counts.map(Math.abs)
    this.#symbols.forEach((symbol, state) => {
      const rank = ranks[symbol] ?? 0
      const bitCount = accuracyLog - highestBit(rank)
      ranks[symbol] = rank + 1
      this.#bitCounts[state] = bitCount
      this.#baselines[state] = (rank << bitCount) - size
    })
  }

  symbolOf(state: number): number {
    return this.#symbols[state] ?? 0
  }

  next(state: number, bits: BackwardBits): number {
    return (this.#baselines[state] ?? 0) + bits.read(this.#bitCounts[state] ?? 0)
  }
}

/** Returns the table that `bytes` begin to describe, and the bytes after it. */
export function readFseTable(bytes: Uint8Array, accuracyLogMax: number, symbolCount: number): [FseTable, Uint8Array] {
  const view = padded(bytes.subarray(0, 2 * symbolCount + 2))
  const accuracyLog = bitsAt(view, 0, 4) + 5
  demand(accuracyLog <= accuracyLogMax)
  const counts: number[] = []
  let position = 4
  for (let left = 1 << accuracyLog; left > 0;) {
    // The smallest values have one bit less.
    const width = highestBit(left + 1)
    const shortCount = (2 << width) - (left + 2)
    let value = bitsAt(view, position, width)
    position += width
    if (value >= shortCount && bitsAt(view, position++, 1) === 1) value += (1 << width) - shortCount
    counts.push(value - 1)
    left -= Math.abs(value - 1)
    for (let zeros = value === 1 ? 3 : 0; zeros === 3; position += 2) {
      zeros = bitsAt(view, position, 2)
      counts.push(...Array<number>(zeros).fill(0))
    }
    demand(counts.length <= symbolCount && position <= 8 * bytes.length)
  }
  return [new FseTable(accuracyLog, counts), bytes.subarray(Math.ceil(position / 8))]
}

/** Two states take turns, until the bits run out. */
function compressedWeights(bytes: Uint8Array): number[] {
  const [table, rest] = readFseTable(bytes, WEIGHTS.accuracyLogMax, HUFFMAN_BITS_MAX + 1)
  const bits = new BackwardBits(rest)
  const weights: number[] = []
  let [state, other] = [bits.read(table.accuracyLog), bits.read(table.accuracyLog)]
  while (bits.left >= 0) {
    demand(weights.push(table.symbolOf(state)) < WEIGHTS.countMax)
    ;[state, other] = [other, table.next(state, bits)]
  }
  return [...weights, table.symbolOf(state)]
}

export class HuffmanTable {
  readonly #bitsMax: number
  /** By the next `bitsMax` bits: the symbol in the lower byte, and the length of its code in the upper. */
  readonly #entries: Uint16Array

  /** The weight of the last symbol follows from the others. */
  constructor(stated: readonly number[]) {
    const total = stated.reduce((sum, weight) => sum + ((1 << weight) >> 1), 0)
    this.#bitsMax = highestBit(total) + 1
    const rest = (1 << this.#bitsMax) - total
    demand(total > 0 && this.#bitsMax <= HUFFMAN_BITS_MAX && (rest & (rest - 1)) === 0)
    const weights = [...stated, highestBit(rest) + 1]
    this.#entries = new Uint16Array(1 << this.#bitsMax)
    for (let weight = 1, at = 0; weight <= this.#bitsMax; weight++)
      for (let symbol = weights.indexOf(weight); symbol >= 0; symbol = weights.indexOf(weight, symbol + 1))
        this.#entries.fill(symbol | ((this.#bitsMax + 1 - weight) << 8), at, (at += 1 << (weight - 1)))
  }

  decode(stream: Uint8Array, output: Uint8Array): void {
    const bits = new BackwardBits(stream)
    for (let at = 0; at < output.length; at++) {
      const entry = this.#entries[bits.peek(this.#bitsMax)] ?? 0
      output[at] = entry
      bits.left -= entry >> 8
    }
    demand(bits.left === 0)
  }
}

/** Returns the table that `bytes` begin to describe, and the bytes after it. */
export function readHuffmanTable(bytes: Uint8Array): [HuffmanTable, Uint8Array] {
  const [header = 0] = bytes
  if (header < 128)
    return [new HuffmanTable(compressedWeights(bytes.subarray(1, 1 + header))), bytes.subarray(1 + header)]
  const weights = Array.from(
    { length: header - 127 },
    (_, at) => ((bytes[1 + (at >> 1)] ?? 0) >> (at & 1 ? 0 : 4)) & 15,
  )
  return [new HuffmanTable(weights), bytes.subarray(1 + Math.ceil(weights.length / 2))]
}
