import { describe, expect, it } from 'vitest'
import { seededRandom, utf8Decode, utf8Encode } from '#core/base'
import { isForMembersOnly } from '../codes'
import { all, environmentWhile, type Procedure, type Environment } from '../procedure'
import { isPlanRunning } from '../table'
import { LEDGER_LIMITS } from './limits'
import { BATCH_MAX, decodeLedgerReply, encodeLedgerRequest, type LedgerRequest } from './requests'
import { append, holds, put, TransactionHarness, stepOf, transaction } from './harness.fixture'
import { listUnfinished } from './unfinished'

const KEYS = new TransactionHarness()
const [ANN, BEN, CAT] = [KEYS.key(1), KEYS.key(2), KEYS.key(3)]
const MARK_ALL = { write: [append(ANN, 'x'), append(BEN, 'x'), append(CAT, 'x')] }
const NOTHING = ['not-found', 'not-found', 'not-found']
const marksIn = (harness: TransactionHarness): unknown[] => [ANN, BEN, CAT].map((key) => harness.get(key))
const applyAt = (harness: TransactionHarness, group: number, request: LedgerRequest) =>
  decodeLedgerReply(harness.shard(group).apply(encodeLedgerRequest(request)))

/** Group 1, the coordinator, loses its majority once every group has prepared. */
function inDoubt(
  harness = new TransactionHarness(),
  parts: Parameters<TransactionHarness['transact']>[0] = MARK_ALL,
): { harness: TransactionHarness; id: string } {
  harness.afterStep = (request) => {
    if (stepOf(request) === 'prepare') harness.stop(1)
  }
  const outcome = harness.transact(parts)
  harness.afterStep = () => undefined
  expect(outcome.kind).toBe('unknown')
  return { harness, id: 'id' in outcome ? String(outcome.id) : '' }
}

