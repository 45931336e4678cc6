import { expect, it } from 'vitest'
import { makeServerKeys } from './generated.fixture'
import { keyType } from './keys'

it('a key names its type; what a server sends in place of a key has none', () => {
  const keys = makeServerKeys().map(({ key }) => key)
  expect(keys.map(keyType)).toEqual(['ssh-ed25519', 'ssh-ed25519', 'ecdsa-sha2-nistp256', 'ssh-rsa'])
  for (const key of keys) {
    for (let length = 0; length < key.length; length += 1)
      expect(keyType(key.subarray(0, length)), `${length} bytes`).toBe(null)
    expect(keyType(Buffer.concat([key, Buffer.from('x')]))).toBe(null)
  }
  expect(keyType(Buffer.alloc(1000, 0xff))).toBe(null)
})
