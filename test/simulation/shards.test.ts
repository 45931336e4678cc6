/** The sharded simulation is deterministic, catches planted bugs, and survives a sample of kills. */
import { afterEach, expect, it } from 'vitest'
import { derive } from '#core/observe'
import {
  generateShardPlan,
  KILL_CASES,
  ShardSimulation,
  shrinkShards,
  transcriptOf,
  type ShardPlan,
} from '#managed/sim'
import { ALL_VARIANTS, variants } from '../variants'
import { PLANTED_SHARD_BUGS } from './planted/shards'
import { plant } from './planted/switch'

const SEEDS_MAX = 300
/** The search begins at the seed that caught the bug last time. */
const CAUGHT_BY: Readonly<Record<string, number>> = {
  'shard/thaw-before-refuse': 26,
  'shard/table-drawn-anew': 1,
  'commit/told-before-decided': 19,
  'commit/yes-before-committed': 3,
  'commit/aborts-alone': 6,
  'commit/silence-is-yes': 34,
  'commit/last-decision-wins': 19,
  'saga/undo-forward': 4,
  'saga/undo-anew': 11,
  'saga/undo-in-doubt': 4,
}

afterEach(() => {
  plant(null)
})

function firstSeedFrom(from: number, isFound: (seed: number) => boolean): number | undefined {
  return Array.from({ length: SEEDS_MAX }, (_, i) => from + i).find(isFound)
}

it.each(['shards', 'transactions'] as const)(
  'a run of %s is unchanged by a JSON round trip of its plan, by stepping and by observing it',
  (profile) => {
    const plan = generateShardPlan(profile, 2)
    const watched = new ShardSimulation(JSON.parse(JSON.stringify(plan)) as ShardPlan, { onEvent: () => undefined })
    watched.runUntil(2_000)
    expect(derive(watched.moment(), 2_000).shards?.groups.length).toBeGreaterThanOrEqual(plan.groups)
    expect(watched.run()).toEqual(new ShardSimulation(plan).run())
  },
)

it.each(Array.from({ length: ALL_VARIANTS ? 6 : 2 }, (_, i) => (i * 32) % KILL_CASES))(
  'kill %i fires at its step, and all work finishes',
  (seed) => {
    const transcript = transcriptOf(generateShardPlan('kills', seed))
    expect(transcript.some((line) => line.includes('This is over'))).toBe(true)
    expect(transcript.at(-1)).toContain('Everything has ended')
  },
)

const BUGS_BY_KIND = Map.groupBy(PLANTED_SHARD_BUGS, ({ id }) => id.split('/')[0])

it.each([...BUGS_BY_KIND.values()].flatMap((bugs) => variants(...bugs)))(
  '$id is caught by its invariant',
  ({ id, profile, violates }) => {
    plant(id)
    const named = violates.slice(0, violates.indexOf(':'))
    expect(
      firstSeedFrom(CAUGHT_BY[id] ?? 2, (seed) =>
        named.includes(new ShardSimulation(generateShardPlan(profile, seed)).run().violation?.invariant ?? 'nothing'),
      ),
    ).toBeDefined()
  },
)

it('three-phase commit has a mixed outcome in an asynchronous plan, which is no violation', () => {
  const reportOf = (seed: number) => new ShardSimulation(generateShardPlan('three-phase', seed)).run()
  expect(reportOf(firstSeedFrom(2, (seed) => reportOf(seed).mixedOutcome !== null) ?? 0)).toMatchObject({
    violation: null,
    figures: { transactions: { mixed: 1 } },
  })
})

it('a failing plan is shrunk, and its transcript ends with the violation', () => {
  plant('commit/unlocks-at-yes')
  const shrunk = shrinkShards(generateShardPlan('transactions', 1), 10)
  expect(shrunk?.plan.faults).toEqual([])
  expect(shrunk?.story.at(-1)).toContain('Locked Until Resolved')
})
