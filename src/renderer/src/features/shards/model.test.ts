import { expect, test } from 'vitest'
import type { ShardsPlan } from '#contract/shards'
import { present } from '#core/base'
import { derive } from '#core/observe'
import { SHOP, shop } from '#core/observe/shards/shards.fixture'
import { clientImpactOf, moveSegmentsOf, loadOf, withPlan } from './model'

const moment = shop()
const plan: ShardsPlan = {
  table: SHOP,
  added: [{ group: 5, members: ['n1', 'n2', 'n4'] }],
  removed: [],
  replicas: [],
  leaders: [],
  slots: 60,
  bytes: null,
  likelyMs: null,
  refused: null,
  moves: [
    { slots: '240-259', from: 2, to: 5, bytes: null },
    { slots: '0-19', from: 1, to: 5, bytes: null },
    { slots: '260-279', from: 2, to: 5, bytes: null },
  ],
}
const planned = withPlan(present(derive(moment, moment.atMs).shards, 'the shop is sharded'), plan)

test('a plan shows the new group, the new bound, and what each group gives and gets', () => {
  expect(planned.bound).toBe(226)
  expect(planned.groups.map((group) => Object.values(loadOf(group, planned.moves)))).toEqual([
    [220, 20, 0],
    [242, 40, 0],
    [250, 0, 0],
    [252, 0, 0],
    [0, 0, 60],
  ])
})

test('clients felt of a change what the load measured in the seconds that overlap it', () => {
  const samples = [900, 12, 41, null, 700].map((maxMs, at) => ({
    atMs: (at + 1) * 1_000,
    intervalMs: 1_000,
    maxMs,
    writesFailed: maxMs === null ? 2 : 0,
  }))
  expect(clientImpactOf(samples, { startedAtMs: 1_500, endedAtMs: 2_100 })).toMatchObject({
    measuredMs: 2_000,
    slowestMs: 41,
    failed: 0,
  })
  expect(clientImpactOf(samples, { startedAtMs: 1_500 })).toMatchObject({ slowestMs: 700, failed: 2 })
  expect(clientImpactOf(samples, { startedAtMs: 3_100, endedAtMs: 3_200 })).toMatchObject({ slowestMs: null })
  expect(clientImpactOf(samples, { startedAtMs: 6_000 })).toBeNull()
})

test('all moves between two groups are one part of the bar', () => {
  const moves = planned.moves.map((move) =>
    move.id === 0
      ? { ...move, state: 'done' as const }
      : move.id === 1
        ? { ...move, waitsFor: { group: 1 } }
        : { ...move, state: 'moving' as const, copiedBytes: 1, totalBytes: 2 },
  )
  expect(moveSegmentsOf(moves)).toEqual([
    { from: 2, to: 5, slots: 40, share: 0.75, state: 'moving' },
    { from: 1, to: 5, slots: 20, share: 0, state: 'stuck' },
  ])
})
