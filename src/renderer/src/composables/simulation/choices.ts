/** Builds a simulation plan from the user's choices. Pure. */
import { failuresTolerated } from '#core/observe'
import { PROTOCOLS } from '#managed/core/protocols'
import {
  generatePlan,
  possibleProfiles,
  type FaultEvent,
  type Profile,
  type SimulationPlan,
  type Synchrony,
} from '#managed/sim'

export type Protocol = SimulationPlan['protocol']
/** Returns the selectable cluster sizes, excluding a single member, which cannot disagree with anyone. */
export const nodeCounts = (protocol: Protocol): readonly number[] => PROTOCOLS[protocol].sizes.slice(1)

export type FaultGroup = 'process' | 'network' | 'clock' | 'disk' | 'operator' | 'byzantine'
export const FAULT_GROUPS: readonly FaultGroup[] = ['process', 'network', 'clock', 'disk', 'operator', 'byzantine']

const GROUP_OF: Readonly<Record<FaultEvent['kind'], Exclude<FaultGroup, 'byzantine'>>> = {
  crash: 'process',
  'power-loss': 'process',
  pause: 'process',
  partition: 'network',
  loss: 'network',
  duplication: 'network',
  reordering: 'network',
  clog: 'network',
  delay: 'network',
  drop: 'network',
  'clock-jump': 'clock',
  'clock-drift': 'clock',
  'torn-write': 'disk',
  'bit-rot': 'disk',
  'misdirected-write': 'disk',
  'misdirected-read': 'disk',
  'fsync-error': 'disk',
  'disk-full': 'disk',
  'disk-stall': 'disk',
  'transfer-leadership': 'operator',
  'change-members': 'operator',
  'lying-disk': 'disk',
  'disk-loss': 'disk',
  'memory-flip': 'process',
  'slow-disk': 'disk',
  'lossy-link': 'network',
  late: 'network',
}
export const groupOf = (kind: FaultEvent['kind']): Exclude<FaultGroup, 'byzantine'> => GROUP_OF[kind]

export interface Choices {
  readonly protocol: Protocol
  readonly nodes: number
  readonly seed: number
  readonly profile: Profile
  readonly synchrony: Synchrony['kind'] | 'drawn'
  readonly groups: readonly FaultGroup[]
  /**
   * Breaks an assumption of the protocol to show the effect: more Byzantine members than it tolerates, or more clock
   * drift than a lease allows.
   */
  readonly beyond: boolean
}

export const DEFAULT_CHOICES: Choices = {
  protocol: 'raft',
  nodes: 5,
  seed: 1,
  profile: 'mixed',
  synchrony: 'drawn',
  groups: ['process', 'network', 'clock', 'disk', 'operator'],
  beyond: false,
}
export const supportsProfile = (profile: Profile, protocol: Protocol): boolean =>
  possibleProfiles(protocol).includes(profile)
export const SEED_MAX = 2 ** 31 - 1
/** Upper bound on message delay for a link within one continent. */
const DELTA_MS = 200
const EXCESSIVE_DRIFT_FACTOR = 4
const SLOW_CLOCK_NODE = 'n1'
/**
 * In minimum election timeouts: when the slow node becomes leader, how long it leads before it is isolated, and for how
 * long it is isolated.
 */
const EPISODE = { times: 4, firstElections: 3, everyElections: 8, leadsElections: 1, cutElections: 5 } as const
const CONCURRENT_WORKLOAD = { clients: 6, operationsPerSecond: 40 } as const
/**
 * Reads from any member, of one key that is written continuously. The short timeout makes a client of an isolated
 * member try another soon.
 */
const READ_HEAVY_WORKLOAD = { ...CONCURRENT_WORKLOAD, readShare: 0.6, reads: 'any', keys: 1, timeoutMs: 250 } as const

const synchronyOf = (kind: Synchrony['kind'], durationMs: number): Synchrony =>
  kind === 'asynchronous'
    ? { kind }
    : kind === 'synchronous'
      ? { kind, deltaMs: DELTA_MS }
      : { kind, stabilisedAtMs: durationMs, deltaMs: DELTA_MS }

