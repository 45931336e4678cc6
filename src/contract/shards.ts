/** The groups of a sharded cluster: their contents, and resharding. */
import * as v from 'valibot'
import { bySurface, fail, ok, t, type Failure, type Result, type Text } from '#core/base'
import {
  GROUPS_MAX,
  optionNames,
  PROTOCOLS,
  REPLICAS,
  type OptionName,
  type ProtocolName,
  type ProtocolOptions,
} from '#managed'
import type { Move, MoveProgress, ShardTable, SlotRanges } from '#core/observation'
import { asOperation, call } from './define'
import { clusterId } from './fields'
import { CHANGE_CALL } from './managed-change'
import { marked } from './marks'
import { SSH_REJECTED_CODES } from './ssh-connection'

export const SHARDS_MAX = GROUPS_MAX
/** Every group has three members. */
export const SHARD_NODES_MIN = REPLICAS
export const SHARD_NODES_MAX = 9
export const COMMIT_PROTOCOLS = ['two-phase', 'three-phase'] as const satisfies readonly ShardTable['commit'][]
const THREE_PHASE_RISK = t`Three-phase commit is for learning only. During a partition, one group may commit a transaction that another aborts.`
export const THREE_PHASE_WARNING = THREE_PHASE_RISK.en
export const ALREADY_BALANCED = t`Nothing to balance: no group exceeds its slot limit, and replicas and leaders are evenly spread.`

export interface ShardedClusterSpec {
  readonly protocol: ProtocolName
  readonly nodes: number
  /** If omitted, the cluster has one group and cannot get more. */
  readonly shards?: number | undefined
  readonly commit?: ShardTable['commit'] | undefined
  readonly options?: ProtocolOptions | undefined
  readonly isOnHosts: boolean
}

/** Validates the settings of a sharded cluster. An error names the valid range. */
export function checkShards({
  protocol,
  nodes,
  shards,
  commit,
  options,
  isOnHosts,
}: ShardedClusterSpec): Result<undefined, 'invalid-input'> {
  const refused = (message: Text, hint: Text) => fail('invalid-input', message, hint)
  if (shards === undefined)
    return commit === undefined
      ? ok()
      : refused(t`Only a sharded cluster has a commit protocol.`, t`Specify from 1 to ${SHARDS_MAX} shards.`)
  if (!Number.isInteger(shards) || shards < 1 || shards > SHARDS_MAX)
    return refused(t`A cluster cannot have this number of shards.`, t`Set shards to a number from 1 to ${SHARDS_MAX}.`)
  if (PROTOCOLS[protocol].mayShard !== true)
    return refused(
      t`A ${PROTOCOLS[protocol].title} cluster cannot have shards, because each shard is a Raft group.`,
      t`Choose the raft protocol, or omit the shards.`,
    )
  if (!Number.isInteger(nodes) || nodes < SHARD_NODES_MIN || nodes > SHARD_NODES_MAX) {
    return refused(
      nodes === 1 ? t`A sharded cluster cannot have ${nodes} node.` : t`A sharded cluster cannot have ${nodes} nodes.`,
      t`Set nodes to a number from ${SHARD_NODES_MIN} to ${SHARD_NODES_MAX}.`,
    )
  }
  if (commit === 'three-phase' && isOnHosts)
    return refused(
      t`${THREE_PHASE_RISK} It is therefore available only in local clusters.`,
      t`Choose two-phase commit, or omit the hosts.`,
    )
  return checkShardOptions(options)
}

/** Returns the options that a cluster supports. A sharded one has no `prefer`: its table names each group's leader. */
export const supportedOptions = (protocol: ProtocolName, isSharded: boolean): readonly OptionName[] =>
  optionNames(protocol).filter((name) => !isSharded || name !== 'prefer')

export function checkShardOptions({ prefer = [] }: ProtocolOptions = {}): Result<undefined, 'invalid-input'> {
  return prefer.length === 0
    ? ok()
    : fail(
        'invalid-input',
        t`A sharded cluster does not support the prefer option: each group has its own leader.`,
        bySurface(
          'Use `quorate cluster transfer NODE --group GROUP`.',
          t`Transfer the leadership of each group instead.`,
        ),
      )
}

export const shardGroupId = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const SLOTS_CHARACTERS_MAX = 16_384

