/**
 * Runs special profiles and regression seeds against the production code, and checks that the simulator catches planted
 * bugs. `npm test` runs a campaign of ordinary seeds in addition.
 */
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
  type Profile,
  type TraceEvent,
} from '#managed/sim'
import { PLANTED_BUGS } from './planted'
import { PLANTED_CLIENT_BUGS } from './planted/client'
import { REGRESSIONS } from './regressions'
import { plant } from './planted/switch'

/** The most seeds that catching one of the sampled bugs may take. */
const PLANTED_SEEDS_MAX = 100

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
    const runs = [1, 2, 3].map(runOf)
    expect([1, 2, 3].map(runOf)).toEqual(runs)
    expect(new Set(runs.map(({ replayHash }) => replayHash)).size).toBe(3)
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

describe('our own code', () => {
  // Profiles that run only on request.
  it.each<readonly [ProtocolName, Profile, number]>([
    ['raft', 'leases', 10],
    ['paxos', 'leases', 5],
    ['raft', 'timeouts', 10],
    ['paxos', 'timeouts', 10],
    ['pbft', 'timeouts', 3],
    ['pbft', 'cunning', 3],
    ['raft', 'levels', 5],
    ['paxos', 'levels', 5],
  ])('%s violates nothing with %s', (protocol, profile, seeds) => {
    const outcomes = Array.from({ length: seeds }, (_, i) => runSeed(protocol, i + 1, { profile }, false))
    expect(
      outcomes.flatMap(({ seed, violation }) =>
        violation === null ? [] : [`${seed}: ${violation.invariant}: ${violation.message}`],
      ),
    ).toEqual([])
  })

  it.each(REGRESSIONS)('$protocol seed $seed: $description', ({ protocol, seed, profile }) => {
    expect(runSeed(protocol, seed, overridesFor(profile), false).violation).toBeNull()
  })
})

const SAMPLED_BUGS = [
  'quorum/no-write-back',
  'quorum/hint-counted',
  'quorum/deletion-forgotten-early',
  'level/token-not-awaited',
  'level/silence-is-age-zero',
  'raft/commit-older-term',
  'raft/votes-twice',
  'raft/append-acknowledged-before-durable',
  'raft/commit-stops-early',
  'paxos/accepts-below-promise',
  'paxos/adopts-first-reported',
  'pbft/votes-by-message',
  'session/reply-not-kept',
  'raft/lease-from-answer',
  'raft/first-of-several-configurations',
  'paxos/own-promise-not-heeded',
  'pbft/released-before-stable-is-durable',
  'raft/new-begin-not-heeded',
  ...PLANTED_CLIENT_BUGS.map(({ id }) => id),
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
    const shrunk = shrink(plan, violation, { runsMax: 150 })
    expect(shrunk.plan.faults.length).toBeLessThanOrEqual(plan.faults.length)
    const again = new Simulation(shrunk.plan).run()
    expect(again.violation?.invariant).toBe(violation.invariant)
    const { events } = explain(shrunk.plan)
    expect(events.at(-1)?.text).toContain(violation.invariant)
    expect(shrink(plan, violation, { runsMax: 150 }).plan).toEqual(shrunk.plan)
  })
})
