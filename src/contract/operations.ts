/**
 * A change of a cluster, member by member: what the window and the command line show of it, and what the console keeps
 * on disk.
 */
import * as v from 'valibot'
import type { Failure } from '../core/base'
import type { MoveProgress } from '../core/observation'
import { nodeId, timeMs } from './fields'

/**
 * What happens to a member at present. `awaiting-member`: its process is paused or starting. `changing`: the group puts
 * it in the place of another member. `later`: it is down, and begins with the new options once it is started. `failed`:
 * the operation stopped here.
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

/** Those that can end between two members, or be taken back. */
export const CANCELLABLE = ['options', 'upgrade', 'replace', 'shards'] as const
export type Cancellable = (typeof CANCELLABLE)[number]

/** How far the members are with a change of the shards. */
export interface ShardsProgress {
  readonly slotsMoved: number
  readonly slots: number
  /** The groups whose members or leader have yet to change. */
  readonly groupsLeft: readonly number[]
  /** A group that has given all its slots away, and has not ended yet. */
  readonly endingGroup?: number
  /** Null until there is enough progress to estimate it, and while the change waits. */
  readonly leftMs: number | null
  /** Group 0 is the configuration group. */
  readonly waitsFor: MoveProgress['waitsFor']
}

export interface Operation extends v.InferOutput<typeof operationSchema> {
  /** `cancelling`: it ends once the member at hand is done. */
  readonly phase: 'running' | 'cancelling' | 'done' | 'cancelled' | 'failed'
  /** Left out while it is under way. */
  readonly endedAtMs?: number
  /** Why it stopped before the end, and what to do. */
  readonly failure: Failure | null
  /** Left out unless slots or replicas move. */
  readonly shards?: ShardsProgress
}

export const isUnderWay = (operation: Operation | null): boolean =>
  operation?.phase === 'running' || operation?.phase === 'cancelling'
