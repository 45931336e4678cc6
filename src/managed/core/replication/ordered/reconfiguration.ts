/**
 * Reconfiguration: when a member proposes a new configuration, which members it lists, and how it adopts the
 * configuration group's decision.
 *
 * The _configuration group_ is a separate Raft group that stores the configuration, and changes it by compare-and-swap.
 * An _epoch_ is the period of one configuration, like a Raft term. A member is _active_ if the configuration lists its
 * current _incarnation_ (a random id of its process start). Its _partners_ are the members that it depends on directly.
 * A _joiner_ is a node that is catching up to become a member; once it is _required_, commits wait for it. The _reader_
 * is the primary, or the tail of a chain. A member is _stranded_ if its epoch has been unable to commit for an election
 * timeout. `alive` is the heartbeat message, and `peer.alive` the last one received, or null. `pendingControl` is an
 * operator's request.
 */
import { decodeConfiguration, encodeConfiguration, type Configuration, type MemberIncarnation } from './configuration'
import { settleControl, withControl } from './controls'
import { Epoch } from './epoch'
import { isJoinerLost, isCaughtUp } from './joining'
import { isResponsive, syncPeers, ownHeartbeat, sendHeartbeats } from './failure-detector'
import { dropReads } from './reads'
import type { OrderedState } from './state'

const NO_DATA = new Uint8Array(0)

/** True if this epoch cannot commit: a member has restarted, or a required peer is unresponsive. */
function isEpochBlocked(state: OrderedState): boolean {
  const { isActive, partners, joiner, configuration, number } = state.epoch
  const hasRestarted = ({ id, incarnation }: MemberIncarnation): boolean => {
    const alive = state.peers.get(id)?.alive
    return alive?.epoch === number && alive.incarnation !== incarnation
  }
  return (
    !isActive ||
    partners.some((id) => !isResponsive(state, id)) ||
    configuration.members.some(hasRestarted) ||
    (joiner !== null && isJoinerLost(state, joiner))
  )
}

/**
 * Repeats the proposal every heartbeat interval while one is needed. Only in-sync members propose, because only they
 * are known to have all committed entries.
 */
export function tickReconfiguration(state: OrderedState): void {
  if (state.received.epoch > state.epoch.number) return
  state.ticksUnableToCommit = state.epoch.isMember && isEpochBlocked(state) ? state.ticksUnableToCommit + 1 : 0
  if (state.ticks - state.proposedAtTick >= state.config.timing.heartbeatTicks)
    proposeConfiguration(state, state.ticksUnableToCommit > 0)
}

/** Proposes immediately if the process of a member that this one depends on has exited. */
export function proposeIfPeerExited(state: OrderedState): void {
  const { epoch, peers, isStranded } = state
  if (
    state.received.epoch === epoch.number &&
    epoch.isMember &&
    !isStranded &&
    epoch.partners.some((id) => peers.get(id)?.hasExited)
  )
    proposeConfiguration(state, true)
}

function proposeConfiguration(state: OrderedState, cannotCommit: boolean): void {
  const { epoch, pendingControl, ticks } = state
  const { configuration, joiner } = epoch
  const admittedJoiners = joiner !== null && isCaughtUp(state, joiner) && !isJoinerLost(state, joiner) ? [joiner] : []
  if (!cannotCommit && admittedJoiners.length === 0 && pendingControl === null) return
  const members = survivors(state)
  if (members.length === 0) return
  const next: Configuration = {
    ...configuration,
    epoch: epoch.number + 1,
    members: [...members, ...admittedJoiners],
    committed: Math.max(configuration.committed, state.log.committed),
  }
  const requested = pendingControl === null ? next : withControl(next, pendingControl.control)
  state.proposedAtTick = ticks
  state.out.reconfigure = {
    expected: epoch.number === 0 ? null : encodeConfiguration(configuration),
    next: encodeConfiguration(requested.members.length > 0 ? requested : next),
  }
}

/**
 * Returns the responsive members that have lost no data, in their new order. Returns none while a member's first
 * heartbeat is still awaited.
 */
function survivors(state: OrderedState): readonly MemberIncarnation[] {
  const {
    log,
    peers,
    epoch: { configuration },
  } = state
  const responsive = []
  for (const member of configuration.members.filter(({ id }) => isResponsive(state, id))) {
    const alive = member.id === state.config.nodeId ? ownHeartbeat(state) : peers.get(member.id)?.alive
    if (!alive) return []
    responsive.push({ ...alive, id: member.id, isActive: alive.incarnation === member.incarnation })
  }
  const peerCommitIndexes = [...peers].map(([id, { alive }]) =>
    alive !== null && alive.epoch <= configuration.epoch && isResponsive(state, id) ? alive.committed : 0,
  )
  const committed = Math.max(configuration.committed, log.committed, ...peerCommitIndexes)
  // A member may come back with an older copy of its disk.
  const intact = responsive.filter(({ isActive, lastIndex }) => isActive || lastIndex >= committed)
  const [firstIntact] = intact
  if (firstIntact === undefined) {
    state.reportDataLoss(committed)
    return []
  }
  if (firstIntact.isActive) return intact
  // More may be committed than any member knows. So a restarted member stays first only if no log is more up to date.
  const first = intact.reduce((best, each) =>
    (each.lastEpoch - best.lastEpoch || each.lastIndex - best.lastIndex) > 0 ? each : best,
  )
  return [first, ...intact.filter((each) => each !== first)]
}

/**
 * Handles a decision of the configuration group. The member stays in its epoch until the new configuration is durable,
 * as if the decision had arrived later.
 */
export function receiveConfiguration(state: OrderedState, bytes: Uint8Array): void {
  const configuration = decodeConfiguration(bytes)
  if (configuration === null || configuration.epoch <= state.received.epoch) return
  state.received = configuration
  state.log.storeConfiguration(configuration)
}

/** Enters the epoch of the newest durable configuration. */
export function adoptConfiguration(state: OrderedState): void {
  const {
    log,
    epoch: previousEpoch,
    role,
    knowsCommitted,
    out: { events },
  } = state
  dropReads(state)
  const epoch = new Epoch(state.durable, state, log.committed)
  const term = epoch.number
  state.epoch = epoch
  state.ticksUnableToCommit = 0
  state.proposedAtTick = -Infinity
  if (epoch.isMember) state.incoming = null
  // An excluded member drops its uncommitted entries. After a restart the commit index is only a hint, so the log stays
  // until the reader's entries overwrite it.
  else if (previousEpoch.isActive && knowsCommitted) log.truncate(log.committed + 1)
  if (epoch.isLeader) log.append({ index: log.lastIndex + 1, term, kind: 'no-op', data: NO_DATA })
  else state.failProposals()
  syncPeers(state)
  sendHeartbeats(state)
  settleControl(state)
  events.push(
    { kind: 'term-changed', term },
    { kind: 'members-changed', members: epoch.reportedMembers, index: log.committed },
  )
  if (state.role !== role)
    events.push({ kind: 'role-changed', role: state.role, term, why: 'the configuration has changed' })
  events.push({ kind: 'leader-changed', leaderId: state.leaderId, term })
  if (previousEpoch.isOnRoster && !epoch.isOnRoster) events.push({ kind: 'removed', index: log.committed })
}
