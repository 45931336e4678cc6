/**
 * What plans can aim at, all in one table: those who draw plans or run them every night read it here. A new profile is
 * its name in plan.ts, an entry here, and its name and hint in each language of the window.
 */
import type { Random } from '#core/base'
import type { ProtocolName } from '../core/machine'
import { PROTOCOL_NAMES, PROTOCOLS } from '../core/protocols'
import { CONFIGURED } from './configuration/settings'
import {
  conflictSettings,
  cunningSettings,
  leaseSettings,
  levelSettings,
  restSettings,
  splitSettings,
  timeoutSettings,
} from './draw/conditions'
import type { SceneName } from './draw/scenes'
import {
  PROFILES,
  type DrawnSettings,
  type FaultKind,
  type Phase,
  type PlanOverrides,
  type Profile,
  type Trigger,
} from './plan'

export type Weights = Readonly<Partial<Record<FaultKind, number>>>

interface Traits {
  /** Whose plans can aim at it; absent: those of all protocols. */
  readonly protocols?: readonly ProtocolName[]
  /** How often seeds draw it by themselves, against the others; absent: never. */
  readonly weight?: number
  /** It has a campaign of its own every night: what seeds draw by themselves meets it too seldom, or never. */
  readonly isNightly?: true
  /**
   * How many founders, and how many spares, one of each list; absent: any size, and no spares. PBFT has sizes of its
   * own.
   */
  readonly nodes?: readonly number[]
  readonly spares?: readonly number[]
  /** Voters come and go all the time: damage beside that could cost the quorum, which is not what is looked for. */
  readonly isUndamaged?: true
  /** Many reads, of few keys, also of members that may have been deposed. */
  readonly isReading?: true
  /** What it fixes before the rest is drawn. */
  readonly settings?: (drawn: DrawnSettings, ids: readonly string[], random: Random) => PlanOverrides
}

/** Faults at random times, and scenes of several. */
export interface SwarmTraits extends Traits {
  /**
   * How often each kind strikes, against the others; kinds that are not named strike now and then all the same, but
   * where none is named.
   */
  readonly faults: Weights
  readonly scenes?: readonly SceneName[]
  /** Of what happens, so much is one of the scenes; absent: a fifth. */
  readonly sceneShare?: number
  /** Of faults that wait for a moment, most wait for one of these. */
  readonly moments?: readonly Trigger[]
}

