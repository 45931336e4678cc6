/**
 * The settings that profiles override, before the rest of a plan is generated, to create special conditions.
 *
 * A plan is the input of a simulation: its settings, workload and faults. A profile is a named focus, such as `reads`,
 * that biases the generated settings and faults. `oneOf` picks an argument at random, so a repeated one is likelier.
 */
import type { Random } from '#core/base'
import type { ByzantinePlan, BaseSettings, PlanOverrides } from '../plan'
import { oneOf } from '../streams'

/** The node with the slowest clock. It rarely leads without a transfer, because others campaign earlier. */
export const SLOW_NODE = 'n1'

/**
 * Leaves leases no slack: clock rates at both ends of the drift bound, and a network so fast that a new leader is
 * elected as soon as voting is allowed.
 */
export function leaseSettings(
  { options, network, disk }: BaseSettings,
  ids: readonly string[],
  random: Random,
): PlanOverrides {
  const clockDriftMax = oneOf(random, 0.05, 0.1, 0.2)
  const rate = 1 - clockDriftMax / 2
  return {
    options: { ...options, readMode: 'lease', clockDriftMax },
    // Long timeouts: the clocks have time to drift apart.
    timing: {
      tickMs: oneOf(random, 20, 50),
      electionTicks: random.integer(20, 41),
      heartbeatTicks: oneOf(random, 1, 2, 4),
    },
    clocks: ids.map((node) => ({
      node,
      rate: node === SLOW_NODE || random.next() < 0.2 ? rate : rate * (1 + clockDriftMax),
      skewMs: 0,
    })),
    synchrony: { kind: 'asynchronous' },
    turnMs: oneOf(random, 0, 0, 1),
    network: {
      ...network,
      delay: { shape: 'uniform', minMs: 0.2, meanMs: oneOf(random, 0.5, 2) },
      clogShare: 0,
      lossShare: 0,
    },
    disk: { ...disk, flushMinMs: 0.1, flushMeanMs: oneOf(random, 0.2, 1) },
  }
}

/** Delay of a message, as a share of the shortest election timeout. */
const DELAY_SHARES = [0.15, 0.25, 0.4, 0.6] as const

/** Message delays close to the election timeout, so that members must back off to agree on a leader. */
export function timeoutSettings(
  { timing, network, workload }: BaseSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  const meanMs = Math.round(timing.electionTicks * timing.tickMs * oneOf(random, ...DELAY_SHARES))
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

/** Byzantine behaviour that is hard to detect: nothing is forged, and nearly every client is served. */
export function subtleByzantineSettings(
  { workload }: BaseSettings,
  ids: readonly string[],
  random: Random,
): PlanOverrides {
  const behaviour = oneOf(random, 'reuse', 'starve')
  // Starving a client takes the first primary. Reusing messages of earlier views takes a later one.
  const candidates = behaviour === 'starve' ? ids : ids.slice(2)
  const byzantine = candidates
    .slice(0, Math.floor((ids.length - 1) / 3))
    .map((node): ByzantinePlan => ({ node, kind: 'liar', behaviour, fromMs: 0, untilMs: ALWAYS_MS }))
  // A client that waits for a lock is not starved.
  return { byzantine, workload: { ...workload, mix: { ...workload.mix, lock: 0 } } }
}

/** Sessions of every consistency level, with room for all of them in the state machine. */
export function levelSettings({ workload }: BaseSettings, _ids: readonly string[], random: Random): PlanOverrides {
  return { workload: { ...workload, sessionsPerLevel: oneOf(random, 2, 3), sessionsMax: 4096 } }
}

/** The timing of a local cluster, a network fast enough for quiescence, and idle time between the faults. */
export function quiescenceSettings(
  { network, disk }: BaseSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  return {
    // Clients alternate between sending for `askMs` and idling for `stillMs`. A false hint reports a live peer as down.
    rest: {
      askMs: oneOf(random, 500, 2_000),
      stillMs: oneOf(random, 4_000, 8_000, 16_000),
      falseHintEveryMs: oneOf(random, 1_000, 10_000, 30_000),
    },
    durationMs: 60_000,
    timing: { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 },
    synchrony: { kind: 'asynchronous' },
    turnMs: oneOf(random, 0, 0, 1),
    network: {
      ...network,
      delay: { shape: 'uniform', minMs: 0.2, meanMs: oneOf(random, 0.5, 2, 8) },
      clogShare: 0,
      lossShare: oneOf(random, 0, 0, 0.02),
    },
    disk: { ...disk, flushMinMs: 0.1, flushMeanMs: oneOf(random, 0.2, 1, 5) },
  }
}

/** Concurrent writes and deletions of few keys, on a very lossy network. */
export function conflictSettings(
  { workload, network }: BaseSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  return {
    workload: {
      ...workload,
      clients: 6,
      operationsPerSecond: oneOf(random, 5, 10, 20),
      readShare: 0.3,
      mix: { register: 1, kv: 6, queue: 1, lock: 0, counter: 0 },
    },
    network: { ...network, lossShare: oneOf(random, 0.1, 0.25, 0.4) },
    synchrony: { kind: 'asynchronous' },
  }
}

/**
 * Disks slower than the network, and many clients: reads reach a new primary or head before its own entry is committed.
 */
export function splitSettings(
  { workload, disk, timing, options }: BaseSettings,
  _ids: readonly string[],
  random: Random,
): PlanOverrides {
  const flushMinMs = timing.electionTicks * timing.tickMs * oneOf(random, 0.02, 0.1, 0.2)
  return {
    workload: { ...workload, clients: 6, readShare: 0.8, reads: 'any' },
    disk: { ...disk, flushMinMs, flushMeanMs: 1.5 * flushMinMs },
    // With one entry for each flush, the clients' retries would come faster than the commits.
    options: { ...options, readMode: 'index', appendBytesMax: 4000, inflightMessagesMax: 16, snapshotChunkBytes: 2000 },
  }
}
