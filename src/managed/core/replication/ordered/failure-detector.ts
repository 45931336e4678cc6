/**
 * Failure detection. All members on the roster exchange heartbeats, so that any of them can propose a working
 * configuration.
 *
 * The _roster_ lists all configured nodes; a configuration's `members` are those that are in sync. An _epoch_ is the
 * period of one configuration, like a Raft term. `alive` is the heartbeat message, and `peer.alive` the last one
 * received, or null.
 */
import type { Message } from './messages'
import type { OrderedState, Peer } from './state'

const hasRecentContact = ({ ticks, config }: OrderedState, peer: Peer): boolean =>
  peer.alive !== null && ticks - peer.lastContactTick <= config.timing.electionTicks

/**
 * False after an election timeout without messages, and for a peer that for too long does not receive this member's
 * messages or is in another epoch.
 */
export function isResponsive(state: OrderedState, id: string): boolean {
  const peer = state.peers.get(id)
  if (peer === undefined) return id === state.config.nodeId
  if (peer.hasExited) return false
  // Members start at different times, so the first heartbeat gets the longer timeout.
  return (
    (peer.alive === null || hasRecentContact(state, peer)) &&
    state.ticks - peer.lastConfirmedTick <= state.longTimeoutTicks
  )
}

/**
 * Builds this member's heartbeat. Its flags are 0 or 1: `hearsYou` if the recipient's messages arrive here, and
 * `isInTouch` if there is two-way contact with all members.
 */
export function ownHeartbeat(state: OrderedState, hearsYou = true): Message<'alive'> {
  const { log, epoch, incarnation } = state
  const isInTouch = epoch.others.every((id) => isResponsive(state, id) && state.peers.get(id)?.alive?.hearsYou === 1)
  return {
    kind: 'alive',
    epoch: epoch.number,
    incarnation,
    lastIndex: log.lastIndex,
    lastEpoch: log.lastTerm,
    committed: log.committed,
    hearsYou: Number(hearsYou),
    isInTouch: Number(isInTouch),
  }
}

export function sendHeartbeats(state: OrderedState): void {
  for (const [id, peer] of state.peers) state.send(id, ownHeartbeat(state, hasRecentContact(state, peer)))
}

/** A stalled disk blocks every write. The member then stops sending heartbeats, so that the others exclude it. */
export const isDiskStuck = ({ log, ticks, longTimeoutTicks }: OrderedState): boolean =>
  ticks - (log.writes[0]?.startedAtTick ?? ticks) > longTimeoutTicks

/** Counts a tick in which a stalled disk prevents commits. Peers may share the disk, so they are not suspected. */
export function tickStuck(state: OrderedState): void {
  state.ticksUnableToCommit++
  for (const peer of state.peers.values()) peer.lastContactTick = peer.lastConfirmedTick = state.ticks
}

/** Updates `peers` from the roster, and gives each one time to adopt the epoch. */
export function syncPeers(state: OrderedState): void {
  const { ticks, peers, epoch, config } = state
  const others = epoch.isOnRoster ? epoch.configuration.roster.filter(({ id }) => id !== config.nodeId) : []
  state.peers = new Map(
    others.map(({ id }) => [
      id,
      { lastContactTick: ticks, alive: null, hasExited: false, ...peers.get(id), lastConfirmedTick: ticks },
    ]),
  )
}
