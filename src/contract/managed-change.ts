/** A rolling change of a cluster, as the UI and the CLI show it. */
import * as v from 'valibot'
import type { Failure } from '#core/base'
import type { MoveProgress } from '#core/observation'
import { nodeId, timeMs } from './fields'

/**
 * A member's current step. `awaiting-member`: its process is paused or starting. `changing`: the group swaps it for
 * another member. `later`: it is down, and gets the new options when it next starts. `failed`: the operation stopped
 * here.
 */
const MEMBER_STEPS = [
  'waiting',
  'awaiting-member',
  'awaiting-quorum',
  'handing-over',
  'restarting',
  'catching-up',
  'changing',
  'removing',
  'done',
  'later',
  'failed',
] as const
export type MemberStep = (typeof MEMBER_STEPS)[number]

export const operationSchema = v.object({
  /** `interrupted`: the journal of this change cannot be read, so its kind is unknown. */
  kind: v.picklist([
    'options',
    'upgrade',
    'replace',
    'add',
    'remove',
    'promote',
    'refill',
    'recover',
    'restart-terms',
    'shards',
    'interrupted',
  ]),
  startedAtMs: timeMs,
  steps: v.pipe(v.array(v.object({ nodeId, step: v.picklist(MEMBER_STEPS) })), v.maxLength(64), v.readonly()),
})

/** Allows for the functions that run before a change, and may veto it. */
export const CHANGE_CALL = { timeoutMs: 10 * 60_000 } as const

/** Operations that can stop between two members, or be rolled back. */
export const CANCELLABLE_OPERATIONS = ['options', 'upgrade', 'replace', 'shards'] as const
export type CancellableOperation = (typeof CANCELLABLE_OPERATIONS)[number]

/** The progress of a resharding. */
export interface ShardsProgress {
  readonly slotsMoved: number
  readonly slots: number
  /** The groups whose members or leader have yet to change. */
  readonly groupsLeft: readonly number[]
  /** A group that has handed over all its slots and is not yet removed. */
  readonly endingGroup?: number
  /** Null until there is enough progress to estimate it, and while the change waits. */
  readonly leftMs: number | null
  /** Group 0 is the configuration group. */
  readonly waitsFor: MoveProgress['waitsFor']
}

export interface Operation extends v.InferOutput<typeof operationSchema> {
  /** `cancelling`: it stops once the current member is done. */
  readonly phase: 'running' | 'cancelling' | 'done' | 'cancelled' | 'failed'
  /** Omitted while it is in progress. */
  readonly endedAtMs?: number
  /** Why it stopped early, and what to do. */
  readonly failure: Failure | null
  /** Set only if slots or replicas move. */
  readonly shards?: ShardsProgress
}

export const isOperationInProgress = (operation: Operation | null): boolean =>
  operation?.phase === 'running' || operation?.phase === 'cancelling'
