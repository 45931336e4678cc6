/**
 * Generates a plan's sizes, rates and options. Each group of settings has its own random stream.
 *
 * A plan is the input of a simulation: its settings, workload and faults. A profile is a named focus, such as `reads`,
 * that biases the generated settings and faults. A targeted profile times its faults to hit phases such as state
 * transfer, and `options` stresses limits. "Swarm" settings are the random defaults. `oneOf` picks an argument at
 * random, so a repeated one is likelier.
 */
import type { Random } from '#core/base'
import type { ProtocolName } from '../../core/machine'
import type {
  ByzantinePlan,
  ClockPlan,
  DelayShape,
  DiskPlan,
  ByzantineBehaviour,
  NetworkPlan,
  ProtocolPlan,
  TightLimits,
  SimulationPlan,
  Synchrony,
  WorkloadPlan,
} from '../plan'
import type { Profile } from '../plan'
import { isTargeted, traitsOf } from '../profiles'
import { isLeaderless } from '../leaderless/settings'
import { oneOf, pick, streamOf } from '../streams'

const between = (random: Random, low: number, high: number): number => low + random.next() * (high - low)
const rounded = (value: number, digits = 4): number => Math.round(value * 10 ** digits) / 10 ** digits

const ANY_SIZE = [3, 3, 5, 5, 7]

export function generateSize(
  protocol: ProtocolName,
  profile: Profile,
  seed: number,
): { readonly nodes: number; readonly spares: number } {
  const random = streamOf(seed, 'draw size')
  if (protocol === 'pbft') return { nodes: oneOf(random, 4, 4, 4, 7), spares: 0 }
  const { nodes = ANY_SIZE, spares } = traitsOf(profile)
  return {
    nodes: oneOf(random, ...nodes),
    spares: spares === undefined || isLeaderless(protocol) ? 0 : oneOf(random, ...spares),
  }
}

export function generateTiming(
  protocol: ProtocolName,
  seed: number,
): Pick<SimulationPlan, 'timing' | 'synchrony' | 'network' | 'turnMs'> {
  const random = streamOf(seed, 'draw network')
  const meanMs = rounded(oneOf(random, between(random, 2, 10), between(random, 10, 40), between(random, 30, 60)), 1)
  const shape = oneOf<DelayShape>(random, 'uniform', 'exponential', 'exponential', 'heavy-tail', 'constant')
  const isClean = random.next() < 0.25
  const share = (max: number): number =>
    isClean || random.next() < 0.4 ? 0 : rounded(between(random, 0, max) * random.next())
  const network: NetworkPlan = {
    delay: { shape, minMs: rounded(meanMs * between(random, 0.2, 0.9), 1), meanMs },
    lossShare: share(0.25),
    duplicationShare: share(0.3),
    reorderingShare: share(0.4),
    clogShare: share(0.01),
    clogMs: oneOf(random, 200, 1000, 5000),
  }
  const deltaMs = rounded(meanMs * between(random, 1.5, 4), 1)
  const synchrony = oneOf<Synchrony>(
    random,
    { kind: 'synchronous', deltaMs },
    { kind: 'partially-synchronous', stabilisedAtMs: oneOf(random, 5_000, 10_000), deltaMs },
    { kind: 'asynchronous' },
    { kind: 'asynchronous' },
  )
  const tickMs = protocol === 'pbft' ? 100 : oneOf(random, 50, 100)
  // A timeout is several round trips, or nobody would ever be elected.
  const electionTicks = Math.max(protocol === 'pbft' ? 12 : 8, Math.ceil((meanMs * 16) / tickMs)) + random.integer(0, 6)
  return {
    timing: { tickMs, electionTicks, heartbeatTicks: oneOf(random, 1, 2, 3) },
    synchrony,
    network,
    turnMs: oneOf(random, 0, 0, 0, 1, 5),
  }
}

export function generateDisk(profile: Profile, seed: number): DiskPlan {
  const random = streamOf(seed, 'draw disk')
  const flushMinMs = oneOf(random, 0.1, 0.5, 2)
  return {
    flushMinMs,
    flushMeanMs: rounded(
      flushMinMs * oneOf(random, 1, 2, 5) +
        (profile === 'disk' || profile === 'elections' ? oneOf(random, 0, 10, 30, 100) : oneOf(random, 0, 0, 5)),
      2,
    ),
    // A frequently compacted log rarely contains a whole large sector for a misdirected write to hit.
    sectorBytes: isTargeted(profile)
      ? oneOf<512 | 4096>(random, 512, 512, 512, 4096)
      : oneOf<512 | 4096>(random, 512, 4096),
    tornShare: oneOf(random, 0, 0.3, 0.5, 0.8),
    capacityBytes: 64 * 1024 * 1024,
  }
}

