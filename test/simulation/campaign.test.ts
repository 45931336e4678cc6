/** Runs campaigns and regression seeds against the production code, and checks that planted bugs are caught. */
import { afterEach, describe, expect, it } from 'vitest'
import type { ProtocolName } from '#managed/core/machine'
import {
  overridesFor,
  generatePlan,
  explain,
  PROTOCOLS,
  runSeed,
  shrink,
  Simulation,
  type CampaignProfile,
  type TraceEvent,
} from '#managed/sim'
import { ALL_VARIANTS, variants } from '../variants'
import { PLANTED_BUGS } from './planted'
import { PLANTED_CLIENT_BUGS } from './planted/client'
import { REGRESSIONS } from './regressions'
import { plant } from './planted/switch'

/** The most seeds that catching one of the sampled bugs may take. */
const PLANTED_SEEDS_MAX = 100
/** The seeds never vary, so that a failure comes from the change at hand. */
const FIRST_ORDINARY_SEED = 1_000_000
/** The share of a campaign's seeds that run. */
const SEED_SHARE = ALL_VARIANTS ? 1 : 0.2

afterEach(() => {
  plant(null)
})

describe('a simulation', () => {
  it.each(PROTOCOLS)('of %s is the same byte for byte whenever it is run', (protocol) => {
    const runOf = (seed: number) => {
      const events: TraceEvent[] = []
      const { replayHash } = new Simulation(generatePlan(protocol, seed), {
        onEvent: (event) => events.push(event),
      }).run()
      return { replayHash, trace: JSON.stringify(events) }
    }
    const seeds = variants(1, 2, 3)
    const runs = seeds.map(runOf)
    expect(seeds.map(runOf)).toEqual(runs)
    expect(new Set([...runs, runOf(4)].map(({ replayHash }) => replayHash)).size).toBe(seeds.length + 1)
  })

  it('is unchanged by a JSON round trip of its plan and by an event listener', () => {
    const plan = generatePlan('raft', 5)
    const expected = new Simulation(plan).run().replayHash
    expect(new Simulation(JSON.parse(JSON.stringify(plan)) as typeof plan).run().replayHash).toBe(expected)
    expect(new Simulation(plan, { onEvent: () => undefined }).run().replayHash).toBe(expected)
  })

  it('forks: identical up to the injected fault, and different after it', () => {
    const plan = generatePlan('raft', 4, { profile: 'calm', faults: [] })
    const original = new Simulation(plan)
    original.runUntil(5_000)
    const fork = new Simulation(original.inject({ kind: 'crash', node: 'n1', atMs: 0, untilMs: 2_000 }))
    fork.runUntil(4_999)
    const again = new Simulation(plan)
    again.runUntil(4_999)
    expect(fork.replayHash).toBe(again.replayHash)
    fork.runUntil(6_000)
    original.runUntil(6_000)
    expect(fork.nodes().filter((node) => !node.isUp)).toHaveLength(1)
    expect(fork.replayHash).not.toBe(original.replayHash)
  })
})

function violationsIn(
  protocol: ProtocolName,
  profile: CampaignProfile | null,
  firstSeed: number,
  seeds: number,
): string[] {
  return Array.from({ length: Math.ceil(seeds * SEED_SHARE) }, (_, i) => firstSeed + i).flatMap((seed) => {
    const { violation } = runSeed(protocol, seed, overridesFor(profile), false)
    return violation === null ? [] : `${seed}: ${violation.invariant}: ${violation.message}`
  })
}

describe('our own code', () => {
  it.each<readonly [ProtocolName, CampaignProfile | null, number]>([
    ['raft', null, 100],
    ['paxos', null, 60],
    ['pbft', null, 20],
    ['primary-backup', null, 80],
    ['chain', null, 80],
    ['quorum', null, 80],
    ['multi-primary', null, 80],
    ['raft', 'shards', 40],
    ['raft', 'transactions', 40],
  ])('%s violates nothing in a campaign (profile: %s)', (protocol, profile, seeds) => {
    expect(violationsIn(protocol, profile, FIRST_ORDINARY_SEED, seeds)).toEqual([])
  })

  // Profiles that run only on request.
  it.each<readonly [ProtocolName, CampaignProfile, number]>([
    ['raft', 'leases', 10],
    ['paxos', 'leases', 5],
    ['raft', 'timeouts', 10],
    ['paxos', 'timeouts', 10],
    ['pbft', 'timeouts', 3],
    ['pbft', 'cunning', 3],
    ['raft', 'levels', 5],
    ['paxos', 'levels', 5],
  ])('%s violates nothing with %s', (protocol, profile, seeds) => {
    expect(violationsIn(protocol, profile, 1, seeds)).toEqual([])
  })

  it.each(REGRESSIONS)('$protocol seed $seed: $description', ({ protocol, seed, profile }) => {
    expect(runSeed(protocol, seed, overridesFor(profile), false).violation).toBeNull()
  })
})

const SAMPLED_BUGS = [
  'quorum/no-write-back',
  'raft/lease-from-answer',
  'raft/first-of-several-configurations',
  'raft/new-begin-not-heeded',
  'paxos/accepts-below-promise',
  'paxos/adopts-first-reported',
  'paxos/own-promise-not-heeded',
  ...PLANTED_CLIENT_BUGS.map(({ id }) => id),
  // No seed is stored for these, so they take a search.
  ...variants('level/token-not-awaited', 'level/silence-is-age-zero'),
  ...variants(
    'pbft/votes-by-message',
    'pbft/released-before-stable-is-durable',
    'quorum/hint-counted',
    'quorum/deletion-forgotten-early',
    'raft/commit-older-term',
    'raft/votes-twice',
    'raft/append-acknowledged-before-durable',
    'raft/commit-stops-early',
    'session/reply-not-kept',
  ),
]

describe('planted bugs', () => {
  it('have unique ids', () => {
    expect(new Set(PLANTED_BUGS.map((bug) => bug.id)).size).toBe(PLANTED_BUGS.length)
    expect(PLANTED_BUGS.length).toBeGreaterThanOrEqual(40)
  })

  it.each(SAMPLED_BUGS)('%s is caught', (id) => {
    const bug = PLANTED_BUGS.find((each) => each.id === id)
    if (bug === undefined) throw new Error(`${id} is no planted bug`)
    plant(id)
    const overrides = overridesFor(bug.profile)
    const isCaught = Array.from({ length: PLANTED_SEEDS_MAX }, (_, i) => (bug.firstSeed ?? 1) + i).some(
      (seed) => runSeed(bug.protocol, seed, overrides, false).violation !== null,
    )
    expect(isCaught).toBe(true)
  })

  it('a failing plan is shrunk, still fails, and is explained', () => {
    plant('raft/votes-twice')
    const seed =
      Array.from({ length: PLANTED_SEEDS_MAX }, (_, i) => i + 1).find(
        (each) => runSeed('raft', each, {}, false).violation !== null,
      ) ?? 0
    const plan = generatePlan('raft', seed)
    const { violation } = new Simulation(plan).run()
    if (violation === null) throw new Error('the planted bug was not caught')
    const runsMax = ALL_VARIANTS ? 150 : 30
    const shrunk = shrink(plan, violation, { runsMax })
    expect(shrunk.plan.faults.length).toBeLessThanOrEqual(plan.faults.length)
    const again = new Simulation(shrunk.plan).run()
    expect(again.violation?.invariant).toBe(violation.invariant)
    const { events } = explain(shrunk.plan)
    expect(events.at(-1)?.text).toContain(violation.invariant)
    expect(shrink(plan, violation, { runsMax }).plan).toEqual(shrunk.plan)
  })
})
