import { describe, expect, test } from 'vitest'
import { ClusterClients, type LoggedError } from '.'
import type { ClientErrorKind, ClientSample, ClientWrites, WriteInProgress } from '../observation'

/** Rates are per second. A client that `isBrief` connects for each request, and no poll sees it. */
interface Client {
  at?: string
  writes?: number
  errors?: number
  kind?: ClientErrorKind | 'suspected' | 'uncounted'
  isBrief?: true
  user?: string
  /** Its writes take this long, and follow one another after `pauseMs`. */
  slow?: { ms: number; pauseMs?: number } & Partial<WriteInProgress>
}
type Phase = readonly [seconds: number, clients: Record<string, Client>, leader?: string]

const MEMBERS = ['n1', 'n2']
const POLL_MS = 500
const COUNTED = ['login', 'other', 'rollback', 'requested', 'ineffective'] as const

function sampleOf(application: string, client: Client, atMs: number): ClientSample[] {
  const { writes = 0, kind, isBrief, slow, user = application } = client
  if (isBrief || kind === 'login') return []
  const { ms = 0, pauseMs = 130, wait = 'cpu', ...work } = slow ?? {}
  const ageMs = atMs % (ms + pauseMs)
  const isWriter = writes > 0 || ['write', 'conflict', 'suspected', 'ineffective'].includes(kind)
  return [
    {
      application,
      user,
      connections: 1,
      writers: Number(isWriter),
      writes: ageMs < ms ? [{ ageMs, wait, ...work }] : [],
    },
  ]
}

/** Returns the last verdicts, and the kinds of all. As on PostgreSQL, only the log tells a conflict from another error. */
function play(phases: readonly Phase[], { hasLog = false, stored = [] } = {}) {
  const cluster = new ClusterClients({
    onBucket: () => undefined,
    inheritedFailure: () => undefined,
    storedActivity: () => stored,
  })
  const totals = new Map<string, number>()
  const logs: Record<string, LoggedError[]> = { n1: [], n2: [] }
  const add = (key: string, rate = 0): number => {
    const before = totals.get(key) ?? 0
    totals.set(key, before + (rate * POLL_MS) / 1_000)
    return Math.floor(totals.get(key)!) - Math.floor(before)
  }
  const total = (key: string): number => Math.floor(totals.get(key) ?? 0)
  const seen = new Set<string>()
  let atMs = 0
  for (const [seconds, clients, leader = 'n1'] of phases)
    for (const endMs = atMs + 1_000 * seconds; atMs < endMs;) {
      atMs += POLL_MS
      for (const nodeId of MEMBERS) {
        const own = Object.entries(clients).filter(([, { at = leader }]) => at === nodeId)
        for (const [name, { writes, errors, kind = 'other', user = name }] of own) {
          add(`${nodeId} writes`, writes)
          add(`${nodeId} ${kind === 'conflict' ? 'write' : kind}`, errors)
          const error = {
            atMs,
            key: `${kind} ${user}`,
            kind: kind === 'suspected' || kind === 'uncounted' ? 'write' : kind,
            client: { user },
          }
          for (
            let count = add(`${name} lines`, errors);
            count > 0 && kind !== 'rollback' && kind !== 'requested';
            count -= 1
          )
            logs[nodeId]!.push(error)
        }
        const count = (kind: string): number => total(`${nodeId} ${kind}`)
        const ended = cluster.record({
          nodeId,
          atMs,
          state: 'responding',
          seat: nodeId === leader ? 'main' : null,
          own: { writes: 0, errors: 0 },
          activity: { clients: own.flatMap(([name, client]) => sampleOf(name, client, atMs)) },
          counters: {
            writes: count('writes'),
            failedWrites: count('write'),
            suspectedWrites: count('suspected'),
            errors: Object.fromEntries(COUNTED.map((kind) => [kind, count(kind)])),
            kinds: Object.fromEntries(COUNTED.map((kind) => [kind, kind])),
          },
        })
        const readings = (ended?.watch.takeLogRanges() ?? []).map((range) => ({
          ...range,
          errors: logs[nodeId]!.filter((each) => each.atMs > range.sinceMs && each.atMs <= range.untilMs),
        }))
        if (readings.length > 0) ended?.watch.addLog(hasLog ? readings : [])
        const { failure, coincidence, slow } = cluster.verdictOn(nodeId) ?? {}
        for (const kind of [failure && 'failure', coincidence && 'coincidence', slow?.holdup]) if (kind) seen.add(kind)
      }
    }
  const [n1, n2] = MEMBERS.map((id): ClientWrites => cluster.verdictOn(id) ?? {})
  return { n1: n1!, n2: n2!, seen: [...seen], buckets: cluster.activity.closed }
}

