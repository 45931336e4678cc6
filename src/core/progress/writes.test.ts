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
