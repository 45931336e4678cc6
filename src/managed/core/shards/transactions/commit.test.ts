import { describe, expect, it } from 'vitest'
import { seededRandom, utf8Decode, utf8Encode } from '#core/base'
import { isForMembersOnly } from '../codes'
import { all, reachWhile, type Procedure } from '../procedure'
import { isPlanRunning } from '../table'
import { LEDGER_LIMITS } from './limits'
import { BATCH_MAX, decodeLedgerReply, encodeLedgerRequest, type LedgerRequest } from './requests'
import { append, holds, put, Shop, stepOf, transaction } from './shop.fixture'
import { listUnfinished } from './unfinished'

const KEYS = new Shop()
const [ANN, BEN, CAT] = [KEYS.key(1), KEYS.key(2), KEYS.key(3)]
const MARK_ALL = { write: [append(ANN, 'x'), append(BEN, 'x'), append(CAT, 'x')] }
const NOTHING = ['not-found', 'not-found', 'not-found']
const marksIn = (shop: Shop): unknown[] => [ANN, BEN, CAT].map((key) => shop.get(key))
const take = (shop: Shop, group: number, request: LedgerRequest) =>
  decodeLedgerReply(shop.shard(group).apply(encodeLedgerRequest(request)))

/** Group 1, the coordinator, loses its majority once every group has prepared. */
function inDoubt(shop = new Shop(), parts: Parameters<Shop['transact']>[0] = MARK_ALL): { shop: Shop; id: string } {
  shop.afterStep = (ask) => {
    if (stepOf(ask) === 'prepare') shop.stop(1)
  }
  const outcome = shop.transact(parts)
  shop.afterStep = () => undefined
  expect(outcome.kind).toBe('unknown')
  return { shop, id: 'id' in outcome ? String(outcome.id) : '' }
}

