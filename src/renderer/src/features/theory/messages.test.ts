import { expect, it } from 'vitest'
import { readLink } from '#managed/theory/link'
import { interpolate } from './messages'

it('fills in the values that are given, and leaves the braces of a link as they are', () => {
  expect(interpolate('about {n} s, {m} left', { n: 1_200 }, 'en')).toBe('about 1,200 s, {m} left')
  const note = readLink('quorate://theory/{constructor}{valueOf}').notes[0]?.en ?? ''
  expect(interpolate(note, {}, 'en')).toContain('“{constructor}{valueOf}”')
})
