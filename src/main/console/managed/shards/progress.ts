/** Progress of a shard change, and the timeouts for waiting on it. */
import { bySurface, english, fail, joined, listed, ok, t, type Result, type Text } from '#core/base'
import type { Move, MoveFailure, PlacementObservation, ShardTable } from '#core/observation'
import { MESSAGES } from '#core/observe'
import { isRemovalOpen } from '#managed/core/shards'
import { isUnfinished, slotsIn } from '#core/observation/slots'
import type { ShardsProgress } from '#contract/managed-change'
import { MANAGED_LIMITS } from '../limits'
import { groupLabel, hasMembers, type ShardGroupState } from './groups'

const slotsOf = (moves: readonly Move[]): number => moves.flatMap(({ slots }) => slotsIn(slots)).length

/** Returns a function that estimates the remaining time from the rate since its first call. */
export function slotProgress(): (placement: PlacementObservation, nowMs: number) => Omit<ShardsProgress, 'groupsLeft'> {
  let first: { readonly copied: number; readonly atMs: number } | undefined
  return ({ table: { groups, moves }, progress }, nowMs) => {
    const shareOf = ({ id, state }: Move): number => {
      const { copiedBytes = 0, totalBytes = 0 } = progress.find((each) => each.id === id) ?? {}
      return state === 'done' || state === 'ending'
        ? 1
        : state === 'moving' && totalBytes > 0
          ? Math.min(1, copiedBytes / totalBytes)
          : 0
    }
    const [slots, copied] = [slotsOf(moves), moves.reduce((sum, move) => sum + shareOf(move) * slotsOf([move]), 0)]
    first ??= { copied, atMs: nowMs }
    const waitsFor =
      progress.find((each) => each.waitsFor !== null && moves.some((move) => move.id === each.id && isUnfinished(move)))
        ?.waitsFor ?? null
    const isProgressing =
      waitsFor === null && copied > first.copied && copied < slots && moves.every(({ failure }) => failure === null)
    const leftMs = isProgressing
      ? Math.round(((nowMs - first.atMs) * (slots - copied)) / (copied - first.copied))
      : null
    const ending = moves.some(isUnfinished) ? undefined : groups.find(({ isLeaving }) => isLeaving)
    return {
      slots,
      slotsMoved: slotsOf(moves.filter(({ state }) => state === 'done' || state === 'ending')),
      leftMs,
      waitsFor,
      ...(ending && { endingGroup: ending.id }),
    }
  }
}

const ADVICE: Readonly<Record<Exclude<MoveFailure, 'cancelled'>, Text>> = {
  'no-space': t`Free space on the target group’s members.`,
  'too-fast': t`Lower the rate of writes to these slots.`,
  differs: t`Check the disks of both groups.`,
  'group-lost': t`Check the status of the groups.`,
}

/** Returns the outcome of a plan whose moves have all finished. */
export function planOutcome(table: ShardTable): Result<'done' | 'cancelled', 'taken-back'> {
  const { moves } = table
  const [first] = moves.filter(({ state }) => state === 'taken-back')
  if (first === undefined) return ok(isRemovalOpen(table) ? 'cancelled' : 'done')
  const { from, to, failure } = first
  if (failure === null || failure === 'cancelled') return ok('cancelled')
  const moved = t`${slotsOf(moves.filter(({ state }) => state === 'done'))} of ${slotsOf(moves)} slots have moved.`
  return fail(
    'taken-back',
    t`The move from group ${from} to group ${to} was rolled back: ${MESSAGES[`shards.failure.${failure}`]}. ${moved}`,
    joined(ADVICE[failure], bySurface('Then resume with --continue.', t`Then continue the change in the Shards tab.`)),
  )
}

/** What the console is waiting for. `isStuck` means the members cannot resolve it in their current state. */
export interface Blocker {
  readonly text: Text
  readonly isStuck: boolean
}

/** Returns what blocks the group's membership change, or null if it has its desired members. */
export function blockerOf(
  group: ShardGroupState,
  wanted: readonly string[],
  responding: readonly string[],
): Blocker | null {
  if (hasMembers(group, wanted)) return null
  const name = groupLabel(group.id)
  if (group.leaderId === null)
    return { text: t`${name} has no leader, so it cannot change its members.`, isStuck: true }
  const unresponsive = wanted.find((each) => !group.voters.includes(each) && !responding.includes(each))
  return unresponsive === undefined
    ? { text: t`${name} has not copied its data to ${listed(wanted)}.`, isStuck: false }
    : { text: t`${name} is waiting for ${unresponsive}, which is not responding.`, isStuck: true }
}

/** Returns a function that reports true once the same blocker has lasted too long. */
export function blockerTimeout(): (blocker: Blocker) => boolean {
  let current: { readonly text: string; readonly sinceMs: number } | undefined
  return ({ text, isStuck }) => {
    if (current?.text !== english(text)) current = { text: english(text), sinceMs: performance.now() }
    return (
      performance.now() - current.sinceMs >=
      (isStuck ? MANAGED_LIMITS.replaceChangeTimeoutMs : MANAGED_LIMITS.replicaCopyTimeoutMs)
    )
  }
}
