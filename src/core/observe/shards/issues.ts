/**
 * What calls for attention in moves, transactions and sagas. Each kind is one issue, in the words of its first case.
 */
import type { SagaBrief } from '../../observation'
import { sentence } from '../sentence'
import type { HealthIssue, Sentence } from '../types'
import type { ShardsDerivation } from './types'
import { hasStopped, isMoveOver, isSagaOver } from './view'

type Found = Pick<HealthIssue, 'code' | 'severity' | 'sentence' | 'cause' | 'advice' | 'isEffect'>

/** A saga that waits counts as stuck after it has run this long. */
const STUCK_AFTER_MS = 3_000

/** The parameters that say what a move or a saga waits for. */
export function waitInWords(waitsFor: NonNullable<SagaBrief['waitsFor']>): Sentence['parameters'] {
  if ('group' in waitsFor)
    return waitsFor.group === 0
      ? { waitsKey: 'shards.waits.configuration' }
      : { waitsKey: 'shards.waits.group', group: waitsFor.group }
  return 'key' in waitsFor
    ? { waitsKey: 'shards.waits.key', name: waitsFor.key }
    : { waitsKey: 'shards.waits.transaction', transaction: waitsFor.transaction }
}

function inDoubt({ inDoubt: all, inDoubtCount: count }: ShardsDerivation): Found[] {
  const first = all.find(({ isBlocked }) => isBlocked) ?? all[0]
  if (first === undefined) return []
  return [
    {
      code: 'transaction-in-doubt',
      severity: first.isBlocked ? 'critical' : 'warning',
      isEffect: true,
      sentence: sentence('issue.transaction-in-doubt', { count, group: first.waitsFor.join(', ') }),
      cause: first.isBlocked ? 'cause.group-stopped' : 'cause.undecided',
      advice: first.isBlocked ? 'advice.restore-group' : 'advice.await-coordinator',
    },
  ]
}

function sagaStuck({ sagas }: ShardsDerivation): Found[] {
  const stuck = sagas.flatMap((saga) =>
    isSagaOver(saga) || saga.waitsFor === null || saga.forMs < STUCK_AFTER_MS
      ? []
      : [{ id: saga.id, waitsFor: saga.waitsFor }],
  )
  return stuck
    .slice(0, 1)
    .map(({ id, waitsFor }) => ({
      code: 'saga-stuck',
      severity: 'warning',
      sentence: sentence('issue.saga-stuck', { count: stuck.length, id, ...waitInWords(waitsFor) }),
      ...('key' in waitsFor
        ? { cause: 'cause.undo-refused', advice: 'advice.allow-undo' }
        : { cause: 'cause.group-stopped', advice: 'advice.restore-group', isEffect: true }),
    }))
}

/** A move waits for a moment whenever a group elects or a transaction commits. That is no issue. */
function moveWaits({ moves, groups, inDoubt: doubts }: ShardsDerivation, silent: readonly string[]): Found[] {
  const lasts = (waitsFor: NonNullable<SagaBrief['waitsFor']>): boolean => {
    if (!('group' in waitsFor)) return 'transaction' in waitsFor && doubts.some(({ id }) => id === waitsFor.transaction)
    const group = groups.find(({ id }) => id === waitsFor.group)
    return (
      group === undefined ||
      hasStopped(group) ||
      (group.state !== 'going' && group.members.some(({ nodeId }) => silent.includes(nodeId)))
    )
  }
  return moves
    .flatMap(({ waitsFor, slotCount: count, from, to }): Found[] =>
      waitsFor === null || !lasts(waitsFor)
        ? []
        : [
            {
              code: 'move-waits',
              severity: 'warning',
              isEffect: true,
              sentence: sentence('issue.move-waits', { count, from, to, ...waitInWords(waitsFor) }),
              cause: 'cause.group-stopped',
              advice: 'advice.restore-group',
            },
          ],
    )
    .slice(0, 1)
}

/** It only informs: the table keeps a failed move until the next plan, and the data is where it was. */
function moveTakenBack({ moves }: ShardsDerivation): Found[] {
  return moves
    .filter(({ failure }) => failure !== null && failure !== 'cancelled')
    .slice(0, 1)
    .map(({ slotCount: count, from, to, failure }) => ({
      code: 'move-taken-back',
      severity: 'info',
      sentence: sentence('shards.taken-back', { count, from, to, whyKey: `shards.failure.${failure}` }),
      cause: 'cause.move-failed',
      advice: 'advice.continue-move',
    }))
}

function overBound({ groups, moves, bound }: ShardsDerivation): Found[] {
  const over = moves.every(isMoveOver)
    ? groups.filter(({ slotCount }) => slotCount > bound).sort((one, other) => other.slotCount - one.slotCount)
    : []
  return over
    .slice(0, 1)
    .map(({ id, slotCount }) => ({
      code: 'group-over-bound',
      severity: 'info',
      sentence: sentence('issue.group-over-bound', { group: id, slots: slotCount, limit: bound }),
      cause: 'cause.uneven',
      advice: 'advice.balance',
    }))
}

/** `silent` are the members that do not answer. */
export function shardIssuesOf(shards: ShardsDerivation, clusterId: string, silent: readonly string[]): HealthIssue[] {
  if (shards.isStale) return []
  return [inDoubt, sagaStuck, moveWaits, moveTakenBack, overBound]
    .flatMap((find) => find(shards, silent))
    .map((found) => ({ ...found, key: found.code, clusterId, by: [shards.by] }))
}
