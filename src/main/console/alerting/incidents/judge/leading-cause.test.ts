import { expect, test } from 'vitest'
import { judge } from '.'
import { diagnosed, failedOver, headOf, member, recordOf, SINCE_MS, STOPPED } from './records.fixture'

function causeOf(kinds: string[], state: 'down' | null) {
  const chain = kinds.flatMap((kind) => diagnosed(kind, { isCause: kind !== 'start-failed' }).diagnosis?.chain ?? [])
  const record = recordOf({ diagnosis: { chain, unread: [], savedLines: 0 } }, { members: [member('pg2', state)] })
  return judge(record).cause?.kind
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

test.each([
  ['a member is down', 'join-rejected', { members: [member('pg2', 'down')] }, 'join-rejected'],
  ['a member is down for no known reason', 'still-running', { members: [member('pg2', 'down')] }, 'still-running'],
  ['writes have stopped', 'quota', { members: [member('pg2', null)], ...STOPPED }, 'quota'],
  ['only the failover is left', 'diverged', { members: [member('pg2', null)] }, 'stopped'],
])('after a leader’s stop that is over, if %s', (_what, kind, facts, leading) => {
  const chain = [diagnosed('stopped', { isPresent: false }), diagnosed(kind, { isCause: kind !== 'still-running' })]
  const diagnosis = { chain: chain.flatMap((each) => each.diagnosis?.chain ?? []), unread: [], savedLines: 0 }
  expect(judge(recordOf({ ...failedOver(), diagnosis }, facts)).cause?.kind).toBe(leading)
})

test.each([
  ['disk-full', 'refused', SINCE_MS + 60_000, 'title.no-space'],
  ['store-lost', 'stepped-down', SINCE_MS + 60_000, 'title.store-lost'],
  ['disk-full', 'refused', null, 'title.down'],
  ['killed', 'refused', SINCE_MS + 60_000, 'title.went-down'],
])('the title after %s, for a member that %s until %s', (kind, cause, untilMs, key) => {
  expect(judge(recordOf({ ...diagnosed(kind), head: headOf(cause), untilMs })).title.key).toBe(key)
})