const shop = { writes: 4 }
const STEADY: Phase = [60, { shop }]
const BATCH: Phase = [120, { shop, batch: { writes: 30 } }]
const NOISES: [string, Record<string, Client>][] = [
  ['unknown commands', { reader: { errors: 12, isBrief: true } }],
  ['duplicate keys', { batch: { errors: 8, kind: 'conflict' } }],
  ['a wrong password', { cron: { errors: 3, kind: 'login' } }],
  ['a wrong password of the same user', { cron: { errors: 3, kind: 'login', user: 'shop' } }],
  ['rollbacks', { reader: { errors: 5, kind: 'rollback' } }],
]

describe.each([false, true])('with a log: %s', (hasLog) => {
  test.each(NOISES)('a batch that ends beside %s is nothing', (_, noise) => {
    expect(play([STEADY, BATCH, [90, { shop, ...noise }]], { hasLog }).seen).toEqual([])
  })

  test.each(NOISES)('a batch on an idle cluster that ends beside %s is no failure', (_, noise) => {
    const phases: Phase[] = [
      [30, {}],
      [120, { batch: { writes: 30 } }],
      [90, noise],
    ]
    expect(play(phases, { hasLog }).seen).not.toContain('failure')
  })

  test.each(NOISES.filter(([name]) => hasLog || name !== 'duplicate keys'))(
    'a console that began during the batch finds no failure in %s',
    (_, noise) => {
      expect(play([BATCH, [90, { shop, ...noise }]], { hasLog }).seen).not.toContain('failure')
    },
  )

  test.each(['write', 'suspected', 'rollback', 'login'] as const)(
    'errors of the kind %s replace all writes after a batch',
    (kind) => {
      const { failure } = play([STEADY, BATCH, [35, { shop: { errors: 4, kind } }]], { hasLog }).n1
      expect(failure).toMatchObject({ writesPerSecond: 0, earlierPerSecond: 34 })
    },
  )

  test('a writer fails on a cluster that was idle before', () => {
    expect(play([[60, {}], STEADY, [35, { shop: { errors: 2, kind: 'write' } }]], { hasLog }).seen).toEqual(['failure'])
  })

  test('the baseline outlasts a change of leader', () => {
    const { failure } = play([STEADY, [35, { shop: { errors: 4, kind: 'login' } }, 'n2']], { hasLog }).n2
    expect(failure?.earlierPerSecond).toBe(4)
  })
})

test('the level from before a batch is remembered for longer than the periods', () => {
  const longBatch: Phase = [1_800, { shop: { writes: 34 } }]
  expect(play([STEADY, longBatch, [60, { shop, cron: { errors: 3, kind: 'login' } }]]).seen).toEqual([])
})

test('a stale login of the user whose batch has ended is nothing while unseen sessions go on writing', () => {
  const brief = { shop: { ...shop, isBrief: true } } as const
  const phases: Phase[] = [
    [60, brief],
    [120, { ...brief, batch: { writes: 30, user: 'shop' } }],
    [90, { ...brief, cron: { errors: 3, kind: 'login', user: 'shop' } }],
  ]
  expect(play(phases, { hasLog: true }).seen).toEqual([])
})

test('rollbacks beside write statements prove nothing without earlier commits', () => {
  const { n1, seen } = play([[10, { worker: { errors: 5, kind: 'suspected' } }]])
  expect([seen, n1.isInDoubt]).toEqual([[], undefined])
})

test('the log shows that a writer which came later now fails', () => {
  const phases: Phase[] = [STEADY, BATCH, [35, { shop, batch: { errors: 5, kind: 'write' } }]]
  expect(play(phases, { hasLog: true }).n1.failure?.isOfWriter).toBe(true)
})

test('a minor writer’s failure lasts until its errors end', () => {
  const before: Phase = [60, { shop: { writes: 40 }, mailer: { writes: 3 } }]
  const fault = (writes: number): Phase => [45, { shop: { writes }, mailer: { errors: 3, kind: 'write' } }]
  expect(play([before, fault(40), fault(200)], { hasLog: true }).n1.failure?.isOfWriter).toBe(true)
  expect(play([before, fault(40), before], { hasLog: true }).n1.failure).toBeUndefined()
})

test('a minor writer that no poll has seen fails, and no counter shows it', () => {
  const before: Phase = [60, { shop: { writes: 10 }, billing: { writes: 6, isBrief: true } }]
  const fault: Phase = [40, { shop: { writes: 10 }, billing: { errors: 6, kind: 'uncounted', isBrief: true } }]
  expect(play([before, fault], { hasLog: true }).n1.failure).toMatchObject({ errorsPerSecond: 6, writesPerSecond: 10 })
})

test('the only batch ends as a reader is seen to roll back', () => {
  const batch: Phase = [70, { batch: { writes: 30 } }]
  expect(play([batch, [90, { reader: { errors: 10, kind: 'requested' } }]]).seen).toEqual([])
})

