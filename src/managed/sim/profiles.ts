/**
 * The table of profiles. A profile biases plan generation towards one area, by fault weights, triggers and settings. To
 * add one, add its name to plan.ts, an entry here, and a label and hint to each language of the UI.
 *
 * A plan is the input of a simulation: its settings, workload and faults. A trigger is an event that a fault waits for,
 * a sequence is a few faults with fixed relative timing, and spares are nodes that may join later.
 */
import type { Random } from '#core/base'
import type { ProtocolName } from '../core/machine'
import { PROTOCOL_NAMES, PROTOCOLS } from '../core/protocols'
import { CONFIGURATION_GROUP_PROTOCOLS } from './configuration/settings'
import {
  conflictSettings,
  subtleByzantineSettings,
  leaseSettings,
  levelSettings,
  quiescenceSettings,
  splitSettings,
  timeoutSettings,
} from './generate/conditions'
import type { SequenceName } from './generate/sequences'
import {
  PROFILES,
  type BaseSettings,
  type FaultKind,
  type Phase,
  type PlanOverrides,
  type Profile,
  type Trigger,
} from './plan'

export type Weights = Readonly<Partial<Record<FaultKind, number>>>

interface Traits {
  /** The protocols that it applies to; absent: all. */
  readonly protocols?: readonly ProtocolName[]
  /** Relative probability that a seed picks it when no profile is fixed; absent: never. */
  readonly weight?: number
  /** It gets its own nightly campaign, because unconstrained seeds reach its cases rarely or never. */
  readonly isNightly?: true
  /** Choices for the numbers of initial members and spares; absent: any size, no spares. PBFT has its own sizes. */
  readonly nodes?: readonly number[]
  readonly spares?: readonly number[]
  /** No disk corruption: together with frequent voter changes it could destroy the quorum, which is not under test. */
  readonly isUndamaged?: true
  /** Many reads of few keys, also at leaders that may have been deposed. */
  readonly isReadHeavy?: true
  /** Overrides that are applied before the rest of the plan is generated. */
  readonly settings?: (base: BaseSettings, ids: readonly string[], random: Random) => PlanOverrides
}

/** A swarm-testing profile: single faults and fault sequences at random times. */
export interface SwarmTraits extends Traits {
  /** Relative weights of fault kinds. Unlisted kinds get a small weight; an empty table means no faults. */
  readonly faults: Weights
  readonly sequences?: readonly SequenceName[]
  /** Share of the scheduled items that are fault sequences; default 0.2. */
  readonly sequenceShare?: number
  /** The triggers that most triggered faults wait for. */
  readonly triggers?: readonly Trigger[]
}

/** A profile that injects all fault kinds evenly into its target phases. */
export interface TargetedTraits extends Traits {
  readonly targetPhases: readonly Phase[]
}

export const MIXED: Weights = {
  crash: 4,
  'power-loss': 1,
  pause: 3,
  partition: 5,
  loss: 1,
  duplication: 1,
  reordering: 1,
  clog: 1,
  delay: 1,
  'clock-jump': 1,
  'clock-drift': 1,
  'torn-write': 1,
  'bit-rot': 1,
  'misdirected-write': 0.5,
  'misdirected-read': 0.5,
  'fsync-error': 1,
  'disk-full': 0.5,
  'disk-stall': 1,
  'transfer-leadership': 1,
  'change-members': 1,
  drop: 0.5,
}
/** Crash-fault protocols with a single log, whose members serve the weaker levels from their prefix of it. */
const CRASH_FAULT_LOG_PROTOCOLS = PROTOCOL_NAMES.filter(
  (name) => !PROTOCOLS[name].toleratesByzantine && PROTOCOLS[name].leaderless !== true,
)
const SMALL_SIZES = [3, 3, 5] as const

