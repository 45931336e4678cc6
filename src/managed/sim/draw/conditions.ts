/** Settings of profiles that aim at conditions: what each of them fixes before the rest of a plan is drawn. */
import type { Random } from '#core/base'
import type { ByzantinePlan, DrawnSettings, PlanOverrides } from '../plan'
import { one } from '../streams'

/** Its clock is at the slow end. Left alone it would seldom lead: others stand earlier. */
export const SLOW = 'n1'

/**
 * A lease is worth no more than it promises: clocks at both ends of their bound, and a network so fast that the next
 * leader is there as soon as anybody may vote for it.
 */
export function leaseSettings(
  { options, network, disk }: DrawnSettings,
  ids: readonly string[],
  random: Random,
): PlanOverrides {
  const clockDriftMax = one(random, 0.05, 0.1, 0.2)
  const rate = 1 - clockDriftMax / 2
  return {
    options: { ...options, readMode: 'lease', clockDriftMax },
    // Long timeouts: the clocks have time to drift apart.
    timing: {
      tickMs: one(random, 20, 50),
      electionTicks: random.integer(20, 41),
      heartbeatTicks: one(random, 1, 2, 4),
    },
    clocks: ids.map((node) => ({
      node,
      rate: node === SLOW || random.next() < 0.2 ? rate : rate * (1 + clockDriftMax),
      skewMs: 0,
    })),
    synchrony: { kind: 'asynchronous' },
    turnMs: one(random, 0, 0, 1),
    network: {
      ...network,
      delay: { shape: 'uniform', minMs: 0.2, meanMs: one(random, 0.5, 2) },
      clogShare: 0,
      lossShare: 0,
    },
    disk: { ...disk, flushMinMs: 0.1, flushMeanMs: one(random, 0.2, 1) },
  }
}

/** Delay of a message, as a share of the shortest election timeout. */
const SHARES = [0.15, 0.25, 0.4, 0.6] as const

/**
 * A network that is about as slow as members wait for each other, so that they must wait longer to agree on a leader.
 */
export function timeoutSettings(
  { timing, network, workload }: DrawnSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  const meanMs = Math.round(timing.electionTicks * timing.tickMs * one(random, ...SHARES))
  return {
    network: {
      ...network,
      delay: { shape: 'uniform', minMs: Math.round(0.8 * meanMs), meanMs },
      clogShare: 0,
      lossShare: 0,
    },
    synchrony: { kind: 'synchronous', deltaMs: Math.round(1.2 * meanMs) },
    workload: { ...workload, timeoutMs: 10 * meanMs },
  }
}

const ALWAYS_MS = 1e9

/** Liars whose lies are hard to see: nothing is forged, and nearly everybody is served. */
export function cunningSettings({ workload }: DrawnSettings, ids: readonly string[], random: Random): PlanOverrides {
  const behaviour = one(random, 'reuse', 'starve')
  // Whoever starves a client leads at first; whoever opens a view with words of earlier ones comes after others.
  const liars = behaviour === 'starve' ? ids : ids.slice(2)
  const byzantine = liars
    .slice(0, Math.floor((ids.length - 1) / 3))
    .map((node): ByzantinePlan => ({ node, kind: 'liar', behaviour, fromMs: 0, untilMs: ALWAYS_MS }))
  // A client that waits for a lock is not starved.
  return { byzantine, workload: { ...workload, mix: { ...workload.mix, lock: 0 } } }
}

/** Sessions of every consistency level, with room for all of them in the state machine. */
export function levelSettings({ workload }: DrawnSettings, _ids: readonly string[], random: Random): PlanOverrides {
  return { workload: { ...workload, sessionsPerLevel: one(random, 2, 3), sessionsMax: 4096 } }
}

/** The timing of a local cluster, a network fast enough to rest on, and time for rests between the faults. */
export function restSettings({ network, disk }: DrawnSettings, _ids: readonly string[], random: Random): PlanOverrides {
  return {
    rest: {
      askMs: one(random, 500, 2_000),
      stillMs: one(random, 4_000, 8_000, 16_000),
      falseHintEveryMs: one(random, 1_000, 10_000, 30_000),
    },
    durationMs: 60_000,
    timing: { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 },
    synchrony: { kind: 'asynchronous' },
    turnMs: one(random, 0, 0, 1),
    network: {
      ...network,
      delay: { shape: 'uniform', minMs: 0.2, meanMs: one(random, 0.5, 2, 8) },
      clogShare: 0,
      lossShare: one(random, 0, 0, 0.02),
    },
    disk: { ...disk, flushMinMs: 0.1, flushMeanMs: one(random, 0.2, 1, 5) },
  }
}

/** Writes and deletions of few keys that cross each other, on a network that loses much. */
export function conflictSettings(
  { workload, network }: DrawnSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  return {
    workload: {
      ...workload,
      clients: 6,
      operationsPerSecond: one(random, 5, 10, 20),
      readShare: 0.3,
      mix: { register: 1, kv: 6, queue: 1, lock: 0, counter: 0 },
    },
    network: { ...network, lossShare: one(random, 0.1, 0.25, 0.4) },
    synchrony: { kind: 'asynchronous' },
  }
}

/**
 * Disks slower than the network, and many clients: reads reach a new first member before its own entry is committed.
 */
export function splitSettings(
  { workload, disk, timing, options }: DrawnSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  const flushMinMs = timing.electionTicks * timing.tickMs * one(random, 0.02, 0.1, 0.2)
  return {
    workload: { ...workload, clients: 6, readShare: 0.8, reads: 'any' },
    disk: { ...disk, flushMinMs, flushMeanMs: 1.5 * flushMinMs },
    // With one entry for each flush, the clients' retries would come faster than the commits.
    options: { ...options, readMode: 'index', appendBytesMax: 4000, inflightMessagesMax: 16, snapshotChunkBytes: 2000 },
  }
}
