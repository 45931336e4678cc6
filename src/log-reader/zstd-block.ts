/** Decodes the compressed blocks of Zstandard. The terms are those of RFC 8878. */
import { demand, littleEndian, Unreadable } from './bytes'
import { BackwardBits, FseTable, readFseTable, readHuffmanTable, type HuffmanTable } from './zstd-entropy'

export const BLOCK_BYTES_MAX = 128 * 1024
/** The window of `zstd --long` and `--ultra -22`, and the most that the program itself reads unasked. */
const HISTORY_BYTES_MAX = 128 * 1024 * 1024

const LITERALS = { raw: 0, repeated: 1, compressed: 2 }
const MODE = { predefined: 0, repeated: 1, compressed: 2 }

const times = (count: number, value: number): number[] => Array<number>(count).fill(value)

/** One of the three numbers of a sequence. A code stands for a baseline, to which some further bits are added. */
function fieldOf(first: number, extraBits: readonly number[], accuracyLogMax: number, predefined: FseTable) {
  let next = first
  const baselines = Uint32Array.from(extraBits, (bits) => (next += 2 ** bits) - 2 ** bits)
  return { baselines, extraBits: Uint8Array.from(extraBits), accuracyLogMax, predefined }
}
type Field = ReturnType<typeof fieldOf>

const LITERAL_LENGTH = fieldOf(
  0,
  [...times(16, 0), 1, 1, 1, 1, 2, 2, 3, 3, 4, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16],
  9,
  new FseTable(6, [4, 3, ...times(11, 2), 1, 1, 1, ...times(9, 2), 3, 2, ...times(5, 1), ...times(4, -1)]),
)
const OFFSET = fieldOf(
  1,
  Array.from({ length: 32 }, (_, code) => code),
  8,
  new FseTable(5, [...times(6, 1), 2, 2, 2, ...times(15, 1), ...times(5, -1)]),
)
const MATCH_LENGTH = fieldOf(
  3,
  [...times(32, 0), 1, 1, 1, 1, 2, 2, 3, 3, 4, 4, 5, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16],
  9,
  new FseTable(6, [1, 4, 3, ...times(6, 2), ...times(37, 1), ...times(7, -1)]),
)

function valueOf({ baselines, extraBits }: Field, code: number, bits: BackwardBits): number {
  const count = extraBits[code] ?? 0
  return (baselines[code] ?? 0) + (count > 16 ? (bits.read(count - 16) << 16) + bits.read(16) : bits.read(count))
}

/** The earlier blocks of a frame, in a ring. Its memory is touched only as it fills. */
export class History {
  #ring = new Uint8Array(BLOCK_BYTES_MAX)
  #position = 0
  #windowBytes = 0
  /** Of the frame so far. */
  length = 0

