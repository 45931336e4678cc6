import { describe, expect, it } from 'vitest'
import { seededRandom, utf8Encode } from '#core/base'
import { decodeReply, encodeCommand, type Operation } from '../../statemachine'
import { MemoryCluster, NODES } from '../cluster.fixture'
import { decodeOwnedPage, decodeSizes, encodeOwnedScan, SIZES_QUERY } from '../shard-queries'
import { decodeLedgerReply, encodeLedgerRequest, type LedgerRequest } from '../transactions/requests'
import { decodeStep, encodeStep } from './steps'
import { SMALL, stepOf, MoveScenario } from './scenario.fixture'
import { needsReconciling, reconcileShard } from './reconcile'

const value = utf8Encode('v')
const reconcile = (scenario: MoveScenario, group: number): readonly unknown[] =>
  scenario.start(reconcileShard(scenario.shard(group), () => scenario.table))

const applyAtSource = (scenario: MoveScenario, request: LedgerRequest): unknown =>
  decodeLedgerReply(scenario.shard(1).apply(encodeLedgerRequest(request)))
const commit = (scenario: MoveScenario, id: string): unknown =>
  applyAtSource(scenario, { kind: 'decide', id, outcome: 'commit' })

/** Tries to prepare a transaction on the key at the source, and returns its id. */
function prepare(scenario: MoveScenario, key: string, nonce: number): string {
  const { id } = applyAtSource(scenario, {
    kind: 'begin',
    key: scenario.keys[4] ?? '',
    groups: [1, 2],
    nonce,
    floor: 0,
  }) as { id: string }
  applyAtSource(scenario, {
    kind: 'prepare',
    id,
    groups: [1, 2],
    part: { expect: [], read: [], write: [{ kind: 'put', key, value }] },
  })
  return id
}

