/**
 * A liar that works out which mark a replica will put into the order for its next read, and has it ordered at once. A
 * replica that is behind then meets its own mark before it has executed what was written since, and answers the read
 * from the past. Possible only where marks come from a generator whose state one of them gives away.
 */
import { ByteReader, continuedRandom } from '#core/base'
import type { Frame } from '../machine'
import { encodeBatch, makeItem } from './batch'
import { decodeFrame } from './codec'
import { isSame } from './group'
import { itemsIn } from './liar-commands'
import { signBody, type LiarTools } from './liar-tools'
import { markerOf } from './requests'

type Words = readonly [number, number, number, number]

/** So many marks are ordered beforehand: a replica that makes some unheard is still met. */
const FORESEEN = 3

export class Foresight {
  /** By replica: the marks that it will make next. */
  readonly #next = new Map<number, readonly Uint8Array[]>()

  /** Marks travel in requests of whoever reads, and in the batches of the primary. */
  hear(tools: LiarTools, frame: Uint8Array): void {
    const found = decodeFrame(frame)
    for (const { kind, data } of itemsIn(tools, found)) {
      const reader = new ByteReader(data)
      const replica = reader.byte()
      const words: Words = [reader.varint(), reader.varint(), reader.varint(), reader.varint()]
      // What others say may be this liar's own guess.
      const isGuess = found?.sender !== replica && this.#next.get(replica)?.some((mark) => isSame(mark, data)) === true
      if (kind !== 'marker' || !reader.finished || replica === tools.group.me || isGuess) continue
      const random = continuedRandom(stateBehind(words))
      markerOf(replica, random)
      this.#next.set(
        replica,
        Array.from({ length: FORESEEN }, () => markerOf(replica, random)),
      )
    }
  }

  /** Beside each status. */
  ordered(tools: LiarTools, frame: Frame): Frame[] {
    const message = decodeFrame(frame.bytes)?.message
    const { group } = tools
    if (message?.kind !== 'status' || this.#next.size === 0) return []
    const primary = group.primaryOf(message.view)
    // A primary is asked by way of the others, so that its own correct machine orders them; nobody is told its own.
    if (primary !== group.me && frame.to !== group.idOf(primary)) return []
    const marks = [...this.#next].flatMap(([replica, next]) => (group.idOf(replica) === frame.to ? [] : next))
    if (marks.length === 0) return []
    const items = encodeBatch(marks.map((marker) => makeItem(group, 'marker', marker)))
    return [{ to: frame.to, kind: 'request', bytes: signBody(tools, { kind: 'request', items }) }]
  }
}

const rotated = (word: number, by: number): number => ((word << by) | (word >>> (32 - by))) >>> 0
/** Of 5 and 9, modulo 2^32. */
const [INVERSE_5, INVERSE_9] = [0xcccccccd, 0x38e38e39]

/**
 * The state of xoshiro128** that gives these four words: each shows the second word of the state as it was then, and
 * the steps between are linear.
 */
function stateBehind(words: Words): [number, number, number, number] {
  const [b0, b1, b2, b3] = words.map(
    (word) => Math.imul(rotated(Math.imul(word, INVERSE_9) >>> 0, 25), INVERSE_5) >>> 0,
  ) as [number, number, number, number]
  const first = b0 ^ b1
  const d = rotated((b3 ^ b2 ^ first ^ (b0 << 9) ^ (b1 << 9) ^ b1) >>> 0, 21) ^ b0
  const c = b2 ^ b1 ^ (b0 << 9) ^ b0 ^ d
  return [(first ^ c) >>> 0, b0, c >>> 0, d >>> 0]
}
