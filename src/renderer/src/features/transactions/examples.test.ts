import { expect, test } from 'vitest'
import { parseSaga, parseTransaction } from '#managed/core/shards'
import { EXAMPLES } from './examples'

test.each(Object.entries(EXAMPLES))('the example %s is read as it stands', (_name, { kind, text }) => {
  expect(kind === 'saga' ? parseSaga(text) : parseTransaction(text)).toMatchObject({ ok: true })
})

test.each([parseSaga, parseTransaction])('the editor finds the line of a syntax error', (parse) => {
  const parsed = parse('{\n\n  oops\n}')
  expect(!parsed.ok && parsed.error.form.line).toBe(3)
})