describe('a move', () => {
  it('gives a new group its share, and undoing it removes that group', () => {
    const cluster = new MemoryCluster(3)
    const keys = Array.from({ length: 300 }, (_, at) => `user/${at}`)
    for (const key of keys) cluster.operate(cluster.groupOfKey(key), { kind: 'put', key, value })
    const before = [1, 2, 3].map((group) => cluster.shard(group).describe())
    cluster.change({ kind: 'add', after: 0, nodes: NODES })
    cluster.finish(cluster.plan())
    expect(keys.filter((key) => cluster.query(cluster.groupOfKey(key), { kind: 'get', key }).kind !== 'value')).toEqual(
      [],
    )
    expect(decodeSizes(cluster.shard(4).query(SIZES_QUERY))?.reduce((sum, size) => sum + size.keys, 0)).toBe(
      keys.filter((key) => cluster.groupOfKey(key) === 4).length,
    )
    cluster.change({ kind: 'undo', after: 1, nodes: NODES })
    cluster.finish(cluster.plan())
    expect(cluster.table.groups.map(({ id }) => cluster.shard(id).describe())).toEqual(before)
  })

  it.each(['goes on', 'is cancelled'])('%s after its leader dies at any step, and no late step does harm', (fate) => {
    const outcomes = new Set<string | undefined>()
    for (let steps = 1, hasEnded = false; !hasEnded; steps++) {
      const scenario = new MoveScenario(steps % 4)
      scenario.onRequest = () => {
        scenario.writeAny()
      }
      hasEnded = scenario.runWhile(() => scenario.requests.length < steps)
      scenario.restart()
      if (fate === 'is cancelled') scenario.change({ kind: 'cancel', after: 1 })
      const random = seededRandom(steps)
      scenario.onRequest = () => {
        scenario.execute(scenario.requests[random.integer(0, scenario.requests.length)] ?? expect.fail())
        scenario.writeAny()
      }
      scenario.finish(scenario.plan(SMALL))
      for (const request of scenario.requests) scenario.execute(request)
      scenario.expectConsistent()
      outcomes.add(scenario.outcome)
    }
    expect([...outcomes]).toEqual(fate === 'goes on' ? ['done'] : ['cancelled', 'done'])
  })

  it('is not confused by a second leader that still runs it', () => {
    for (let delayMs = 0; delayMs < 60; delayMs += 5) {
      const scenario = new MoveScenario(delayMs)
      scenario.onRequest = () => {
        scenario.writeAny()
      }
      scenario.start(scenario.plan(SMALL))
      scenario.advance(delayMs)
      scenario.start(scenario.plan({ ...SMALL, pageBytesMin: 37 }))
      scenario.advance(10_000)
      scenario.expectConsistent()
      expect(scenario.outcome).toBe('done')
    }
  })

  it('copies the largest value and a long queue in commands that fit the log', () => {
    const scenario = new MoveScenario()
    scenario.write({ kind: 'put', key: scenario.key, value: new Uint8Array(256 * 1024).fill(7) })
    for (let count = 0; count < 2_100; count++)
      scenario.operate(1, { kind: 'enqueue', key: `{${scenario.key}}queue`, value })
    scenario.finish(scenario.plan())
    expect([scenario.outcome, scenario.query(2, { kind: 'length', key: `{${scenario.key}}queue` })]).toEqual([
      'done',
      { kind: 'number', value: 2_100 },
    ])
    expect(Math.max(...scenario.requests.map(({ payload }) => payload.length))).toBeLessThan(256 * 1024)
    expect(scenario.requests.filter((request) => stepOf(request) === 'forget')).toHaveLength(9)
  })

  it('copies a queue that grows while another queue of its slot is being copied', () => {
    const scenario = new MoveScenario()
    const [long, short] = [`{${scenario.key}}long`, `{${scenario.key}}short`]
    const enqueue = (key: string, count: number): void => {
      for (let each = 0; each < count; each++) scenario.operate(1, { kind: 'enqueue', key, value })
    }
    enqueue(short, 1)
    enqueue(long, 40)
    scenario.runWhile(() => scenario.shard(2).objects.queues.length(long) < 10)
    enqueue(short, 40)
    scenario.finish(scenario.plan(SMALL))
    expect([scenario.outcome, scenario.query(2, { kind: 'length', key: short })]).toEqual([
      'done',
      { kind: 'number', value: 41 },
    ])
  })

  it('lets the source reply to a retry of what it applied, and caches `moved` like any other reply', () => {
    const scenario = new MoveScenario()
    const clientId = '00000000000000aa'
    const operation: Operation = { kind: 'add', key: `{${scenario.key}}n`, delta: 1 }
    const send = (sequence: number): unknown =>
      decodeReply(
        scenario
          .shard(1)
          .apply(encodeCommand({ kind: 'operate', clientId, sequence, lowestOutstanding: 1, operation })),
      )
    scenario.shard(1).apply(encodeCommand({ kind: 'open-session', clientId, after: 0 }))
    const responses = [
      { kind: 'number', value: 1 },
      { kind: 'moved', group: 2, version: 1 },
    ]
    send(1)
    scenario.finish(scenario.plan())
    expect([send(1), send(2)]).toEqual(responses)
    scenario.change({ kind: 'undo', after: 1, nodes: NODES })
    scenario.finish(scenario.plan())
    expect([send(1), send(2), send(3)]).toEqual([...responses, { kind: 'number', value: 2 }])
  })

  it('serves no key of frozen slots, and each group redirects', () => {
    const scenario = new MoveScenario()
    for (const key of scenario.keys) scenario.write({ kind: 'put', key, value })
    scenario.runUntil('freeze')
    const scan = (group: number): unknown =>
      decodeOwnedPage(scenario.shard(group).query(encodeOwnedScan({ kind: 'list', from: '', limit: 10 })))?.reply
    expect([scan(1), scan(2)]).toMatchObject([{ pairs: [{ key: scenario.keys[4] }] }, { pairs: [] }])
    expect([0, 1, 2].map((group) => scenario.query(group, { kind: 'get', key: scenario.key }))).toMatchObject(
      [1, 2, 1].map((group) => ({ kind: 'moved', group })),
    )
    expect([1, 0].map((group) => scenario.query(group, { kind: 'lock', key: scenario.key }))).toMatchObject([
      { kind: 'moved', group: 0 },
      { kind: 'lock' },
    ])
  })

  it('waits for an in-doubt transaction and reports it, while other transactions may run', () => {
    const scenario = new MoveScenario()
    const key = `{${scenario.key}}held`
    const id = prepare(scenario, key, 1)
    scenario.start(scenario.plan())
    scenario.advance(5_000)
    expect([scenario.progress?.waitsFor, scenario.query(1, { kind: 'get', key })]).toEqual([
      { transaction: id },
      { kind: 'locked', transaction: id },
    ])
    const second = prepare(scenario, `${key}2`, 2)
    for (const each of [id, second]) commit(scenario, each)
    scenario.advance(5_000)
    expect([
      scenario.outcome,
      ...[key, `${key}2`].map((each) => scenario.query(2, { kind: 'get', key: each }).kind),
    ]).toEqual(['done', 'value', 'value'])
  })

  it.each([30, 250])('is not starved by continuously overlapping transactions of %i ms', (ms) => {
    const scenario = new MoveScenario()
    const ended = scenario.start(scenario.plan())
    for (let nonce = 1; nonce < 200 && ended.length === 0; nonce++) {
      const id = prepare(scenario, `{${scenario.key}}${nonce}`, nonce)
      scenario.env.after(ms, () => commit(scenario, id))
      scenario.advance(ms / 3)
    }
    expect(scenario.outcome).toBe('done')
  })

  it('handles corrupted steps without throwing, and its state can still be saved', () => {
    const whole = new MoveScenario()
    whole.finish(whole.plan(SMALL))
    const random = seededRandom(7)
    for (let round = 0; round < 20; round++) {
      const scenario = new MoveScenario()
      for (const request of whole.requests) {
        const payload = request.payload.slice()
        payload[random.integer(0, payload.length)] = random.integer(0, 256)
        scenario.execute({ ...request, payload })
        scenario.execute(request)
      }
      scenario.restart()
    }
  })
})

