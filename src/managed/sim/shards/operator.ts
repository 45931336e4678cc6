/**
 * An operator changes the table as a console does: with the id of the latest plan, and again after an unknown outcome.
 */
import type { ShardTable } from '#core/observation'
import {
  ask,
  CONFIGURATION_GROUP,
  decodeChanged,
  encodeTableChange,
  isPlanRunning,
  pause,
  type Procedure,
  type TableChange,
} from '../../core/shards'
import type { ShardCluster } from './cluster'
import type { TableWish } from './plan'

const ASK_MS = 3_000
/** A change waits for the one before it, and looks at the table this often. */
const LOOK_EVERY_MS = 200

function changeOf(wish: TableWish, table: ShardTable, ids: readonly string[]): TableChange {
  const after = table.plan.id
  const nodes = ids.filter((id) => !('without' in wish && wish.without?.includes(id))).map((id) => ({ id, zone: null }))
  const group = table.groups[('nth' in wish ? wish.nth : 0) % table.groups.length]?.id ?? 0
  switch (wish.kind) {
    case 'cancel':
    case 'continue':
      return { kind: wish.kind, after }
    case 'remove':
      return { kind: 'remove', after, group }
    case 'move':
      return { kind: 'move', after, slots: wish.slots, to: group }
    default:
      return { kind: wish.kind, after, nodes }
  }
}

/** `table` returns the newest table. A change that still waits at the end of the plan's duration is left out. */
export function* operate(wish: TableWish, cluster: ShardCluster, table: () => ShardTable): Procedure<void> {
  while (wish.kind !== 'cancel' && isPlanRunning(table())) {
    yield* pause(LOOK_EVERY_MS)
    if (cluster.nowMs >= cluster.plan.durationMs) return
  }
  const change = changeOf(
    wish,
    table(),
    cluster.nodes.map(({ id }) => id),
  )
  const answer = yield* ask({ group: CONFIGURATION_GROUP, kind: 'propose', payload: encodeTableChange(change) }, ASK_MS)
  const changed = answer.kind === 'answered' && !answer.repeated ? decodeChanged(answer.reply) : null
  if (changed?.ok === false) cluster.tell('answer', `The operator's ${wish.kind} is refused: ${changed.error.message}`)
}
