/** The groups of a sharded cluster: what they hold, and changes of which group holds what. */
import * as v from 'valibot'
import { fail, ok, type Failure, type Result } from '../core/base'
import type { ProtocolName } from '../core/machine'
import type { Move, MoveProgress, ShardTable, SlotRanges } from '../core/observation'
import { optionNames, PROTOCOLS, type OptionName, type ProtocolOptions } from '../core/protocols'
import { GROUPS_MAX, REPLICAS } from '../core/shards'
import { call } from './define'
import { clusterId } from './fields'
import { REJECTED_CODES } from './reach'

export const SHARDS_MAX = GROUPS_MAX
/** Every group has three members. */
export const SHARD_NODES_MIN = REPLICAS
export const SHARD_NODES_MAX = 9
export const COMMIT_PROTOCOLS = ['two-phase', 'three-phase'] as const satisfies readonly ShardTable['commit'][]
export const THREE_PHASE_WARNING =
  'Three-phase commit is for learning. During a partition, one group may commit what another aborts.'
export const EVEN_ALREADY =
  'Nothing to balance: no group has more slots than the bound, and replicas and leaders are spread.'

export interface ShardedShape {
  readonly protocol: ProtocolName
  readonly nodes: number
  /** Left out: the cluster has one group, and cannot get more. */
  readonly shards?: number | undefined
  readonly commit?: ShardTable['commit'] | undefined
  readonly options?: ProtocolOptions | undefined
  readonly isOnHosts: boolean
}

/** Refuses a sharded cluster that cannot work, and names the valid range. */
export function checkShards({
  protocol,
  nodes,
  shards,
  commit,
  options,
  isOnHosts,
}: ShardedShape): Result<undefined, 'invalid-input'> {
  const refused = (message: string, hint: string) => fail('invalid-input', message, hint)
  if (shards === undefined)
    return commit === undefined
      ? ok()
      : refused('Only a sharded cluster has a commit protocol.', `Give it from 1 to ${SHARDS_MAX} shards.`)
  if (!Number.isInteger(shards) || shards < 1 || shards > SHARDS_MAX)
    return refused('A cluster cannot have this number of shards.', `Give shards a number from 1 to ${SHARDS_MAX}.`)
  if (PROTOCOLS[protocol].mayShard !== true)
    return refused(
      `A ${PROTOCOLS[protocol].title} cluster cannot have shards: they are Raft groups.`,
      'Choose the protocol raft, or leave the shards out.',
    )
  if (!Number.isInteger(nodes) || nodes < SHARD_NODES_MIN || nodes > SHARD_NODES_MAX) {
    return refused(
      `A sharded cluster cannot have ${nodes} ${nodes === 1 ? 'node' : 'nodes'}.`,
      `Give nodes a number from ${SHARD_NODES_MIN} to ${SHARD_NODES_MAX}.`,
    )
  }
  if (commit === 'three-phase' && isOnHosts)
    return refused(
      `${THREE_PHASE_WARNING} So only local clusters have it.`,
      'Choose two-phase, or leave the hosts out.',
    )
  return checkShardOptions(options)
}

/** The options that a cluster takes. A sharded one has no `prefer`: its table names the leader of each group. */
export const optionsOffered = (protocol: ProtocolName, isSharded: boolean): readonly OptionName[] =>
  optionNames(protocol).filter((name) => !isSharded || name !== 'prefer')

export function checkShardOptions({ prefer = [] }: ProtocolOptions = {}): Result<undefined, 'invalid-input'> {
  return prefer.length === 0
    ? ok()
    : fail(
        'invalid-input',
        'A sharded cluster has no option prefer: each group has its own leader.',
        'Use `quorate cluster transfer NODE --group GROUP`.',
      )
}

export const shardGroupId = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const SLOTS_CHARACTERS_MAX = 16_384

export const shardChangeSchema = v.variant('kind', [
  /** Starts a group, and moves its share of the slots to it. */
  v.object({ kind: v.literal('add') }),
  /** Moves the slots of a group away, and ends it. */
  v.object({ kind: v.literal('remove'), group: shardGroupId }),
  v.object({ kind: v.literal('move'), slots: v.pipe(v.string(), v.maxLength(SLOTS_CHARACTERS_MAX)), to: shardGroupId }),
  /** Evens out slots, replicas and leaders. */
  v.object({ kind: v.literal('balance') }),
  /** Goes on with a change that stopped or was cancelled. */
  v.object({ kind: v.literal('continue') }),
  /** Moves back what the last change has moved. */
  v.object({ kind: v.literal('undo') }),
])
export type ShardChange = v.InferOutput<typeof shardChangeSchema>

