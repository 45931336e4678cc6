import { expect, it } from 'vitest'
import { redactStatement } from '#core/base'
import type { RawSession } from '../../engines/sessions/driver'
import { summarize } from './summary'

const session = (id: string | number, ...blockedBy: (string | number)[]): RawSession => ({
  id: String(id),
  identity: '',
  kind: 'client',
  state: blockedBy.length > 0 ? 'waiting' : 'idle',
  blockedBy: blockedBy.map(String),
})
const summaryOf = (sessions: RawSession[]) =>
  summarize({ sessions, connectionsMax: null, source: '' }, { redact: redactStatement }, 0)

it.each([
  ['a chain', [session('c', 'b'), session('b', 'a'), session('a'), session('idle')], 'a2 >b1 >>c0'],
  ['two holders', [session('a'), session('b'), session('c', 'a', 'b')], 'a1 >c0 b1'],
  ['a deadlock', [session('c', 'b'), session('a', 'b'), session('b', 'a')], 'b2 >a2 >c0'],
  ['blockers that are gone, or the waiter itself', [session('a', 'a', 'gone')], 'a0'],
])('draws %s', (_, sessions, tree) =>
  expect(
    summaryOf(sessions)
      .blocking.map(({ depth, id, blocks }) => `${'>'.repeat(depth)}${id}${blocks}`)
      .join(' '),
  ).toBe(tree),
)

it.each([
  ['one holder', () => 0],
  ['each other', (i: number) => i],
])('bounds 5,000 sessions behind %s, and counts them all', (_, blockerOf) => {
  const summary = summaryOf([...Array.from({ length: 5_000 }, (_, i) => session(i + 1, blockerOf(i))), session(0)])
  expect(summary.blocking[0]).toMatchObject({ id: '0', blocks: 5_000 })
  expect(summary.blocking.length + summary.omitted.blocking).toBe(5_001)
  expect(JSON.stringify(summary).length).toBeLessThan(300_000)
})

it('shows no literal of a truncated statement, no password, and no control character', () => {
  const statement = `select a -- it's\nfrom t where b = '${'secret'.repeat(1_000_000)}'`
  const { sessions, clients } = summaryOf([{ ...session(1), statement, application: '\u001b[2Jjob password=secret' }])
  expect(sessions[0]?.statement).toBe('select a /* ? */ from t where b = ?')
  expect(clients[0]?.application).toBe('[2Jjob password=?')
})