describe('two-phase commit', () => {
  it('replies to the client after three round trips, and then the leaders go idle', () => {
    const shop = new Shop()
    expect(shop.transact({ write: [put(ANN, '100')] })).toEqual({
      kind: 'committed',
      id: null,
      values: [],
      groups: [1],
    })
    const startMs = shop.nowMs
    const outcome = shop.transact({
      expect: [holds(ANN, '100')],
      read: [CAT, ANN],
      write: [put(BEN, '10'), put(ANN, '90')],
    })
    expect(outcome).toMatchObject({ kind: 'committed', values: [null, utf8Encode('100')], groups: [2, 1, 3] })
    expect([shop.nowMs - startMs, ...shop.asked.map(stepOf)]).toEqual([
      6,
      'begin',
      'prepare',
      'prepare',
      'prepare',
      'decide',
    ])
    expect(shop.settles()).toBe(true)
    expect(marksIn(shop)).toEqual(['90', '10', 'not-found'])
    const { length } = shop.asked
    shop.advance(60_000)
    expect(shop.asked).toHaveLength(length)
  })

  it('one expectation fails: no group writes, and the client learns the key', () => {
    const shop = new Shop()
    expect(shop.transact({ ...MARK_ALL, expect: [holds(CAT, '1')] })).toEqual({
      kind: 'unmet',
      why: 'mismatch',
      key: CAT,
    })
    shop.advance(2)
    expect(marksIn(shop)).toEqual(NOTHING)
  })

  it.each(['two-phase', 'three-phase'] as const)(
    '%s: the client and all leaders die after any step, and every step comes again late',
    (commit) => {
      const seen = new Set<string>()
      for (let last = 1; last <= 12; last++) {
        const shop = new Shop(commit)
        // The client dies here, so its later requests are never sent.
        let sent = 0
        const reach = reachWhile(
          {
            ...shop.reach,
            ask: (...asked) => {
              if (++sent <= last) shop.reach.ask(...asked)
            },
          },
          () => sent <= last,
        )
        shop.afterStep = () => {
          if (shop.asked.length === last) for (const group of [1, 2, 3]) shop.restart(group)
        }
        const told = shop.start(shop.transacting(MARK_ALL), reach)
        expect(shop.settles()).toBe(true)
        const marks = marksIn(shop)
        expect(told.length > 0 ? [['x', 'x', 'x']] : [NOTHING, ['x', 'x', 'x']]).toContainEqual(marks)
        shop.replay([...shop.asked, ...shop.asked.toReversed()])
        expect(marksIn(shop)).toEqual(marks)
        expect(shop.settles()).toBe(true)
        expect(marksIn(shop)).toEqual(marks)
        seen.add(String(marks[0]))
      }
      expect([...seen]).toEqual(['not-found', 'x'])
    },
  )

  it('the coordinator is gone: the transaction is in doubt and holds its keys, until the coordinator is back', () => {
    const { shop, id } = inDoubt(new Shop(), {
      read: [CAT],
      write: [put(ANN, '1'), put(BEN, '1'), { kind: 'add', key: CAT, delta: 1 }],
    })
    expect(shop.observe(2)).toMatchObject({
      preparedCount: 1,
      prepared: [{ id, coordinator: 1, groups: [1, 2, 3], keys: [BEN], keyCount: 1 }],
      lastWaitedMs: null,
    })
    expect(shop.finish(listUnfinished(2, 100))).toEqual({
      prepared: [{ id, coordinator: 1, groups: [1, 2, 3], keys: [BEN] }],
      sagas: [],
    })
    expect(shop.transact({ read: [BEN] })).toEqual({ kind: 'locked', id })
    expect(shop.transact({ write: [put(shop.key(2, 1), '2'), put(CAT, '2')] })).toEqual({ kind: 'locked', id })
    expect(
      [
        shop.query(3, { kind: 'get', key: CAT }),
        shop.operate(3, put(CAT, '2')),
        shop.query(3, { kind: 'count', key: CAT }),
        shop.query(2, { kind: 'list', from: '', limit: 9 }),
        shop.query(2, { kind: 'scan', prefix: 'other', from: '', to: null, limit: 9 }),
      ].map(({ kind }) => kind),
    ).toEqual(['not-found', 'locked', 'locked', 'locked', 'pairs'])
    shop.restart(1)
    expect(shop.settles()).toBe(true)
    expect(marksIn(shop)).toEqual(NOTHING)
    expect(shop.observe(2)).toMatchObject({
      preparedCount: 0,
      lastWaitedMs: expect.toSatisfy((ms: number) => ms > 30_000) as number,
    })
  })

  it('a commit that comes after the deadline finds the abort, and the client begins again', () => {
    const shop = new Shop()
    let isFirst = true
    const slow = {
      ...shop.reach,
      ask: (...asked: Parameters<typeof shop.reach.ask>) => {
        const isLate = isFirst && stepOf(asked[0]) === 'decide'
        isFirst &&= !isLate
        shop.reach.after(isLate ? 4_020 : 0, () => {
          shop.reach.ask(...asked)
        })
      },
    }
    expect(shop.finish(shop.transacting(MARK_ALL), slow)).toMatchObject({
      kind: 'committed',
      id: expect.stringMatching(/^1-1-/) as string,
    })
    shop.settles()
    expect(marksIn(shop)).toEqual(['x', 'x', 'x'])
  })

  it('an unreachable participant does not count as a yes, and its aborts do not pile up at the coordinator', () => {
    const shop = new Shop()
    shop.stop(3)
    expect(shop.transact(MARK_ALL)).toMatchObject({
      kind: 'failed',
      message: expect.stringContaining('Group 3 does not answer') as string,
    })
    expect(shop.settles()).toBe(true)
    expect(marksIn(shop)).toEqual(NOTHING)
  })

  it('a commit decision is retained for a participant that is down for long', () => {
    const shop = new Shop()
    shop.afterStep = (ask) => {
      if (stepOf(ask) === 'decide') shop.stop(3)
    }
    expect(shop.transact(MARK_ALL).kind).toBe('committed')
    expect(shop.settles()).toBe(false)
    expect(shop.shard(1).ledger.coordinator.records.size).toBe(1)
    shop.restart(3)
    expect(shop.settles()).toBe(true)
    expect(marksIn(shop)).toEqual(['x', 'x', 'x'])
  })

  it('aborts do not pile up behind a full batch of commits for a participant that is away', () => {
    const shop = new Shop()
    shop.stop(3)
    for (let serial = 0; serial < BATCH_MAX + 10; serial++) {
      take(shop, 1, { kind: 'begin', key: ANN, groups: [1, 3], nonce: 0, floor: 0 })
      take(shop, 1, { kind: 'decide', id: `1-${serial}-0`, outcome: serial < BATCH_MAX ? 'commit' : 'abort' })
    }
    shop.restart(1)
    shop.advance(5_000)
    expect(shop.shard(1).ledger.coordinator.records.size).toBe(BATCH_MAX)
  })

  it('under a steady load the leader adds few entries of its own', () => {
    const shop = new Shop()
    while (shop.nowMs < 1_000) shop.transact({ write: [put(ANN, '1'), put(BEN, '1')] })
    expect(shop.asked.map(stepOf).filter((step) => step === 'forget').length).toBeOneOf([2, 3, 4])
  })

  it('steps that arrive after their outcome was evicted lock nothing, and a coordinator that lost its log skips used serials', () => {
    const shop = new Shop()
    const empty = shop.shard(1).snapshot()
    shop.transact(MARK_ALL)
    shop.settles()
    const first = shop.asked.filter(({ group }) => group === 2)
    for (let serial = 1; serial <= LEDGER_LIMITS.outcomesMax + 50; serial++) {
      const id = `1-${serial}-0`
      take(shop, 2, { kind: 'prepare', id, groups: [1, 2], part: transaction({ read: [BEN] }) })
      take(shop, 2, { kind: 'resolve', resolutions: [{ id, outcome: 'commit' }] })
    }
    shop.restart(2)
    shop.replay(first)
    expect(shop.get(BEN)).toBe('x')
    shop.restart(1, empty)
    expect(shop.transact(MARK_ALL, 100).kind).toBe('committed')
  })

  it('after a forced recovery the coordinator does not know the id, and the participants abort', () => {
    const shop = new Shop()
    const empty = shop.shard(1).snapshot()
    inDoubt(shop)
    shop.restart(1, empty)
    expect(shop.settles()).toBe(true)
    expect(marksIn(shop)).toEqual(NOTHING)
  })

  it('a prepare whose coordinator does not exist is aborted', () => {
    const shop = new Shop()
    shop.stop(77)
    take(shop, 2, { kind: 'prepare', id: '77-0-0', groups: [2, 77], part: transaction({ write: [put(BEN, '1')] }) })
    shop.restart(2)
    expect([shop.get(BEN), shop.settles(), shop.get(BEN)]).toEqual(['locked', true, 'not-found'])
  })
})

