/**
 * Runs one seed of a campaign (a batch of simulations) and condenses its report.
 *
 * A plan is the input of a simulation: its settings, workload and faults. A profile is a named focus, such as `reads`,
 * that biases the generated settings and faults.
 */
import type { ProtocolName } from '../../core/machine'
import { generatePlan } from '../generate'
import type { PlanOverrides, Profile } from '../plan'
import { possibleProfiles } from '../profiles'
import { generateShardPlan, isShardProfile, SHARD_PROFILES, ShardSimulation, type ShardProfile } from '../shards'
import { Simulation } from '../simulation'
import type { SimulationReport, Violation } from '../types'

/** The profile that a campaign fixes for all its plans. Sharded profiles run on Raft only. */
export type CampaignProfile = Profile | ShardProfile

export const possibleCampaignProfiles = (protocol: ProtocolName): readonly CampaignProfile[] => [
  ...possibleProfiles(protocol),
  ...(protocol === 'raft' ? SHARD_PROFILES : []),
]

/** The part of a report that a campaign aggregates. It is passed between threads, so it omits the plan. */
export interface SeedOutcome extends Omit<SimulationReport, 'plan' | 'liveness'> {
  readonly seed: number
  readonly profile: CampaignProfile
  readonly nodes: number
  /** Run twice, and both runs were the same. */
  readonly isVerified: boolean
  /**
   * A mixed outcome of three-phase commit where delays were not bounded. The theory expects it, so it is no violation.
   */
  readonly mixedOutcome?: Violation
}

function runOnce(protocol: ProtocolName, seed: number, overrides: Overrides): Omit<SeedOutcome, 'isVerified'> {
  const report = isSharded(overrides)
    ? new ShardSimulation(generateShardPlan(overrides.profile, seed)).run()
    : new Simulation(generatePlan(protocol, seed, overrides)).run()
  const { plan, violation, virtualMs, replayHash, stateHash, counts, coverage, linearizability } = report
  const mixed = 'mixedOutcome' in report && report.mixedOutcome !== null ? { mixedOutcome: report.mixedOutcome } : {}
  return {
    seed,
    profile: plan.profile,
    nodes: plan.nodes,
    violation,
    virtualMs,
    replayHash,
    stateHash,
    counts,
    coverage,
    linearizability,
    ...mixed,
  }
}

type Overrides = PlanOverrides | { readonly profile: ShardProfile }
const isSharded = (overrides: Overrides): overrides is { readonly profile: ShardProfile } =>
  isShardProfile(overrides.profile)
export const overridesFor = (profile: CampaignProfile | null | undefined): Overrides =>
  isShardProfile(profile) ? { profile } : profile ? { profile } : {}

/** With `isVerifying` the seed runs twice, and any difference between the traces violates Determinism. */
export function runSeed(protocol: ProtocolName, seed: number, overrides: Overrides, isVerifying: boolean): SeedOutcome {
  const first = { ...runOnce(protocol, seed, overrides), isVerified: isVerifying }
  if (!isVerifying) return first
  const second = runOnce(protocol, seed, overrides)
  if (first.replayHash === second.replayHash && first.stateHash === second.stateHash) return first
  const violation: Violation = {
    invariant: 'Determinism',
    source: 'docs/internals/simulator.md, what is always checked',
    atMs: first.virtualMs,
    nodeId: null,
    message: `Two runs of one plan differ: ${first.replayHash} and ${second.replayHash}.`,
  }
  return { ...first, violation }
}
