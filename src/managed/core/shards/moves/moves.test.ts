import { describe, expect, it } from 'vitest'
import { seededRandom, utf8Encode } from '#core/base'
import { decodeReply, encodeCommand, type Operation } from '../../statemachine'
import { MemoryCluster, NODES } from '../cluster.fixture'
import { decodeOwnedPage, decodeSizes, encodeOwnedScan, SIZES_QUERY } from '../shard-queries'
import { decodeLedgerReply, encodeLedgerRequest, type LedgerRequest } from '../transactions/requests'
import { decodeStep, encodeStep } from './steps'
import { SMALL, stepOf, Story } from './story.fixture'
import { needsTending, tendShard } from './tending'

const value = utf8Encode('v')
const tend = (story: Story, group: number): readonly unknown[] =>
  story.start(tendShard(story.shard(group), () => story.table))

const tell = (story: Story, request: LedgerRequest): unknown =>
  decodeLedgerReply(story.shard(1).apply(encodeLedgerRequest(request)))
const commit = (story: Story, id: string): unknown => tell(story, { kind: 'decide', id, outcome: 'commit' })

/** Tries to prepare a transaction on the key at the source, and returns its id. */
function prepare(story: Story, key: string, nonce: number): string {
  const { id } = tell(story, { kind: 'begin', key: story.keys[4] ?? '', groups: [1, 2], nonce, floor: 0 }) as {
    id: string
  }
  tell(story, {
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
      const story = new Story(steps % 4)
      story.onAsked = () => {
        story.writeAny()
      }
      hasEnded = story.runWhile(() => story.asked.length < steps)
      story.restart()
      if (fate === 'is cancelled') story.change({ kind: 'cancel', after: 1 })
      const random = seededRandom(steps)
      story.onAsked = () => {
        story.answer(story.asked[random.integer(0, story.asked.length)] ?? expect.fail())
        story.writeAny()
      }
      story.finish(story.plan(SMALL))
      for (const ask of story.asked) story.answer(ask)
      story.expectSound()
      outcomes.add(story.outcome)
    }
    expect([...outcomes]).toEqual(fate === 'goes on' ? ['done'] : ['cancelled', 'done'])
  })

  it('is not confused by a second leader that still runs it', () => {
    for (let delayMs = 0; delayMs < 60; delayMs += 5) {
      const story = new Story(delayMs)
      story.onAsked = () => {
        story.writeAny()
      }
      story.start(story.plan(SMALL))
      story.advance(delayMs)
      story.start(story.plan({ ...SMALL, pageBytesMin: 37 }))
      story.advance(10_000)
      story.expectSound()
      expect(story.outcome).toBe('done')
    }
  })

  it('copies the largest value and a long queue in commands that fit the log', () => {
    const story = new Story()
    story.write({ kind: 'put', key: story.key, value: new Uint8Array(256 * 1024).fill(7) })
    for (let count = 0; count < 2_100; count++) story.operate(1, { kind: 'enqueue', key: `{${story.key}}queue`, value })
    story.finish(story.plan())
    expect([story.outcome, story.query(2, { kind: 'length', key: `{${story.key}}queue` })]).toEqual([
      'done',
      { kind: 'number', value: 2_100 },
    ])
    expect(Math.max(...story.asked.map(({ payload }) => payload.length))).toBeLessThan(256 * 1024)
    expect(story.asked.filter((ask) => stepOf(ask) === 'forget')).toHaveLength(9)
  })

  it('copies a queue that grows while another queue of its slot is being copied', () => {
    const story = new Story()
    const [long, short] = [`{${story.key}}long`, `{${story.key}}short`]
    const enqueue = (key: string, count: number): void => {
      for (let each = 0; each < count; each++) story.operate(1, { kind: 'enqueue', key, value })
    }
    enqueue(short, 1)
    enqueue(long, 40)
    story.runWhile(() => story.shard(2).objects.queues.length(long) < 10)
    enqueue(short, 40)
    story.finish(story.plan(SMALL))
    expect([story.outcome, story.query(2, { kind: 'length', key: short })]).toEqual([
      'done',
      { kind: 'number', value: 41 },
    ])
  })

  it('lets the source reply to a retry of what it applied, and caches `moved` like any other reply', () => {
    const story = new Story()
    const clientId = '00000000000000aa'
    const operation: Operation = { kind: 'add', key: `{${story.key}}n`, delta: 1 }
    const send = (sequence: number): unknown =>
      decodeReply(
        story.shard(1).apply(encodeCommand({ kind: 'operate', clientId, sequence, lowestOutstanding: 1, operation })),
      )
    story.shard(1).apply(encodeCommand({ kind: 'open-session', clientId, after: 0 }))
    const answers = [
      { kind: 'number', value: 1 },
      { kind: 'moved', group: 2, version: 1 },
    ]
    send(1)
    story.finish(story.plan())
    expect([send(1), send(2)]).toEqual(answers)
    story.change({ kind: 'undo', after: 1, nodes: NODES })
    story.finish(story.plan())
    expect([send(1), send(2), send(3)]).toEqual([...answers, { kind: 'number', value: 2 }])
  })

  it('serves no key of frozen slots, and each group redirects', () => {
    const story = new Story()
    for (const key of story.keys) story.write({ kind: 'put', key, value })
    story.runUntil('freeze')
    const scan = (group: number): unknown =>
      decodeOwnedPage(story.shard(group).query(encodeOwnedScan({ kind: 'list', from: '', limit: 10 })))?.reply
    expect([scan(1), scan(2)]).toMatchObject([{ pairs: [{ key: story.keys[4] }] }, { pairs: [] }])
    expect([0, 1, 2].map((group) => story.query(group, { kind: 'get', key: story.key }))).toMatchObject(
      [1, 2, 1].map((group) => ({ kind: 'moved', group })),
    )
    expect([1, 0].map((group) => story.query(group, { kind: 'lock', key: story.key }))).toMatchObject([
      { kind: 'moved', group: 0 },
      { kind: 'lock' },
    ])
  })

  it('waits for an in-doubt transaction and reports it, while other transactions may run', () => {
    const story = new Story()
    const key = `{${story.key}}held`
    const id = prepare(story, key, 1)
    story.start(story.plan())
    story.advance(5_000)
    expect([story.progress?.waitsFor, story.query(1, { kind: 'get', key })]).toEqual([
      { transaction: id },
      { kind: 'locked', transaction: id },
    ])
    const second = prepare(story, `${key}2`, 2)
    for (const each of [id, second]) commit(story, each)
    story.advance(5_000)
    expect([story.outcome, ...[key, `${key}2`].map((each) => story.query(2, { kind: 'get', key: each }).kind)]).toEqual(
      ['done', 'value', 'value'],
    )
  })

  it.each([30, 250])('is not starved by continuously overlapping transactions of %i ms', (ms) => {
    const story = new Story()
    const ended = story.start(story.plan())
    for (let nonce = 1; nonce < 200 && ended.length === 0; nonce++) {
      const id = prepare(story, `{${story.key}}${nonce}`, nonce)
      story.reach.after(ms, () => commit(story, id))
      story.advance(ms / 3)
    }
    expect(story.outcome).toBe('done')
  })

  it('handles corrupted steps without throwing, and its state can still be saved', () => {
    const whole = new Story()
    whole.finish(whole.plan(SMALL))
    const random = seededRandom(7)
    for (let round = 0; round < 20; round++) {
      const story = new Story()
      for (const ask of whole.asked) {
        const payload = ask.payload.slice()
        payload[random.integer(0, payload.length)] = random.integer(0, 256)
        story.answer({ ...ask, payload })
        story.answer(ask)
      }
      story.restart()
    }
  })
})

