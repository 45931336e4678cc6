import { expect, it } from 'vitest'
import type { Procedure } from '../procedure'
import { isPlanRunning } from '../table'
import { LEDGER_LIMITS } from '../transactions/limits'
import { append, holds, put, Shop, stepOf, transaction } from '../transactions/shop.fixture'
import { runSaga, type SagaOutcome } from './run'
import type { Saga, SagaStep } from './saga'

const KEYS = new Shop()
const [FLIGHT, HOTEL, CAR] = [KEYS.key(1), KEYS.key(2), KEYS.key(3)]
const booking = (key: string, name = ''): SagaStep => ({
  do: transaction({ write: [append(key, `+${name}`)] }),
  undo: transaction({ write: [append(key, `-${name}`)] }),
})
const SOLD_OUT: SagaStep = { do: transaction({ expect: [holds(CAR, 'free')], write: [put(CAR, 'taken')] }), undo: null }
const TRIP = { steps: [booking(FLIGHT), booking(HOTEL, 'a'), booking(HOTEL, 'b'), SOLD_OUT] }
const TURNED_BACK = ['+-', '+a+b-b-a', 'not-found']
const running = (shop: Shop, saga: Saga = TRIP): Procedure<SagaOutcome> =>
  runSaga(saga, shop.routes(), shop.nowMs + 10_000)
const bookedIn = (shop: Shop): unknown[] => [FLIGHT, HOTEL, CAR].map((key) => shop.get(key))
const statesIn = (shop: Shop): unknown => shop.observe(1).sagas[0]?.steps.map(({ state }) => state)

it('executes all steps', () => {
  const shop = new Shop()
  shop.operate(3, put(CAR, 'free'))
  expect(shop.finish(running(shop)).kind).toBe('done')
  expect([shop.settles(), ...bookedIn(shop)]).toEqual([true, '+', '+a+b', 'taken'])
})

it('compensates when a step fails, and reports it in the observation', () => {
  const shop = new Shop()
  expect(shop.finish(running(shop))).toMatchObject({ kind: 'undone', step: 3, why: 'mismatch', key: CAR })
  expect(bookedIn(shop)).toEqual(TURNED_BACK)
  expect(shop.observe(1).sagas).toMatchObject([
    {
      state: 'undone',
      failure: 'mismatch',
      waitsFor: null,
      steps: [{ keys: [FLIGHT], group: 1 }, { group: 2 }, { group: 2 }, { group: 3 }],
    },
  ])
  expect(statesIn(shop)).toEqual(['undone', 'undone', 'undone', 'failed'])
})

it.each(['in place', 'while its slot moves'])(
  'does and undoes each step once %s, when all leaders die after any step and every step comes again late',
  (how) => {
    for (let last = 2; last <= 30; last++) {
      const shop = new Shop()
      shop.afterStep = () => {
        if (shop.asked.length !== last) return
        if (how === 'in place') for (const group of [1, 2, 3]) shop.restart(group)
        else {
          shop.stop(1)
          shop.move(HOTEL, 3)
          shop.reach.after(1_000, () => {
            shop.restart(1)
          })
        }
      }
      expect(shop.finish(running(shop)).kind).toBe('undone')
      shop.advance(60_000, () => !isPlanRunning(shop.table))
      expect([shop.settles(), shop.groupOfKey(HOTEL)]).toEqual([true, how === 'in place' ? 2 : 3])
      shop.replay([...shop.asked, ...shop.asked.toReversed()])
      expect([shop.settles(), ...bookedIn(shop)]).toEqual([true, ...TURNED_BACK])
    }
  },
)

it('retries a step with an unknown outcome, and undoes nothing meanwhile', () => {
  const shop = new Shop()
  shop.stop(3)
  expect(shop.finish(running(shop)).kind).toBe('running')
  expect([bookedIn(shop), statesIn(shop), shop.observe(1).sagas[0]?.waitsFor]).toEqual([
    ['+', '+a+b', 'not-found'],
    ['done', 'done', 'done', 'doing'],
    { group: 3 },
  ])
  shop.restart(3)
  expect([shop.settles(), ...bookedIn(shop)]).toEqual([true, ...TURNED_BACK])
})

it('retries an undo forever, and reports the key that blocks it', () => {
  const shop = new Shop()
  const picky = {
    ...booking(HOTEL),
    undo: transaction({ expect: [holds(HOTEL, 'open')], write: [append(HOTEL, '-')] }),
  }
  shop.finish(running(shop, { steps: [booking(FLIGHT), picky, SOLD_OUT] }))
  expect([shop.settles(), statesIn(shop)]).toEqual([false, ['done', 'undoing', 'failed']])
  expect(shop.observe(1).sagas).toMatchObject([{ state: 'turning-back', waitsFor: { key: HOTEL } }])
  shop.operate(2, put(HOTEL, 'open'))
  expect([shop.settles(), ...bookedIn(shop)]).toEqual([true, '+-', 'open-', 'not-found'])
})

it('a group is removed only after its saga has ended', () => {
  const shop = new Shop()
  shop.finish(
    running(shop, {
      steps: [booking(FLIGHT), { ...booking(HOTEL), undo: transaction({ expect: [holds(HOTEL, 'open')] }) }, SOLD_OUT],
    }),
  )
  shop.change({ kind: 'remove', after: 0, group: 1 })
  shop.start(shop.plan())
  shop.advance(20_000)
  expect(shop.table.groups[0]).toMatchObject({ id: 1, slots: '' })
  expect(shop.finish(running(shop, { steps: [booking(FLIGHT, 'new')] })).kind).toBe('done')
  expect(shop.observe(1).sagas).toHaveLength(1)
  shop.operate(2, put(HOTEL, 'open'))
  shop.advance(60_000, () => !isPlanRunning(shop.table))
  expect([shop.table.groups.map(({ id }) => id), shop.get(FLIGHT)]).toEqual([[2, 3], '++new-'])
})

it('a duplicate saga-begin after the saga was evicted starts nothing', () => {
  const shop = new Shop()
  shop.finish(running(shop))
  const begin = shop.asked.filter((ask) => stepOf(ask) === 'saga-begin')
  const other = { steps: [{ do: transaction({ read: [FLIGHT] }), undo: null }] }
  for (let count = 0; count < LEDGER_LIMITS.finishedSagasMax; count++) shop.finish(running(shop, other))
  shop.replay(begin)
  expect([shop.settles(), shop.shard(1).ledger.sagas.finished.size, ...bookedIn(shop)]).toEqual([
    true,
    LEDGER_LIMITS.finishedSagasMax,
    ...TURNED_BACK,
  ])
})
