/**
 * Builds the plan of a scripted run: a reliable network, fast disks and exact clocks, unless the scenario overrides
 * them.
 *
 * A plan is the input of a simulation: its settings, workload and faults. `store` has the settings of a leaderless
 * group, and `configuration` those of an external membership service.
 */
import { PROTOCOLS } from '../../core/protocols'
import {
  PLAN_VERSION,
  type DelayPlan,
  type ProtocolPlan,
  type ScriptPlan,
  type SimulationPlan,
  type LeaderlessPlan,
} from '../plan'

export interface ScriptedScenario
  extends
    Pick<SimulationPlan, 'protocol' | 'nodes' | 'durationMs'>,
    Partial<Pick<SimulationPlan, 'faults' | 'byzantine' | 'synchrony' | 'timing'>> {
  readonly clients: ScriptPlan['clients']
  /** The clients' request timeout. */
  readonly patienceMs?: number
  readonly delay?: DelayPlan
  readonly readMode?: ProtocolPlan['readMode']
  readonly store?: Partial<Pick<LeaderlessPlan, 'conflicts' | 'read' | 'write'>>
}

const TIMEOUT_MS = 2_000

/** `invariants`: see `ScriptPlan`. */
export function scriptedPlan(scenario: ScriptedScenario, seed: number, invariants?: readonly string[]): SimulationPlan {
  const {
    protocol,
    nodes,
    durationMs,
    clients,
    patienceMs = TIMEOUT_MS,
    faults = [],
    byzantine = [],
    readMode = 'index',
  } = scenario
  const { leaderless, configurationGroup } = PROTOCOLS[protocol]
  return {
    version: PLAN_VERSION,
    protocol,
    profile: 'calm',
    seed,
    nodes,
    spares: 0,
    durationMs,
    livenessMs: 0,
    turnMs: 0,
    clocks: [],
    byzantine,
    timing: scenario.timing ?? { tickMs: 25, electionTicks: 12, heartbeatTicks: 4 },
    synchrony: scenario.synchrony ?? { kind: 'asynchronous' },
    network: {
      delay: scenario.delay ?? { shape: 'uniform', minMs: 2, meanMs: 5 },
      lossShare: 0,
      duplicationShare: 0,
      reorderingShare: 0,
      clogShare: 0,
      clogMs: 0,
    },
    disk: { flushMinMs: 0.5, flushMeanMs: 1, sectorBytes: 4096, tornShare: 0, capacityBytes: 2 ** 26 },
    workload: {
      clients: 0,
      operationsPerSecond: 1,
      mix: { register: 1, kv: 0, queue: 0, lock: 0, counter: 0 },
      readShare: 0,
      reads: 'any',
      keys: 1,
      valueBytes: 8,
      deleteShare: 0,
      waitShare: 0,
      closeShare: 0,
      sessionsMax: 4_096,
      timeoutMs: patienceMs,
    },
    options: {
      snapshotAfterEntries: 0,
      trailingEntriesMax: 10_000,
      snapshotChunkBytes: 8_192,
      preVote: true,
      checkQuorum: true,
      readMode,
      clockDriftMax: 0.1,
      forwardProposals: true,
      alpha: 64,
      checkpointInterval: 128,
      appendBytesMax: 8_192,
      inflightMessagesMax: 64,
      logWindowBytesMax: 2 ** 24,
    },
    script: { clients, patienceMs, ...(invariants && { invariants }) },
    faults: [...faults].sort((one, other) => one.atMs - other.atMs),
    ...(leaderless && {
      store: { conflicts: 'last-write', read: 1, write: 1, level: 'eventual', wallSkewsMs: [], ...scenario.store },
    }),
    ...(configurationGroup && {
      configuration: { by: 'register', hasWitnesses: false, lossShare: 0, duplicationShare: 0, lateShare: 0 },
    }),
  }
}
