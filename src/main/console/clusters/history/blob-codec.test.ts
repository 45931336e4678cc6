import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { addChecksum, verifyChecksum } from './blob-codec'

test('the stored checksum is CRC-32, with its least significant byte first', () => {
  expect(addChecksum(Buffer.from('123456789')).readUInt32LE(0)).toBe(0xcbf43926)
})

test('what was sealed comes back, and any flipped bit is found', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 1 }), fc.nat(), fc.integer({ min: 0, max: 7 }), (bytes, place, bit) => {
      const sealed = addChecksum(bytes)
      expect(new Uint8Array(verifyChecksum(sealed) ?? [])).toEqual(bytes)
      const at = place % sealed.length
      sealed[at] = (sealed[at] ?? 0) ^ (1 << bit)
      expect(verifyChecksum(sealed)).toBeNull()
    }),
  )
  expect([verifyChecksum(null), verifyChecksum('text'), verifyChecksum(new Uint8Array(3))]).toEqual([null, null, null])
})
