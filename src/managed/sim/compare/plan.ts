/**
 * The plan of the side-by-side comparison. Load and faults are the same for all protocols; the cluster is sized to
 * tolerate the same number of failures.
 *
 * A plan is the input of a simulation: its settings, workload and faults. `store` has the settings of a leaderless
 * group, `configuration` those of an external membership service, and `meter` those of the measuring clients.
 */
import type { ProtocolName } from '../../core/machine'
import { levelsOf, PROTOCOLS } from '../../core/protocols'
import { generatePlan } from '../generate'
import type { FaultEvent, MeterPlan, SimulationPlan } from '../plan'

export interface Comparison extends MeterPlan {
  readonly seed: number
  readonly tolerates: 1 | 2
  readonly hasFaults: boolean
}

export const COMPARED_MS = 20_000
/** The consecutive fault windows. */
export const BANDS = [
  { name: 'killed', atMs: 3_000, untilMs: 5_500 },
  { name: 'cut', atMs: 8_000, untilMs: 10_500 },
  { name: 'stalled', atMs: 13_000, untilMs: 14_500 },
  { name: 'lost', atMs: 17_000, untilMs: COMPARED_MS },
] as const
/** The lost member is isolated for this long before it crashes. */
const ISOLATED_MS = 500

function faultsOf(protocol: ProtocolName): FaultEvent[] {
  const [first, other] = PROTOCOLS[protocol].leaderless === true ? ['n1', 'n2'] : ['leader', 'follower']
  return BANDS.flatMap(({ name, atMs, untilMs }): FaultEvent[] => {
    switch (name) {
      case 'killed':
        return [{ kind: 'crash', node: first, atMs, untilMs }]
      case 'cut':
        return [{ kind: 'partition', shape: 'isolate', node: first, atMs, untilMs }]
      case 'stalled':
        return [{ kind: 'disk-stall', node: other, atMs, untilMs }]
      case 'lost':
        return [
          { kind: 'partition', shape: 'isolate', node: 'n3', atMs, untilMs },
          { kind: 'crash', node: 'n3', atMs: atMs + ISOLATED_MS, untilMs },
        ]
    }
  })
}

export function comparisonPlan(
  protocol: ProtocolName,
  { seed, tolerates, hasFaults, ...meter }: Comparison,
): SimulationPlan {
  const nodes = (PROTOCOLS[protocol].toleratesByzantine ? 3 : 2) * tolerates + 1
  const plan = generatePlan(protocol, seed, {
    profile: 'calm',
    nodes,
    spares: 0,
    durationMs: COMPARED_MS,
    turnMs: 1,
    clocks: [],
    byzantine: [],
    faults: hasFaults ? faultsOf(protocol) : [],
    timing: { tickMs: 20, electionTicks: 15, heartbeatTicks: 3 },
    synchrony: { kind: 'synchronous', deltaMs: 50 },
    network: {
      delay: { shape: 'exponential', minMs: 4, meanMs: 5 },
      lossShare: 0,
      duplicationShare: 0,
      reorderingShare: 0,
      clogShare: 0,
      clogMs: 0,
    },
    disk: { flushMinMs: 3, flushMeanMs: 4, sectorBytes: 4096, tornShare: 0, capacityBytes: 2 ** 30 },
    // One slow client beside the meter lets the simulator check its history and its progress, as in any run.
    workload: {
      clients: 1,
      operationsPerSecond: 1,
      mix: { register: 1, kv: 0, queue: 0, lock: 0, counter: 0 },
      readShare: 0.5,
      reads: 'leader',
      keys: 1,
      valueBytes: 8,
      deleteShare: 0,
      waitShare: 0,
      closeShare: 0,
      sessionsMax: 1_024,
      timeoutMs: 1_000,
    },
    options: {
      snapshotAfterEntries: 0,
      trailingEntriesMax: 10_000,
      snapshotChunkBytes: 8_192,
      preVote: true,
      checkQuorum: true,
      readMode: 'index',
      clockDriftMax: 0.01,
      forwardProposals: false,
      alpha: 64,
      checkpointInterval: 128,
      appendBytesMax: 8_192,
      inflightMessagesMax: 64,
      logWindowBytesMax: 2 ** 24,
    },
  })
  const [level = 'eventual'] = levelsOf(protocol, {}, nodes)
  const quorum = level === 'strong' ? tolerates + 1 : 1
  return {
    ...plan,
    meter,
    ...(plan.store && {
      store: {
        conflicts: 'last-write',
        read: quorum,
        write: quorum,
        level,
        wallSkewsMs: plan.store.wallSkewsMs.map(() => 0),
      },
    }),
    ...(plan.configuration && {
      configuration: { by: 'raft', hasWitnesses: false, lossShare: 0, duplicationShare: 0, lateShare: 0 },
    }),
  }
}
