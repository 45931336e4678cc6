import { describe, expect, test } from 'vitest'
import { ClientWatch, type LoggedError } from '.'
import type { ClientWrites } from '../observation'

/** Rates per second. `failed` are known to be writes, and `logged` are failed writes that only the log shows. */
type Rates = Partial<
  Record<'writes' | 'failed' | 'other' | 'rollback' | 'login' | 'conflict' | 'canary' | 'own' | 'logged', number>
>
type Phase = readonly [seconds: number, rates: Rates & { isStopped?: true }]

const KINDS = { login: 'login', conflict: 'conflict', rollback: 'rollback' } as const

/** Polls twice a second from `attachAt` on. Without `logLinesMax`, the log is unreadable. */
function play(
  phases: readonly Phase[],
  { logLinesMax = 0, attachAt = 0, inherited = undefined, storedRates = [] } = {},
) {
  const watch = new ClientWatch({
    inherited,
    storedActivity: () => storedRates.map((writesPerSecond) => ({ writesPerSecond })),
  })
  const totals: Rates = {}
  const log: LoggedError[] = []
  const verdicts: (ClientWrites | undefined)[] = []
  const total = (name: keyof Rates): number => Math.floor(totals[name] ?? 0)
  let atMs = 0
  let reads = 0
  for (const [seconds, { isStopped = false, ...rates }] of phases)
    for (let poll = 0; poll < 2 * seconds; poll += 1) {
      const before = { canary: total('canary'), own: total('own') }
      atMs += 500
      for (const [name, rate] of Object.entries(rates)) totals[name] = (totals[name] ?? 0) + rate / 2
      while (log.length < total('logged')) log.push({ atMs, key: 'timeout', kind: 'write' })
      if (atMs < 1_000 * attachAt) continue
      const errors = {
        other: total('other') + total('own'),
        login: total('login'),
        conflict: total('conflict'),
        rollback: total('rollback'),
      }
      const counters = {
        writes: total('writes') + total('canary'),
        failedWrites: total('failed'),
        errors,
        kinds: KINDS,
      }
      const own = { writes: total('canary') - before.canary, errors: total('own') - before.own }
      watch.suspend(isStopped)
      const ranges = watch.record(counters, atMs, own) ? watch.takeLogRanges() : []
      const readings = ranges.map(({ sinceMs, untilMs }) => {
        const lines = log.filter((each) => each.atMs > sinceMs && each.atMs <= untilMs).slice(-logLinesMax)
        const isTruncated = logLinesMax > 0 && lines.length === logLinesMax
        return { sinceMs: isTruncated ? lines[0]!.atMs - 500 : sinceMs, untilMs, errors: lines }
      })
      if (ranges.length > 0) watch.addLog(logLinesMax > 0 ? readings : [])
      reads += ranges.length
      verdicts.push(watch.verdict)
    }
  const failures = verdicts.filter((each, at) => each?.failure && !verdicts[at - 1]?.failure).length
  return { ...watch.verdict, failures, reads }
}

const BUSY: Phase = [60, { writes: 50 }]
/** Every 9 s, `burst` for half a second. */
const bursts = (steady: Rates, burst: Rates): Phase[] =>
  Array.from({ length: 8 }, (): Phase[] => [
    [0.5, { ...steady, ...burst }],
    [8.5, steady],
  ]).flat()
const WITH_LOG = { logLinesMax: 2_000 }

describe.each<[string, Phase[], Rates, object?]>([
  ['every write fails', [BUSY], { failed: 50 }],
  ['a background job still writes', [BUSY], { failed: 4, writes: 2 }],
  ['the canary still writes', [[60, { writes: 1, canary: 1 }]], { failed: 1, canary: 1 }],
  ['clients retry their login every other second', [BUSY], { login: 0.5 }],
  ['the errors are not known to be of writes', [BUSY], { other: 10 }],
  ['the counter also has steady duplicate keys', [[60, { writes: 20, failed: 5 }]], { failed: 25 }],
  [
    'a bulk load came before',
    [
      [40, { writes: 9_000 }],
      [15, { writes: 20 }],
    ],
    { failed: 20 },
  ],
  ['a deployment paused the clients first', [BUSY, [90, {}]], { failed: 50 }],
  ['the same fault has just ended', [BUSY, [60, { failed: 50 }], [20, { writes: 50 }]], { failed: 50 }],
  ['only the log has the errors', [BUSY], { logged: 4 }, WITH_LOG],
  ['the log shows none of the counted errors', [BUSY], { failed: 50 }, WITH_LOG],
  ['the errors flood the log', [BUSY], { logged: 60 }, { logLinesMax: 30 }],
])('%s', (_, before, fault, options) => {
  test('the failure is found within 35 s', () => {
    expect(play([...before, [35, fault]], options).failure?.earlierPerSecond).toBeGreaterThan(0)
  })

  test('the failure lasts without a break, and ends with the fix', () => {
    const lasting: Phase[] = [...before, [400, fault]]
    expect(play(lasting, options).failure?.earlierPerSecond).toBeGreaterThan(0)
    const fixed = play([...lasting, [12, { writes: 50 }]], options)
    expect([fixed.failure, fixed.failures]).toEqual([undefined, play(before, options).failures + 1])
  })
})

