/**
 * The Byzantine `foresee` behaviour. A replica serves a read once a random marker of its own has been ordered. This
 * attack predicts the next marker and gets it ordered early. A lagging replica then reaches the marker before later
 * writes, and serves a stale read. It works only if one marker reveals the state of the random generator.
 */
import { ByteReader, continuedRandom } from '#core/base'
import type { Frame } from '../machine'
import { encodeBatch, makeItem } from './batch'
import { decodeFrame } from './codec'
import { isSame } from './group'
import { itemsIn } from './byzantine-replay'
import { signBody, type ByzantineTools } from './byzantine-tools'
import { markerOf } from './requests'

type Words = readonly [number, number, number, number]

/** Markers predicted per replica, in case it generates some unobserved. */
const PREDICTIONS = 3

export class MarkerPredictor {
  /** The predicted markers, by replica. */
  readonly #predictions = new Map<number, readonly Uint8Array[]>()

  /** Extracts markers from requests and pre-prepares, and predicts their successors. */
  observe(tools: ByzantineTools, frame: Uint8Array): void {
    const decoded = decodeFrame(frame)
    for (const { kind, data } of itemsIn(tools, decoded)) {
      const reader = new ByteReader(data)
      const replica = reader.byte()
      const words: Words = [reader.varint(), reader.varint(), reader.varint(), reader.varint()]
      // A marker relayed by another replica may be one of our own predictions.
      const isGuess =
        decoded?.sender !== replica && this.#predictions.get(replica)?.some((marker) => isSame(marker, data)) === true
      if (kind !== 'marker' || !reader.finished || replica === tools.group.me || isGuess) continue
      const random = continuedRandom(recoverState(words))
      // Skip the marker that was just observed.
      markerOf(replica, random)
      this.#predictions.set(
        replica,
        Array.from({ length: PREDICTIONS }, () => markerOf(replica, random)),
      )
    }
  }

  /** Returns a request with the predicted markers, to send along with a status message. */
  inject(tools: ByzantineTools, frame: Frame): Frame[] {
    const message = decodeFrame(frame.bytes)?.message
    const { group } = tools
    if (message?.kind !== 'status' || this.#predictions.size === 0) return []
    const primary = group.primaryOf(message.view)
    // As primary, send them to the backups, which forward them to the wrapped correct machine. No replica is sent its
    // own markers.
    if (primary !== group.me && frame.to !== group.idOf(primary)) return []
    const markers = [...this.#predictions].flatMap(([replica, next]) => (group.idOf(replica) === frame.to ? [] : next))
    if (markers.length === 0) return []
    const items = encodeBatch(markers.map((marker) => makeItem(group, 'marker', marker)))
    return [{ to: frame.to, kind: 'request', bytes: signBody(tools, { kind: 'request', items }) }]
  }
}

const rotated = (word: number, by: number): number => ((word << by) | (word >>> (32 - by))) >>> 0
/** Multiplicative inverses modulo 2^32. */
const [INVERSE_5, INVERSE_9] = [0xcccccccd, 0x38e38e39]

/**
 * Recovers the state of xoshiro128** from four outputs. Each reveals the state's second word, and the transitions
 * between them are linear.
 */
function recoverState(words: Words): [number, number, number, number] {
  const [b0, b1, b2, b3] = words.map(
    (word) => Math.imul(rotated(Math.imul(word, INVERSE_9) >>> 0, 25), INVERSE_5) >>> 0,
  ) as [number, number, number, number]
  const first = b0 ^ b1
  const d = rotated((b3 ^ b2 ^ first ^ (b0 << 9) ^ (b1 << 9) ^ b1) >>> 0, 21) ^ b0
  const c = b2 ^ b1 ^ (b0 << 9) ^ b0 ^ d
  return [(first ^ c) >>> 0, b0, c >>> 0, d >>> 0]
}
