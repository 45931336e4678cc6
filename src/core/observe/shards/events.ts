/** What changed between two tables: groups that begin and end, and moves. */
import type { Move, ShardTable } from '../../observation'
import { slotsIn } from '../../shards'
import { draft, type Draft } from '../events'
import { sentence } from '../sentence'

const wordsOf = ({ slots, from, to }: Move) => ({ count: slotsIn(slots).length, from, to })

export function tableDrafts(before: ShardTable | undefined, after: ShardTable | undefined): Draft[] {
  if (before === undefined || after === undefined || after.version <= before.version) return []
  const onlyIn = (one: ShardTable, other: ShardTable, key: string): Draft[] =>
    one.groups
      .filter(({ id }) => !other.groups.some((each) => each.id === id))
      .map(({ id }) => draft('groups-changed', 'info', sentence(key, { group: id })))
  const planned = after.moves
    .filter(({ id }) => id >= before.nextMoveId)
    .reduce((sum, move) => sum + wordsOf(move).count, 0)
  const ended = after.moves
    .filter(({ id, state }) => state !== before.moves.find((each) => each.id === id)?.state)
    .flatMap((move) => {
      if (move.state === 'done') return [draft('slots-moved', 'info', sentence('event.moved', wordsOf(move)))]
      const words = sentence('shards.taken-back', {
        ...wordsOf(move),
        whyKey: `shards.failure.${move.failure ?? 'cancelled'}`,
      })
      return move.state === 'taken-back'
        ? [draft('slots-moved', move.failure === 'cancelled' ? 'info' : 'warning', words)]
        : []
    })
  return [
    ...onlyIn(after, before, 'event.group-added'),
    ...(planned > 0 ? [draft('slots-moved', 'info', sentence('event.moves-planned', { count: planned }))] : []),
    ...ended,
    ...onlyIn(before, after, 'event.group-removed'),
  ]
}
