import { expect, it } from 'vitest'
import { EPOCHS_RISE, Reach } from './refusals'

const YEARS_AWAY = 20_000_000
const TICKS_OF_A_YEAR = 2 ** 31

it('accepts the current term on a member that was offline for years', () => {
  expect(new Reach(7, EPOCHS_RISE).has(7 + YEARS_AWAY, 1, false)).toBe(true)
})

it('barely raises the ceiling for a peer that repeats the jump', () => {
  const ceiling = new Reach(7, EPOCHS_RISE)
  expect(ceiling.has(Number.MAX_SAFE_INTEGER, 1, false)).toBe(false)
  let highest = 7
  for (let frame = 0; frame < 100_000; frame++) {
    const tick = Math.floor(frame / 1_000)
    for (const jump of [EPOCHS_RISE.atOnce, EPOCHS_RISE.eachTick, 1])
      if (ceiling.has(highest + jump, tick, false)) highest += jump
  }
  expect(highest).toBeLessThanOrEqual(7 + EPOCHS_RISE.atOnce + 100 * EPOCHS_RISE.eachTick)
  expect(EPOCHS_RISE.eachTick * TICKS_OF_A_YEAR * 100).toBeLessThan(Number.MAX_SAFE_INTEGER)
})

it('lets members that received different terms converge', () => {
  const [first, other] = [new Reach(7, EPOCHS_RISE), new Reach(6, EPOCHS_RISE)]
  const forged = 7 + EPOCHS_RISE.atOnce
  expect([first.has(forged, 1, false), other.has(forged, 1, false)]).toEqual([true, true])
  const further = forged + 5 * EPOCHS_RISE.eachTick
  const ticks = Array.from({ length: 10 }, (_, i) => 2 + i)
  expect(ticks.some((tick) => other.has(further, tick, false))).toBe(true)
})

it('adopts the term of the group on a joining member', () => {
  const ceiling = new Reach(0, EPOCHS_RISE)
  expect(ceiling.has(2 ** 45, 1, true)).toBe(true)
  expect(ceiling.has(2 ** 46, 2, false)).toBe(false)
})