export function generateClocks(
  ids: readonly string[],
  options: ProtocolPlan,
  tickMs: number,
  seed: number,
): readonly ClockPlan[] {
  const random = streamOf(seed, 'draw clocks')
  const areClocksExact = random.next() < 0.3
  // With leases, clocks stay within the drift bound that the leases assume.
  const driftMax = options.readMode === 'lease' ? options.clockDriftMax / 2 : oneOf(random, 0.001, 0.05, 0.3)
  return ids.map((node) => ({
    node,
    rate: areClocksExact ? 1 : rounded(1 + between(random, -driftMax, driftMax)),
    skewMs: areClocksExact ? 0 : random.integer(0, 3 * tickMs),
  }))
}

/** Every fourth seed has sessions of the real client. They take time, so the other seeds go without. */
export const generateRealSessions = (seed: number): Pick<WorkloadPlan, 'realSessions'> =>
  seed % 4 === 3 ? { realSessions: 2 } : {}

export function generateWorkload(profile: Profile, seed: number): WorkloadPlan {
  // A profile without a weight sets up conditions of its own, which more load would change.
  const generated = {
    ...generateSwarmWorkload(profile, seed),
    ...(traitsOf(profile).weight !== undefined && generateRealSessions(seed)),
  }
  return profile === 'options' ? { ...generated, ...generateStressWorkload(generated, seed) } : generated
}

/** Enough concurrency to fill the queues, and sessions that are shared or expire while in use. */
function generateStressWorkload({ mix }: WorkloadPlan, seed: number): Partial<WorkloadPlan> {
  const random = streamOf(seed, 'draw seldom workload')
  const requesters = oneOf(random, 1, 1, 2, 3)
  return {
    clients: 6,
    operationsPerSecond: oneOf(random, 30, 60, 300),
    requesters,
    expireShare: oneOf(random, 0, 0, 0.02),
    singleShare: oneOf(random, 0, 0.5, 1),
    mix: requesters === 1 ? mix : { ...mix, lock: 0 },
  }
}

function generateSwarmWorkload(profile: Profile, seed: number): WorkloadPlan {
  const random = streamOf(seed, 'draw workload')
  const { isReadHeavy } = traitsOf(profile)
  const weight = (): number => oneOf(random, 0, 1, 1, 3)
  const mix = { register: weight() + 1, kv: weight(), queue: weight(), lock: weight(), counter: weight() }
  const clients = oneOf(random, 2, 3, 4, 6)
  const sessionRandom = streamOf(seed, 'draw sessions')
  const evictsSessions = sessionRandom.next() < 0.2
  return {
    deleteShare: oneOf(sessionRandom, 0, 0.1, 0.3),
    waitShare: oneOf(sessionRandom, 0, 0.5, 1),
    closeShare: evictsSessions ? oneOf(sessionRandom, 0, 0.02, 0.1) : oneOf(sessionRandom, 0, 0, 0.03),
    sessionsMax: evictsSessions ? Math.max(2, clients - 1) : 4096,
    clients,
    operationsPerSecond: isReadHeavy
      ? oneOf(random, 15, 30, 50)
      : oneOf(random, 5, 10, 10, 20, profile === 'calm' ? 40 : 15),
    mix: isReadHeavy ? { register: 4, kv: 1, queue: 0, lock: 1, counter: 1 } : mix,
    readShare: isReadHeavy ? 0.6 : oneOf(random, 0.1, 0.3, 0.5),
    reads: isReadHeavy ? oneOf(random, 'any', 'leader') : oneOf(random, 'leader', 'leader', 'any'),
    keys: isReadHeavy ? 1 : oneOf(random, 1, 2, 3),
    valueBytes: oneOf(random, 8, 8, 32, profile === 'snapshots' ? 200 : 64),
    timeoutMs: isReadHeavy ? oneOf(random, 250, 500, 1000) : oneOf(random, 500, 1000, 2500),
  }
}