const TABLE: Readonly<Record<Profile, SwarmTraits | TargetedTraits>> = {
  mixed: {
    weight: 5,
    spares: [0, 0, 1],
    faults: MIXED,
    sequences: ['deposedWithSlowDisk', 'leftBehind', 'forgottenLeader', 'darkAfterCommit'],
  },
  elections: {
    protocols: PROTOCOL_NAMES.filter((name) => PROTOCOLS[name].leaderless !== true),
    weight: 4,
    nodes: [3, 3, 5, 5, 5],
    triggers: ['election', 'elected', 'committed', 'write-in-flight'],
    faults: {
      crash: 6,
      pause: 3,
      partition: 8,
      clog: 2,
      delay: 2,
      reordering: 2,
      duplication: 1,
      'transfer-leadership': 2,
      'power-loss': 1,
      'torn-write': 2,
      drop: 1,
    },
    sequences: ['deposedWithSlowDisk', 'handedOverAndCut', 'forgottenLeader', 'darkAfterCommit'],
  },
  snapshots: {
    weight: 3,
    triggers: ['snapshot', 'state-transfer'],
    faults: {
      crash: 5,
      pause: 2,
      partition: 5,
      'power-loss': 1,
      'torn-write': 2,
      'disk-stall': 2,
      loss: 1,
      reordering: 1,
      duplication: 1,
      clog: 1,
      'misdirected-read': 0.5,
    },
    sequences: ['leftBehind'],
  },
  membership: {
    protocols: ['raft', 'paxos', ...CONFIGURATION_GROUP_PROTOCOLS],
    weight: 3,
    spares: [1, 2, 3],
    isUndamaged: true,
    triggers: ['reconfiguration'],
    faults: {
      'change-members': 8,
      crash: 3,
      partition: 4,
      pause: 1,
      'transfer-leadership': 2,
      'power-loss': 0.5,
      loss: 1,
      delay: 1,
    },
    sequences: ['abandonedChange', 'mostLeave', 'handedOverAndCut', 'leftBehind'],
  },
  disk: {
    weight: 3,
    triggers: ['write-in-flight'],
    faults: {
      'torn-write': 5,
      'fsync-error': 4,
      'disk-full': 2,
      'disk-stall': 3,
      'bit-rot': 3,
      'misdirected-write': 2,
      'misdirected-read': 2,
      crash: 4,
      'power-loss': 4,
      partition: 1,
    },
    sequences: ['deposedWithSlowDisk', 'darkAfterCommit'],
  },
  reads: {
    weight: 3,
    isReadHeavy: true,
    triggers: ['elected', 'committed'],
    faults: {
      partition: 10,
      pause: 4,
      clog: 3,
      delay: 2,
      'clock-drift': 2,
      'clock-jump': 1,
      crash: 3,
      'transfer-leadership': 3,
      reordering: 1,
    },
    sequences: ['forgottenLeader', 'handedOverAndCut'],
  },
  leases: {
    protocols: ['raft', 'paxos'],
    isNightly: true,
    isReadHeavy: true,
    nodes: SMALL_SIZES,
    settings: leaseSettings,
    triggers: ['elected', 'committed'],
    faults: { partition: 10, crash: 4, 'transfer-leadership': 3, clog: 2, reordering: 1, 'disk-stall': 1 },
    sequences: ['cutAfterRound', 'restartAfterAnswer', 'answersComeLate', 'forgottenLeader'],
    sequenceShare: 0.7,
  },
  levels: {
    protocols: CRASH_FAULT_LOG_PROTOCOLS,
    isNightly: true,
    nodes: SMALL_SIZES,
    settings: levelSettings,
    triggers: ['elected', 'committed'],
    faults: { partition: 10, crash: 5, pause: 3, clog: 3, delay: 3, 'disk-stall': 2, 'power-loss': 1, loss: 1 },
    sequences: ['forgottenLeader', 'leftBehind'],
  },
  timeouts: {
    isNightly: true,
    nodes: SMALL_SIZES,
    settings: timeoutSettings,
    triggers: ['elected', 'committed'],
    faults: { partition: 4, crash: 6, 'power-loss': 1, pause: 1 },
    sequences: ['oneAfterTheOther'],
  },
  /** Byzantine behaviour that is hard to detect. */
  cunning: {
    protocols: ['pbft'],
    isNightly: true,
    settings: subtleByzantineSettings,
    triggers: ['committed', 'write-in-flight'],
    faults: { partition: 8, crash: 4, delay: 1, loss: 1, reordering: 1 },
    sequences: ['oneAfterTheOther', 'leftBehind'],
    sequenceShare: 0.4,
  },
  byzantine: {
    protocols: ['pbft'],
    weight: 6,
    isNightly: true,
    faults: { partition: 3, crash: 2, pause: 1, delay: 2, reordering: 1, duplication: 1, loss: 1 },
    sequences: ['leftBehind'],
  },
  conflicts: {
    protocols: PROTOCOL_NAMES.filter((name) => PROTOCOLS[name].leaderless),
    weight: 4,
    isNightly: true,
    nodes: SMALL_SIZES,
    settings: conflictSettings,
    faults: { partition: 10, clog: 3, crash: 3, 'clock-jump': 2, reordering: 2, delay: 2, 'bit-rot': 1 },
    sequences: ['leftBehind'],
  },
  calm: { weight: 1, faults: {} },
  options: {
    isNightly: true,
    spares: [0, 0, 1],
    isUndamaged: true,
    triggers: ['write-in-flight', 'elected', 'reconfiguration'],
    faults: {
      partition: 6,
      crash: 5,
      pause: 2,
      'transfer-leadership': 4,
      'change-members': 3,
      'disk-stall': 2,
      delay: 2,
      loss: 1,
      'power-loss': 1,
      clog: 1,
    },
    sequences: ['deposedWithSlowDisk', 'handedOverAndCut', 'abandonedChange', 'leftBehind', 'darkAfterCommit'],
  },
  tentative: {
    protocols: ['pbft'],
    isNightly: true,
    triggers: ['write-in-flight', 'election', 'committed'],
    faults: {
      partition: 6,
      crash: 4,
      pause: 2,
      'power-loss': 2,
      delay: 2,
      loss: 2,
      reordering: 1,
      duplication: 1,
      clog: 1,
      drop: 1,
      'disk-stall': 1,
    },
    sequences: ['leftBehind', 'forgottenLeader', 'darkAfterCommit'],
  },
  splits: {
    protocols: CONFIGURATION_GROUP_PROTOCOLS,
    weight: 3,
    isNightly: true,
    isReadHeavy: true,
    nodes: SMALL_SIZES,
    spares: [0, 2],
    settings: splitSettings,
    triggers: ['committed'],
    faults: { partition: 8, crash: 4, 'power-loss': 3, pause: 3, clog: 2, 'transfer-leadership': 2 },
    sequences: ['longSplit', 'oneAfterTheOther', 'handedOverAndCut'],
    sequenceShare: 0.5,
  },
  joins: {
    protocols: CONFIGURATION_GROUP_PROTOCOLS,
    weight: 3,
    isNightly: true,
    nodes: SMALL_SIZES,
    triggers: ['in-reconfiguration'],
    faults: { crash: 5, partition: 4, clog: 2, 'disk-stall': 2, reordering: 1 },
    sequences: ['upsetJoin'],
    sequenceShare: 0.6,
  },
  /** The configuration group runs as real Raft nodes. */
  groups: {
    protocols: CONFIGURATION_GROUP_PROTOCOLS,
    weight: 2,
    isNightly: true,
    nodes: SMALL_SIZES,
    spares: [0, 2],
    faults: MIXED,
    sequences: ['longSplit', 'upsetJoin', 'darkAfterCommit'],
  },
  /** Quiescence and failure hints. */
  rests: {
    protocols: CRASH_FAULT_LOG_PROTOCOLS,
    isNightly: true,
    isReadHeavy: true,
    nodes: SMALL_SIZES,
    settings: quiescenceSettings,
    faults: { crash: 6, pause: 5, partition: 6, 'transfer-leadership': 1, loss: 1, delay: 1 },
  },
  transfers: { isNightly: true, nodes: SMALL_SIZES, spares: [0, 1, 1], targetPhases: ['state-transfer'] },
  changes: {
    protocols: ['raft', 'paxos', ...CONFIGURATION_GROUP_PROTOCOLS],
    isNightly: true,
    nodes: SMALL_SIZES,
    spares: [1, 2, 3],
    targetPhases: ['reconfiguration'],
  },
  /** Every fault kind in every phase. */
  moments: {
    isNightly: true,
    nodes: SMALL_SIZES,
    spares: [0, 1, 1],
    targetPhases: ['idle', 'election', 'snapshot', 'reconfiguration', 'state-transfer'],
  },
}

export const traitsOf = (profile: Profile): SwarmTraits | TargetedTraits => TABLE[profile]

/** Whether the profile targets cells of the coverage matrix. */
export const isTargeted = (profile: Profile): boolean => 'targetPhases' in traitsOf(profile)

/** The profiles that apply to a protocol. */
export const possibleProfiles = (protocol: ProtocolName): readonly Profile[] =>
  PROFILES.filter((profile) => traitsOf(profile).protocols?.includes(protocol) ?? true)
