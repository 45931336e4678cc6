import { expect, test } from 'vitest'
import { WritesWatch } from './writes'

test.each([
  ['end with its demotion', {}, []],
  ['go on if it forwards writes that fail', { failedWrites: { total: 99 } }, ['some-failing']],
])('the failures of a primary %s', (_story, facts, kinds) => {
  const watch = new WritesWatch({ afterMs: -Infinity, atMs: -Infinity })
  const at = (second: number) => ({
    atMs: 1_000 * second,
    restMs: 0,
    askAgain: () => undefined,
    suspect: () => undefined,
  })
  for (let total = 0; total < 60; total += 1) watch.judge({ failedWrites: { total } }, at(total), true)
  expect(watch.judge(facts, at(60), false).findings.map(({ kind }) => kind)).toEqual(kinds)
})

test.each([
  ['its cached first sample seems a little older at the next poll', [0, -1, 3_500], true],
  ['its source is too slow for a third sample', [0, 900, 900], true],
  ['there is only one sample', [0, 1, -1], false],
])('a wait of unknown age, if %s: %j casts doubt: %s', (_story, sampledAtMs, isInDoubt) => {
  const watch = new WritesWatch({ afterMs: -Infinity, atMs: -Infinity })
  const verdicts = sampledAtMs.map((atMs, poll) => {
    const sample = { atMs, restMs: 0, askAgain: () => undefined, suspect: () => undefined }
    return watch.judge({ commits: 7, waiting: [{ on: 'commit', count: 1 }] }, sample, true, 2_000 * poll - atMs)
  })
  expect(verdicts.map((each) => each.isInDoubt)).toEqual([false, false, isInDoubt])
})

test.each([
  ['stops them at once', Infinity, 3],
  ['lets some through, and then stops them', 4, 32 + 15],
])('a reason that holds commits and %s is a stall in due time', (_story, commitEvery, second) => {
  const watch = new WritesWatch({ afterMs: -Infinity, atMs: -Infinity })
  const stalls = Array.from({ length: 60 }, (_, at) => {
    const sample = { atMs: 1_000 * at, restMs: 0, askAgain: () => undefined, suspect: () => undefined }
    const waiting = [{ on: 'commit', reason: { rule: 'mariadb.flow-control-stall', afterMs: 3_000 } }] as const
    const commits = Math.floor((Math.min(at, 32) + 2) / commitEvery) + Number(commitEvery < Infinity && at >= 32)
    return watch.judge({ commits, waiting }, sample, true).findings.some(({ stops }) => stops === 'all')
  })
  expect(stalls.indexOf(true)).toBe(second)
})