describe('a move is rolled back', () => {
  it('if the target has no space, and can be continued later', () => {
    const story = new Story()
    story.full.add(2)
    story.finish(story.plan())
    story.expectSound()
    expect(story.outcome).toBe('no-space')
    story.full.clear()
    story.change({ kind: 'continue', after: 1 })
    story.finish(story.plan())
    story.expectSound()
    expect(story.outcome).toBe('done')
  })

  it('if keys change faster than they are copied', () => {
    const story = new Story()
    let count = 0
    story.onAsked = () => {
      for (let each = 0; each < 3; each++)
        story.operate(1, {
          kind: 'put',
          key: `{${story.key}}${count++ % 20}`,
          value: utf8Encode(`${count}`.repeat(20)),
        })
    }
    story.finish(story.plan(SMALL))
    story.expectSound()
    expect(story.outcome).toBe('too-fast')
  })

  it.each([
    [4, 'too-fast'],
    [1, 'done'],
  ])('if a queue grows faster than it is copied (%i jobs a page: %s)', (jobs, outcome) => {
    const story = new Story()
    const enqueue = (count: number): void => {
      for (let each = 0; each < count; each++)
        story.write({ kind: 'enqueue', key: story.key, value: utf8Encode('job'.repeat(30)) })
    }
    enqueue(100)
    story.onAsked = (ask) => {
      if (stepOf(ask) === 'load' && story.asked.length < 400) enqueue(jobs)
    }
    story.finish(story.plan({ pageBytesMin: 500, pageBytesMax: 500, spaceCheckBytes: 500 }))
    story.expectSound()
    expect(story.outcome).toBe(outcome)
  })

  it('if the copy differs from its source', () => {
    const story = new Story()
    story.runUntil('freeze')
    const step = decodeStep(story.asked.findLast((ask) => stepOf(ask) === 'load')?.payload ?? value)
    if (step?.kind !== 'load') expect.fail()
    story
      .shard(2)
      .apply(
        encodeStep({
          ...step,
          page: {
            ...step.page,
            from: step.page.to,
            isContinued: false,
            entries: [{ name: `p{${story.key}}stray`, value }],
          },
        }),
      )
    story.finish(story.plan())
    story.expectSound()
    expect(story.outcome).toBe('differs')
  })

  it.each([
    ['load', [1]],
    ['freeze', []],
  ])('with an unreachable target after `%s`: a frozen source must wait for it', (step, owners) => {
    const story = new Story()
    story.runUntil(step)
    story.down.add(2)
    story.start(story.plan())
    story.advance(5_000)
    expect(story.progress?.waitsFor).toEqual({ group: 2 })
    story.change({ kind: 'cancel', after: 1 })
    story.advance(10_000)
    expect([story.owners(), story.table.moves[0]?.state]).toEqual([
      owners,
      step === 'load' ? 'taken-back' : 'taking-back',
    ])
    story.down.clear()
    tend(story, 2)
    story.advance(10_000)
    story.expectSound()
  })
})

