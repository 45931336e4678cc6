import * as v from 'valibot'
import { expect, test } from 'vitest'
import { SETTINGS_DEFAULTS, settingsSchema } from '#contract/system'
import { parseStored } from './stored-content'

const entry = v.object({
  id: v.string(),
  members: v.array(v.string()),
  target: v.object({ url: v.string() }),
  pending: v.fallback(v.array(v.object({ id: v.string() })), []),
})
const list = v.array(entry)
const valid = (id: string, url = 'old'): v.InferOutput<typeof entry> => ({
  id,
  members: [],
  target: { url },
  pending: [],
})

test('invalid entries are hidden, reported, and stored again with every change', () => {
  const invalid = [{ ...valid('b'), members: ['n1', 2] }, null, 'text']
  const content = parseStored(list, [valid('a'), ...invalid], [])
  expect(content).toMatchObject({ value: [valid('a')], invalid: ['[1]', '[2]', '[3]'] })
  expect(content?.withRetained([valid('c'), valid('a')])).toEqual([valid('c'), valid('a'), ...invalid])
  expect(content?.withRetained([])).toEqual(invalid)
})

test('unknown fields stay with their entry, also when it changes or moves', () => {
  const stored = { ...valid('a'), note: 1, target: { url: 'old', proxy: 'p' } }
  const content = parseStored(list, [7, stored, valid('b')], [])
  expect(content?.withRetained([valid('b'), valid('a', 'new')])).toEqual([
    valid('b'),
    { ...stored, target: { url: 'new', proxy: 'p' } },
    7,
  ])
})

test('an invalid item of a nested list with a fallback leaves its entry and the other items in effect', () => {
  const content = parseStored(list, [{ ...valid('a'), pending: [{ id: 1 }, { id: 'x' }] }], [])
  expect(content).toMatchObject({ value: [{ pending: [{ id: 'x' }] }], invalid: ['[0].pending[0]'] })
  expect(content?.withRetained([valid('a')])).toEqual([{ ...valid('a'), pending: [{ id: 1 }] }])
})

test('an invalid setting has its default, and is stored until the user changes that setting', () => {
  const stored = { ...SETTINGS_DEFAULTS, theme: 'sepia', retentionDays: 77, zones: { a: 'z1', b: 5 }, future: true }
  const content = parseStored(settingsSchema, stored, SETTINGS_DEFAULTS)
  const value = { ...SETTINGS_DEFAULTS, retentionDays: 77, zones: { a: 'z1' } }
  expect([content?.value, content?.invalid]).toEqual([value, ['.theme', '.zones.b']])
  expect(content?.withRetained({ ...value, zones: {} })).toEqual({ ...stored, zones: { b: 5 } })
  expect(content?.withRetained({ ...value, theme: 'dark' })).toEqual({ ...stored, theme: 'dark' })
})

test('content of another shape is not parsed', () => {
  expect(parseStored(list, { id: 'a' }, [])).toBeNull()
  expect(parseStored(v.object({ list }), { list: 'text' }, { list: [] })).toBeNull()
})
