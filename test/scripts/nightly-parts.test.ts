import { globSync } from 'node:fs'
import { expect, test } from 'vitest'
import { GATE } from '#scripts/nightly/gate.mjs'
import { ENTRIES } from '#scripts/nightly/parts.mjs'
import { FAILED_SEEDS, RANGES, seedsOf } from '../bed/nemesis/seeds'

const entries = ENTRIES as { name: string; part: string; argv: string[] }[]

test('every nightly test belongs to an entry', () => {
  const filters = entries.flatMap(({ argv }) => (argv.includes('--project=nightly') ? argv.slice(3) : []))
  const tests = globSync('test/nightly/**/*.test.ts')
  expect(tests.filter((file) => !filters.some((each) => file.includes(each)))).toEqual([])
})

test('the gate lists only entries that exist', () => {
  expect(entries.map(({ name }) => name)).toEqual(expect.arrayContaining(GATE))
})

test('the gate plays every seed that has failed, and the same seeds each time', () => {
  for (const [engine, failed] of Object.entries(FAILED_SEEDS)) {
    expect(GATE).toContain(engine === 'redis' ? 'nemesis-outages/redis' : `nemesis/${engine}`)
    expect(seedsOf([RANGES.operations], failed)).toEqual([...failed, 0, 1])
  }
  expect(seedsOf([RANGES.operations], [], 'new')).not.toEqual(seedsOf([RANGES.operations], [], 'new'))
})

test('the gate replays the tapes, and repairs a Compose project', () => {
  const parts = entries.filter(({ name }) => GATE.includes(name)).map(({ part }) => part)
  expect(parts).toEqual(expect.arrayContaining(['replay', 'compose']))
})
