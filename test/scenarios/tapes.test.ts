/** The parts of a replay whose mistakes a transcript would not show. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { ReadOnlyError } from '#console/engines/connection/read-only'
import { openRedisConnection } from '#console/engines/drivers/redis/connection'
import { setInterceptor } from '#console/platform/seam'
import { grade } from '../tapes/grade'
import { printLog } from '../tapes/logs'

const CUES = { start: -10_000, fault: 0, injected: 0, attach: 18_000, heal: 40_000, reopen: 48_000, end: 60_000 }
const KILL = { causes: ['killed'], steps: ['start'], isCrash: true }
const RIGHT = {
  severity: 'critical',
  cause: { kind: 'killed' },
  nextStep: { code: 'start' },
  writes: { state: 'stopped' },
}

test.for([
  ['right', 'the injected cause', {}],
  ['unknown', 'no cause', { change: { cause: null } }],
  ['unknown', 'a mere observation', { change: { cause: { kind: 'gone' } } }],
  ['misleading', 'another step', { change: { nextStep: { code: 'free-disk' } } }],
  ['misleading', 'a rebuild on a guess', { change: { cause: null, nextStep: { code: 'rebuild-by-hand' } } }],
  ['misleading', 'a warning for an outage', { change: { severity: 'warning' } }],
  ['misleading', 'too short a downtime', { change: { writes: { state: 'resumed', downtime: { atMostMs: 9_000 } } } }],
  ['misleading', 'an unreported loss', { change: { lostWrites: { verdict: 'none-known' } } }],
  ['misleading', 'a second incident', { count: 2 }],
  ['wrong', 'another cause', { change: { cause: { kind: 'disk-full' } } }],
  ['wrong', 'accepted writes during an outage', { writes: 'accepted' }],
  ['wrong', 'a crash that a closed console misses', { mode: 'closed', count: 0 }],
  ['wrong', 'a page on a harmless day', { truth: { isHarmless: true }, writes: 'accepted' }],
  ['wrong', 'a loss that raises no alert', { truth: { ...KILL, losesData: true } }],
  [
    'wrong',
    'a loss that never was',
    { truth: { ...KILL, losesData: false }, change: { lostWrites: { verdict: 'lost' } } },
  ],
] as const)('%s is the grade of %s', ([expected, , row]) => {
  const { change, count, writes, mode, truth } = {
    change: {},
    count: 1,
    writes: 'refused',
    mode: 'watched',
    truth: KILL,
    ...row,
  }
  const incidents = Array(count).fill({ untilMs: null, judgement: { ...RIGHT, ...change } })
  const verdict = { atMs: CUES.heal, summary: { writes }, incidents, alerts: [], evidence: [] }
  const facts = { cues: CUES, writer: { acknowledgedMs: [-100], lost: 1 }, truth, mode }
  expect(grade({ verdict, snapshots: [verdict] } as never, facts as never)[0]).toBe(expected)
})

test('a replayed log has no line from the future', () => {
  const lines = [
    [1_100, 1_000, 'ready'],
    [2_100, 2_000, 'stopping'],
    [3_100, null, 'bad flag'],
  ] as const
  const selection = { sinceMs: 1_500, untilMs: null, words: [], bytesMax: 1_000 }
  expect(printLog(lines, selection, 1_999)).toBe('')
  expect(printLog(lines, selection, 3_000)).toBe('2000 stopping')
  expect(printLog(lines, selection, 4_000)).toBe('2000 stopping\n bad flag\n@modified 3')
})

test('a substituted client is still read-only', async () => {
  const call = vi.fn()
  setInterceptor(() => ({ call }) as never)
  onTestFinished(() => setInterceptor(null))
  const transport = new MemberConnection('member.invalid:6379', { tls: null, auth: null, tunnel: null })
  const connection = await openRedisConnection(transport, vi.fn())
  await connection.call('info')
  await expect(connection.call('flushall')).rejects.toThrow(ReadOnlyError)
  expect(call.mock.calls).toEqual([['info']])
})
