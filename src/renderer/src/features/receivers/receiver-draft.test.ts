import { expect, it } from 'vitest'
import { badMailFields, emptyDraft } from './receiver-draft'

it.each([
  ['', '', ['from', 'to']],
  ['ops@example.com', 'kim@example.com, nobody', ['to']],
  ['ops', 'kim@example.com', ['from']],
  [' ops@example.com ', 'kim@example.com，lee@example.com;', []],
])('mail from “%s” to “%s” has the bad fields %j', (from, to, bad) => {
  expect(badMailFields({ ...emptyDraft(), from, to })).toEqual(bad)
})