export function generateOptions(profile: Profile, seed: number): ProtocolPlan {
  const generated = generateSwarmOptions(profile, seed)
  if (profile === 'options') return { ...generated, ...generateStressOptions(seed) }
  if (!isTargeted(profile)) return generated
  const random = streamOf(seed, 'draw aimed options')
  // Short logs, small chunks and little memory: a lagging member needs a multi-chunk snapshot, and retransmissions read
  // the disk.
  return {
    ...generated,
    snapshotAfterEntries: oneOf(random, 5, 10, 20),
    trailingEntriesMax: oneOf(random, 0, 2, 10),
    snapshotChunkBytes: oneOf(random, 100, 400),
    checkpointInterval: oneOf(random, 4, 8),
    logWindowBytesMax: oneOf(random, 200, 200, 2000),
    leadershipTransfer: true,
  }
}

/** The lowest values admit one item at a time. One command always fits into a turn. */
const TIGHT_LIMITS: { readonly [Limit in keyof TightLimits]-?: readonly number[] } = {
  uncommittedBytesMax: [1, 150, 400],
  inflightBytesMax: [1, 300],
  readsWaitingMax: [1, 2],
  proposalsWaitingMax: [1, 3],
  turnBytesMax: [1_000],
  controlsWaitingMax: [1],
  applyBytesMax: [1, 300],
  snapshotWriteBytesMax: [1, 300],
  snapshotAfterBytes: [500, 3_000],
  replyBytesMax: [1, 30],
}

/** Few members get a priority, since all others wait for the highest. Each limit is lowered in half of the plans. */
function generateStressOptions(seed: number): Pick<ProtocolPlan, 'limits' | 'priorities'> {
  const random = streamOf(seed, 'draw seldom options')
  const priorities = Object.fromEntries(
    Array.from({ length: oneOf(random, 0, 1, 1, 2, 3) }, () => [
      `n${random.integer(1, 8)}`,
      oneOf(random, 1, 2, 3, 100),
    ]),
  )
  const limits = Object.fromEntries(
    Object.entries(TIGHT_LIMITS).flatMap(([limit, values]) =>
      random.next() < 0.5 ? [] : [[limit, oneOf(random, ...values)]],
    ),
  )
  return { limits, priorities }
}

function generateSwarmOptions(profile: Profile, seed: number): ProtocolPlan {
  const random = streamOf(seed, 'draw options')
  const isSnapshotting = profile === 'snapshots' || profile === 'membership' || random.next() < 0.4
  return {
    snapshotAfterEntries: isSnapshotting ? oneOf(random, 5, 10, 20, 50) : 0,
    trailingEntriesMax: oneOf(random, 0, 2, 10, 50),
    snapshotChunkBytes: oneOf(random, 100, 400, 2000),
    preVote: true,
    checkQuorum: true,
    readMode: profile === 'reads' ? oneOf(random, 'index', 'lease') : oneOf(random, 'index', 'index', 'lease'),
    clockDriftMax: oneOf(random, 0.01, 0.05, 0.1),
    forwardProposals: random.next() < 0.4,
    alpha: oneOf(random, 1, 3, 8),
    checkpointInterval: oneOf(random, 4, 8, 16),
    appendBytesMax: oneOf(random, 64, 300, 4000),
    inflightMessagesMax: oneOf(random, 1, 3, 16),
    logWindowBytesMax: oneOf(random, 200, 2000, 100_000),
    ...(profile === 'tentative' ? ({ tentative: true } as const) : {}),
  }
}

const BEHAVIOURS: readonly ByzantineBehaviour[] = [
  'equivocate',
  'equivocate',
  'forge',
  'forge',
  'replay',
  'withhold',
  'garbage',
  'silent',
  'foresee',
]

/**
 * Generates at most f Byzantine members, including twins. Twins are two correct copies under one identity, and a `liar`
 * follows one of `BEHAVIOURS`.
 */
export function generateByzantine(
  protocol: ProtocolName,
  profile: Profile,
  ids: readonly string[],
  faultsMax: number,
  durationMs: number,
  seed: number,
): readonly ByzantinePlan[] {
  const random = streamOf(seed, 'draw byzantine')
  if (protocol !== 'pbft' || (profile !== 'byzantine' && random.next() < 0.5)) return []
  const count = random.integer(1, faultsMax + 1)
  const byzantineIds = ids.slice(0, count)
  return byzantineIds.map((node): ByzantinePlan =>
    random.next() < 0.4
      ? { node, kind: 'twins', reshuffleMs: oneOf(random, 1_000, 3_000, 8_000) }
      : {
          node,
          kind: 'liar',
          behaviour: profile === 'reads' ? 'foresee' : (pick(random, BEHAVIOURS) ?? 'silent'),
          fromMs: random.integer(0, durationMs / 2),
          untilMs: durationMs * 10,
        },
  )
}