export function planOf(choices: Choices): SimulationPlan {
  const { protocol, nodes, seed, profile, synchrony, groups, beyond } = choices
  const generated = generatePlan(protocol, seed, { nodes, profile })
  const has = (group: FaultGroup): boolean => groups.includes(group)
  const network = has('network')
    ? generated.network
    : { ...generated.network, lossShare: 0, duplicationShare: 0, reorderingShare: 0, clogShare: 0 }
  const plan: SimulationPlan = {
    ...generated,
    network,
    synchrony: synchrony === 'drawn' ? generated.synchrony : synchronyOf(synchrony, generated.durationMs),
    clocks: has('clock') ? generated.clocks : [],
    byzantine: has('byzantine') ? generated.byzantine : [],
    faults: generated.faults.filter((fault) => has(groupOf(fault.kind))),
  }
  return beyond ? withBrokenAssumption(plan) : plan
}

/** Only Byzantine protocols and leases have an assumption that can be broken here. */
export const hasBreakableAssumption = (protocol: Protocol): boolean =>
  PROTOCOLS[protocol].toleratesByzantine || 'reads' in PROTOCOLS[protocol].options

/** Returns the plan with one assumption of its protocol broken, and a workload that exposes the effect. */
export const withBrokenAssumption = (plan: SimulationPlan): SimulationPlan =>
  PROTOCOLS[plan.protocol].toleratesByzantine ? withTooManyByzantine(plan) : withSlowClock(plan)

function withTooManyByzantine(plan: SimulationPlan): SimulationPlan {
  const byzantineNodes = Array.from({ length: failuresTolerated('byzantine', plan.nodes) + 1 }, (_, i) => `n${i + 1}`)
  const honest = Array.from(
    { length: plan.nodes - byzantineNodes.length },
    (_, i) => `n${byzantineNodes.length + i + 1}`,
  )
  const middle = Math.ceil(honest.length / 2)
  const halves = [honest.slice(0, middle), honest.slice(middle)] as const
  return {
    ...plan,
    // Concurrent requests reach the two twins of a primary in different orders.
    workload: { ...plan.workload, ...CONCURRENT_WORKLOAD },
    // Each half sees a quorum: its own members and one twin of every Byzantine member.
    byzantine: byzantineNodes.map((node) => ({ node, kind: 'twins' as const, reshuffleMs: plan.durationMs, halves })),
  }
}

/**
 * Makes a node with a slow clock the leader and isolates it, so that it considers its lease valid after the others have
 * elected a new leader.
 */
function withSlowClock(plan: SimulationPlan): SimulationPlan {
  const electionMs = plan.timing.electionTicks * plan.timing.tickMs
  const startTimes = Array.from(
    { length: EPISODE.times },
    (_, i) => (EPISODE.firstElections + i * EPISODE.everyElections) * electionMs,
  )
  const episodes = startTimes.flatMap((atMs): FaultEvent[] => {
    const cutMs = atMs + EPISODE.leadsElections * electionMs
    return [
      { atMs, kind: 'transfer-leadership', to: SLOW_CLOCK_NODE },
      {
        atMs: cutMs,
        untilMs: cutMs + EPISODE.cutElections * electionMs,
        kind: 'partition',
        shape: 'isolate',
        node: SLOW_CLOCK_NODE,
      },
    ]
  })
  return {
    ...plan,
    durationMs: Math.max(
      plan.durationMs,
      (EPISODE.firstElections + EPISODE.times * EPISODE.everyElections) * electionMs,
    ),
    clocks: Array.from({ length: plan.nodes }, (_, i) => ({
      node: `n${i + 1}`,
      rate: i === 0 ? 1 / EXCESSIVE_DRIFT_FACTOR : 1,
      skewMs: 0,
    })),
    workload: { ...plan.workload, ...READ_HEAVY_WORKLOAD },
    options: { ...plan.options, readMode: 'lease', leadershipTransfer: true },
    faults: [...plan.faults, ...episodes].sort((one, other) => one.atMs - other.atMs),
  }
}