describe('two-phase commit', () => {
  it('replies to the client after three round trips, and then the leaders go idle', () => {
    const harness = new TransactionHarness()
    expect(harness.transact({ write: [put(ANN, '100')] })).toEqual({
      kind: 'committed',
      id: null,
      values: [],
      groups: [1],
    })
    const startMs = harness.nowMs
    const outcome = harness.transact({
      expect: [holds(ANN, '100')],
      read: [CAT, ANN],
      write: [put(BEN, '10'), put(ANN, '90')],
    })
    expect(outcome).toMatchObject({ kind: 'committed', values: [null, utf8Encode('100')], groups: [2, 1, 3] })
    expect([harness.nowMs - startMs, ...harness.requests.map(stepOf)]).toEqual([
      6,
      'begin',
      'prepare',
      'prepare',
      'prepare',
      'decide',
    ])
    expect(harness.settles()).toBe(true)
    expect(marksIn(harness)).toEqual(['90', '10', 'not-found'])
    const { length } = harness.requests
    harness.advance(60_000)
    expect(harness.requests).toHaveLength(length)
  })

  it('one expectation fails: no group writes, and the client learns the key', () => {
    const harness = new TransactionHarness()
    expect(harness.transact({ ...MARK_ALL, expect: [holds(CAT, '1')] })).toEqual({
      kind: 'unmet',
      why: 'mismatch',
      key: CAT,
    })
    harness.advance(2)
    expect(marksIn(harness)).toEqual(NOTHING)
  })

  it.each(['two-phase', 'three-phase'] as const)(
    '%s: the client and all leaders die after any step, and every step comes again late',
    (commit) => {
      const seen = new Set<string>()
      for (let last = 1; last <= 12; last++) {
        const harness = new TransactionHarness(commit)
        // The client dies here, so its later requests are never sent.
        let sent = 0
        const env = environmentWhile(
          {
            ...harness.env,
            sendRequest: (...args) => {
              if (++sent <= last) harness.env.sendRequest(...args)
            },
          },
          () => sent <= last,
        )
        harness.afterStep = () => {
          if (harness.requests.length === last) for (const group of [1, 2, 3]) harness.restart(group)
        }
        const results = harness.start(harness.transacting(MARK_ALL), env)
        expect(harness.settles()).toBe(true)
        const marks = marksIn(harness)
        expect(results.length > 0 ? [['x', 'x', 'x']] : [NOTHING, ['x', 'x', 'x']]).toContainEqual(marks)
        harness.replay([...harness.requests, ...harness.requests.toReversed()])
        expect(marksIn(harness)).toEqual(marks)
        expect(harness.settles()).toBe(true)
        expect(marksIn(harness)).toEqual(marks)
        seen.add(String(marks[0]))
      }
      expect([...seen]).toEqual(['not-found', 'x'])
    },
  )

  it('the coordinator is gone: the transaction is in doubt and holds its keys, until the coordinator is back', () => {
    const { harness, id } = inDoubt(new TransactionHarness(), {
      read: [CAT],
      write: [put(ANN, '1'), put(BEN, '1'), { kind: 'add', key: CAT, delta: 1 }],
    })
    expect(harness.observe(2)).toMatchObject({
      preparedCount: 1,
      prepared: [{ id, coordinator: 1, groups: [1, 2, 3], keys: [BEN], keyCount: 1 }],
      lastWaitedMs: null,
    })
    expect(harness.finish(listUnfinished(2, 100))).toEqual({
      prepared: [{ id, coordinator: 1, groups: [1, 2, 3], keys: [BEN] }],
      sagas: [],
    })
    expect(harness.transact({ read: [BEN] })).toEqual({ kind: 'locked', id })
    expect(harness.transact({ write: [put(harness.key(2, 1), '2'), put(CAT, '2')] })).toEqual({ kind: 'locked', id })
    expect(
      [
        harness.query(3, { kind: 'get', key: CAT }),
        harness.operate(3, put(CAT, '2')),
        harness.query(3, { kind: 'count', key: CAT }),
        harness.query(2, { kind: 'list', from: '', limit: 9 }),
        harness.query(2, { kind: 'scan', prefix: 'other', from: '', to: null, limit: 9 }),
      ].map(({ kind }) => kind),
    ).toEqual(['not-found', 'locked', 'locked', 'locked', 'pairs'])
    harness.restart(1)
    expect(harness.settles()).toBe(true)
    expect(marksIn(harness)).toEqual(NOTHING)
    expect(harness.observe(2)).toMatchObject({
      preparedCount: 0,
      lastWaitedMs: expect.toSatisfy((ms: number) => ms > 30_000) as number,
    })
  })

  it('a commit that comes after the deadline finds the abort, and the client begins again', () => {
    const harness = new TransactionHarness()
    let isFirst = true
    const slow: Environment = {
      ...harness.env,
      sendRequest: (...args) => {
        const isLate = isFirst && stepOf(args[0]) === 'decide'
        isFirst &&= !isLate
        harness.env.after(isLate ? 4_020 : 0, () => {
          harness.env.sendRequest(...args)
        })
      },
    }
    expect(harness.finish(harness.transacting(MARK_ALL), slow)).toMatchObject({
      kind: 'committed',
      id: expect.stringMatching(/^1-1-/) as string,
    })
    harness.settles()
    expect(marksIn(harness)).toEqual(['x', 'x', 'x'])
  })

  it('an unreachable participant does not count as a yes, and its aborts do not pile up at the coordinator', () => {
    const harness = new TransactionHarness()
    harness.stop(3)
    expect(harness.transact(MARK_ALL)).toMatchObject({
      kind: 'failed',
      message: expect.stringContaining('Group 3 does not answer') as string,
    })
    expect(harness.settles()).toBe(true)
    expect(marksIn(harness)).toEqual(NOTHING)
  })

  it('a commit decision is retained for a participant that is down for long', () => {
    const harness = new TransactionHarness()
    harness.afterStep = (request) => {
      if (stepOf(request) === 'decide') harness.stop(3)
    }
    expect(harness.transact(MARK_ALL).kind).toBe('committed')
    expect(harness.settles()).toBe(false)
    expect(harness.shard(1).ledger.coordinator.records.size).toBe(1)
    harness.restart(3)
    expect(harness.settles()).toBe(true)
    expect(marksIn(harness)).toEqual(['x', 'x', 'x'])
  })

  it('aborts do not pile up behind a full batch of commits for a participant that is away', () => {
    const harness = new TransactionHarness()
    harness.stop(3)
    for (let serial = 0; serial < BATCH_MAX + 10; serial++) {
      applyAt(harness, 1, { kind: 'begin', key: ANN, groups: [1, 3], nonce: 0, floor: 0 })
      applyAt(harness, 1, { kind: 'decide', id: `1-${serial}-0`, outcome: serial < BATCH_MAX ? 'commit' : 'abort' })
    }
    harness.restart(1)
    harness.advance(5_000)
    expect(harness.shard(1).ledger.coordinator.records.size).toBe(BATCH_MAX)
  })

  it('under a steady load the leader adds few entries of its own', () => {
    const harness = new TransactionHarness()
    while (harness.nowMs < 1_000) harness.transact({ write: [put(ANN, '1'), put(BEN, '1')] })
    expect(harness.requests.map(stepOf).filter((step) => step === 'forget').length).toBeOneOf([2, 3, 4])
  })

  it('steps that arrive after their outcome was evicted lock nothing, and a coordinator that lost its log skips used serials', () => {
    const harness = new TransactionHarness()
    const empty = harness.shard(1).snapshot()
    harness.transact(MARK_ALL)
    harness.settles()
    const first = harness.requests.filter(({ group }) => group === 2)
    for (let serial = 1; serial <= LEDGER_LIMITS.outcomesMax + 50; serial++) {
      const id = `1-${serial}-0`
      applyAt(harness, 2, { kind: 'prepare', id, groups: [1, 2], part: transaction({ read: [BEN] }) })
      applyAt(harness, 2, { kind: 'resolve', resolutions: [{ id, outcome: 'commit' }] })
    }
    harness.restart(2)
    harness.replay(first)
    expect(harness.get(BEN)).toBe('x')
    harness.restart(1, empty)
    expect(harness.transact(MARK_ALL, 100).kind).toBe('committed')
  })

  it('after a forced recovery the coordinator does not know the id, and the participants abort', () => {
    const harness = new TransactionHarness()
    const empty = harness.shard(1).snapshot()
    inDoubt(harness)
    harness.restart(1, empty)
    expect(harness.settles()).toBe(true)
    expect(marksIn(harness)).toEqual(NOTHING)
  })

  it('a prepare whose coordinator does not exist is aborted', () => {
    const harness = new TransactionHarness()
    harness.stop(77)
    applyAt(harness, 2, {
      kind: 'prepare',
      id: '77-0-0',
      groups: [2, 77],
      part: transaction({ write: [put(BEN, '1')] }),
    })
    harness.restart(2)
    expect([harness.get(BEN), harness.settles(), harness.get(BEN)]).toEqual(['locked', true, 'not-found'])
  })
})

