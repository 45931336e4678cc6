import { createHmac } from 'node:crypto'
import { expect, it } from 'vitest'
import { hashedNameMatcher, hashName, parseHashedName, type HashedName } from './hashed-names'

it('names of every length hash as node:crypto hashes them', () => {
  const salt = Buffer.from('0123456789abcdefghij')
  for (let length = 0; length <= 256; length += 1) {
    const name = 'ü'.repeat(length % 7) + 'x'.repeat(length)
    const text = `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update(name).digest('base64')}`
    expect(hashName(name, salt)).toBe(text)
    expect(hashedNameMatcher(name)(parseHashedName(text) as HashedName), `${length} characters`).toBe(true)
    expect(hashedNameMatcher(`${name}.`)(parseHashedName(text) as HashedName)).toBe(false)
  }
})

it('each name has a salt of its own', () => expect(hashName('db1')).not.toBe(hashName('db1')))