  reset(windowBytes: number): void {
    const size = Math.min(windowBytes, HISTORY_BYTES_MAX)
    if (size > this.#ring.length) this.#ring = new Uint8Array(size)
    this.#windowBytes = windowBytes
    this.#position = this.length = 0
  }

  append(block: Uint8Array): void {
    const room = this.#ring.length - this.#position
    this.#ring.set(block.subarray(0, room), this.#position)
    this.#ring.set(block.subarray(room))
    this.#position = (this.#position + block.length) % this.#ring.length
    this.length += block.length
  }

  /** Fills `output` from `at` to `end` with the bytes that begin `distance` before the history's end. */
  copy(distance: number, output: Uint8Array, at: number, end: number): void {
    const ring = this.#ring
    demand(distance <= this.length && distance <= this.#windowBytes)
    if (distance > ring.length) throw new Unreadable('unsupported')
    let from = this.#position - distance + (distance > this.#position ? ring.length : 0)
    for (let to = at; to < end; to++) {
      output[to] = ring[from++] ?? 0
      if (from === ring.length) from = 0
    }
  }
}

/** The blocks of one frame, which may reuse each other's tables and offsets. */
export class BlockDecoder {
  readonly #history: History
  readonly #tables = new Map<Field, FseTable>()
  readonly #offsets = Uint32Array.of(1, 4, 8)
  #huffman: HuffmanTable | undefined
  /** What is left of the block. */
  #input: Uint8Array = new Uint8Array()

  constructor(history: History) {
    this.#history = history
  }

  decode(block: Uint8Array): Uint8Array {
    this.#input = block
    const literals = this.#literals()
    const first = this.#number(1)
    if (first < 128) return this.#execute(first, literals)
    return this.#execute(first < 255 ? ((first - 128) << 8) + this.#number(1) : 0x7f00 + this.#number(2), literals)
  }

  #take(length: number): Uint8Array {
    const input = this.#input
    demand(length <= input.length)
    this.#input = input.subarray(length)
    return input.subarray(0, length)
  }

  #number(length: number): number {
    return littleEndian(this.#take(length))
  }

  #literals(): Uint8Array {
    const [first = 0] = this.#input
    const [type, format] = [first & 3, (first >> 2) & 3]
    if (type < LITERALS.compressed) {
      const size = format & 1 ? this.#number(2 + (format >> 1)) >> 4 : this.#number(1) >> 3
      demand(size <= BLOCK_BYTES_MAX)
      return type === LITERALS.raw ? this.#take(size) : new Uint8Array(size).fill(this.#number(1))
    }
    // The header has two sizes of the same width.
    const headerBytes = Math.max(3, format + 2)
    const [sizes, limit] = [Math.floor(this.#number(headerBytes) / 16), 2 ** (4 * headerBytes - 2)]
    const literals = new Uint8Array(sizes % limit)
    let streams = this.#take(Math.floor(sizes / limit))
    if (type === LITERALS.compressed) [this.#huffman, streams] = readHuffmanTable(streams)
    demand(this.#huffman !== undefined && literals.length <= BLOCK_BYTES_MAX)
    // Four streams are preceded by the lengths of the first three.
    const count = format === 0 ? 1 : 4
    const share = Math.ceil(literals.length / count)
    for (let index = 0, start = 2 * (count - 1); index < count; index++) {
      const end = index < count - 1 ? start + littleEndian(streams.subarray(2 * index, 2 * index + 2)) : streams.length
      this.#huffman.decode(streams.subarray(start, end), literals.subarray(index * share, (index + 1) * share))
      start = end
    }
    return literals
  }

  #table(field: Field, mode: number): FseTable {
    let table = this.#tables.get(field)
    if (mode === MODE.predefined) table = field.predefined
    else if (mode === MODE.compressed)
      [table, this.#input] = readFseTable(this.#input, field.accuracyLogMax, field.baselines.length)
    else if (mode === MODE.repeated) {
      const code = this.#number(1)
      demand(code < field.baselines.length)
      table = new FseTable(0, [...times(code, 0), 1])
    }
    demand(table !== undefined)
    this.#tables.set(field, table)
    return table
  }

  /** The values up to 3 stand for the latest offsets. */
  #offsetOf(value: number, literalLength: number): number {
    const latest = this.#offsets
    const index = value > 3 ? 3 : value - Number(literalLength > 0)
    const offset = value > 3 ? value - 3 : index === 3 ? (latest[0] ?? 0) - 1 : (latest[index] ?? 0)
    for (let at = Math.min(index, 2); at > 0; at--) latest[at] = latest[at - 1] ?? 0
    return (latest[0] = offset)
  }

  /** Each sequence copies some literals, and then a match. */
  #execute(count: number, literals: Uint8Array): Uint8Array {
    if (count === 0) return literals
    const modes = this.#number(1)
    demand((modes & 3) === 0)
    const lengths = this.#table(LITERAL_LENGTH, modes >> 6)
    const offsets = this.#table(OFFSET, (modes >> 4) & 3)
    const matches = this.#table(MATCH_LENGTH, (modes >> 2) & 3)
    const bits = new BackwardBits(this.#input)
    let lengthState = bits.read(lengths.accuracyLog)
    let offsetState = bits.read(offsets.accuracyLog)
    let matchState = bits.read(matches.accuracyLog)
    const output = new Uint8Array(BLOCK_BYTES_MAX)
    let [at, used] = [0, 0]
    for (let left = count; left > 0; left--) {
      const offsetValue = valueOf(OFFSET, offsets.symbolOf(offsetState), bits)
      const matchLength = valueOf(MATCH_LENGTH, matches.symbolOf(matchState), bits)
      const literalLength = valueOf(LITERAL_LENGTH, lengths.symbolOf(lengthState), bits)
      const offset = this.#offsetOf(offsetValue, literalLength)
      const end = at + literalLength + matchLength
      demand(offset > 0 && end <= output.length && used + literalLength <= literals.length)
      while (at < end - matchLength) output[at++] = literals[used++] ?? 0
      if (offset > at) this.#history.copy(offset - at, output, at, (at = Math.min(end, offset)))
      for (; at < end; at++) output[at] = output[at - offset] ?? 0
      if (left === 1) break
      lengthState = lengths.next(lengthState, bits)
      matchState = matches.next(matchState, bits)
      offsetState = offsets.next(offsetState, bits)
    }
    const size = at + literals.length - used
    demand(bits.left === 0 && size <= output.length)
    output.set(literals.subarray(used), at)
    return output.subarray(0, size)
  }
}
