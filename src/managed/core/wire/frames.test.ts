import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { framed, FrameReader } from './frames'

test('frames round-trip, however the stream is split', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 40 })), fc.array(fc.nat(30)), (frames, cuts) => {
      const bytes = framed(frames)
      const reader = new FrameReader(40)
      const read: Uint8Array[] = []
      let at = 0
      for (const cut of [...cuts, bytes.length]) {
        expect(reader.push(bytes.subarray(at, at + cut), (frame) => read.push(Uint8Array.from(frame)))).toBe(true)
        at += cut
      }
      expect(read).toEqual(frames)
    }),
  )
})

test('an oversized frame fails the stream permanently, at any chunk size', () => {
  const bytes = framed([new Uint8Array(3), new Uint8Array(9), new Uint8Array(1)])
  for (const size of [1, 2, 3, 5, 100]) {
    const reader = new FrameReader(8)
    const lengths: number[] = []
    let isValid = true
    for (let at = 0; at < bytes.length; at += size)
      isValid = reader.push(bytes.subarray(at, at + size), (frame) => lengths.push(frame.length))
    expect(isValid).toBe(false)
    expect(lengths).toEqual([3])
  }
})