export const shardChangeSchema = v.variant('kind', [
  /** Starts a group, and moves its share of the slots to it. */
  v.object({ kind: v.literal('add') }),
  /** Moves all slots out of a group, and removes it. */
  v.object({ kind: v.literal('remove'), group: shardGroupId }),
  v.object({ kind: v.literal('move'), slots: v.pipe(v.string(), v.maxLength(SLOTS_CHARACTERS_MAX)), to: shardGroupId }),
  /** Rebalances slots, replicas and leaders. */
  v.object({ kind: v.literal('balance') }),
  /** Resumes a change that failed or was cancelled. */
  v.object({ kind: v.literal('continue') }),
  /** Rolls back the moves of the last change. */
  v.object({ kind: v.literal('undo') }),
])
export type ShardChange = v.InferOutput<typeof shardChangeSchema>

export interface ShardGroup {
  readonly id: number
  readonly members: readonly string[]
  /** Null if no member reports being the leader. */
  readonly leaderId: string | null
  readonly slots: SlotRanges
  /** The size of keys and values. Null if no member responds. */
  readonly bytes: number | null
  readonly keys: number | null
  readonly isLeaving: boolean
}

/** `progress` is null unless the move is running. */
export type ShardMove = Move & { readonly progress: Omit<MoveProgress, 'id'> | null }

export interface ShardsState {
  /** The version of the shard table. */
  readonly version: number
  readonly commit: ShardTable['commit']
  readonly groups: readonly ShardGroup[]
  /** The moves of the latest plan, including finished ones. */
  readonly moves: readonly ShardMove[]
}

const PLAN_ERRORS = ['nothing-to-do', 'wrong-state', 'no-leader'] as const
export type ShardsErrorCode = (typeof PLAN_ERRORS)[number]

/** The plan for a change, based on the cluster's current state. */
export interface ShardsPlan {
  /** The table once the change has started. */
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
  /** How many slots move, and how many bytes are copied, including those for replicas. */
  readonly slots: number
  readonly bytes: number | null
  readonly likelyMs: number | null
  /** Why the change would be rejected now; null if it would proceed. */
  readonly refused: Failure<ShardsErrorCode> | null
}

/** The effect of a forced recovery on one group. Group 0 is the configuration group. */
export interface RecoveredGroup {
  readonly group: number
  /** The member from whose log the group continues. Null if none survived: the group's keys are lost. */
  readonly survivor: string | null
  readonly lost: readonly string[]
  readonly slots: number
}

/** A transaction that some groups may have committed and others not. */
export interface PartialTransaction {
  readonly id: string
  readonly groups: readonly number[]
  /** The keys that members reported, and the number of keys in the groups that responded. */
  readonly keys: readonly string[]
  readonly keyCount: number
}

/** What a forced recovery loses. */
export interface RecoveryLosses {
  /** The groups that have lost their majority. */
  readonly groups: readonly RecoveredGroup[]
  readonly halfDone: readonly PartialTransaction[]
  /** True if more transactions are in doubt than the members list. */
  readonly hasMore: boolean
}

const ERRORS = ['not-sharded', 'no-table', 'not-a-sandbox'] as const

export const shardsContract = {
  'shards.state': call<ShardsState>('read')(v.object({ clusterId }), ERRORS),
  /** A dry run of `shards.change`. */
  'shards.plan': call<ShardsPlan>('read')(
    v.object({ clusterId, change: marked(shardChangeSchema, 'audited') }),
    ERRORS,
  ),
  /**
   * Returns once the change is in the table. The members execute it, and `sandbox.watch` reports the progress.
   * `sandbox.cancel` rolls it back.
   */
  'shards.change': call<ShardsPlan>('operate', asOperation('reshard'))(
    v.object({ clusterId, change: marked(shardChangeSchema, 'audited') }),
    [
      ...ERRORS,
      ...PLAN_ERRORS,
      'group-refused',
      'no-such-member',
      'unknown-outcome',
      'port-in-use',
      'no-space',
      'start-failed',
      'unreachable',
      'vetoed',
      ...SSH_REJECTED_CODES,
    ],
    CHANGE_CALL.timeoutMs,
  ),
  /** Returns what `sandbox.recover` would lose. Changes nothing. */
  'shards.losses': call<RecoveryLosses>('read')(v.object({ clusterId }), ERRORS),
} as const
