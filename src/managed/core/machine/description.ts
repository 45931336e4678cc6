/**
 * Declarative description of a protocol: group sizes, traits and options. Other code reads these fields instead of
 * branching on the protocol's name.
 */
import type { Text } from '#core/base'
import type { Epoch, ReplicationRoute } from '#core/observation'
import type { MemberKind } from './control'
import type { Level } from './levels'

/** Administrative operations on a group. */
export type Operation = 'change-members' | 'transfer-leadership' | 'recover' | 'restart-terms'

/** Why a protocol does not support something, and what to do instead. */
export interface Unsupported {
  readonly message: Text
  readonly hint: Text
}

export type OptionValue = string | number | boolean | readonly string[]

/**
 * An option that is set when a cluster is created, and can be changed later. Forms, flags, schemas and tables are
 * generated from it.
 */
export type OptionDescription = {
  /** The name of the option on the command line and in events. */
  readonly notation: string
  /** One line of command-line help. The UI has its own translated texts. */
  readonly help: string
  /**
   * `rolling`: members may differ temporarily, so they restart one at a time. `stopped`: the option changes on all
   * members at once, while the cluster is stopped.
   */
  readonly changes: 'rolling' | 'stopped'
} & (
  | { readonly kind: 'choice'; readonly choices: readonly string[]; readonly default: string }
  | { readonly kind: 'switch'; readonly default: boolean }
  /** A numeric option named after a driver limit (runtime/driver/limits.ts) sets that limit. */
  | {
      readonly kind: 'number'
      readonly unit: 'entries' | 'bytes' | 'members' | 'milliseconds'
      readonly min: number
      readonly max: number
      readonly default: number
    }
  /** An ordered list of distinct member names. */
  | { readonly kind: 'members'; readonly max: number; readonly default: readonly string[] }
)
type OptionDescriptions = Readonly<Record<string, OptionDescription>>

type ValueOf<Option extends OptionDescription> = Option extends { readonly choices: readonly (infer Choice)[] }
  ? Choice
  : Option['kind'] extends 'switch'
    ? boolean
    : Option['kind'] extends 'number'
      ? number
      : readonly string[]
export type ValuesOf<Options extends OptionDescriptions> = { readonly [Name in keyof Options]: ValueOf<Options[Name]> }

/** Returns every option's chosen value, or else its default. Unknown options are dropped. */
export const withDefaults = <Options extends OptionDescriptions>(
  options: Options,
  chosen: Readonly<Partial<Record<string, OptionValue>>>,
): ValuesOf<Options> =>
  Object.fromEntries(
    Object.entries(options).map(([name, option]) => [name, chosen[name] ?? option.default]),
  ) as ValuesOf<Options>

/** Options of the protocols in which clients trust the leader's reply. */
export const LEADER_OPTIONS = {
  reads: {
    kind: 'choice',
    choices: ['index', 'lease'],
    default: 'index',
    notation: 'reads',
    changes: 'stopped',
    help: 'how linearizable reads are served: by a quorum check, or from a lease, which trusts the clocks',
  },
  forwarding: {
    kind: 'switch',
    default: false,
    notation: 'forwarding',
    changes: 'rolling',
    help: 'followers forward commands and reads to the leader',
  },
  snapshotAfterEntries: {
    kind: 'number',
    unit: 'entries',
    min: 100,
    max: 10_000_000,
    default: 100_000,
    notation: 'snapshot-after',
    changes: 'rolling',
    help: 'take a snapshot each time the log has grown by this many entries',
  },
  /**
   * Heartbeats queue behind the entries sent before them. On a slow link, a large window delays them until the follower
   * starts an election.
   */
  inflightBytesMax: {
    kind: 'number',
    unit: 'bytes',
    min: 64 * 1024,
    max: 64 * 1024 * 1024,
    default: 4 * 1024 * 1024,
    notation: 'max-in-flight',
    changes: 'rolling',
    help: 'send a member at most this many bytes of entries that it has not confirmed; less suits slow links',
  },
  /** With leases it must be equal on all members, so the console then changes it only while they are stopped. */
  electionTimeoutMs: {
    kind: 'number',
    unit: 'milliseconds',
    min: 150,
    max: 10_000,
    default: 150,
    notation: 'election-timeout',
    changes: 'rolling',
    help: 'wait at least this long for a silent leader; members on distant hosts wait longer anyway',
  },
} as const satisfies OptionDescriptions

/** A snapshot is also taken each time the log has grown by this many bytes. */
export const SNAPSHOT_AFTER_BYTES = 64 * 1024 * 1024
/**
 * Number of entries retained after a snapshot for slightly lagging members: a tenth of the snapshot interval, at most
 * 10,000.
 */
export const entriesRetained = (snapshotAfterEntries: number): number =>
  Math.min(10_000, Math.floor(snapshotAfterEntries / 10))

export interface ProtocolDescription {
  /** Display name. */
  readonly title: string
  /** How many members a new group may have. The second size is the smallest that tolerates a failure. */
  readonly sizes: readonly [number, number, ...number[]]
  /**
   * True: tolerates Byzantine members. Clients sign their commands and wait for f + 1 matching replies, members sign
   * their messages, and a quorum is larger than a majority. False: tolerates only crashes, and one reply suffices.
   */
  readonly toleratesByzantine: boolean
  /** True: every member accepts writes, and no log orders them. */
  readonly leaderless?: boolean
  /**
   * Returns the minimum number of disks that hold an acknowledged write. Omitted if the group itself refuses membership
   * changes that could lose a write.
   */
  readonly copiesMin?: (options: Readonly<Partial<Record<string, OptionValue>>>, members: number) => number
  /**
   * True: a member refuses to start from an old copy of its data directory, because it could overwrite the others' data
   * (ADR 12).
   */
  readonly refusesOldCopies?: boolean
  /** True: a Raft group in the same processes decides the membership. Witnesses vote only in that group. */
  readonly configurationGroup?: boolean
  /** A cluster can spread its keys over several groups of this protocol. */
  readonly mayShard?: true
  /** Replication topology, starting at the member that accepts writes. Default: a star. */
  readonly route?: ReplicationRoute
  /**
   * Returns why a group with these options and this size cannot provide a consistency level, or null if it can. Omitted
   * if every level is supported.
   */
  readonly refusesLevel?: (
    level: Level,
    options: Readonly<Partial<Record<string, OptionValue>>>,
    members: number,
  ) => (Unsupported & { readonly code: 'needs-agreement' | 'level-refused' }) | null
  /** Operations per second that a cluster on one small machine easily sustains. The load generator's initial rate. */
  readonly easyRatePerSecond: number
  /** The kinds of members that a group may have. */
  readonly members: readonly MemberKind[]
  /** The kind of number that orders successive leaders, such as term, ballot or view. */
  readonly epoch: Epoch['kind']
  /** The protocol's names for leader and follower, if they differ. */
  readonly roles: Readonly<Partial<Record<string, 'primary' | 'replica'>>>
  /** Operations that the protocol does not support. */
  readonly unsupported: Readonly<Partial<Record<Operation, Unsupported>>>
  readonly options: OptionDescriptions
}
