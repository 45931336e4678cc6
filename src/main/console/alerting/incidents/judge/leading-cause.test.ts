import { expect, test } from 'vitest'
import { judge } from '.'
import { diagnosed, member, recordOf } from './records.fixture'

function causeOf(kinds: string[], state: 'down' | null) {
  const chain = kinds.flatMap((kind) => diagnosed(kind, { isCause: kind !== 'start-failed' }).diagnosis?.chain ?? [])
  const record = recordOf({ diagnosis: { chain, unread: [], savedLines: 0 } }, { members: [member('pg2', state)] })
  return judge(record).own.cause?.kind
}

test.each([
  [['killed', 'start-failed'], 'start-failed'],
  [['out-of-memory', 'bad-setting'], 'bad-setting'],
  [['killed', 'corrupt', 'start-failed'], 'corrupt'],
  [['killed', 'missing-file', 'start-failed'], 'missing-file'],
  [['disk-full', 'start-failed'], 'disk-full'],
  [['killed'], 'killed'],
])('of %j, what keeps the member down leads: %s', (kinds, leading) => {
  expect(causeOf(kinds, 'down')).toBe(leading)
})

test('once the member runs again, what ended it leads', () => {
  expect(causeOf(['killed', 'start-failed'], null)).toBe('killed')
})
