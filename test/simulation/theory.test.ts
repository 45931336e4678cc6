/** Both halves of every scenario that needs no real process. `THEORY_SEEDS=100` runs each with 100 other seeds. */
import { describe, expect, it, onTestFinished } from 'vitest'
import { Simulation } from '#managed/sim'
import { Inquiry, needsProcesses, plansOf, SCENARIOS, scenarioOf, settingsOf } from '#managed/theory'
import twoPhaseCommit from '#managed/theory/scenarios/two-phase-commit'
import type { ShardFork } from '#managed/theory/shards/types'
import { shardTrial } from '#managed/theory/trial'
import { plant } from './planted/switch'

const OTHER_SEEDS = Number(process.env['THEORY_SEEDS'] ?? 0)
/** Far apart, so that no search meets the runs of another one. */
const SEED_STEP = 10_007
const FIRST_OTHER = Number(process.env['THEORY_SEED'] ?? Date.now() % 2 ** 30)

describe.each(
  SCENARIOS.filter((scenario) => !needsProcesses(scenario)).map((scenario) => [scenario.id, scenario] as const),
)('%s', (_id, scenario) => {
  const seeds =
    OTHER_SEEDS === 0 ? [scenario.seed] : Array.from({ length: OTHER_SEEDS }, (_, i) => FIRST_OTHER + i * SEED_STEP)

  it.each(['holds', 'breaks'] as const)('%s as the theory says', (half) => {
    for (const seed of seeds) {
      const { asExpected, sentence, reason } = new Inquiry(scenario, { half, seed }).finish()
      expect(asExpected, `seed ${seed}: ${sentence.en}`).toBe(true)
      expect(`${sentence.en} ${sentence.zh}`).not.toMatch(/undefined|NaN|\[object/)
      const { breaks, assumptions } = scenario
      if (half === 'holds' || !('without' in breaks)) continue
      expect(sentence.en).toContain((breaks.called ?? assumptions.find(({ id }) => id === breaks.without)?.label)?.en)
      expect(reason).not.toBeNull()
    }
  })

  // A scenario watches only the invariants that it speaks of.
  it.runIf(scenario.runs.kind === 'simulation')('violates no other invariant of the simulator while it holds', () => {
    for (const { plan } of seeds.flatMap((seed) => plansOf(scenario, settingsOf(scenario, 'holds'), seed))) {
      const { clients = [], patienceMs = 0 } = plan.script ?? {}
      expect(
        new Simulation({ ...plan, script: { clients, patienceMs } }).run().violation,
        `seed ${plan.seed}`,
      ).toBeNull()
    }
  })

  it.runIf(scenario.runs.kind === 'simulation')('gives a verdict at the ends of every assumption', () => {
    for (const assumption of scenario.assumptions) {
      const ends =
        assumption.kind === 'slider'
          ? [assumption.min, assumption.max]
          : assumption.kind === 'choice'
            ? assumption.options.map(({ value }) => value)
            : [true, false]
      for (const value of ends.filter((each) => each !== assumption.value)) {
        const { outcome, sentence } = new Inquiry(scenario, {
          half: 'holds',
          settings: { [assumption.id]: value },
        }).step()
        expect(outcome, `${assumption.id} = ${String(value)}: ${sentence.en}`).not.toBe('undecided')
      }
    }
  })
})

const CAUGHT: readonly (readonly [scenario: string, bug: string])[] = [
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

it('every scenario with a search under faults is shown a planted bug', () => {
  expect(new Set(CAUGHT.map(([id]) => id))).toEqual(
    new Set(SCENARIOS.filter(({ holds }) => holds.search).map(({ id }) => id)),
  )
})

it.each(CAUGHT)('%s does not hold with the bug %s', (id, bug) => {
  plant(bug)
  onTestFinished(() => {
    plant(null)
  })
  const scenario = scenarioOf(id)
  expect(scenario && new Inquiry(scenario, { half: 'holds' }).finish()).toMatchObject({
    outcome: 'breaks',
    asExpected: false,
  })
})

it('forks a run with shards: its past stays, and the checker judges the new future', () => {
  const trialOf = (...forks: ShardFork[]) =>
    shardTrial(twoPhaseCommit.runs, { ...settingsOf(twoPhaseCommit, 'holds'), downMs: 3_000 }, 1, forks)
  const [first, forked] = [
    trialOf(),
    trialOf({ kind: 'cut', whom: { group: 1, who: 'all' }, atMs: 15_000, untilMs: 25_000 }),
  ]
  const pastOf = ({ sides }: typeof first) => sides[0]?.shards?.steps.filter(({ atMs }) => atMs < 15_000)
  expect(pastOf(forked)).toEqual(pastOf(first))
  expect(forked.sides[0]?.shards?.outages.at(-1)).toMatchObject({ group: 1, kind: 'cut', fromMs: 15_000 })
  expect([first.outcome, forked.outcome]).toEqual(['kept', 'undecided'])
})
