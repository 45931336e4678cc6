/**
 * The fault-free, idle plan of a sharded cluster, on which scripted scenarios and generated plans build.
 *
 * A plan is the input of a simulation: its settings, workload and faults. `pageBytes` sizes the batches of a slot move,
 * `rushMs` is how long clients skip their pauses after a step of one, `patienceMs` is their timeout, and `filled` the
 * preloaded keys.
 */
import type { ShardOverrides, ShardPlan, ShardProfile } from './plan'

/** By this time the groups of a calm plan have leaders. */
export const STARTED_MS = 1_200

export const calmPlan = (profile: ShardProfile, seed: number, overrides: ShardOverrides = {}): ShardPlan => ({
  profile,
  seed,
  nodes: 5,
  groups: 2,
  commit: 'two-phase',
  durationMs: 4_000,
  livenessMs: 120_000,
  timing: { tickMs: 100, electionTicks: 4, heartbeatTicks: 2 },
  synchrony: { kind: 'synchronous', deltaMs: 10 },
  network: {
    delay: { shape: 'uniform', minMs: 1, meanMs: 4 },
    lossShare: 0,
    duplicationShare: 0,
    reorderingShare: 0,
    clogShare: 0,
    clogMs: 0,
  },
  disk: { flushMinMs: 0.5, flushMeanMs: 1, sectorBytes: 512, tornShare: 0.5, capacityBytes: 64 * 1024 * 1024 },
  clocks: [],
  snapshotAfterEntries: 10_000,
  pageBytes: 16 * 1024,
  commitTimes: {},
  changes: [],
  faults: [],
  ...overrides,
  workload: {
    clients: 0,
    thinkMs: 100,
    rushMs: 0,
    patienceMs: 4_000,
    keys: 3,
    mix: {},
    filled: { keys: 0, prefix: 'f' },
    script: [],
    ...overrides.workload,
  },
})
