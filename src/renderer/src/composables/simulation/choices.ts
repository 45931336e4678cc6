/** From what a person chooses to the plan of a simulation. Pure. */
import { failuresTolerated } from '../../../../core/observe'
import { PROTOCOLS } from '../../../../core/protocols'
import {
  drawPlan,
  possibleProfiles,
  type FaultEvent,
  type Profile,
  type SimulationPlan,
  type Synchrony,
} from '../../../../sim'

export type Protocol = SimulationPlan['protocol']
/** One member alone has nobody to disagree with. */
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
   * More liars than the protocol tolerates, or clocks that drift more than a lease allows for: shows what then breaks.
   */
  readonly beyond: boolean
}

export const FIRST_CHOICES: Choices = {
  protocol: 'raft',
  nodes: 5,
  seed: 1,
  profile: 'mixed',
  synchrony: 'drawn',
  groups: ['process', 'network', 'clock', 'disk', 'operator'],
  beyond: false,
}
export const isSuited = (profile: Profile, protocol: Protocol): boolean => possibleProfiles(protocol).includes(profile)
export const SEED_MAX = 2 ** 31 - 1
/** A bound on delays that a link on one continent keeps. */
const DELTA_MS = 200
const DRIFT_BEYOND = 4
const SLOW = 'n1'
/**
 * In shortest election timeouts: when the slow one is made the leader, how long it leads before it is cut off, and for
 * how long.
 */
const EPISODE = { times: 4, firstElections: 3, everyElections: 8, leadsElections: 1, cutElections: 5 } as const
const CROWD = { clients: 6, operationsPerSecond: 40 } as const
/**
 * Reads that go to whoever answers, of one key that is written all the time; who waits in vain for one that is cut off
 * soon asks another.
 */
const READERS = { ...CROWD, readShare: 0.6, reads: 'any', keys: 1, timeoutMs: 250 } as const

const synchronyOf = (kind: Synchrony['kind'], durationMs: number): Synchrony =>
  kind === 'asynchronous'
    ? { kind }
    : kind === 'synchronous'
      ? { kind, deltaMs: DELTA_MS }
      : { kind, stabilisedAtMs: durationMs, deltaMs: DELTA_MS }

export function planOf(choices: Choices): SimulationPlan {
  const { protocol, nodes, seed, profile, synchrony, groups, beyond } = choices
  const drawn = drawPlan(protocol, seed, { nodes, profile })
  const has = (group: FaultGroup): boolean => groups.includes(group)
  const network = has('network')
    ? drawn.network
    : { ...drawn.network, lossShare: 0, duplicationShare: 0, reorderingShare: 0, clogShare: 0 }
  const plan: SimulationPlan = {
    ...drawn,
    network,
    synchrony: synchrony === 'drawn' ? drawn.synchrony : synchronyOf(synchrony, drawn.durationMs),
    clocks: has('clock') ? drawn.clocks : [],
    byzantine: has('byzantine') ? drawn.byzantine : [],
    faults: drawn.faults.filter((fault) => has(groupOf(fault.kind))),
  }
  return beyond ? beyondTheModel(plan) : plan
}

/** Only liars and leases have an assumption that can be broken here. */
export const hasBeyond = (protocol: Protocol): boolean =>
  PROTOCOLS[protocol].mayLie || 'reads' in PROTOCOLS[protocol].options

/** The same plan with one assumption of its protocol broken, and what shows it brought about. */
export const beyondTheModel = (plan: SimulationPlan): SimulationPlan =>
  PROTOCOLS[plan.protocol].mayLie ? withTooManyLiars(plan) : withSlowClock(plan)

function withTooManyLiars(plan: SimulationPlan): SimulationPlan {
  const liars = Array.from({ length: failuresTolerated('byzantine', plan.nodes) + 1 }, (_, i) => `n${i + 1}`)
  const honest = Array.from({ length: plan.nodes - liars.length }, (_, i) => `n${liars.length + i + 1}`)
  const middle = Math.ceil(honest.length / 2)
  const halves = [honest.slice(0, middle), honest.slice(middle)] as const
  return {
    ...plan,
    // Requests from many at a time reach the two faces of a primary in different orders.
    workload: { ...plan.workload, ...CROWD },
    // Each half sees a quorum: its own members and one face of every liar.
    byzantine: liars.map((node) => ({ node, kind: 'twins' as const, reshuffleMs: plan.durationMs, halves })),
  }
}

/**
 * A leader with a slow clock takes its lease for valid when the others have elected another: it is made the leader, and
 * cut off.
 */
function withSlowClock(plan: SimulationPlan): SimulationPlan {
  const electionMs = plan.timing.electionTicks * plan.timing.tickMs
  const begins = Array.from(
    { length: EPISODE.times },
    (_, i) => (EPISODE.firstElections + i * EPISODE.everyElections) * electionMs,
  )
  const episodes = begins.flatMap((atMs): FaultEvent[] => {
    const cutMs = atMs + EPISODE.leadsElections * electionMs
    return [
      { atMs, kind: 'transfer-leadership', to: SLOW },
      {
        atMs: cutMs,
        untilMs: cutMs + EPISODE.cutElections * electionMs,
        kind: 'partition',
        shape: 'isolate',
        node: SLOW,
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
      rate: i === 0 ? 1 / DRIFT_BEYOND : 1,
      skewMs: 0,
    })),
    workload: { ...plan.workload, ...READERS },
    options: { ...plan.options, readMode: 'lease', leadershipTransfer: true },
    faults: [...plan.faults, ...episodes].sort((one, other) => one.atMs - other.atMs),
  }
}
