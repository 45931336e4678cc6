/**
 * Dots and version vectors (Preguiça and others 2010). A dot identifies one write. A vector covers each writer's writes
 * up to a sequence number.
 */
import type { ByteReader, ByteWriter } from '#core/base'

/** The permanent, unique id of a write. Each writer numbers its writes from 1. */
export interface Dot {
  /**
   * A member (`n1`) or one incarnation of it (`n1+k3f9`). A member that cannot be sure of its last sequence number
   * starts a new incarnation.
   */
  readonly writer: string
  readonly number: number
}

/** The highest sequence number of each writer. Writers at 0 are omitted. */
export type Vector = ReadonlyMap<string, number>

export const EMPTY_VECTOR: Vector = new Map()
/** The maximum number of writers in a vector. */
export const WRITERS_MAX = 1024
/** Writer names are displayed and typed into shells, so only safe characters are allowed. */
const WRITER = /^[\w.-]{1,64}(\+\w{1,16})?$/

export const writerOf = (member: string, incarnation: string): string => `${member}+${incarnation}`
export const memberOf = (writer: string): string =>
  writer.includes('+') ? writer.slice(0, writer.indexOf('+')) : writer

export const numberOf = (vector: Vector, writer: string): number => vector.get(writer) ?? 0
/** True if the vector includes the write with this dot. */
export const covers = (vector: Vector, { writer, number }: Dot): boolean => numberOf(vector, writer) >= number

export function coversAll(vector: Vector, other: Vector): boolean {
  if (vector !== other) for (const [writer, number] of other) if (number > numberOf(vector, writer)) return false
  return true
}

/** Faster than `new Map(vector)`, which makes an array of each entry. */
function copyOf(vector: Vector): Map<string, number> {
  const copy = new Map<string, number>()
  for (const [writer, number] of vector) copy.set(writer, number)
  return copy
}

/** Counts the writes that `other` covers and `vector` does not. */
export function countMissing(vector: Vector, other: Vector): number {
  let count = 0
  for (const [writer, number] of other) count += Math.max(0, number - numberOf(vector, writer))
  return count
}

/** Returns the least vector that covers both: `vector` itself if that covers `other`. */
export function join(vector: Vector, other: Vector): Vector {
  if (coversAll(vector, other)) return vector
  const joined = copyOf(vector)
  for (const [writer, number] of other) if (number > numberOf(vector, writer)) joined.set(writer, number)
  return joined
}

export const withDot = (vector: Vector, dot: Dot): Vector =>
  covers(vector, dot) ? vector : copyOf(vector).set(dot.writer, dot.number)
export const vectorOf = (dots: readonly Dot[]): Vector => dots.reduce(withDot, EMPTY_VECTOR)

/** Orders by writer, then by number. */
export const compareDots = (one: Dot, other: Dot): number =>
  one.writer === other.writer ? one.number - other.number : one.writer < other.writer ? -1 : 1

/** Insertion sort: a vector has few writers, and a decoded one is already sorted. */
function sorted(vector: Vector): (readonly [string, number])[] {
  const pairs: (readonly [string, number])[] = []
  for (const pair of vector) {
    let at = pairs.length
    for (let before; at > 0 && (before = pairs[at - 1]) && before[0] > pair[0]; at--) pairs[at] = before
    pairs[at] = pair
  }
  return pairs
}

export const dotText = ({ writer, number }: Dot): string => `${writer}:${number}`
/** Equal vectors give equal text: `n1:412,n3:97`. */
export const vectorText = (vector: Vector): string =>
  sorted(vector)
    .map(([writer, number]) => dotText({ writer, number }))
    .join(',')

export const writeDot = (out: ByteWriter, { writer, number }: Dot): ByteWriter => out.text(writer).varint(number)

/** Interned writer names. A map lookup is much faster with the identical string than with an equal one. */
const INTERNED_WRITERS = new Map<string, string>()

function readWriter(reader: ByteReader): string {
  const writer = reader.text()
  const known = INTERNED_WRITERS.get(writer)
  if (known !== undefined) return known
  if (INTERNED_WRITERS.size >= WRITERS_MAX) INTERNED_WRITERS.clear()
  if (WRITER.test(writer)) INTERNED_WRITERS.set(writer, writer)
  else reader.fail()
  return writer
}

export function readDot(reader: ByteReader): Dot {
  const dot = { writer: readWriter(reader), number: reader.varint() }
  if (dot.number === 0) reader.fail()
  return dot
}

/** Equal vectors give equal bytes. */
export function writeVector(out: ByteWriter, vector: Vector): ByteWriter {
  out.varint(vector.size)
  for (const [writer, number] of sorted(vector)) out.text(writer).varint(number)
  return out
}

export function readVector(reader: ByteReader): Vector {
  const count = reader.varint()
  if (count > WRITERS_MAX) reader.fail()
  if (count === 0) return EMPTY_VECTOR
  const vector = new Map<string, number>()
  for (let last = ''; vector.size < count && !reader.failed;) {
    const { writer, number } = readDot(reader)
    if (writer <= last) reader.fail()
    vector.set(writer, number)
    last = writer
  }
  return vector
}
