/**
 * A data group's leader reconciles its slots with the shard table, and completes stalled moves. So the slots recover
 * even if the configuration group is down or this group missed a step.
 *
 * A move copies hash slots from a source group to a target in batches (pages). The source then freezes (stops serving
 * them), and the target takes over. To roll back, the target refuses the slots and the source thaws. Before the freeze,
 * a `closing` source admits no new transactions. Leftovers are data of slots that a group no longer owns. A group's
 * version rises with each change of its slots; the higher of its own and the shard table's wins. A `Procedure` is a
 * coroutine that yields to wait for replies and timers. A forced recovery restarts a group from a survivor after quorum
 * loss, and may lose writes.
 */
import type { ShardTable } from '#core/observation'
import { pause, type Procedure } from '../procedure'
import { covers, slotsIn } from '#core/observation/slots'
import { groupOf } from '../table'
import { MoveCalls, type Route } from './calls'
import { PAGE_BYTES_MAX, type ShardStatus } from './steps'

/** The leader of the configuration group gets this long to do the next step itself. */
const TAKEOVER_AFTER_MS = 1_000
const RETRY_MS = 100

interface LocalShard {
  readonly group: number
  status(): ShardStatus
  /** The other group of the slot's last move, if the slot is not owned here. */
  peerOf(slot: number): number | undefined
}

/**
 * Returns a group that received slots which the table still assigns to this one, if the table lists none of the
 * receivers. A forced recovery of the configuration group can cause that.
 */
function unknownPeer(shard: LocalShard, status: ShardStatus, table: ShardTable): number | undefined {
  const entry = groupOf(table, shard.group)
  if (entry?.version !== status.version || entry.slots === status.slots) return undefined
  const peers = slotsIn(entry.slots).flatMap((slot) => shard.peerOf(slot) ?? [])
  return peers.some((peer) => groupOf(table, peer)) ? undefined : peers[0]
}

export function needsReconciling(shard: LocalShard, table: ShardTable): boolean {
  const entry = groupOf(table, shard.group)
  const status = shard.status()
  const { version, move, hasLeftovers } = status
  return (
    entry !== undefined &&
    (entry.version !== version ||
      hasLeftovers ||
      move?.phase === 'closing' ||
      move?.phase === 'frozen' ||
      unknownPeer(shard, status, table) !== undefined)
  )
}

/** Runs until `needsReconciling` is false. */
export function* reconcileShard(shard: LocalShard, table: () => ShardTable): Procedure<void> {
  const { group } = shard
  const calls = new MoveCalls()
  const isBehind = (): boolean => shard.status().version < (groupOf(table(), group)?.version ?? 0)
  while (needsReconciling(shard, table())) {
    if (isBehind()) {
      yield* calls.settle(group, table())
      yield* pause(RETRY_MS)
      continue
    }
    const before = shard.status().move
    yield* pause(TAKEOVER_AFTER_MS)
    if (isBehind()) continue
    const status = shard.status()
    // A move has stalled if its phase did not change during the pause.
    const move = status.move?.id === before?.id && status.move?.phase === before?.phase ? status.move : null
    if (move?.phase === 'closing') yield* calls.step(group, { kind: 'reopen', id: move.id })
    if (move?.phase === 'frozen')
      yield* finishHandOver(calls, { id: move.id, slots: move.slots, from: group, to: move.peer })
    yield* calls.deleteLeftovers(group, status)
    yield* calls.reportIfAhead(group, status, table())
    // The local table may just be stale, so the configuration group decides.
    const peer = unknownPeer(shard, status, table())
    if (peer !== undefined) yield* calls.change({ kind: 'reclaim', group, groupVersion: status.version, peer })
  }
}

/** Frozen slots have no owner. They go to the target if it can take them, and back to the source otherwise. */
function* finishHandOver(calls: MoveCalls, route: Route): Procedure<void> {
  const { id, from, to } = route
  let target = yield* calls.status(to)
  while (target?.move?.id === id && target.move.phase === 'receiving') {
    const page = yield* calls.page(from, { id, cursor: target.move.cursor, bytesMax: PAGE_BYTES_MAX })
    if (page === null) return
    // Give up if the source's change counter went backwards, or it is no longer frozen and sends no checksum.
    if (page.readAt < target.move.readAt || (page.isLast && page.total === null)) break
    target = yield* calls.step(to, { kind: 'load', id, page })
  }
  if (target && !covers(target.slots, route.slots)) yield* calls.rollBack(route)
}
