/**
 * Builds the observation that a primary-backup or chain member reports: role, epoch, log positions and lag.
 *
 * In the observation, `fence` is the number that orders successive leaders, and a position's `lineage` names the
 * history within which it is comparable. `rule: 'all'` means that a commit needs every member. Leaders of epochs after
 * `keptAfter` must have all that is committed here.
 */
import { unknown, type GroupObservation, type PeerObservation, type Position } from '#core/observation'
import type { Receiver } from './epoch'
import type { OrderedState } from './state'

const NOT_MEASURED = unknown('not-measured')

const position = (state: OrderedState, index: number): Position => ({
  unit: 'entries',
  lineage: state.config.groupId,
  value: BigInt(index),
})

export function describe(state: OrderedState): GroupObservation {
  const { log, epoch, role, route } = state
  const at = (index: number): Position => position(state, index)
  return {
    groupId: state.config.groupId,
    rule: 'all',
    route,
    role,
    fence: { kind: 'configuration', value: BigInt(epoch.number) },
    leaderId: epoch.first,
    members: epoch.reportedMembers,
    log: {
      firstAvailable: at(log.firstIndex),
      last: at(log.lastIndex),
      persisted: at(log.persisted),
      committed: at(log.committed),
      applied: at(log.applied),
      ...(epoch.isMember ? { keptAfter: BigInt(epoch.number) } : {}),
    },
    peers: epoch.receivers.map((receiver) => describeReceiver(state, receiver)),
  }
}

/**
 * Describes a node that this one sends entries to. `own` is its last durable index, or null before its first response.
 * The lag is that of this link alone, excluding members further down the chain.
 */
function describeReceiver(state: OrderedState, { id, own, snapshot, isRequired }: Receiver): PeerObservation {
  const {
    log,
    ticks,
    config: {
      timing: { tickMs },
    },
  } = state
  const peer = state.peers.get(id)
  const bytes = own === null ? null : log.bytesAfter(own)
  return {
    id,
    stage: 'flushed',
    position: own === null ? NOT_MEASURED : position(state, own),
    lag: {
      entries: own === null ? NOT_MEASURED : BigInt(Math.max(0, log.lastIndex - own)),
      bytes: bytes === null ? NOT_MEASURED : BigInt(bytes),
      seconds:
        own === null ? NOT_MEASURED : (state.ages.secondsBehind(own, log.lastIndex, ticks, tickMs) ?? NOT_MEASURED),
      silentForMs: peer?.alive ? (ticks - peer.lastContactTick) * tickMs : NOT_MEASURED,
      basis: 'leader-progress',
    },
    flow:
      snapshot === null
        ? isRequired
          ? 'replicate'
          : 'joining'
        : `snapshot ${snapshot.next + 1}/${snapshot.head.chunks}`,
  }
}
