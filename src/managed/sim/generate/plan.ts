/**
 * Generates a complete simulation plan from a seed.
 *
 * A plan is the JSON that determines a run: cluster size, timing, network, disks, workload and fault schedule. Its
 * profile is a named focus, such as `elections` or `snapshots`, whose traits bias these choices. Spares are nodes that
 * may join later. `streamOf` derives an independent random stream from the seed and a label.
 */
import type { Random } from '#core/base'
import type { ProtocolName } from '../../core/machine'
import { CONFIGURATION_GROUP_PROTOCOLS, withConfiguration } from '../configuration/settings'
import { PLAN_VERSION, type PlanOverrides, type Profile, type SimulationPlan } from '../plan'
import { possibleProfiles, traitsOf } from '../profiles'
import { adapterOf } from '../protocols'
import { generateLeaderlessPlan, isLeaderless, racingSettings, withLeaderlessTrigger } from '../leaderless/settings'
import { streamOf } from '../streams'
import { generateSchedule } from './schedule'
import { withShortSegments } from './segments'
import {
  generateByzantine,
  generateClocks,
  generateDisk,
  generateOptions,
  generateSize,
  generateTiming,
  generateWorkload,
} from './settings'

const DURATION_MS = 20_000
const DURATIONS_MS = [10_000, 20_000, 20_000, 30_000, 45_000]
/**
 * Length of the final, fault-free phase that checks liveness, in longest election timeouts. Generous, since the phase
 * ends at convergence.
 */
const LIVENESS_ELECTIONS = 110

/**
 * The weight of a profile that declares none. Raft, Paxos and PBFT use 0 instead, and run such profiles only on
 * request.
 */
const DEFAULT_PROFILE_WEIGHT = 2

/**
 * Precedence: the caller's `requested` fields, then the profile's settings, then random values. Faults are generated
 * last, to fit them.
 */
export function generatePlan(protocol: ProtocolName, seed: number, requested: PlanOverrides = {}): SimulationPlan {
  const random = streamOf(seed, `draw ${protocol}`)
  // Generated even if a profile is requested, so that later random values are the same either way.
  const seedProfile = generateProfile(protocol, random)
  const profile = requested.profile ?? seedProfile
  const { nodes, spares } = { ...generateSize(protocol, profile, seed), ...pickDefined(requested, 'nodes', 'spares') }
  const idsWithSpares = Array.from({ length: nodes + spares }, (_, i) => `n${i + 1}`)
  const generated = {
    ...generateTiming(protocol, seed),
    options: generateOptions(profile, seed),
    disk: generateDisk(profile, seed),
    workload: generateWorkload(profile, seed),
  }
  // Without a leader to depose, `reads` makes reads race with partly replicated writes instead.
  const profileSettings = isLeaderless(protocol) && profile === 'reads' ? racingSettings : traitsOf(profile).settings
  const overrides = {
    ...profileSettings?.(generated, idsWithSpares, streamOf(seed, `draw ${profile} settings`)),
    ...requested,
  }
  const durationMs = overrides.durationMs ?? DURATIONS_MS[random.integer(0, DURATIONS_MS.length)] ?? DURATION_MS
  const { timing, synchrony, network, turnMs } = {
    ...generated,
    ...pickDefined(overrides, 'timing', 'synchrony', 'network', 'turnMs'),
  }
  // Primary-backup and chain replication, whose membership a configuration group decides, have no read leases.
  const options =
    overrides.options ??
    (CONFIGURATION_GROUP_PROTOCOLS.includes(protocol) ? { ...generated.options, readMode: 'index' } : generated.options)
  const ids = idsWithSpares.slice(0, nodes)
  const faultsMax = adapterOf(protocol).faultsMax(nodes)
  const byzantine = overrides.byzantine ?? generateByzantine(protocol, profile, ids, faultsMax, durationMs, seed)
  const byzantineIds = [...new Set(byzantine.map((each) => each.node))]
  const electionMs = timing.electionTicks * timing.tickMs
  // How many disks may be corrupted permanently. They share the f tolerated failures with Byzantine members.
  const damageMax = traitsOf(profile).isUndamaged ? 0 : Math.max(0, faultsMax - byzantineIds.length)
  const faults =
    overrides.faults ??
    generateSchedule({
      protocol,
      profile,
      ids,
      spares: idsWithSpares.slice(nodes),
      durationMs,
      electionMs,
      delayMs: network.delay.meanMs,
      damageMax,
      byzantineIds,
      isLeased: options.readMode === 'lease',
      seed,
    })
  const plan: SimulationPlan = {
    version: PLAN_VERSION,
    protocol,
    profile,
    seed,
    nodes,
    spares,
    durationMs,
    // The longest randomised timeout is twice `electionMs`. The factor 1.5 is a margin.
    livenessMs: overrides.livenessMs ?? LIVENESS_ELECTIONS * 2 * electionMs * 1.5,
    timing,
    synchrony,
    turnMs,
    network,
    disk: overrides.disk ?? generated.disk,
    clocks: overrides.clocks ?? generateClocks(idsWithSpares, options, timing.tickMs, seed),
    workload: overrides.workload ?? generated.workload,
    // `rest` has the settings for quiescence of idle members.
    ...pickDefined(overrides, 'rest'),
    options,
    byzantine,
    faults: [...faults].sort((one, other) => one.atMs - other.atMs),
  }
  const isFullyGenerated = Object.keys(pickDefined(requested, 'disk', 'options', 'workload', 'faults')).length === 0
  // A quarter of these seeds test recovery from tiny log segments. That rewrites the four fields above, so the caller
  // must not have set them.
  if (protocol === 'raft' && profile === 'snapshots' && seed % 4 === 3 && isFullyGenerated)
    return withShortSegments(plan)
  if (CONFIGURATION_GROUP_PROTOCOLS.includes(protocol)) return withConfiguration(plan, overrides.configuration)
  // `store` has a leaderless group's quorum sizes and conflict policy. Faults that wait for an event that it lacks,
  // such as an election, get another trigger.
  return isLeaderless(protocol)
    ? {
        ...plan,
        store: overrides.store ?? generateLeaderlessPlan(protocol, profile, nodes, seed),
        faults: plan.faults.map(withLeaderlessTrigger),
      }
    : plan
}

/** Picks the profile that a seed uses when none is requested. */
function generateProfile(protocol: ProtocolName, random: Random): Profile {
  const weights = possibleProfiles(protocol).map((profile) => ({
    profile,
    weight:
      traitsOf(profile).weight ??
      (isLeaderless(protocol) || CONFIGURATION_GROUP_PROTOCOLS.includes(protocol) ? DEFAULT_PROFILE_WEIGHT : 0),
  }))
  let draw = random.next() * weights.reduce((sum, { weight }) => sum + weight, 0)
  return weights.find(({ weight }) => (draw -= weight) < 0)?.profile ?? 'mixed'
}

/** Picks those of the named fields that are set, so that spreading the result never overwrites with undefined. */
function pickDefined<Name extends keyof PlanOverrides>(
  overrides: PlanOverrides,
  ...names: readonly Name[]
): { [Key in Name]?: Exclude<PlanOverrides[Key], undefined> } {
  return Object.fromEntries(
    names.flatMap((name) => (overrides[name] === undefined ? [] : [[name, overrides[name]]])),
  ) as { [Key in Name]?: Exclude<PlanOverrides[Key], undefined> }
}
