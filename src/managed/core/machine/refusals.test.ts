import { expect, it } from 'vitest'
import { EPOCH_HEADROOM, Ceiling } from './refusals'

const YEARS_AWAY = 20_000_000
const TICKS_OF_A_YEAR = 2 ** 31

it('accepts the current term on a member that was offline for years', () => {
  expect(new Ceiling(7, EPOCH_HEADROOM).admits(7 + YEARS_AWAY, 1, false)).toBe(true)
})

it('barely raises the ceiling for a peer that repeats the jump', () => {
  const ceiling = new Ceiling(7, EPOCH_HEADROOM)
  expect(ceiling.admits(Number.MAX_SAFE_INTEGER, 1, false)).toBe(false)
  let highest = 7
  for (let frame = 0; frame < 100_000; frame++) {
    const tick = Math.floor(frame / 1_000)
    for (const jump of [EPOCH_HEADROOM.atOnce, EPOCH_HEADROOM.eachTick, 1])
      if (ceiling.admits(highest + jump, tick, false)) highest += jump
  }
  expect(highest).toBeLessThanOrEqual(7 + EPOCH_HEADROOM.atOnce + 100 * EPOCH_HEADROOM.eachTick)
  expect(EPOCH_HEADROOM.eachTick * TICKS_OF_A_YEAR * 100).toBeLessThan(Number.MAX_SAFE_INTEGER)
})

it('lets members that received different terms converge', () => {
  const [first, other] = [new Ceiling(7, EPOCH_HEADROOM), new Ceiling(6, EPOCH_HEADROOM)]
  const forged = 7 + EPOCH_HEADROOM.atOnce
  expect([first.admits(forged, 1, false), other.admits(forged, 1, false)]).toEqual([true, true])
  const further = forged + 5 * EPOCH_HEADROOM.eachTick
  const ticks = Array.from({ length: 10 }, (_, i) => 2 + i)
  expect(ticks.some((tick) => other.admits(further, tick, false))).toBe(true)
})

it('adopts the term of the group on a joining member', () => {
  const ceiling = new Ceiling(0, EPOCH_HEADROOM)
  expect(ceiling.admits(2 ** 45, 1, true)).toBe(true)
  expect(ceiling.admits(2 ** 46, 2, false)).toBe(false)
})
