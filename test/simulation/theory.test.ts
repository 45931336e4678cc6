/**
 * Runs both halves ("holds" and "breaks") of every theory scenario that needs no real processes. `THEORY_SEEDS=100`
 * runs each with 100 other seeds.
 */
import { describe, expect, it, onTestFinished } from 'vitest'
import { Simulation } from '#managed/sim'
import { Evaluation, needsProcesses, plansOf, SCENARIOS, scenarioOf, settingsOf } from '#managed/theory'
import '#managed/theory/chinese'
import twoPhaseCommit from '#managed/theory/scenarios/two-phase-commit'
import type { ShardFork } from '#managed/theory/shards/types'
import { shardTrial } from '#managed/theory/trial'
import { ALL_VARIANTS, variants } from '../variants'
import { plant } from './planted/switch'

const OTHER_SEEDS = Number(process.env['THEORY_SEEDS'] ?? 0)
/** A search uses consecutive seeds, so starting seeds are far apart to avoid overlap. */
const SEED_STEP = 10_007
const FIRST_OTHER_SEED = Number(process.env['THEORY_SEED'] ?? Date.now() % 2 ** 30)

describe.each(
  SCENARIOS.filter((scenario) => !needsProcesses(scenario)).map((scenario) => [scenario.id, scenario] as const),
)('%s', (_id, scenario) => {
  const seeds =
    OTHER_SEEDS === 0
      ? [scenario.seed]
      : Array.from({ length: OTHER_SEEDS }, (_, i) => FIRST_OTHER_SEED + i * SEED_STEP)
  const isProbed =
    scenario.runs.kind === 'simulation' && (ALL_VARIANTS || OTHER_SEEDS > 0 || scenario.id === 'crash-faults')

  it.each(['holds', 'breaks'] as const)('%s as the theory predicts', (half) => {
    for (const seed of seeds) {
      const { asExpected, sentence, reason } = new Evaluation(scenario, { half, seed }).finish()
      expect(asExpected, `seed ${seed}: ${sentence.en}`).toBe(true)
      expect(`${sentence.en} ${sentence['zh-CN']}`).not.toMatch(/undefined|NaN|\[object/)
      const { breaks, assumptions } = scenario
      if (half === 'holds' || !('without' in breaks)) continue
      expect(sentence.en).toContain((breaks.called ?? assumptions.find(({ id }) => id === breaks.without)?.label)?.en)
      expect(reason).not.toBeNull()
    }
  })

  // A scenario checks only the invariants that it is about.
  it.runIf(isProbed)('violates no other invariant of the simulator while it holds', () => {
    for (const { plan } of seeds.flatMap((seed) => plansOf(scenario, settingsOf(scenario, 'holds'), seed))) {
      const { clients = [], patienceMs = 0 } = plan.script ?? {}
      expect(
        new Simulation({ ...plan, script: { clients, patienceMs } }).run().violation,
        `seed ${plan.seed}`,
      ).toBeNull()
    }
  })

  it.runIf(isProbed)('gives a verdict at the extremes of every assumption', () => {
    for (const assumption of scenario.assumptions) {
      const extremes =
        assumption.kind === 'slider'
          ? [assumption.min, assumption.max]
          : assumption.kind === 'choice'
            ? assumption.options.map(({ value }) => value)
            : [true, false]
      for (const value of extremes.filter((each) => each !== assumption.value)) {
        const { outcome, sentence } = new Evaluation(scenario, {
          half: 'holds',
          settings: { [assumption.id]: value },
        }).step()
        expect(outcome, `${assumption.id} = ${String(value)}: ${sentence.en}`).not.toBe('undecided')
      }
    }
  })
})

const PLANTED_BUGS: readonly (readonly [scenario: string, bug: string])[] = [
  ['raft', 'raft/votes-twice'],
  ['asynchronous', 'raft/votes-twice'],
  ['paxos', 'paxos/accepts-below-promise'],
  ['paxos', 'paxos/gaps-filled-with-own-values'],
  ['pbft', 'pbft/votes-by-message'],
  ['byzantine-faults', 'pbft/commit-by-f-plus-one'],
  ['eventual-consistency', 'multi/forgotten-before-all-have-it'],
  ['strong-consistency', 'driver/reads-before-applied'],
  ['network-faults', 'raft/follower-read-from-own-commit'],
  ['crash-faults', 'raft/new-leader-drops-tail'],
  ['state-machine-replication', 'single/applied-again'],
  ['causal-consistency', 'multi/position-not-awaited'],
  ['read-your-writes', 'multi/position-not-awaited'],
  ['multi-primary', 'store/answers-before-durable'],
  ['primary-and-backups', 'chain/head-answers'],
  ['chain-replication', 'chain/head-answers'],
  ['quorum-replication', 'quorum/no-write-back'],
  ['two-phase-commit', 'commit/yes-before-committed'],
  ['three-phase-commit', 'commit/commits-alone'],
  ['saga', 'saga/undo-anew'],
  ['consistent-hashing', 'shard/deletion-not-carried-unchecked'],
]

it('every scenario with a fault search is tested against a planted bug', () => {
  expect(new Set(PLANTED_BUGS.map(([id]) => id))).toEqual(
    new Set(SCENARIOS.filter(({ holds }) => holds.search).map(({ id }) => id)),
  )
})

it.each(variants(...PLANTED_BUGS))('%s does not hold with the bug %s', (id, bug) => {
  plant(bug)
  onTestFinished(() => {
    plant(null)
  })
  const scenario = scenarioOf(id)
  expect(scenario && new Evaluation(scenario, { half: 'holds' }).finish()).toMatchObject({
    outcome: 'breaks',
    asExpected: false,
  })
})

it('forks a sharded run: the prefix is unchanged, and the new suffix is checked', () => {
  const trialOf = (...forks: ShardFork[]) =>
    shardTrial(twoPhaseCommit.runs, { ...settingsOf(twoPhaseCommit, 'holds'), downMs: 3_000 }, 1, forks)
  const [first, forked] = [
    trialOf(),
    trialOf({ kind: 'cut', whom: { group: 1, who: 'all' }, atMs: 15_000, untilMs: 25_000 }),
  ]
  const prefixOf = ({ sides }: typeof first) => sides[0]?.shards?.steps.filter(({ atMs }) => atMs < 15_000)
  expect(prefixOf(forked)).toEqual(prefixOf(first))
  expect(forked.sides[0]?.shards?.outages.at(-1)).toMatchObject({ group: 1, kind: 'cut', fromMs: 15_000 })
  expect([first.outcome, forked.outcome]).toEqual(['kept', 'undecided'])
})
