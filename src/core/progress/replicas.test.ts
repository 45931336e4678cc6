import { expect, test } from 'vitest'
import { StepWatch } from './replicas'

test.each([
  [2_500, undefined],
  [2_990, 'received'],
])('with a patience of 3 s, a poll after %i ms finds %s', (lastMs, kind) => {
  const watch = new StepWatch('received')
  const step = { position: 7n, isBehind: true, reason: { afterMs: 3_000 } }
  const judge = (atMs) =>
    watch.judge(step, undefined, { atMs, restMs: 0, askAgain: () => undefined, suspect: () => undefined })
  judge(0)
  expect(judge(lastMs)?.kind).toBe(kind)
})