export interface ShardGroup {
  readonly id: number
  readonly members: readonly string[]
  /** Null if no member says that it leads. */
  readonly leaderId: string | null
  readonly slots: SlotRanges
  /** Of keys and values. Null if no member answers. */
  readonly bytes: number | null
  readonly keys: number | null
  readonly isLeaving: boolean
}

/** `progress` is null unless the move is being carried out. */
export type ShardMove = Move & { readonly progress: Omit<MoveProgress, 'id'> | null }

export interface ShardsState {
  /** Of the table. */
  readonly version: number
  readonly commit: ShardTable['commit']
  readonly groups: readonly ShardGroup[]
  /** The moves of the latest plan, the finished ones included. */
  readonly moves: readonly ShardMove[]
}

const PLAN_REFUSALS = ['nothing-to-do', 'wrong-state', 'no-leader'] as const
export type ShardsRefusal = (typeof PLAN_REFUSALS)[number]

/** What a change would do to the cluster as it is at this moment. */
export interface ShardsPlan {
  /** The table as it is once the change has begun. */
  readonly table: ShardTable
  readonly added: readonly { readonly group: number; readonly members: readonly string[] }[]
  readonly removed: readonly number[]
  /** `bytes` are estimated from the size of the source; null if that is not known. */
  readonly moves: readonly {
    readonly slots: SlotRanges
    readonly from: number
    readonly to: number
    readonly bytes: number | null
  }[]
  readonly replicas: readonly {
    readonly group: number
    readonly from: readonly string[]
    readonly to: readonly string[]
  }[]
  readonly leaders: readonly { readonly group: number; readonly to: string }[]
  /** How many slots move, and how many bytes are copied, those of replicas included. */
  readonly slots: number
  readonly bytes: number | null
  readonly likelyMs: number | null
  /** Why it would be refused now; null if it would be done. */
  readonly refused: Failure<ShardsRefusal> | null
}

/** What the forced recovery of a sharded cluster does to one group. Group 0 is the configuration group. */
export interface RecoveredGroup {
  readonly group: number
  /** The member whose log the group goes on with. Null if none was left: its keys are lost. */
  readonly survivor: string | null
  readonly lost: readonly string[]
  readonly slots: number
}

/** A transaction that some groups may have committed and others not. */
export interface HalfDone {
  readonly id: string
  readonly groups: readonly number[]
  /** The keys that members named, and how many there are in the groups that answered. */
  readonly keys: readonly string[]
  readonly keyCount: number
}

/** What a forced recovery gives up. */
export interface Losses {
  /** The groups that have lost their majority. */
  readonly groups: readonly RecoveredGroup[]
  readonly halfDone: readonly HalfDone[]
  /** More transactions are in doubt than the members name. */
  readonly hasMore: boolean
}

const ERRORS = ['not-sharded', 'no-table', 'not-a-sandbox'] as const

export const shardsContract = {
  'shards.state': call<ShardsState>()(v.object({ clusterId }), ERRORS),
  /** Returns what `shards.change` would do. Changes nothing. */
  'shards.plan': call<ShardsPlan>()(v.object({ clusterId, change: shardChangeSchema }), ERRORS),
  /**
   * Answers once the table has the change. The members carry it out, and `sandbox.watch` reports how far they are.
   * `sandbox.cancel` takes it back.
   */
  'shards.change': call<ShardsPlan>()(v.object({ clusterId, change: shardChangeSchema }), [
    ...ERRORS,
    ...PLAN_REFUSALS,
    'group-refused',
    'no-such-member',
    'unknown-outcome',
    'port-in-use',
    'no-space',
    'start-failed',
    'unreachable',
    ...REJECTED_CODES,
  ]),
  /** Returns what `sandbox.recover` would give up. Changes nothing. */
  'shards.losses': call<Losses>()(v.object({ clusterId }), ERRORS),
} as const