describe('moves', () => {
  it('a move waits for an in-doubt transaction, and reports it', () => {
    const { harness, id } = inDoubt()
    harness.move(BEN, 3)
    harness.advance(10_000)
    expect(harness.progress?.waitsFor).toEqual({ transaction: id })
    harness.restart(1)
    harness.advance(60_000, () => !isPlanRunning(harness.table))
    expect(harness.groupOfKey(BEN)).toBe(3)
  })

  it('every read sees the same bank total while clients compete and slots move', () => {
    const harness = new TransactionHarness()
    const accounts = [ANN, BEN, CAT, harness.key(1, 1), harness.key(2, 1)]
    const random = seededRandom(7)
    const sums: number[] = []
    harness.transact({ write: accounts.map((key) => put(key, '100')) })
    function* teller(): Procedure<void> {
      for (let round = 0; round < 20; round++) {
        const read = yield* harness.transacting({ read: accounts })
        const balances = read.kind === 'committed' ? read.values.map((value) => Number(value && utf8Decode(value))) : []
        sums.push(balances.reduce((sum, each) => sum + each, 0))
        const from = random.integer(0, 5)
        const pair = [from, (from + random.integer(1, 5)) % 5].map((at, side) => ({
          key: accounts[at] ?? '',
          old: balances[at] ?? 0,
          change: side === 0 ? -7 : 7,
        }))
        yield* harness.transacting({
          expect: pair.map(({ key, old }) => holds(key, String(old))),
          write: pair.map(({ key, old, change }) => put(key, String(old + change))),
        })
      }
    }
    const ended = harness.start(all([teller(), teller(), teller(), teller()]))
    for (const [key, to] of [
      [ANN, 2],
      [BEN, 3],
      [ANN, 1],
    ] as const) {
      harness.advance(40)
      harness.move(key, to)
      harness.advance(60_000, () => !isPlanRunning(harness.table))
      expect([harness.groupOfKey(key), ended.length]).toEqual([to, 0])
    }
    harness.advance(60_000, () => ended.length > 0)
    expect(sums).toEqual(new Array(80).fill(500))
    expect(accounts.map((key) => harness.get(key))).not.toEqual(new Array(5).fill('100'))
  })
})