test('inserts that change nothing are a failure only after commits', () => {
  const ineffective: Phase = [40, { shop: { errors: 0.5, kind: 'ineffective' } }]
  expect(play([[60, {}], STEADY, ineffective]).seen).toEqual(['failure'])
  expect(play([ineffective]).seen).toEqual([])
})

test('new errors on top of a writer’s commits are no failure', () => {
  const before: Phase = [60, { shop: { writes: 40 }, mailer: { writes: 3 } }]
  const erring: Phase = [90, { shop: { writes: 40 }, mailer: { writes: 3, errors: 3, kind: 'write' } }]
  expect(play([before, erring], { hasLog: true }).seen).toEqual([])
})

test('writes that only time out after 10 s are a failure', () => {
  const phases: Phase[] = [STEADY, [60, { shop: { errors: 0.1, kind: 'write', isBrief: true } }]]
  expect(play(phases, { hasLog: true }).n1.failure?.earlierPerSecond).toBe(4)
})

describe('after a change of leader', () => {
  const stray = { at: 'n1', errors: 4, kind: 'write' } as const

  test('a writer that stays behind is failing', () => {
    const { n1, n2 } = play([STEADY, [30, { shop: stray }, 'n2']])
    expect([n1.failure, n2.failure]).toEqual([
      expect.objectContaining({ isMisdirected: true, isOfWriter: true }),
      undefined,
    ])
  })

  test('a console that attaches afterwards finds it within seconds', () => {
    expect(play([[8, { shop: stray }, 'n2']]).n1.failure?.isMisdirected).toBe(true)
  })

  test.each<[string, Phase[]]>([
    [
      'a writer that follows within 10 s',
      [
        [10, { shop: stray }, 'n2'],
        [60, { shop }, 'n2'],
      ],
    ],
    ['a reader whose queries fail', [[60, { shop, report: { at: 'n1', errors: 9 } }, 'n2']]],
  ])('%s is no fault', (_, phases) => {
    expect(play([STEADY, ...phases]).seen).toEqual([])
  })
})

describe('slow writes', () => {
  const slowed = (seconds: number, slow: Client['slow']): Phase => [seconds, { shop: { writes: 1, slow } }]
  const blocker = { application: 'import', user: 'etl' }

  test.each([
    ['lock', { ms: 2_300, wait: 'lock', blocker }],
    ['lock', { ms: 2_300, wait: 'lock', isTableLock: true }],
    ['standby', { ms: 300, wait: 'standby' }],
    ['own', { ms: 900 }],
  ] as const)('the holdup %s is found within 45 s, stays, and ends', (holdup, slow) => {
    for (const seconds of [45, 900]) {
      const found = play([STEADY, slowed(seconds, slow)]).n1.slow
      expect(found?.holdup).toBe(holdup)
      expect(Math.abs(Math.log2(found!.latencyMs / slow.ms))).toBeLessThan(1)
    }
    expect(play([STEADY, slowed(60, slow), STEADY]).n1.slow).toBeUndefined()
  })

  test('a second slowdown is found although the first filled most of the past', () => {
    const slow = { ms: 300, wait: 'standby' } as const
    expect(play([STEADY, slowed(300, slow), STEADY, slowed(45, slow)]).n1.slow?.holdup).toBe('standby')
  })

  test('a long wait needs no baseline', () => {
    expect(play([slowed(45, { ms: 2_300, wait: 'lock', blocker })]).seen).toEqual(['lock'])
  })

  test.each([
    ['writes that are slow', { ms: 900 }],
    ['workers that contend', { ms: 900, wait: 'lock', blocker: { application: 'shop', user: 'shop' } }],
  ] as const)('%s from the first poll are compared with the stored past, or with nothing', (_, slow) => {
    const phases = [slowed(300, slow)]
    const first = play(phases)
    expect(first.n1.slow).toMatchObject({ holdup: 'own', isUncompared: true })
    expect(play(phases, { stored: first.buckets }).seen).toEqual([])
  })

  test.each<[string, Phase[]]>([
    ['long writes after an idle time', [[60, {}], slowed(90, { ms: 900 })]],
    ['a distant standby', [slowed(600, { ms: 150, wait: 'standby' })]],
    ['one long job of the writer', [STEADY, [300, { shop: { writes: 1, slow: { ms: 40_000 } } }]]],
    ['one lock', [STEADY, slowed(9, { ms: 9_000, wait: 'lock', blocker }), STEADY]],
    ['a new job’s long statements', [STEADY, [300, { shop, job: { writes: 1, slow: { ms: 3_000 } } }]]],
  ])('%s is nothing', (_, phases) => {
    expect(play(phases).seen).toEqual([])
  })
})
