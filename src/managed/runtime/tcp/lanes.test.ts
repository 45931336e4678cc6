import { expect, test, vi } from 'vitest'
import { ByteReader, ByteWriter } from '#core/base'
import { Lanes, Pieces } from './lanes'

/** A link of 100 KB/s that takes one piece each time it is looked at. */
function slowLink(isLost: (piece: number) => boolean = () => false) {
  vi.useFakeTimers()
  const arrived: (readonly [number, Uint8Array])[] = []
  const pieces = new Pieces((group, frame) => arrived.push([group, frame]))
  let [room, count] = [0, 0]
  const lanes = new Lanes({
    isFull: () => room <= 0,
    bytesPerSecondMax: () => 100_000,
    sendWhole: (bytes) => {
      room--
      arrived.push([bytes[0] ?? 0, bytes.slice(1)])
    },
    sendPiece: (bytes) => {
      room--
      if (!isLost(count++)) pieces.add(new ByteReader(bytes))
    },
  })
  const pass = (looks: number): void => {
    for (let look = 0; look < looks; look++) {
      room = 1
      vi.advanceTimersToNextTimer()
    }
    vi.useRealTimers()
  }
  return { lanes, arrived, pass }
}

const filled = (length: number, first: number): Uint8Array => Uint8Array.from({ length }, (_, at) => first + at)

test('the vote of one group overtakes the page of another, and each group keeps its order', () => {
  const { lanes, arrived, pass } = slowLink()
  lanes.send(200, filled(10_500, 1))
  lanes.send(200, filled(2_000, 2))
  lanes.send(2, Uint8Array.of(7))
  pass(20)
  expect(arrived).toEqual([
    [2, Uint8Array.of(7)],
    [200, filled(10_500, 1)],
    [200, filled(2_000, 2)],
  ])
})

test('the halves of two frames that each lost a piece are not joined', () => {
  const { lanes, arrived, pass } = slowLink((piece) => piece === 1 || piece === 2)
  for (const first of [1, 2, 3]) lanes.send(1, filled(2_000, first))
  pass(10)
  expect(arrived).toEqual([[1, filled(2_000, 3)]])
})

test('a piece that is longer than its frame, or of a frame over the limit, is refused', () => {
  const pieces = new Pieces(() => undefined)
  const piece = (length: number) =>
    new ByteReader(new ByteWriter().varint(1).varint(1).varint(length).varint(0).raw(filled(5, 0)).bytes)
  expect([4, 2 ** 40, 5].map((length) => pieces.add(piece(length)))).toEqual([false, false, true])
})
