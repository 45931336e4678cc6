import { expect, it } from 'vitest'
import { utf8Encode } from '../base'
import { murmur3, parseSlots, rangesOf, slotOf, slotsIn } from './slots'

it('hashes as MurmurHash3 does', () => {
  expect(['', 'hello', 'The quick brown fox jumps over the lazy dog'].map((text) => murmur3(utf8Encode(text)))).toEqual(
    [0, 0x248bfa47, 0x2e4ff723],
  )
  expect(['hello', 'hello, world', 'user1'].map(slotOf)).toEqual([583, 895, 61])
})

it('a key is hashed as its UTF-8, however long it is and whatever was hashed before', () => {
  const keys = ['x'.repeat(256), 'x'.repeat(257), 'x', '', 'café', '用户/17', '\u0100', '\ud800']
  expect(keys.map(slotOf)).toEqual(keys.map((key) => murmur3(utf8Encode(key)) % 1024))
})

it('keys with one tag share a slot, and an empty tag does not count', () => {
  expect(['{user1}.x', 'a{user1}{b}'].map(slotOf)).toEqual([61, 61])
  expect(slotOf('{}{user1}')).toBe(murmur3(utf8Encode('{}{user1}')) % 1024)
})

it('writes slots as ranges, and reads them in any order', () => {
  expect(rangesOf(slotsIn('300, 2-41,0-3,1023'))).toBe('0-41,300,1023')
  expect(rangesOf(slotsIn(''))).toBe('')
})

it.each(['1024', '5-4', '-1', '1,,2', 'a', '1-2-3'])('refuses %s and names the valid range', (text) => {
  expect(parseSlots(text)).toMatchObject({
    ok: false,
    error: { code: 'bad-slots', hint: expect.stringContaining('0 to 1023') as string },
  })
})
