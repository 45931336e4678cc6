import { expect, test, vi } from 'vitest'
import { ByteReader, ByteWriter } from '#core/base'
import { Lanes, Reassembler } from './lanes'

/** A link of 100 KB/s that accepts one fragment per poll. */
function slowLink(isLost: (fragment: number) => boolean = () => false) {
  vi.useFakeTimers()
  const arrived: (readonly [number, Uint8Array])[] = []
  const reassembler = new Reassembler((group, frame) => arrived.push([group, frame]))
  let [room, count] = [0, 0]
  const lanes = new Lanes({
    isFull: () => room <= 0,
    bytesPerSecondMax: () => 100_000,
    sendWhole: (bytes) => {
      room--
      arrived.push([bytes[0] ?? 0, bytes.slice(1)])
    },
    sendFragment: (bytes) => {
      room--
      if (!isLost(count++)) reassembler.add(new ByteReader(bytes))
    },
  })
  const pass = (polls: number): void => {
    for (let poll = 0; poll < polls; poll++) {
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

test('two frames that each lost a fragment are not merged', () => {
  const { lanes, arrived, pass } = slowLink((fragment) => fragment === 1 || fragment === 2)
  for (const first of [1, 2, 3]) lanes.send(1, filled(2_000, first))
  pass(10)
  expect(arrived).toEqual([[1, filled(2_000, 3)]])
})

test('a fragment is rejected if it exceeds its frame, or the frame exceeds the limit', () => {
  const reassembler = new Reassembler(() => undefined)
  const fragment = (length: number) =>
    new ByteReader(new ByteWriter().varint(1).varint(1).varint(length).varint(0).raw(filled(5, 0)).bytes)
  expect([4, 2 ** 40, 5].map((length) => reassembler.add(fragment(length)))).toEqual([false, false, true])
})