describe('the leader of a group', () => {
  it('hands frozen slots over while the configuration group is lost', () => {
    const story = new Story()
    story.runUntil('freeze')
    story.down.add(0)
    const ended = tend(story, 1)
    story.advance(2_000)
    expect(story.owners()).toEqual([2])
    story.down.clear()
    story.finish(story.plan())
    story.advance(5_000)
    story.expectSound()
    expect([ended.length, needsTending(story.shard(1), story.table)]).toEqual([1, false])
  })

  it.each(['freeze', 'forget'])(
    'reclaims its slots from a group that the recovered table does not know (lost after `%s`)',
    (step) => {
      const story = new Story()
      story.change({ kind: 'cancel', after: 1 })
      const before = story.configuration.snapshot()
      story.change({ kind: 'add', after: 1, nodes: NODES })
      story.runUntil(step)
      story.configuration.restore(before)
      story.down.add(3)
      const ended = tend(story, 1)
      story.advance(10_000)
      expect([ended.length, story.shard(1).status()]).toMatchObject([
        1,
        { slots: story.first.groups[0]?.slots, move: null },
      ])
    },
  )

  it('keeps its slots frozen if only its own table does not know their target yet', () => {
    const story = new Story()
    story.change({ kind: 'cancel', after: 1 })
    const old = story.table
    story.change({ kind: 'add', after: 1, nodes: NODES })
    story.runUntil('freeze')
    story.down.add(3)
    const { table } = story
    story.start(tendShard(story.shard(1), () => old))
    story.advance(10_000)
    expect([story.table, story.shard(1).status().move?.phase]).toEqual([table, 'frozen'])
  })

  it.each([0, 1])('leaves each slot one owner after a forced recovery resets group %i to before a move', (group) => {
    const story = new Story()
    const before = story.machine(group).snapshot()
    story.finish(story.plan())
    story.machine(group).restore(before)
    story.change({ kind: 'cancel', after: 1 })
    for (const each of [1, 2]) tend(story, each)
    story.advance(5_000)
    story.expectSound()
    expect(story.owners()).toEqual([2])
    story.change({ kind: 'move', after: 1, slots: story.slots, to: 1 })
    story.finish(story.plan())
    story.expectSound()
    expect(story.owners()).toEqual([1])
  })
})