/** Every kind of fault alike, in the phases that it aims at. */
export interface AimedTraits extends Traits {
  readonly aims: readonly Phase[]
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
/** Protocols whose members answer the weaker levels from their part of one log. */
const ONE_HONEST_LOG = PROTOCOL_NAMES.filter((name) => !PROTOCOLS[name].mayLie && PROTOCOLS[name].leaderless !== true)
const FEW = [3, 3, 5] as const

const TABLE: Readonly<Record<Profile, SwarmTraits | AimedTraits>> = {
  mixed: {
    weight: 5,
    spares: [0, 0, 1],
    faults: MIXED,
    scenes: ['deposedWithSlowDisk', 'leftBehind', 'forgottenLeader', 'darkAfterCommit'],
  },
  elections: {
    protocols: PROTOCOL_NAMES.filter((name) => PROTOCOLS[name].leaderless !== true),
    weight: 4,
    nodes: [3, 3, 5, 5, 5],
    moments: ['election', 'elected', 'committed', 'write-in-flight'],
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
    scenes: ['deposedWithSlowDisk', 'handedOverAndCut', 'forgottenLeader', 'darkAfterCommit'],
  },
  snapshots: {
    weight: 3,
    moments: ['snapshot', 'state-transfer'],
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
    scenes: ['leftBehind'],
  },
  membership: {
    protocols: ['raft', 'paxos', ...CONFIGURED],
    weight: 3,
    spares: [1, 2, 3],
    isUndamaged: true,
    moments: ['reconfiguration'],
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
    scenes: ['abandonedChange', 'mostLeave', 'handedOverAndCut', 'leftBehind'],
  },
  disk: {
    weight: 3,
    moments: ['write-in-flight'],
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
    scenes: ['deposedWithSlowDisk', 'darkAfterCommit'],
  },
  reads: {
    weight: 3,
    isReading: true,
    moments: ['elected', 'committed'],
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
    scenes: ['forgottenLeader', 'handedOverAndCut'],
  },
  leases: {
    protocols: ['raft', 'paxos'],
    isNightly: true,
    isReading: true,
    nodes: FEW,
    settings: leaseSettings,
    moments: ['elected', 'committed'],
    faults: { partition: 10, crash: 4, 'transfer-leadership': 3, clog: 2, reordering: 1, 'disk-stall': 1 },
    scenes: ['cutAfterRound', 'restartAfterAnswer', 'answersComeLate', 'forgottenLeader'],
    sceneShare: 0.7,
  },
  levels: {
    protocols: ONE_HONEST_LOG,
    isNightly: true,
    nodes: FEW,
    settings: levelSettings,
    moments: ['elected', 'committed'],
    faults: { partition: 10, crash: 5, pause: 3, clog: 3, delay: 3, 'disk-stall': 2, 'power-loss': 1, loss: 1 },
    scenes: ['forgottenLeader', 'leftBehind'],
  },
  timeouts: {
    isNightly: true,
    nodes: FEW,
    settings: timeoutSettings,
    moments: ['elected', 'committed'],
    faults: { partition: 4, crash: 6, 'power-loss': 1, pause: 1 },
    scenes: ['oneAfterTheOther'],
  },
  cunning: {
    protocols: ['pbft'],
    isNightly: true,
    settings: cunningSettings,
    moments: ['committed', 'write-in-flight'],
    faults: { partition: 8, crash: 4, delay: 1, loss: 1, reordering: 1 },
    scenes: ['oneAfterTheOther', 'leftBehind'],
    sceneShare: 0.4,
  },
  byzantine: {
    protocols: ['pbft'],
    weight: 6,
    isNightly: true,
    faults: { partition: 3, crash: 2, pause: 1, delay: 2, reordering: 1, duplication: 1, loss: 1 },
    scenes: ['leftBehind'],
  },
  conflicts: {
    protocols: PROTOCOL_NAMES.filter((name) => PROTOCOLS[name].leaderless),
    weight: 4,
    isNightly: true,
    nodes: FEW,
    settings: conflictSettings,
    faults: { partition: 10, clog: 3, crash: 3, 'clock-jump': 2, reordering: 2, delay: 2, 'bit-rot': 1 },
    scenes: ['leftBehind'],
  },
  calm: { weight: 1, faults: {} },
  options: {
    isNightly: true,
    spares: [0, 0, 1],
    isUndamaged: true,
    moments: ['write-in-flight', 'elected', 'reconfiguration'],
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
    scenes: ['deposedWithSlowDisk', 'handedOverAndCut', 'abandonedChange', 'leftBehind', 'darkAfterCommit'],
  },
  tentative: {
    protocols: ['pbft'],
    isNightly: true,
    moments: ['write-in-flight', 'election', 'committed'],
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
    scenes: ['leftBehind', 'forgottenLeader', 'darkAfterCommit'],
  },
  splits: {
    protocols: CONFIGURED,
    weight: 3,
    isNightly: true,
    isReading: true,
    nodes: FEW,
    spares: [0, 2],
    settings: splitSettings,
    moments: ['committed'],
    faults: { partition: 8, crash: 4, 'power-loss': 3, pause: 3, clog: 2, 'transfer-leadership': 2 },
    scenes: ['longSplit', 'oneAfterTheOther', 'handedOverAndCut'],
    sceneShare: 0.5,
  },
  joins: {
    protocols: CONFIGURED,
    weight: 3,
    isNightly: true,
    nodes: FEW,
    moments: ['in-reconfiguration'],
    faults: { crash: 5, partition: 4, clog: 2, 'disk-stall': 2, reordering: 1 },
    scenes: ['upsetJoin'],
    sceneShare: 0.6,
  },
  groups: {
    protocols: CONFIGURED,
    weight: 2,
    isNightly: true,
    nodes: FEW,
    spares: [0, 2],
    faults: MIXED,
    scenes: ['longSplit', 'upsetJoin', 'darkAfterCommit'],
  },
  rests: {
    protocols: ONE_HONEST_LOG,
    isNightly: true,
    isReading: true,
    nodes: FEW,
    settings: restSettings,
    faults: { crash: 6, pause: 5, partition: 6, 'transfer-leadership': 1, loss: 1, delay: 1 },
  },
  transfers: { isNightly: true, nodes: FEW, spares: [0, 1, 1], aims: ['state-transfer'] },
  changes: {
    protocols: ['raft', 'paxos', ...CONFIGURED],
    isNightly: true,
    nodes: FEW,
    spares: [1, 2, 3],
    aims: ['reconfiguration'],
  },
  moments: {
    isNightly: true,
    nodes: FEW,
    spares: [0, 1, 1],
    aims: ['idle', 'election', 'snapshot', 'reconfiguration', 'state-transfer'],
  },
}

export const traitsOf = (profile: Profile): SwarmTraits | AimedTraits => TABLE[profile]

/** It aims at cells of the ledger. */
export const isAimed = (profile: Profile): boolean => 'aims' in traitsOf(profile)

/** What plans of a protocol can aim at. */
export const possibleProfiles = (protocol: ProtocolName): readonly Profile[] =>
  PROFILES.filter((profile) => traitsOf(profile).protocols?.includes(protocol) ?? true)
