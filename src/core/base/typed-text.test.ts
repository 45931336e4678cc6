import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { splitAddresses } from './addresses'
import { confirmsName, filterByName, isSameName } from './names'
import { escapeControls, oneLine } from './printable'

test('controls are shown as escapes, and ordinary text stays', () => {
  expect(escapeControls('a\u001b[2J\r\u009b\u202e\u2066')).toBe(String.raw`a\u001b[2J\u000d\u009b\u202e\u2066`)
  expect(escapeControls('👩‍💻 שלום 你好\t\r\n')).toBe('👩‍💻 שלום 你好\t\r\n')
  expect(oneLine('a\r\nb\tc\n')).toBe('a b c ')
})

test('escaped JSON keeps its values', async () => {
  const unit = fc.constantFrom(...'a\\"\n\r\u001b\u007f\u009b\u202e\u2028🙂')
  await fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      expect(JSON.parse(escapeControls(JSON.stringify({ [text]: text }, null, 2)))).toEqual({ [text]: text })
    }),
  )
})

test.each([
  ['Shop', ' shop\n'],
  ['Café', 'CAFE\u0301'],
  ['Straße', 'STRASSE'],
  ['Local cluster', 'local\u00a0 cluster'],
  ['a\u202eb', String.raw`a\u202eb`],
])('%j and %j are the same name', (one, other) => expect(isSameName(one, other)).toBe(true))

test('an exact name wins, and accents count', () => {
  const find = (typed: string) => filterByName(['db', 'DB', 'é'], typed, (each) => [each])
  expect(['DB', 'Db', 'e'].map(find)).toEqual([['DB'], ['db', 'DB'], []])
})

test('a list of addresses is split at every separator', () =>
  expect(splitAddresses(' a:1/, [::1]:2;\r\nhttp://c/ d，e,')).toEqual(['a:1', '[::1]:2', 'http://c', 'd', 'e']))

test('a confirmation may differ from the name in Unicode composition only', () => {
  expect(confirmsName('Cafe\u0301', 'Caf\u00e9')).toBe(true)
  for (const typed of ['caf\u00e9', 'Caf\u00e9 ', 'Cafe', '']) expect(confirmsName(typed, 'Caf\u00e9')).toBe(false)
})
