/** Generates a complete simulation plan from a seed. */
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
/** Length of the liveness phase, in longest election timeouts. Generous, since the phase ends at convergence. */
const LIVENESS_ELECTIONS = 110

/** For non-consensus protocols, the weight of the profiles that consensus protocols run only in nightly campaigns. */
const NIGHTLY_WEIGHT = 2

/** Overrides are applied first, so that the generated parts fit them. */
export function generatePlan(protocol: ProtocolName, seed: number, requested: PlanOverrides = {}): SimulationPlan {
  const random = streamOf(seed, `draw ${protocol}`)
  const seedProfile = generateProfile(protocol, random)
  const profile = requested.profile ?? seedProfile
  const { nodes, spares } = { ...generateSize(protocol, profile, seed), ...definedOf(requested, 'nodes', 'spares') }
  const all = Array.from({ length: nodes + spares }, (_, i) => `n${i + 1}`)
  const generated = {
    ...generateTiming(protocol, seed),
    options: generateOptions(profile, seed),
    disk: generateDisk(profile, seed),
    workload: generateWorkload(profile, seed),
  }
  const settings = isLeaderless(protocol) && profile === 'reads' ? racingSettings : traitsOf(profile).settings
  const overrides = { ...settings?.(generated, all, streamOf(seed, `draw ${profile} settings`)), ...requested }
  const durationMs = overrides.durationMs ?? DURATIONS_MS[random.integer(0, DURATIONS_MS.length)] ?? DURATION_MS
  const { timing, synchrony, network, turnMs } = {
    ...generated,
    ...definedOf(overrides, 'timing', 'synchrony', 'network', 'turnMs'),
  }
  const options =
    overrides.options ??
    (CONFIGURATION_GROUP_PROTOCOLS.includes(protocol) ? { ...generated.options, readMode: 'index' } : generated.options)
  const ids = all.slice(0, nodes)
  const faultsMax = adapterOf(protocol).faultsMax(nodes)
  const byzantine = overrides.byzantine ?? generateByzantine(protocol, profile, ids, faultsMax, durationMs, seed)
  const byzantineIds = [...new Set(byzantine.map((each) => each.node))]
  const electionMs = timing.electionTicks * timing.tickMs
  const damageMax = traitsOf(profile).isUndamaged ? 0 : Math.max(0, faultsMax - byzantineIds.length)
  const faults =
    overrides.faults ??
    generateSchedule({
      protocol,
      profile,
      ids,
      spares: all.slice(nodes),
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
    livenessMs: overrides.livenessMs ?? LIVENESS_ELECTIONS * 2 * electionMs * 1.5,
    timing,
    synchrony,
    turnMs,
    network,
    disk: overrides.disk ?? generated.disk,
    clocks: overrides.clocks ?? generateClocks(all, options, timing.tickMs, seed),
    workload: overrides.workload ?? generated.workload,
    ...definedOf(overrides, 'rest'),
    options,
    byzantine,
    faults: [...faults].sort((one, other) => one.atMs - other.atMs),
  }
  const isFullyGenerated = Object.keys(definedOf(requested, 'disk', 'options', 'workload', 'faults')).length === 0
  if (protocol === 'raft' && profile === 'snapshots' && seed % 4 === 3 && isFullyGenerated)
    return withShortSegments(plan)
  if (CONFIGURATION_GROUP_PROTOCOLS.includes(protocol)) return withConfiguration(plan, overrides.configuration)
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
      (isLeaderless(protocol) || CONFIGURATION_GROUP_PROTOCOLS.includes(protocol) ? NIGHTLY_WEIGHT : 0),
  }))
  let draw = random.next() * weights.reduce((sum, { weight }) => sum + weight, 0)
  return weights.find(({ weight }) => (draw -= weight) < 0)?.profile ?? 'mixed'
}

function definedOf<Name extends keyof PlanOverrides>(
  overrides: PlanOverrides,
  ...names: readonly Name[]
): { [Key in Name]?: Exclude<PlanOverrides[Key], undefined> } {
  return Object.fromEntries(
    names.flatMap((name) => (overrides[name] === undefined ? [] : [[name, overrides[name]]])),
  ) as { [Key in Name]?: Exclude<PlanOverrides[Key], undefined> }
}
