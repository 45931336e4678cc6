import * as v from 'valibot'
import { expect, test } from 'vitest'
import { english } from '#core/base'
import { recorded } from './recorded.fixture'
import { serverStatusSchema, statusSchema } from './responses'
import { WriteSampler, type WriteFacts } from './writes'

const STATUS = v.parse(statusSchema, recorded().replSetGetStatus)
const START_SECONDS = 1_800_000_000
/** Positions are in seconds since the start. `entry` numbers the last write within its second. */
const IDLE = {
  applied: 0,
  committed: 0,
  entry: 1,
  documents: 0,
  finished: 0,
  awaited: 0,
  wtimeouts: 0,
  queued: 0,
  tickets: 4,
  globalMicros: 0,
  tableMicros: 0,
  isLagged: false,
  w: 'majority' as string | number,
}
type Script = (second: number) => Partial<typeof IDLE>

/** Returns the facts of a sample every 2 s, for 20 s. */
function play(script: Script): WriteFacts[] {
  const sampler = new WriteSampler()
  return Array.from({ length: 11 }, (_, index) => {
    const now = { ...IDLE, ...script(2 * index) }
    const optime = (seconds: number) => ({ ts: { seconds: START_SECONDS + seconds, counter: now.entry }, t: 1 })
    const wallMs = (seconds: number): number => 1_000 * (START_SECONDS + seconds)
    const optimes = {
      appliedOpTime: optime(now.applied),
      durableOpTime: optime(now.applied),
      lastCommittedOpTime: optime(now.committed),
      lastAppliedWallTime: wallMs(now.applied),
      lastDurableWallTime: wallMs(now.applied),
      lastCommittedWallTime: wallMs(now.committed),
    }
    const server = v.parse(serverStatusSchema, {
      defaultRWConcern: { defaultWriteConcern: { w: now.w } },
      globalLock: { currentQueue: { writers: now.queued } },
      locks: {
        Global: { timeAcquiringMicros: { w: now.globalMicros } },
        Collection: { timeAcquiringMicros: { w: now.tableMicros } },
      },
      queues: { execution: { write: { available: now.tickets } } },
      flowControl: { isLagged: now.isLagged },
      opLatencies: { writes: { ops: now.finished } },
      metrics: {
        repl: { stateTransition: { lastStateTransition: '' } },
        document: { inserted: now.documents },
        getLastError: { wtime: { num: now.awaited }, wtimeouts: now.wtimeouts },
      },
    })
    return sampler.record({ atMs: 2_000 * index, status: { ...STATUS, date: wallMs(2 * index), optimes }, server })
  })
}

const writing: Script = (n) => ({ applied: n, documents: n, finished: n, awaited: n })

test.each<[string, Script, boolean]>([
  ['majority writes', (n) => ({ ...writing(n), committed: n - 1 }), true],
  ['writes with w: 1, while the commit point stands', (n) => ({ ...writing(n), awaited: 0 }), true],
  ['no-ops', (n) => ({ applied: n, committed: n }), false],
  ['duplicate keys', (n) => ({ finished: n, awaited: n }), false],
  ['writes that give up on the majority', writing, false],
  ['the same, with counters read a moment apart', (n) => ({ ...writing(n), awaited: n + Number(n === 8) }), false],
  ['writes that all end in wtimeout', (n) => ({ ...writing(n), committed: n - 5, wtimeouts: n }), false],
])('commits: %s', (_, script, areCommits) => {
  expect(play(script).at(-1)?.commits).toBe(areCommits ? 10 : 0)
})

test.each<[string, Script, string[]]>([
  ['stalled secondaries', writing, ['commit: the majority commit point']],
  ['fsyncLock', (n) => ({ queued: 2, globalMicros: n }), ['commit: the global lock']],
  ['a migration', (n) => ({ queued: 3, tableMicros: n }), ['table-lock']],
  [
    'a queue that takes all tickets',
    (n) => ({ queued: 9, tableMicros: n, tickets: 0 }),
    ['commit: no write ticket', 'table-lock'],
  ],
])('waits: %s', (_, script, expected) => {
  expect(
    play(script)
      .at(-1)
      ?.waiting?.map(({ on, reason }) => `${on}: ${english(reason?.detail ?? '')}`),
  ).toEqual(expected.map((each) => expect.stringContaining(each)))
})

test.each<[string, Script]>([
  [
    'one long write under flow control',
    (n) => ({ applied: n, committed: n - 4 - (n % 6), entry: 900, queued: 1, isLagged: true }),
  ],
  ['a schema change that waits alone', () => ({ queued: 1 })],
  ['the first write after a long silence', (n) => ({ applied: n < 20 ? -900 : n, committed: -900 })],
])('no wait: %s', (_, script) => {
  expect(play(script).flatMap(({ waiting = [] }) => waiting.filter(({ isUncertain }) => !isUncertain))).toEqual([])
})

test('a first look dates an old stall, and leaves the age of a younger one open', () => {
  expect(play(() => ({ committed: -100 }))[0]?.waiting).toMatchObject([{ oldestMs: 80_000 }])
  expect(play(() => ({ committed: -28 }))[1]?.waiting).toEqual([{ on: 'commit', isUncertain: true }])
})

test('with a default of w: 1, a commit point that stands does not stop all writes', () => {
  expect(play((n) => ({ applied: n, w: 1 })).at(-1)).toMatchObject({ waiting: [], optionalMajorityMs: 18_000 })
})
