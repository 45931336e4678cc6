/** View model of the Shards page, computed from the derivation and a plan. Pure. */
import type { LoadSample } from '#contract/load'
import type { Operation } from '#contract/managed-change'
import type { ShardChange, ShardsPlan } from '#contract/shards'
import { unknown } from '#core/observation'
import { isMoveFinished, type ShardGroup, type ShardMove, type ShardsDerivation } from '#core/observe'
import { boundOf, slotsIn } from '#core/observation/slots'
import { moveProgressOf } from '../../composables/shards/ring'

const NONE = unknown('not-measured')

/** Returns the shards as they would be once the plan has started. */
export function withPlan(shards: ShardsDerivation, { added, removed, moves }: ShardsPlan): ShardsDerivation {
  const newGroups = added
    .filter(({ group }) => !shards.groups.some(({ id }) => id === group))
    .map(({ group, members }): ShardGroup => ({
      id: group,
      slots: '',
      slotCount: 0,
      isLeaving: false,
      state: 'empty',
      leaderId: null,
      margin: null,
      keys: NONE,
      bytes: NONE,
      writesPerSecond: NONE,
      members: members.map((nodeId) => ({ nodeId, name: nodeId, role: NONE, agrees: false })),
    }))
  const groups = [...shards.groups.map((group) => ({ ...group, isLeaving: removed.includes(group.id) })), ...newGroups]
  return {
    ...shards,
    groups,
    bound: boundOf(groups.filter(({ isLeaving }) => !isLeaving).length),
    moves: moves.map(({ slots, from, to }, id) => ({
      id,
      slots,
      from,
      to,
      slotCount: slotsIn(slots).length,
      state: 'waiting',
      failure: null,
      copiedBytes: NONE,
      totalBytes: NONE,
      waitsFor: null,
    })),
  }
}

export const slotsOfMoves = (moves: readonly ShardMove[]): number =>
  moves.reduce((sum, { slotCount }) => sum + slotCount, 0)

/** Counts a group's slots that stay, move out, and move in. */
export function loadOf({ id, slotCount }: ShardGroup, moves: readonly ShardMove[]) {
  const open = moves.filter(({ state }) => state === 'waiting' || state === 'moving')
  const leaves = slotsOfMoves(open.filter(({ from }) => from === id))
  return { stays: slotCount - leaves, leaves, comes: slotsOfMoves(open.filter(({ to }) => to === id)) }
}

/** All moves from one group to another, as one segment of the bar. */
export interface MoveSegment {
  readonly from: number
  readonly to: number
  readonly slots: number
  readonly share: number
  readonly state: 'done' | 'moving' | 'waiting' | 'stuck' | 'taken-back'
}

function stateOf(moves: readonly ShardMove[]): MoveSegment['state'] {
  if (moves.some(({ failure }) => failure !== null)) return 'taken-back'
  if (moves.every(isMoveFinished)) return 'done'
  if (moves.some(({ waitsFor }) => waitsFor !== null)) return 'stuck'
  return moves.every(({ state }) => state === 'waiting') ? 'waiting' : 'moving'
}

export function moveSegmentsOf(moves: readonly ShardMove[]): MoveSegment[] {
  return moves
    .filter((move, at) => moves.findIndex(({ from, to }) => from === move.from && to === move.to) === at)
    .map(({ from, to }) => {
      const own = moves.filter((move) => move.from === from && move.to === to)
      const slots = slotsOfMoves(own)
      return {
        from,
        to,
        slots,
        share: own.reduce((sum, move) => sum + moveProgressOf(move) * move.slotCount, 0) / slots,
        state: stateOf(own),
      }
    })
}

/**
 * Returns the impact of a change on the load clients. Null if no load ran during it; `slowestMs` is null if no request
 * got a response.
 */
export function clientImpactOf(
  all: readonly Pick<LoadSample, 'atMs' | 'intervalMs' | 'maxMs' | 'writesFailed'>[],
  { startedAtMs, endedAtMs = Infinity }: Pick<Operation, 'startedAtMs' | 'endedAtMs'>,
) {
  const samples = all.filter(({ atMs, intervalMs }) => atMs > startedAtMs && atMs - intervalMs < endedAtMs)
  const times = samples.flatMap(({ maxMs }) => maxMs ?? [])
  return samples.length === 0
    ? null
    : {
        measuredMs: samples.reduce((sum, { intervalMs }) => sum + intervalMs, 0),
        slowestMs: times.length === 0 ? null : Math.max(...times),
        failed: samples.reduce((sum, { writesFailed }) => sum + writesFailed, 0),
      }
}

/** Returns the arguments that follow `quorate cluster shards NAME`. */
export function argumentsOf(change: ShardChange): string[] {
  if (change.kind === 'remove') return ['remove', String(change.group)]
  if (change.kind === 'move') return ['move', change.slots, '--to', String(change.to)]
  return [change.kind === 'continue' ? '--continue' : change.kind]
}
