import { expect, test } from 'vitest'
import { CAUSES } from '../../engines/drivers/etcd/causes'
import { cause, observed, type Finding, type Member } from './finding'
import { withoutEndedStops } from './ended-stops'

const DOWN = { upAtMs: 0, downAtMs: 1_000, refusedAtMs: 1_000, untilMs: 10_000, isOver: false }
const LONG_DOWN = { ...DOWN, untilMs: 60_000 }
const line = (kind: string, atMs: number) => ({ kind, atMs, message: kind, detail: '', program: 'etcd', fields: {} })
const STOP = line('stopped', 1_000)
const START = line('starting', 2_000)

/** By default, a follower that was stopped, runs again, and does not respond yet. */
function chainOf(change: object, ...later: Finding['key'][]): string[] {
  const restarted = {
    name: 'n1',
    table: CAUSES,
    logSpan: null,
    downtime: DOWN,
    lines: [STOP, START],
    hostStates: [{ process: 'running' }],
  }
  const member = { ...restarted, ...change } as unknown as Member
  const found = (key: Finding['key'], atMs: number): Finding => cause(key, member, atMs, observed('runs', member, atMs))
  return withoutEndedStops([found('stopped', 1_000), ...later.map((key) => found(key, 5_000))]).map(
    ({ key, isCause, isPresent }) => (isCause ? `${key}${isPresent === false ? ' (over)' : ''}` : `(${key})`),
  )
}

test('what is wrong after the member’s return leads', () => {
  expect(chainOf({}, 'join-rejected')).toEqual(['join-rejected', '(stopped)'])
  expect(chainOf({ downtime: { ...DOWN, isOver: true } }, 'quota')).toEqual(['quota', '(stopped)'])
})

test('a leader’s stop stays a cause, of the failover', () => {
  expect(chainOf({ wasLeader: true }, 'join-rejected')).toEqual(['join-rejected', 'stopped (over)'])
  const returned = { wasLeader: true, downtime: { ...DOWN, isOver: true } }
  expect(chainOf(returned, 'login-refused')).toEqual(['stopped', 'login-refused'])
})

test('a stop explains a short silence of the new process, but not a long one', () => {
  expect(chainOf({})).toEqual(['stopped'])
  expect(chainOf({ downtime: LONG_DOWN })).toEqual(['(stopped)', '(still-running)'])
})

test('afterwards, a stop explains a slow start, but not one that failures held up', () => {
  const [downtime, ready] = [{ ...LONG_DOWN, isOver: true }, line('ready', 60_000)]
  expect(chainOf({ downtime, lines: [STOP, START, ready] })).toEqual(['stopped'])
  expect(chainOf({ downtime, lines: [STOP, START, line('join-failed', 9_000), ready] })).toEqual(['(stopped)'])
})

test.each([
  ['is still shutting down', { lines: [STOP] }],
  ['has no process', { hostStates: [{ process: 'absent' }] }],
  ['was stopped again', { lines: [STOP, START, { ...STOP, atMs: 3_000 }] }],
])('the stop of a member that %s leads', (_what, change) => {
  expect(chainOf({ downtime: LONG_DOWN, ...change }, 'join-rejected')).toEqual(['stopped', 'join-rejected'])
})
