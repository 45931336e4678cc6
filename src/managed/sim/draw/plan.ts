/** A whole plan from a seed. */
import type { Random } from '#core/base'
import type { ProtocolName } from '../../core/machine'
import { CONFIGURED, withConfiguration } from '../configuration/settings'
import { PLAN_VERSION, type PlanOverrides, type Profile, type SimulationPlan } from '../plan'
import { possibleProfiles, traitsOf } from '../profiles'
import { adapterOf } from '../protocols'
import { drawStore, isStore, racingSettings, withStoreMoment } from '../stores/settings'
import { streamOf } from '../streams'
import { drawSchedule } from './schedule'
import { withShortSegments } from './segments'
import { drawByzantine, drawClocks, drawDisk, drawOptions, drawSize, drawTiming, drawWorkload } from './settings'

const DURATION_MS = 20_000
const DURATIONS_MS = [10_000, 20_000, 20_000, 30_000, 45_000]
/** In longest election timeouts; generous, since it ends as soon as everything has come together. */
const LIVENESS_ELECTIONS = 110

/** Seeds of the other kinds also draw the profiles that the consensus protocols run only at night. */
const NIGHTLY_WEIGHT = 2

/** The plan of `seed`. What is overridden is fixed before the rest is drawn, so that the rest fits to it. */
export function drawPlan(protocol: ProtocolName, seed: number, asked: PlanOverrides = {}): SimulationPlan {
  const random = streamOf(seed, `draw ${protocol}`)
  const drawnProfile = drawProfile(protocol, random)
  const profile = asked.profile ?? drawnProfile
  const { nodes, spares } = { ...drawSize(protocol, profile, seed), ...definedOf(asked, 'nodes', 'spares') }
  const all = Array.from({ length: nodes + spares }, (_, i) => `n${i + 1}`)
  const drawn = {
    ...drawTiming(protocol, seed),
    options: drawOptions(profile, seed),
    disk: drawDisk(profile, seed),
    workload: drawWorkload(profile, seed),
  }
  const settings = isStore(protocol) && profile === 'reads' ? racingSettings : traitsOf(profile).settings
  const overrides = { ...settings?.(drawn, all, streamOf(seed, `draw ${profile} settings`)), ...asked }
  const durationMs = overrides.durationMs ?? DURATIONS_MS[random.integer(0, DURATIONS_MS.length)] ?? DURATION_MS
  const { timing, synchrony, network, turnMs } = {
    ...drawn,
    ...definedOf(overrides, 'timing', 'synchrony', 'network', 'turnMs'),
  }
  const options =
    overrides.options ?? (CONFIGURED.includes(protocol) ? { ...drawn.options, readMode: 'index' } : drawn.options)
  const ids = all.slice(0, nodes)
  const faultsMax = adapterOf(protocol).faultsMax(nodes)
  const byzantine = overrides.byzantine ?? drawByzantine(protocol, profile, ids, faultsMax, durationMs, seed)
  const liars = [...new Set(byzantine.map((each) => each.node))]
  const electionMs = timing.electionTicks * timing.tickMs
  const damageMax = traitsOf(profile).isUndamaged ? 0 : Math.max(0, faultsMax - liars.length)
  const faults =
    overrides.faults ??
    drawSchedule({
      protocol,
      profile,
      ids,
      spares: all.slice(nodes),
      durationMs,
      electionMs,
      delayMs: network.delay.meanMs,
      damageMax,
      liars,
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
    disk: overrides.disk ?? drawn.disk,
    clocks: overrides.clocks ?? drawClocks(all, options, timing.tickMs, seed),
    workload: overrides.workload ?? drawn.workload,
    ...definedOf(overrides, 'rest'),
    options,
    byzantine,
    faults: [...faults].sort((one, other) => one.atMs - other.atMs),
  }
  const isAllDrawn = Object.keys(definedOf(asked, 'disk', 'options', 'workload', 'faults')).length === 0
  if (protocol === 'raft' && profile === 'snapshots' && seed % 4 === 3 && isAllDrawn) return withShortSegments(plan)
  if (CONFIGURED.includes(protocol)) return withConfiguration(plan, overrides.configuration)
  return isStore(protocol)
    ? {
        ...plan,
        store: overrides.store ?? drawStore(protocol, profile, nodes, seed),
        faults: plan.faults.map(withStoreMoment),
      }
    : plan
}

/** What a seed aims at by itself. */
function drawProfile(protocol: ProtocolName, random: Random): Profile {
  const weights = possibleProfiles(protocol).map((profile) => ({
    profile,
    weight: traitsOf(profile).weight ?? (isStore(protocol) || CONFIGURED.includes(protocol) ? NIGHTLY_WEIGHT : 0),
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
