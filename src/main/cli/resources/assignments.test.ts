import { expect, it } from 'vitest'
import { specFrom } from './assignments'

const text = { type: 'string' }
const SCHEMA = {
  properties: {
    name: text,
    count: { type: 'number' },
    tags: { type: 'array', items: text },
    members: { type: 'object', additionalProperties: { properties: { zone: text } } },
    password: { ...text, 'x-marks': ['secret'] },
  },
}

it.each([
  ['name=007', { name: '007' }],
  ['name=[::1]:80,a=b', { name: '[::1]:80,a=b' }],
  ['count=7', { count: 7 }],
  ['count=#7', { count: '#7' }],
  ['tags=1, b', { tags: ['1', 'b'] }],
  ['tags=["a,b"]', { tags: ['a,b'] }],
  ['members.db\\.example.zone=1', { members: { 'db.example': { zone: '1' } } }],
  ['password=', { password: null }],
])('%s', async (word, value) => expect(await specFrom([word], {}, SCHEMA)).toMatchObject({ value: { spec: value } }))

it.each(['password=hunter2', 'hunter2'])('refuses %s without repeating it', async (word) => {
  const result = await specFrom([word], {}, SCHEMA)
  expect(result).toMatchObject({ error: { code: 'usage' } })
  expect(JSON.stringify(result)).not.toContain('hunter2')
})
