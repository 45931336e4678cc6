import { expect, test } from 'vitest'
import { planDeclarations, type Declaration } from './declared'

/** Each is `NAME HOST [FORMER-NAME]`. */
const plan = (before: readonly Declaration[], lines: readonly string[]): Declaration[] =>
  planDeclarations(
    'quorate.yaml',
    lines.map((line) => {
      const [name = '', host = '', formerName] = line.split(' ')
      const target = { engine: 'redis', endpoints: [`${host}:6379`], tls: null, auth: null }
      return { name, formerName, target, critical: false, group: null, certificates: [] }
    }),
    { known: () => ({ stored: [], declared: before.map(({ info, record }) => ({ ...info, record })) }), declare() {} },
    0,
  )

test.each([
  ['c one, b three', 'a b'],
  ['b one, a two', 'a b'],
  ['a three, c one', 'new a'],
  ['c one, a one', 'new a'],
  ['c three a, d four', 'a new'],
])('after "a one, b two", the clusters "%s" continue: %s', (lines, continued) => {
  const before = plan([], ['a one', 'b two'])
  const after = plan(before, lines.split(', '))
  const names = after.map(({ info }) => before.find((each) => each.info.id === info.id)?.info.name ?? 'new')
  expect(names.join(' ')).toBe(continued)
  expect(plan(after, lines.split(', ')).map(({ info }) => info.id)).toEqual(after.map(({ info }) => info.id))
})
