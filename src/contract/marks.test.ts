import * as v from 'valibot'
import { expect, test } from 'vitest'
import { consoleContract } from './console'
import { fieldsOf, localUnlessPem, marked, unmarkedFieldsOf } from './marks'

const schema = v.object({
  count: v.number(),
  note: v.optional(v.pipe(v.string(), v.trim())),
  tls: marked(v.object({ ca: v.pipe(marked(v.string(), localUnlessPem), v.trim()) }), 'address'),
  logins: v.array(v.union([v.string(), v.object({ password: marked(v.string(), 'secret') })])),
})

test('a field has its own marks, and those above it', () => {
  const fields = fieldsOf(schema, { tls: { ca: '/ca.pem' }, logins: [{ password: 'p' }], count: 1 })
  expect(fields.map(({ path, marks }) => [path.join('.'), ...marks])).toEqual([
    ['tls.ca', 'address', 'local'],
    ['logins.0.password', 'secret'],
    ['count'],
  ])
})

test('finds text without a mark, also beside a marked alternative', () => {
  expect(unmarkedFieldsOf(schema)).toEqual(['note', 'logins.*'])
})

test('every text that a call takes has a mark', () => {
  const unmarked = Object.entries(consoleContract).flatMap(([name, { input }]) =>
    unmarkedFieldsOf(input).map((path) => `${name}: ${path}`),
  )
  expect(unmarked, 'Wrap each in marked() of contract/marks.ts').toEqual([])
})