test.each<[string, Phase[], object?]>([
  ['a batch job ends', [BUSY, [120, {}]]],
  [
    'duplicate keys go on through a long pause',
    [
      [60, { writes: 50, failed: 3 }],
      [900, { failed: 3 }],
    ],
  ],
  [
    'rare deadlocks go on through a pause',
    [
      [90, { writes: 50, failed: 0.3 }],
      [900, { failed: 0.3 }],
    ],
  ],
  [
    'logged errors go on through a long pause',
    [
      [60, { writes: 50, logged: 3, failed: 3 }],
      [900, { logged: 3, failed: 3 }],
    ],
    WITH_LOG,
  ],
  ['a stale client starts shortly before a pause', [BUSY, [10, { writes: 50, login: 5 }], [90, { login: 5 }]]],
  ['a stale client starts during a pause', [BUSY, [15, {}], [90, { login: 5 }]]],
  [
    'duplicate keys start as a burst ends',
    [
      [60, { writes: 500 }],
      [90, { writes: 20, failed: 2 }],
    ],
  ],
  ['redeployed clients drop their connections', [BUSY, [4, { other: 100, failed: 20 }], [60, {}]]],
  ['queries are mistyped during a pause', [BUSY, [90, { other: 0.5 }]]],
  ['readers roll back after a batch job', [[30, { writes: 4 }], BUSY, [400, { writes: 4, rollback: 50 }]]],
  ['an import ignores its duplicates', [BUSY, [90, { conflict: 50 }]]],
  ['the errors are those of the console', [BUSY, [90, { own: 4 }]]],
  ['another console is denied a few requests after a batch job', [[60, { writes: 4 }], ...bursts({}, { other: 16 })]],
  ['such requests pass for failed writes while writes are slow', [BUSY, ...bursts({ writes: 1 }, { failed: 16 })]],
  ['another fault has stopped writes', [BUSY, [3, { failed: 50 }], [60, { failed: 50, isStopped: true }], [30, {}]]],
  ['reads fail on an idle member', [[90, { other: 20 }]]],
  ['most inserts are duplicates from the start', [[90, { writes: 1, failed: 9, conflict: 9 }]]],
])('there is no failure if %s', (_, phases, options) => {
  expect(play(phases, options).failures).toBe(0)
})

test('a collapse without errors is dated, with the earlier rate and without the canary', () => {
  const { silence } = play([BUSY, [900, { canary: 0.2 }]])
  expect([Math.round(silence!.sinceMs / 10_000), silence?.earlierPerSecond]).toEqual([6, 50])
})

test.each([
  ['the engine’s own lone write does not date the silence', 1, 6],
  ['writes that keep coming end it', 4, undefined],
])('%s', (_, count, tensOfSeconds) => {
  const lone = Array.from({ length: count }, (): Phase[] => [
    [9, {}],
    [1, { writes: 1 }],
  ])
  const { silence } = play([BUSY, ...lone.flat(), [9, {}]])
  expect(silence && Math.round(silence.sinceMs / 10_000)).toBe(tensOfSeconds)
})

test('the log is read after a collapse, and not while writes go on or stay away', () => {
  expect(play([[600, { writes: 50, failed: 2 }]], WITH_LOG).reads).toBe(0)
  expect(play([BUSY, [15, {}]], WITH_LOG).reads).toBeGreaterThan(0)
  expect(play([BUSY, [900, {}]], WITH_LOG).reads).toBe(play([BUSY, [180, {}]], WITH_LOG).reads)
})