describe('moves', () => {
  it('a move waits for an in-doubt transaction, and reports it', () => {
    const { shop, id } = inDoubt()
    shop.move(BEN, 3)
    shop.advance(10_000)
    expect(shop.progress?.waitsFor).toEqual({ transaction: id })
    shop.restart(1)
    shop.advance(60_000, () => !isPlanRunning(shop.table))
    expect(shop.groupOfKey(BEN)).toBe(3)
  })

  it('every read sees the same bank total while clients compete and slots move', () => {
    const shop = new Shop()
    const accounts = [ANN, BEN, CAT, shop.key(1, 1), shop.key(2, 1)]
    const random = seededRandom(7)
    const sums: number[] = []
    shop.transact({ write: accounts.map((key) => put(key, '100')) })
    function* teller(): Procedure<void> {
      for (let round = 0; round < 20; round++) {
        const read = yield* shop.transacting({ read: accounts })
        const balances = read.kind === 'committed' ? read.values.map((value) => Number(value && utf8Decode(value))) : []
        sums.push(balances.reduce((sum, each) => sum + each, 0))
        const from = random.integer(0, 5)
        const pair = [from, (from + random.integer(1, 5)) % 5].map((at, side) => ({
          key: accounts[at] ?? '',
          old: balances[at] ?? 0,
          change: side === 0 ? -7 : 7,
        }))
        yield* shop.transacting({
          expect: pair.map(({ key, old }) => holds(key, String(old))),
          write: pair.map(({ key, old, change }) => put(key, String(old + change))),
        })
      }
    }
    const ended = shop.start(all([teller(), teller(), teller(), teller()]))
    for (const [key, to] of [
      [ANN, 2],
      [BEN, 3],
      [ANN, 1],
    ] as const) {
      shop.advance(40)
      shop.move(key, to)
      shop.advance(60_000, () => !isPlanRunning(shop.table))
      expect([shop.groupOfKey(key), ended.length]).toEqual([to, 0])
    }
    shop.advance(60_000, () => ended.length > 0)
    expect(sums).toEqual(new Array(80).fill(500))
    expect(accounts.map((key) => shop.get(key))).not.toEqual(new Array(5).fill('100'))
  })
})

