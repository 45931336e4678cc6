import { expect, it } from 'vitest'
import type { Procedure } from '../procedure'
import { isPlanRunning } from '../table'
import { LEDGER_LIMITS } from '../transactions/limits'
import { append, holds, put, TransactionHarness, stepOf, transaction } from '../transactions/harness.fixture'
import { runSaga, type SagaOutcome } from './run'
import type { Saga, SagaStep } from './saga'

const KEYS = new TransactionHarness()
const [FLIGHT, HOTEL, CAR] = [KEYS.key(1), KEYS.key(2), KEYS.key(3)]
const booking = (key: string, name = ''): SagaStep => ({
  do: transaction({ write: [append(key, `+${name}`)] }),
  undo: transaction({ write: [append(key, `-${name}`)] }),
})
const SOLD_OUT: SagaStep = { do: transaction({ expect: [holds(CAR, 'free')], write: [put(CAR, 'taken')] }), undo: null }
const TRIP = { steps: [booking(FLIGHT), booking(HOTEL, 'a'), booking(HOTEL, 'b'), SOLD_OUT] }
const COMPENSATED = ['+-', '+a+b-b-a', 'not-found']
const running = (harness: TransactionHarness, saga: Saga = TRIP): Procedure<SagaOutcome> =>
  runSaga(saga, harness.routes(), harness.nowMs + 10_000)
const bookedIn = (harness: TransactionHarness): unknown[] => [FLIGHT, HOTEL, CAR].map((key) => harness.get(key))
const statesIn = (harness: TransactionHarness): unknown => harness.observe(1).sagas[0]?.steps.map(({ state }) => state)

it('executes all steps', () => {
  const harness = new TransactionHarness()
  harness.operate(3, put(CAR, 'free'))
  expect(harness.finish(running(harness)).kind).toBe('done')
  expect([harness.settles(), ...bookedIn(harness)]).toEqual([true, '+', '+a+b', 'taken'])
})

it('compensates when a step fails, and reports it in the observation', () => {
  const harness = new TransactionHarness()
  expect(harness.finish(running(harness))).toMatchObject({ kind: 'undone', step: 3, why: 'mismatch', key: CAR })
  expect(bookedIn(harness)).toEqual(COMPENSATED)
  expect(harness.observe(1).sagas).toMatchObject([
    {
      state: 'undone',
      failure: 'mismatch',
      waitsFor: null,
      steps: [{ keys: [FLIGHT], group: 1 }, { group: 2 }, { group: 2 }, { group: 3 }],
    },
  ])
  expect(statesIn(harness)).toEqual(['undone', 'undone', 'undone', 'failed'])
})

it.each(['in place', 'while its slot moves'])(
  'does and undoes each step once %s, when all leaders die after any step and every step comes again late',
  (how) => {
    for (let last = 2; last <= 30; last++) {
      const harness = new TransactionHarness()
      harness.afterStep = () => {
        if (harness.requests.length !== last) return
        if (how === 'in place') for (const group of [1, 2, 3]) harness.restart(group)
        else {
          harness.stop(1)
          harness.move(HOTEL, 3)
          harness.env.after(1_000, () => {
            harness.restart(1)
          })
        }
      }
      expect(harness.finish(running(harness)).kind).toBe('undone')
      harness.advance(60_000, () => !isPlanRunning(harness.table))
      expect([harness.settles(), harness.groupOfKey(HOTEL)]).toEqual([true, how === 'in place' ? 2 : 3])
      harness.replay([...harness.requests, ...harness.requests.toReversed()])
      expect([harness.settles(), ...bookedIn(harness)]).toEqual([true, ...COMPENSATED])
    }
  },
)

it('retries a step with an unknown outcome, and undoes nothing meanwhile', () => {
  const harness = new TransactionHarness()
  harness.stop(3)
  expect(harness.finish(running(harness)).kind).toBe('running')
  expect([bookedIn(harness), statesIn(harness), harness.observe(1).sagas[0]?.waitsFor]).toEqual([
    ['+', '+a+b', 'not-found'],
    ['done', 'done', 'done', 'doing'],
    { group: 3 },
  ])
  harness.restart(3)
  expect([harness.settles(), ...bookedIn(harness)]).toEqual([true, ...COMPENSATED])
})

it('retries an undo forever, and reports the key that blocks it', () => {
  const harness = new TransactionHarness()
  const picky = {
    ...booking(HOTEL),
    undo: transaction({ expect: [holds(HOTEL, 'open')], write: [append(HOTEL, '-')] }),
  }
  harness.finish(running(harness, { steps: [booking(FLIGHT), picky, SOLD_OUT] }))
  expect([harness.settles(), statesIn(harness)]).toEqual([false, ['done', 'undoing', 'failed']])
  expect(harness.observe(1).sagas).toMatchObject([{ state: 'turning-back', waitsFor: { key: HOTEL } }])
  harness.operate(2, put(HOTEL, 'open'))
  expect([harness.settles(), ...bookedIn(harness)]).toEqual([true, '+-', 'open-', 'not-found'])
})

it('a group is removed only after its saga has ended', () => {
  const harness = new TransactionHarness()
  harness.finish(
    running(harness, {
      steps: [booking(FLIGHT), { ...booking(HOTEL), undo: transaction({ expect: [holds(HOTEL, 'open')] }) }, SOLD_OUT],
    }),
  )
  harness.change({ kind: 'remove', after: 0, group: 1 })
  harness.start(harness.plan())
  harness.advance(20_000)
  expect(harness.table.groups[0]).toMatchObject({ id: 1, slots: '' })
  expect(harness.finish(running(harness, { steps: [booking(FLIGHT, 'new')] })).kind).toBe('done')
  expect(harness.observe(1).sagas).toHaveLength(1)
  harness.operate(2, put(HOTEL, 'open'))
  harness.advance(60_000, () => !isPlanRunning(harness.table))
  expect([harness.table.groups.map(({ id }) => id), harness.get(FLIGHT)]).toEqual([[2, 3], '++new-'])
})

it('a duplicate saga-begin after the saga was evicted starts nothing', () => {
  const harness = new TransactionHarness()
  harness.finish(running(harness))
  const begin = harness.requests.filter((request) => stepOf(request) === 'saga-begin')
  const other = { steps: [{ do: transaction({ read: [FLIGHT] }), undo: null }] }
  for (let count = 0; count < LEDGER_LIMITS.finishedSagasMax; count++) harness.finish(running(harness, other))
  harness.replay(begin)
  expect([harness.settles(), harness.shard(1).ledger.sagas.finished.size, ...bookedIn(harness)]).toEqual([
    true,
    LEDGER_LIMITS.finishedSagasMax,
    ...COMPENSATED,
  ])
})
