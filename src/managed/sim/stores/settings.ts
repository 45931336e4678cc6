/** What a plan draws for a store. */
import type { Level, ProtocolName } from '../../core/machine'
import { PROTOCOLS } from '../../core/protocols'
import type { DrawnSettings, FaultEvent, Phase, PlanOverrides, Profile, StorePlan, Trigger } from '../plan'
import { one, streamOf } from '../streams'

const HOUR_MS = 3_600_000

export const STORE_PHASES: readonly Phase[] = ['idle', 'snapshot', 'state-transfer']

export const isStore = (protocol: ProtocolName): boolean => PROTOCOLS[protocol].leaderless === true

export function drawStore(protocol: ProtocolName, profile: Profile, nodes: number, seed: number): StorePlan {
  const random = streamOf(seed, 'draw store')
  const majority = Math.floor(nodes / 2) + 1
  const write = one(random, majority, majority, random.integer(1, nodes + 1))
  // Mostly the sets just meet, or just fail to.
  const read = Math.max(1, nodes - write + one(random, 1, 1, 1, 0, -nodes))
  const skewMs = one(random, 0, 200, 5_000, HOUR_MS)
  const isReading = profile === 'reads'
  return {
    ...('write' in PROTOCOLS[protocol].options ? { read, write } : { read: 1, write: 1 }),
    conflicts: isReading ? 'last-write' : one(random, 'last-write', 'siblings'),
    level: isReading ? 'strong' : one<Level>(random, 'strong', 'strong', 'causal', 'read-your-writes', 'eventual'),
    wallSkewsMs: Array.from({ length: nodes }, () => random.integer(0, skewMs + 1)),
  }
}

/**
 * Reads go wrong while a write has reached only some members: many clients on two registers, and messages that are lost
 * or late.
 */
export const racingSettings = ({ workload, network, disk }: DrawnSettings): PlanOverrides => ({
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

const MOMENTS: Readonly<Partial<Record<Trigger, Trigger>>> = {
  idle: 'in-idle',
  election: 'in-state-transfer',
  elected: 'committed',
  reconfiguration: 'in-snapshot',
}

/** A fault that would wait for a moment that stores do not have waits for another one. */
export const withStoreMoment = (fault: FaultEvent): FaultEvent =>
  fault.when === undefined ? fault : { ...fault, when: MOMENTS[fault.when] ?? fault.when }
