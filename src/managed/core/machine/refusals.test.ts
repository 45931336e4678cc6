import { expect, it } from 'vitest'
import { EPOCHS_RISE, Reach } from './refusals'

const YEARS_AWAY = 20_000_000
const TICKS_OF_A_YEAR = 2 ** 31

it('lets a member back in that was away for years, however far the terms have gone', () => {
  expect(new Reach(7, EPOCHS_RISE).has(7 + YEARS_AWAY, 1, false)).toBe(true)
})

it('gives next to nothing to who repeats the jump', () => {
  const reach = new Reach(7, EPOCHS_RISE)
  expect(reach.has(Number.MAX_SAFE_INTEGER, 1, false)).toBe(false)
  let highest = 7
  for (let frame = 0; frame < 100_000; frame++) {
    const tick = Math.floor(frame / 1_000)
    for (const jump of [EPOCHS_RISE.atOnce, EPOCHS_RISE.eachTick, 1])
      if (reach.has(highest + jump, tick, false)) highest += jump
  }
  expect(highest).toBeLessThanOrEqual(7 + EPOCHS_RISE.atOnce + 100 * EPOCHS_RISE.eachTick)
  expect(EPOCHS_RISE.eachTick * TICKS_OF_A_YEAR * 100).toBeLessThan(Number.MAX_SAFE_INTEGER)
})

it('brings members together again that were told different numbers', () => {
  const [told, other] = [new Reach(7, EPOCHS_RISE), new Reach(6, EPOCHS_RISE)]
  const forged = 7 + EPOCHS_RISE.atOnce
  expect([told.has(forged, 1, false), other.has(forged, 1, false)]).toEqual([true, true])
  const further = forged + 5 * EPOCHS_RISE.eachTick
  const ticks = Array.from({ length: 10 }, (_, i) => 2 + i)
  expect(ticks.some((tick) => other.has(further, tick, false))).toBe(true)
})

it('takes the number of its group where a member has just joined', () => {
  const reach = new Reach(0, EPOCHS_RISE)
  expect(reach.has(2 ** 45, 1, true)).toBe(true)
  expect(reach.has(2 ** 46, 2, false)).toBe(false)
})
