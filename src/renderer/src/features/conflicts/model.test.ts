import { expect, test } from 'vitest'
import type { VersionView } from '#contract/conflicts'
import { inStableOrder, resolutionText } from './model'

const at = (nodeId: string, atMs: number): VersionView => ({
  id: `${nodeId}:1`,
  nodeId,
  atMs,
  clientId: 'c',
  stamp: 1,
  value: null,
})
const [first, second, third] = [at('n1', 10), at('n2', 20), at('n3', 30)]

test('an older version that arrives late takes no number away from those that are shown', () => {
  expect(inStableOrder(inStableOrder([], [third, second]), [first, second, third])).toEqual([second, third, first])
})

test('a winner that was written earlier by the clocks is not called the later one', () => {
  const why = (winner: VersionView): string =>
    resolutionText(
      { key: 'k', outcome: 'later-stamp', sinceMs: 40, versions: [first, third], winner, nodeIds: [] },
      String,
    )
  expect([third, first].map(why)).toEqual([expect.stringContaining('20 later'), expect.stringContaining('20 earlier')])
})
