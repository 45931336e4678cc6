/**
 * Generates the plan settings of a leaderless group: R, W, the conflict policy, the consistency level and clock skews.
 *
 * A profile is a named focus, such as `reads`, that biases the generated settings and faults. A fault's trigger
 * (`when`) delays it until an event or phase, such as an election. `oneOf` picks an argument at random, so a repeated
 * one is likelier.
 */
import type { Level, ProtocolName } from '../../core/machine'
import { PROTOCOLS } from '../../core/protocols'
import type { BaseSettings, FaultEvent, Phase, PlanOverrides, Profile, LeaderlessPlan, Trigger } from '../plan'
import { oneOf, streamOf } from '../streams'

const HOUR_MS = 3_600_000

export const LEADERLESS_PHASES: readonly Phase[] = ['idle', 'snapshot', 'state-transfer']

export const isLeaderless = (protocol: ProtocolName): boolean => PROTOCOLS[protocol].leaderless === true

export function generateLeaderlessPlan(
  protocol: ProtocolName,
  profile: Profile,
  nodes: number,
  seed: number,
): LeaderlessPlan {
  const random = streamOf(seed, 'draw store')
  const majority = Math.floor(nodes / 2) + 1
  const write = oneOf(random, majority, majority, random.integer(1, nodes + 1))
  // Usually R + W is N + 1 or N: the quorums barely intersect, or barely fail to.
  const read = Math.max(1, nodes - write + oneOf(random, 1, 1, 1, 0, -nodes))
  const skewMs = oneOf(random, 0, 200, 5_000, HOUR_MS)
  const isReadHeavy = profile === 'reads'
  return {
    ...('write' in PROTOCOLS[protocol].options ? { read, write } : { read: 1, write: 1 }),
    conflicts: isReadHeavy ? 'last-write' : oneOf(random, 'last-write', 'siblings'),
    level: isReadHeavy ? 'strong' : oneOf<Level>(random, 'strong', 'strong', 'causal', 'read-your-writes', 'eventual'),
    wallSkewsMs: Array.from({ length: nodes }, () => random.integer(0, skewMs + 1)),
  }
}

/** Makes reads race with partly replicated writes: many clients on two registers, and lost or late messages. */
export const racingSettings = ({ workload, network, disk }: BaseSettings): PlanOverrides => ({
  workload: {
    ...workload,
    clients: 6,
    keys: 2,
    readShare: 0.75,
    operationsPerSecond: 50,
    mix: { register: 1, kv: 0, queue: 0, lock: 0, counter: 0 },
  },
  network: {
    ...network,
    delay: { shape: 'exponential', minMs: 1, meanMs: 60 },
    lossShare: 0.2,
    reorderingShare: 1,
    duplicationShare: 0.3,
    clogShare: 0,
  },
  disk: { ...disk, flushMinMs: 0.1, flushMeanMs: 0.5 },
  synchrony: { kind: 'asynchronous' },
  durationMs: 5_000,
})

const TRIGGER_SUBSTITUTES: Readonly<Partial<Record<Trigger, Trigger>>> = {
  idle: 'in-idle',
  election: 'in-state-transfer',
  elected: 'committed',
  reconfiguration: 'in-snapshot',
}

/** Replaces a trigger that never fires in a leaderless group. */
export const withLeaderlessTrigger = (fault: FaultEvent): FaultEvent =>
  fault.when === undefined ? fault : { ...fault, when: TRIGGER_SUBSTITUTES[fault.when] ?? fault.when }
