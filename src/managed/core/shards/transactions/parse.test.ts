import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { readJson, type Json } from './json'
import { parseTransaction } from './parse'

const writing = (...writes: unknown[]): string =>
  `{"write": [\n${writes.map((each) => JSON.stringify(each)).join(',\n')}]}`

it('reads a transfer', () => {
  const text = `{"expect": {"ann": "100", "receipt": null}, "read": ["ben"],
    "write": [{"kind": "put", "key": "ann", "value": "90"}, {"kind": "add", "counter": "ann", "value": -1}, {"kind": "delete", "key": "x"}]}`
  expect(parseTransaction(text)).toEqual({
    ok: true,
    value: {
      expect: [
        { key: 'ann', value: utf8Encode('100') },
        { key: 'receipt', value: null },
      ],
      read: ['ben'],
      write: [
        { kind: 'put', key: 'ann', value: utf8Encode('90') },
        { kind: 'add', key: 'ann', delta: -1 },
        { kind: 'delete', key: 'x' },
      ],
    },
  })
})

it.each([
  ['Line 1: expected a value, but the text ends.', ''],
  ['Line 3: expected "," or "}", but found "\\"".', '{\n"read": ["a"]\n"write": []}'],
  ['Line 2: expected a value, but found "]".', '{"read":\n["a",]}'],
  ['Line 1: expected the closing quote, but found "\\n".', '{"read": ["a\n]}'],
  ['Line 1: expected at most 16 levels of nesting, but found "[".', '['.repeat(100_000)],
  ['Line 1: expected each name once, but found "a" again.', '{"expect": {"a": "1", "a": "2"}}'],
  ['Line 1: expected one of "expect", "read", "write", but found "expcet".', '{"expcet": {"a": "1"}}'],
  ['Line 1: expected null or a value in double quotes, but found 100.', '{"expect": {"a": 100}}'],
  ['Line 1: expected a key of 1 to 1,024 bytes, but found "".', '{"read": [""]}'],
  ['Line 1: the transaction is empty; expected a key in "expect", "read" or "write".', '{}'],
  ['Line 2: expected "value" in this object.', writing({ kind: 'put', key: 'a' })],
  ['Line 2: expected a whole number below 2^53, but found 1.5.', writing({ kind: 'add', counter: 'a', value: 1.5 })],
  [
    'Line 3: "a" is written twice; expected one write of each key.',
    writing({ kind: 'delete', key: 'a' }, { kind: 'append', key: 'a', value: '' }),
  ],
  [
    'Line 2: a transaction cannot change a queue; expected "put", "append", "delete" or "add".',
    writing({ kind: 'enqueue', queue: 'q', value: '' }),
  ],
  [
    'Line 2: a transaction cannot change a lock; expected "put", "append", "delete" or "add".',
    writing({ kind: 'acquire', key: 'l' }),
  ],
  [
    'Line 1: the transaction has 1001 keys; expected at most 1,000.',
    JSON.stringify({ read: Array.from({ length: 1_001 }, (_, at) => String(at)) }),
  ],
  [
    'Line 1: the transaction is too large; expected less than 256 KiB.',
    writing({ kind: 'put', key: 'a', value: 'x'.repeat(256 * 1024) }),
  ],
])('%s', (message, text) => {
  expect(parseTransaction(text)).toEqual({
    ok: false,
    error: {
      code: 'invalid-input',
      message,
      hint: expect.any(String) as string,
      form: { line: Number.parseInt(message.slice('Line '.length)) },
    },
  })
})

it('reads JSON as JSON.parse does', async () => {
  const plain = (json: Json): unknown => {
    if (json.kind === 'object') return Object.fromEntries([...json.fields].map(([name, each]) => [name, plain(each)]))
    return json.kind === 'list' ? json.items.map(plain) : json.value
  }
  await fc.assert(
    fc.property(fc.json({ maxDepth: 4, stringUnit: 'binary' }), (text) => {
      expect(readJson(text, (json) => JSON.stringify(plain(json)))).toEqual({
        ok: true,
        value: JSON.stringify(JSON.parse(text)),
      })
    }),
  )
})