describe('a move is rolled back', () => {
  it('if the target has no space, and can be continued later', () => {
    const scenario = new MoveScenario()
    scenario.full.add(2)
    scenario.finish(scenario.plan())
    scenario.expectConsistent()
    expect(scenario.outcome).toBe('no-space')
    scenario.full.clear()
    scenario.change({ kind: 'continue', after: 1 })
    scenario.finish(scenario.plan())
    scenario.expectConsistent()
    expect(scenario.outcome).toBe('done')
  })

  it('if keys change faster than they are copied', () => {
    const scenario = new MoveScenario()
    let count = 0
    scenario.onRequest = () => {
      for (let each = 0; each < 3; each++)
        scenario.operate(1, {
          kind: 'put',
          key: `{${scenario.key}}${count++ % 20}`,
          value: utf8Encode(`${count}`.repeat(20)),
        })
    }
    scenario.finish(scenario.plan(SMALL))
    scenario.expectConsistent()
    expect(scenario.outcome).toBe('too-fast')
  })

  it.each([
    [4, 'too-fast'],
    [1, 'done'],
  ])('if a queue grows faster than it is copied (%i jobs a page: %s)', (jobs, outcome) => {
    const scenario = new MoveScenario()
    const enqueue = (count: number): void => {
      for (let each = 0; each < count; each++)
        scenario.write({ kind: 'enqueue', key: scenario.key, value: utf8Encode('job'.repeat(30)) })
    }
    enqueue(100)
    scenario.onRequest = (request) => {
      if (stepOf(request) === 'load' && scenario.requests.length < 400) enqueue(jobs)
    }
    scenario.finish(scenario.plan({ pageBytesMin: 500, pageBytesMax: 500, spaceCheckBytes: 500 }))
    scenario.expectConsistent()
    expect(scenario.outcome).toBe(outcome)
  })

  it('if the copy differs from its source', () => {
    const scenario = new MoveScenario()
    scenario.runUntil('freeze')
    const step = decodeStep(scenario.requests.findLast((request) => stepOf(request) === 'load')?.payload ?? value)
    if (step?.kind !== 'load') expect.fail()
    scenario
      .shard(2)
      .apply(
        encodeStep({
          ...step,
          page: {
            ...step.page,
            from: step.page.to,
            isContinued: false,
            entries: [{ name: `p{${scenario.key}}stray`, value }],
          },
        }),
      )
    scenario.finish(scenario.plan())
    scenario.expectConsistent()
    expect(scenario.outcome).toBe('differs')
  })

  it.each([
    ['load', [1]],
    ['freeze', []],
  ])('with an unreachable target after `%s`: a frozen source must wait for it', (step, owners) => {
    const scenario = new MoveScenario()
    scenario.runUntil(step)
    scenario.down.add(2)
    scenario.start(scenario.plan())
    scenario.advance(5_000)
    expect(scenario.progress?.waitsFor).toEqual({ group: 2 })
    scenario.change({ kind: 'cancel', after: 1 })
    scenario.advance(10_000)
    expect([scenario.owners(), scenario.table.moves[0]?.state]).toEqual([
      owners,
      step === 'load' ? 'taken-back' : 'taking-back',
    ])
    scenario.down.clear()
    reconcile(scenario, 2)
    scenario.advance(10_000)
    scenario.expectConsistent()
  })
})

