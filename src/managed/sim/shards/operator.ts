/**
 * The simulated operator changes the shard table as the console does: conditional on the latest plan's id, and retrying
 * after an unknown outcome.
 *
 * The table's `plan` is its latest rebalancing, whose id a change names in `after`. `cluster.plan` is the simulation's
 * input. `nth` picks a group, and `without` lists nodes to vacate. A `Procedure` is a generator that yields its
 * requests and pauses to a runner.
 */
import type { ShardTable } from '#core/observation'
import {
  sendRequest,
  CONFIGURATION_GROUP,
  decodeChanged,
  encodeTableChange,
  isPlanRunning,
  pause,
  type Procedure,
  type TableChange,
} from '../../core/shards'
import type { ShardCluster } from './cluster'
import type { TableChangeRequest } from './plan'

const REQUEST_TIMEOUT_MS = 3_000
/** A change waits for the previous one, polling the table this often. */
const POLL_INTERVAL_MS = 200

function changeOf(requested: TableChangeRequest, table: ShardTable, ids: readonly string[]): TableChange {
  const after = table.plan.id
  const nodes = ids
    .filter((id) => !('without' in requested && requested.without?.includes(id)))
    .map((id) => ({ id, zone: null }))
  const group = table.groups[('nth' in requested ? requested.nth : 0) % table.groups.length]?.id ?? 0
  switch (requested.kind) {
    case 'cancel':
    case 'continue':
      return { kind: requested.kind, after }
    case 'remove':
      return { kind: 'remove', after, group }
    case 'move':
      return { kind: 'move', after, slots: requested.slots, to: group }
    default:
      return { kind: requested.kind, after, nodes }
  }
}

/** `table` returns the newest table. A change that still waits at the end of the plan's duration is left out. */
export function* operate(
  requested: TableChangeRequest,
  cluster: ShardCluster,
  table: () => ShardTable,
): Procedure<void> {
  while (requested.kind !== 'cancel' && isPlanRunning(table())) {
    yield* pause(POLL_INTERVAL_MS)
    if (cluster.nowMs >= cluster.plan.durationMs) return
  }
  const change = changeOf(
    requested,
    table(),
    cluster.nodes.map(({ id }) => id),
  )
  const response = yield* sendRequest(
    { group: CONFIGURATION_GROUP, kind: 'propose', payload: encodeTableChange(change) },
    REQUEST_TIMEOUT_MS,
  )
  const changed = response.kind === 'answered' && !response.repeated ? decodeChanged(response.reply) : null
  if (changed?.ok === false)
    cluster.emit('answer', `The operator's ${requested.kind} is refused: ${changed.error.message}`)
}
