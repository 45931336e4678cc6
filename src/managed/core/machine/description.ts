/**
 * What a protocol is to its operators and to the programs around it, as data: nobody else asks for the name of a
 * protocol.
 */
import type { Epoch, ReplicationRoute } from '#core/observation'
import type { MemberKind } from './control'
import type { Level } from './levels'

/** What can be asked of a running group beside reading and writing. */
export type Operation = 'change-members' | 'transfer-leadership' | 'recover' | 'restart-terms'

/** Why a protocol does not support something, and what to do instead. */
export interface Unsupported {
  readonly message: string
  readonly hint: string
}

export type OptionValue = string | number | boolean | readonly string[]

/**
 * One option that an operator chooses when a cluster is created, and can change later. Forms, flags, schemas and tables
 * are made of this.
 */
export type OptionDescription = {
  /** The name of the option on the command line and in events. */
  readonly notation: string
  /** One line for the help of the command line. The catalogues of the window have words of their own. */
  readonly help: string
  /**
   * `rolling`: members may differ for a while, so they restart one at a time. `stopped`: all members change together,
   * while none runs.
   */
  readonly changes: 'rolling' | 'stopped'
} & (
  | { readonly kind: 'choice'; readonly choices: readonly string[]; readonly default: string }
  | { readonly kind: 'switch'; readonly default: boolean }
  /** A number with the name of a limit of the driver (runtime/driver/limits.ts) sets that limit. */
  | {
      readonly kind: 'number'
      readonly unit: 'entries' | 'bytes' | 'members' | 'milliseconds'
      readonly min: number
      readonly max: number
      readonly default: number
    }
  /** Names of members in an order, each once. */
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

/**
 * The value of every option: the chosen one, or else the default. Values of options that are not described are left
 * out.
 */
export const withDefaults = <Options extends OptionDescriptions>(
  options: Options,
  chosen: Readonly<Partial<Record<string, OptionValue>>>,
): ValuesOf<Options> =>
  Object.fromEntries(
    Object.entries(options).map(([name, option]) => [name, chosen[name] ?? option.default]),
  ) as ValuesOf<Options>

/** Options of protocols whose leader answers clients alone. */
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
   * Heartbeats wait for the entries that were sent before them. On a slow link a large window delays them until the
   * member stands for election.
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
  /** With leases, all members must have the same: the console then changes it only while they are stopped. */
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
 * How many entries stay in the log after a snapshot, for members that are a little late: a tenth of those between two
 * snapshots, at most 10,000.
 */
export const entriesKept = (snapshotAfterEntries: number): number =>
  Math.min(10_000, Math.floor(snapshotAfterEntries / 10))

export interface ProtocolDescription {
  /** The name of the protocol in sentences. */
  readonly title: string
  /** How many members a new group may have. The second size is the smallest that tolerates a failure. */
  readonly sizes: readonly [number, number, ...number[]]
  /**
   * True: members may lie. Clients count f + 1 equal answers and sign their commands, members sign their messages, and
   * a quorum is larger than a majority. False: members crash at worst, and the answer of one member counts.
   */
  readonly mayLie: boolean
  /** True: every member takes writes, and no log orders them. */
  readonly leaderless?: boolean
  /**
   * Returns how few disks may hold an acknowledged write. Left out if the group itself refuses a change of members that
   * could lose one.
   */
  readonly copiesMin?: (options: Readonly<Partial<Record<string, OptionValue>>>, members: number) => number
  /**
   * True: one member on an older copy of its folder could overwrite what the others hold, so it does not start (ADR
   * 12).
   */
  readonly refusesOldCopies?: boolean
  /** True: a Raft group in the same processes says who belongs. Witnesses vote in that group alone. */
  readonly configurationGroup?: boolean
  /** A cluster can spread its keys over several groups of this protocol. */
  readonly mayShard?: true
  /** How entries travel from the member that takes writes. Left out: a star. */
  readonly route?: ReplicationRoute
  /**
   * Says why a group with these options and this many members cannot give a level; null if it can. Left out: it gives
   * every level.
   */
  readonly refusesLevel?: (
    level: Level,
    options: Readonly<Partial<Record<string, OptionValue>>>,
    members: number,
  ) => (Unsupported & { readonly code: 'needs-agreement' | 'level-refused' }) | null
  /** Operations a second that a whole cluster on one small machine carries with ease. The load begins with it. */
  readonly easyRatePerSecond: number
  /** The kinds of members that a group may have. */
  readonly members: readonly MemberKind[]
  /** What orders the reigns of its leaders. */
  readonly epoch: Epoch['kind']
  /** The protocol's own words for a leader and its followers, if they are others. */
  readonly roles: Readonly<Partial<Record<string, 'primary' | 'replica'>>>
  /** Operations that the protocol does not support. */
  readonly unsupported: Readonly<Partial<Record<Operation, Unsupported>>>
  readonly options: OptionDescriptions
}
