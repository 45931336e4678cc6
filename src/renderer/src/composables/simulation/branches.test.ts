import { expect, it } from 'vitest'
import { Branches, FIRST_BRANCH } from './branches'
import { DEFAULT_CHOICES, planOf } from './choices'
import { faultOf } from './faults'

const begin = (): Branches =>
  new Branches(
    [{ name: FIRST_BRANCH, plan: planOf({ ...DEFAULT_CHOICES, profile: 'calm', groups: [] }), isShown: true }],
    0,
  )
const crash = faultOf('crash', 'n2', [], 0, 2_000)

it('keeps the run that a fork came from, and runs it along without the fault', () => {
  const branches = begin()
  branches.session.goTo(300)
  branches.fork(crash)
  while (!branches.advance(1_000));
  expect(branches.outlines().map(({ simulatedToMs, isShown }) => [simulatedToMs, isShown])).toEqual([
    [1_000, false],
    [1_000, true],
  ])
  const isUp = () => branches.session.frame().nodes.find(({ id }) => id === 'n2')?.isUp
  expect(isUp()).toBe(false)
  branches.show(1)
  expect(isUp()).toBe(true)
})

it('gives up the oldest fork for a fifth branch, but never the first run or the parent', () => {
  const branches = begin()
  for (const parent of [1, 2, 3, 2]) {
    branches.show(parent)
    branches.fork(crash)
  }
  expect(branches.outlines().map(({ name }) => name.number)).toEqual([1, 2, 4, 5])
})

it('draws the same timeline whether a run is played frame by frame or reached at once, as a fork is', () => {
  const [played, jumped] = [begin().session, begin().session]
  for (let atMs = 16; atMs <= 1_600; atMs += 16) played.goTo(atMs)
  jumped.goTo(1_600)
  expect(jumped.outline().timeline).toEqual(played.outline().timeline)
})
