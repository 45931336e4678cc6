/** The events between two shard tables: added and removed groups, and moves. */
import type { Move, ShardTable } from '../../observation'
import { slotsIn } from '../../observation/slots'
import { eventDraft, type EventDraft } from '../events'
import { message } from '../message-builders'

const parametersOf = ({ slots, from, to }: Move) => ({ count: slotsIn(slots).length, from, to })

export function tableDrafts(before: ShardTable | undefined, after: ShardTable | undefined): EventDraft[] {
  if (before === undefined || after === undefined || after.version <= before.version) return []
  const onlyIn = (one: ShardTable, other: ShardTable, key: string): EventDraft[] =>
    one.groups
      .filter(({ id }) => !other.groups.some((each) => each.id === id))
      .map(({ id }) => eventDraft('groups-changed', 'info', message(key, { group: id })))
  const planned = after.moves
    .filter(({ id }) => id >= before.nextMoveId)
    .reduce((sum, move) => sum + parametersOf(move).count, 0)
  const ended = after.moves
    .filter(({ id, state }) => state !== before.moves.find((each) => each.id === id)?.state)
    .flatMap((move) => {
      if (move.state === 'done') return [eventDraft('slots-moved', 'info', message('event.moved', parametersOf(move)))]
      const rolledBack = message('shards.taken-back', {
        ...parametersOf(move),
        whyKey: `shards.failure.${move.failure ?? 'cancelled'}`,
      })
      return move.state === 'taken-back'
        ? [eventDraft('slots-moved', move.failure === 'cancelled' ? 'info' : 'warning', rolledBack)]
        : []
    })
  return [
    ...onlyIn(after, before, 'event.group-added'),
    ...(planned > 0 ? [eventDraft('slots-moved', 'info', message('event.moves-planned', { count: planned }))] : []),
    ...ended,
    ...onlyIn(before, after, 'event.group-removed'),
  ]
}
