import zlib from 'node:zlib'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { crc32 } from '#core/base'
import { addChecksum, verifyChecksum } from './blob-codec'

test('both ways of counting the checksum agree', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      expect(crc32(bytes)).toBe(zlib.crc32(bytes))
      expect(crc32(bytes, 7)).toBe(zlib.crc32(bytes, 7))
    }),
  )
  expect(crc32(Buffer.from('123456789'))).toBe(0xcbf43926)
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
