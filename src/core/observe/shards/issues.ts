/** Issues of moves, transactions and sagas. Each kind is one issue, with the message of its first instance. */
import type { SagaSummary } from '../../observation'
import { message } from '../message-builders'
import type { HealthIssue, LocalizedMessage } from '../types'
import type { ShardsDerivation } from './types'
import { isGroupUnavailable, isMoveFinished, isSagaFinished } from './derive'

type PartialIssue = Pick<HealthIssue, 'code' | 'severity' | 'sentence' | 'cause' | 'advice' | 'isEffect'>

/** A waiting saga counts as stuck after it has run this long. */
const STUCK_AFTER_MS = 3_000

/** Returns the message parameters that describe what a move or a saga waits for. */
export function waitParameters(waitsFor: NonNullable<SagaSummary['waitsFor']>): LocalizedMessage['parameters'] {
  if ('group' in waitsFor)
    return waitsFor.group === 0
      ? { waitsKey: 'shards.waits.configuration' }
      : { waitsKey: 'shards.waits.group', group: waitsFor.group }
  return 'key' in waitsFor
    ? { waitsKey: 'shards.waits.key', name: waitsFor.key }
    : { waitsKey: 'shards.waits.transaction', transaction: waitsFor.transaction }
}

function inDoubt({ inDoubt: all, inDoubtCount: count }: ShardsDerivation): PartialIssue[] {
  const first = all.find(({ isBlocked }) => isBlocked) ?? all[0]
  if (first === undefined) return []
  return [
    {
      code: 'transaction-in-doubt',
      severity: first.isBlocked ? 'critical' : 'warning',
      isEffect: true,
      sentence: message('issue.transaction-in-doubt', { count, group: first.waitsFor.join(', ') }),
      cause: first.isBlocked ? 'cause.group-stopped' : 'cause.undecided',
      advice: first.isBlocked ? 'advice.restore-group' : 'advice.await-coordinator',
    },
  ]
}

function sagaStuck({ sagas }: ShardsDerivation): PartialIssue[] {
  const stuck = sagas.flatMap((saga) =>
    isSagaFinished(saga) || saga.waitsFor === null || saga.forMs < STUCK_AFTER_MS
      ? []
      : [{ id: saga.id, waitsFor: saga.waitsFor }],
  )
  return stuck
    .slice(0, 1)
    .map(({ id, waitsFor }) => ({
      code: 'saga-stuck',
      severity: 'warning',
      sentence: message('issue.saga-stuck', { count: stuck.length, id, ...waitParameters(waitsFor) }),
      ...('key' in waitsFor
        ? { cause: 'cause.undo-refused', advice: 'advice.allow-undo' }
        : { cause: 'cause.group-stopped', advice: 'advice.restore-group', isEffect: true }),
    }))
}

/** A move waits briefly during every election and transaction commit. That is not an issue. */
function moveWaits(
  { moves, groups, inDoubt: doubts }: ShardsDerivation,
  unreachable: readonly string[],
): PartialIssue[] {
  const isPersistent = (waitsFor: NonNullable<SagaSummary['waitsFor']>): boolean => {
    if (!('group' in waitsFor)) return 'transaction' in waitsFor && doubts.some(({ id }) => id === waitsFor.transaction)
    const group = groups.find(({ id }) => id === waitsFor.group)
    return (
      group === undefined ||
      isGroupUnavailable(group) ||
      (group.state !== 'going' && group.members.some(({ nodeId }) => unreachable.includes(nodeId)))
    )
  }
  return moves
    .flatMap(({ waitsFor, slotCount: count, from, to }): PartialIssue[] =>
      waitsFor === null || !isPersistent(waitsFor)
        ? []
        : [
            {
              code: 'move-waits',
              severity: 'warning',
              isEffect: true,
              sentence: message('issue.move-waits', { count, from, to, ...waitParameters(waitsFor) }),
              cause: 'cause.group-stopped',
              advice: 'advice.restore-group',
            },
          ],
    )
    .slice(0, 1)
}

/** Informational only: the table retains a failed move until the next plan, and the data has not moved. */
function moveRolledBack({ moves }: ShardsDerivation): PartialIssue[] {
  return moves
    .filter(({ failure }) => failure !== null && failure !== 'cancelled')
    .slice(0, 1)
    .map(({ slotCount: count, from, to, failure }) => ({
      code: 'move-taken-back',
      severity: 'info',
      sentence: message('shards.taken-back', { count, from, to, whyKey: `shards.failure.${failure}` }),
      cause: 'cause.move-failed',
      advice: 'advice.continue-move',
    }))
}

function overBound({ groups, moves, bound }: ShardsDerivation): PartialIssue[] {
  const over = moves.every(isMoveFinished)
    ? groups.filter(({ slotCount }) => slotCount > bound).sort((one, other) => other.slotCount - one.slotCount)
    : []
  return over
    .slice(0, 1)
    .map(({ id, slotCount }) => ({
      code: 'group-over-bound',
      severity: 'info',
      sentence: message('issue.group-over-bound', { group: id, slots: slotCount, limit: bound }),
      cause: 'cause.uneven',
      advice: 'advice.balance',
    }))
}

/** `unreachable` are the ids of the members that do not respond. */
export function shardIssuesOf(
  shards: ShardsDerivation,
  clusterId: string,
  unreachable: readonly string[],
): HealthIssue[] {
  if (shards.isStale) return []
  return [inDoubt, sagaStuck, moveWaits, moveRolledBack, overBound]
    .flatMap((find) => find(shards, unreachable))
    .map((found) => ({ ...found, key: found.code, clusterId, by: [shards.by] }))
}