describe('three-phase commit', () => {
  it('does not block when the coordinator is gone, and the coordinator follows the others when it is back', () => {
    const { shop } = inDoubt(new Shop('three-phase'))
    expect(shop.settles()).toBe(false)
    expect(marksIn(shop)).toEqual(['locked', 'x', 'x'])
    shop.restart(1)
    shop.settles()
    expect(marksIn(shop)).toEqual(['x', 'x', 'x'])
  })

  it('a group that terminates a transaction forwards its pre-commit first, so it may crash afterwards', () => {
    const shop = new Shop('three-phase')
    for (const [group, key] of [
      [2, BEN],
      [3, CAT],
    ] as const)
      take(shop, group, { kind: 'prepare', id: '1-0-0', groups: [2, 3], part: transaction({ write: [put(key, 'x')] }) })
    take(shop, 2, { kind: 'pre-commit', id: '1-0-0' })
    shop.afterStep = () => {
      if (shop.get(BEN) === 'x') shop.stop(2)
    }
    shop.restart(2)
    expect([shop.settles(), shop.get(BEN), shop.get(CAT)]).toEqual([true, 'x', 'x'])
  })

  it('in a partition one group commits what another aborts', () => {
    const shop = new Shop('three-phase')
    shop.afterStep = (ask) => {
      if (stepOf(ask) === 'prepare' && ask.group === 3) shop.stop(3)
    }
    shop.transact(MARK_ALL)
    shop.settles()
    shop.stop(1)
    shop.stop(2)
    // What the two had sent is lost too.
    shop.advance(3_000)
    shop.restart(3)
    shop.settles()
    expect(marksIn(shop)).toEqual(['x', 'x', 'not-found'])
  })
})

describe('hostile requests', () => {
  it('corrupted steps crash no group, and the resulting state survives a snapshot', () => {
    const shop = new Shop()
    shop.transact(MARK_ALL)
    shop.settles()
    const random = seededRandom(3)
    for (let round = 0; round < 2_000; round++) {
      const ask = shop.asked[round % shop.asked.length] as (typeof shop.asked)[number]
      shop.answer({ ...ask, payload: ask.payload.with(random.integer(1, ask.payload.length), random.integer(0, 128)) })
    }
    const hashes = [1, 2, 3].map((group) => shop.shard(group).hash())
    const copy = new Shop()
    expect(
      [1, 2, 3].map((group) => copy.shard(group).restore(shop.shard(group).snapshot()).ok && copy.shard(group).hash()),
    ).toEqual(hashes)
  })

  it('a full group refuses further prepares, and lists all that it has', () => {
    const shop = new Shop()
    const votes = Array.from(
      { length: LEDGER_LIMITS.preparedMax + 1 },
      (_, serial) =>
        take(shop, 2, { kind: 'prepare', id: `1-${serial}-0`, groups: [1, 2], part: transaction({ read: [BEN] }) })
          ?.kind,
    )
    expect(votes.slice(-2)).toEqual(['vote', 'busy'])
    expect(shop.finish(listUnfinished(2, 100))?.prepared).toHaveLength(LEDGER_LIMITS.preparedMax)
  })

  it('a client cannot disguise a members-only step as a client request', () => {
    const forget = encodeLedgerRequest({ kind: 'forget', ids: [] })
    const disguised = forget.with(0, encodeLedgerRequest({ kind: 'saga-place' })[0] ?? 0)
    expect([isForMembersOnly(forget), decodeLedgerReply(new Shop().shard(1).apply(disguised))]).toEqual([
      true,
      { kind: 'malformed' },
    ])
  })
})