describe('the leader of a group', () => {
  it('hands frozen slots over while the configuration group is lost', () => {
    const scenario = new MoveScenario()
    scenario.runUntil('freeze')
    scenario.down.add(0)
    const ended = reconcile(scenario, 1)
    scenario.advance(2_000)
    expect(scenario.owners()).toEqual([2])
    scenario.down.clear()
    scenario.finish(scenario.plan())
    scenario.advance(5_000)
    scenario.expectConsistent()
    expect([ended.length, needsReconciling(scenario.shard(1), scenario.table)]).toEqual([1, false])
  })

  it.each(['freeze', 'forget'])(
    'reclaims its slots from a group that the recovered table does not know (lost after `%s`)',
    (step) => {
      const scenario = new MoveScenario()
      scenario.change({ kind: 'cancel', after: 1 })
      const before = scenario.configuration.snapshot()
      scenario.change({ kind: 'add', after: 1, nodes: NODES })
      scenario.runUntil(step)
      scenario.configuration.restore(before)
      scenario.down.add(3)
      const ended = reconcile(scenario, 1)
      scenario.advance(10_000)
      expect([ended.length, scenario.shard(1).status()]).toMatchObject([
        1,
        { slots: scenario.first.groups[0]?.slots, move: null },
      ])
    },
  )

  it('keeps its slots frozen if only its own table does not know their target yet', () => {
    const scenario = new MoveScenario()
    scenario.change({ kind: 'cancel', after: 1 })
    const old = scenario.table
    scenario.change({ kind: 'add', after: 1, nodes: NODES })
    scenario.runUntil('freeze')
    scenario.down.add(3)
    const { table } = scenario
    scenario.start(reconcileShard(scenario.shard(1), () => old))
    scenario.advance(10_000)
    expect([scenario.table, scenario.shard(1).status().move?.phase]).toEqual([table, 'frozen'])
  })

  it.each([0, 1])('leaves each slot one owner after a forced recovery resets group %i to before a move', (group) => {
    const scenario = new MoveScenario()
    const before = scenario.machine(group).snapshot()
    scenario.finish(scenario.plan())
    scenario.machine(group).restore(before)
    scenario.change({ kind: 'cancel', after: 1 })
    for (const each of [1, 2]) reconcile(scenario, each)
    scenario.advance(5_000)
    scenario.expectConsistent()
    expect(scenario.owners()).toEqual([2])
    scenario.change({ kind: 'move', after: 1, slots: scenario.slots, to: 1 })
    scenario.finish(scenario.plan())
    scenario.expectConsistent()
    expect(scenario.owners()).toEqual([1])
  })
})
