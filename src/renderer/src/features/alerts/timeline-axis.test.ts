import { expect, it } from 'vitest'
import { axisAround } from './timeline-axis'

const minutes = (from: number, until: number) => ({ fromMs: from * 60_000, untilMs: until * 60_000 })

it.each([
  ['leaves out last week', minutes(-9_000, -8_000), [-5, 0.5]],
  ['lets a long silence run off the edge', minutes(-1, 600), [-5, 5]],
  ['reaches to planned maintenance', minutes(60, 90), [-120, 120]],
])('the band fits an incident of four minutes ago, and %s', (_name, other, wanted) => {
  expect(Object.values(axisAround(0, [minutes(-4, -3), other])).map((atMs) => atMs / 60_000)).toEqual(wanted)
})