describe('three-phase commit', () => {
  it('does not block when the coordinator is gone, and the coordinator follows the others when it is back', () => {
    const { harness } = inDoubt(new TransactionHarness('three-phase'))
    expect(harness.settles()).toBe(false)
    expect(marksIn(harness)).toEqual(['locked', 'x', 'x'])
    harness.restart(1)
    harness.settles()
    expect(marksIn(harness)).toEqual(['x', 'x', 'x'])
  })

  it('a group that terminates a transaction forwards its pre-commit first, so it may crash afterwards', () => {
    const harness = new TransactionHarness('three-phase')
    for (const [group, key] of [
      [2, BEN],
      [3, CAT],
    ] as const)
      applyAt(harness, group, {
        kind: 'prepare',
        id: '1-0-0',
        groups: [2, 3],
        part: transaction({ write: [put(key, 'x')] }),
      })
    applyAt(harness, 2, { kind: 'pre-commit', id: '1-0-0' })
    harness.afterStep = () => {
      if (harness.get(BEN) === 'x') harness.stop(2)
    }
    harness.restart(2)
    expect([harness.settles(), harness.get(BEN), harness.get(CAT)]).toEqual([true, 'x', 'x'])
  })

  it('in a partition one group commits what another aborts', () => {
    const harness = new TransactionHarness('three-phase')
    harness.afterStep = (request) => {
      if (stepOf(request) === 'prepare' && request.group === 3) harness.stop(3)
    }
    harness.transact(MARK_ALL)
    harness.settles()
    harness.stop(1)
    harness.stop(2)
    // What the two had sent is lost too.
    harness.advance(3_000)
    harness.restart(3)
    harness.settles()
    expect(marksIn(harness)).toEqual(['x', 'x', 'not-found'])
  })
})

describe('hostile requests', () => {
  it('corrupted steps crash no group, and the resulting state survives a snapshot', () => {
    const harness = new TransactionHarness()
    harness.transact(MARK_ALL)
    harness.settles()
    const random = seededRandom(3)
    for (let round = 0; round < 2_000; round++) {
      const request = harness.requests[round % harness.requests.length] as (typeof harness.requests)[number]
      harness.execute({
        ...request,
        payload: request.payload.with(random.integer(1, request.payload.length), random.integer(0, 128)),
      })
    }
    const hashes = [1, 2, 3].map((group) => harness.shard(group).hash())
    const copy = new TransactionHarness()
    expect(
      [1, 2, 3].map(
        (group) => copy.shard(group).restore(harness.shard(group).snapshot()).ok && copy.shard(group).hash(),
      ),
    ).toEqual(hashes)
  })

  it('a full group refuses further prepares, and lists all that it has', () => {
    const harness = new TransactionHarness()
    const votes = Array.from(
      { length: LEDGER_LIMITS.preparedMax + 1 },
      (_, serial) =>
        applyAt(harness, 2, {
          kind: 'prepare',
          id: `1-${serial}-0`,
          groups: [1, 2],
          part: transaction({ read: [BEN] }),
        })?.kind,
    )
    expect(votes.slice(-2)).toEqual(['vote', 'busy'])
    expect(harness.finish(listUnfinished(2, 100))?.prepared).toHaveLength(LEDGER_LIMITS.preparedMax)
  })

  it('a client cannot disguise a members-only step as a client request', () => {
    const forget = encodeLedgerRequest({ kind: 'forget', ids: [] })
    const disguised = forget.with(0, encodeLedgerRequest({ kind: 'saga-place' })[0] ?? 0)
    expect([isForMembersOnly(forget), decodeLedgerReply(new TransactionHarness().shard(1).apply(disguised))]).toEqual([
      true,
      { kind: 'malformed' },
    ])
  })
})
