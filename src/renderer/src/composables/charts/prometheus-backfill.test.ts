import { expect, it } from 'vitest'
import type { SeriesPoints } from '#contract/history'
import { mergeBackfill } from './prometheus-backfill'

const line = (nodeId: string, atMs: number[], stepMs: number): SeriesPoints => ({
  key: { nodeId, metric: 'open-files' },
  atMs,
  minimum: atMs,
  maximum: atMs,
  last: atMs,
  stepMs,
})

it('puts the points of a Prometheus before and between the recorded ones, in one line for each member', () => {
  expect(
    mergeBackfill([line('n1', [20, 21, 50], 1), line('n2', [50], 1)], [line('n1', [8, 16, 32], 8), line('n3', [8], 8)]),
  ).toEqual([line('n1', [8, 16, 20, 21, 32, 50], 8), line('n2', [50], 8), line('n3', [8], 8)])
})