test.each([3, 4, 5, 6, 8, 10, 15].flatMap((seconds) => [4, 20, 200].map((rate) => [seconds, rate])))(
  'writes fail %i s after attaching, at %i a second',
  (seconds, rate) => {
    // Some counters show the errors only after seconds.
    for (const pause of [0, 4]) {
      const { failure, failures } = play([
        [seconds, { writes: rate }],
        [pause, {}],
        [90, { failed: rate }],
      ])
      expect([failures, failure?.hadCommits ?? failure?.earlierPerSecond !== undefined]).toEqual([1, true])
    }
  },
)

test.each([1.5, 2, 2.5])('writes fail %f s after attaching, within its first periods', (seconds) => {
  for (const rate of [1, 20, 200])
    expect(
      play([
        [seconds, { writes: rate }],
        [60, { failed: rate }],
      ]).failures,
    ).toBe(1)
})

describe('a console that attaches during the fault', () => {
  test('counters alone show the failure, but no earlier commits', () => {
    expect(play([BUSY, [68, { failed: 4 }]], { attachAt: 120 }).failure).toEqual({
      sinceMs: 120_000,
      errorsPerSecond: 4,
      writesPerSecond: 0,
    })
  })

  test.each<[string, Phase[], true | undefined]>([
    ['the first counted error casts doubt', [[62, { failed: 1 }]], true],
    [
      'a logged error from before the first poll casts doubt',
      [
        [58, { logged: 1 }],
        [4, {}],
      ],
      true,
    ],
    [
      'the doubt ends with the errors',
      [
        [62, { failed: 1 }],
        [15, {}],
      ],
      undefined,
    ],
    ['errors beside writes cast no doubt', [[62, { failed: 1, logged: 1, writes: 9 }]], undefined],
  ])('%s', (_, phases, isInDoubt) => {
    const found = play(phases, { ...WITH_LOG, attachAt: 60 })
    expect([found.isInDoubt, found.failures]).toEqual([isInDoubt, 0])
  })

  test('the log dates the failure', () => {
    expect(play([BUSY, [68, { failed: 4, logged: 4 }]], { ...WITH_LOG, attachAt: 120 }).failure).toMatchObject({
      sinceMs: 60_500,
      hadCommits: true,
    })
  })

  test('failed logins are a failure where the history shows steady writes, until writes are back', () => {
    const options = { storedRates: [40, 42, 0] }
    expect(play([[60, { login: 5 }]], options)).toMatchObject({ failures: 1, failure: { isOfLogins: true } })
    expect(
      play(
        [
          [60, { login: 5 }],
          [10, { writes: 40 }],
        ],
        options,
      ).failure,
    ).toBeUndefined()
  })

  test('failed logins are a warning where nothing is known but that the member has taken writes', () => {
    expect(play([BUSY, [60, { login: 5 }]], { attachAt: 70 })).toMatchObject({
      failures: 0,
      coincidence: { isOfLogins: true },
    })
    expect(play([[60, { login: 5 }]]).coincidence).toBeUndefined()
  })

  test('failed logins alone are only noted', () => {
    expect(play([[60, { login: 5 }]], { storedRates: [0, 40, 0] })).toMatchObject({
      failures: 0,
      failingLogins: { code: 'login', errorsPerSecond: 5 },
    })
  })
})

test.each([
  [0, [true, true, true, false]],
  [5, [true, false, false, false]],
])('at %i writes per period, it is too early for a verdict: %j', (rate, expected) => {
  const watch = new ClientWatch()
  const seen = expected.map((_, period) => {
    watch.record({ writes: rate * period, errors: {} }, 2_000 * period, { writes: 0, errors: 0 })
    return watch.isTooEarly
  })
  expect(seen).toEqual(expected)
})

describe('a failure that an earlier watch has found', () => {
  const inherited = { sinceMs: -9_000, errorsPerSecond: 2, writesPerSecond: 0, earlierPerSecond: 50 }

  test('stands while logins fail and nothing is written', () => {
    expect(play([[60, { login: 2 }]], { inherited })).toMatchObject({ failure: inherited, failures: 1 })
  })

  test.each([
    ['writes are back', [3, { writes: 50, login: 2 }]],
    ['the errors are gone', [30, {}]],
  ])('ends once %s', (_, phase) => {
    expect(play([phase], { inherited }).failure).toBeUndefined()
  })
})
