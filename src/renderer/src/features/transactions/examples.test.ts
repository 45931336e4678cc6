import { expect, test } from 'vitest'
import { parseSaga, parseTransaction } from '../../../../core/shards'
import { EXAMPLES } from './examples'

test.each(Object.entries(EXAMPLES))('the example %s is read as it stands', (_name, { kind, text }) => {
  expect(kind === 'saga' ? parseSaga(text) : parseTransaction(text)).toMatchObject({ ok: true })
})
