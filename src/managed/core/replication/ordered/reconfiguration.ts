/**
 * Reconfiguration: when a member proposes a new configuration, which members it lists, and how it adopts the
 * configuration group's decision.
 */
import { decodeConfiguration, encodeConfiguration, type Configuration, type Seat } from './configuration'
import { settleWish, withControl } from './controls'
import { Epoch } from './epoch'
import { isGone, isReady } from './joining'
import { answers, meetPeers, ownHeartbeat, sendHeartbeats } from './presence'
import { dropReads } from './reads'
import type { OrderedState } from './state'

const NO_DATA = new Uint8Array(0)

/** True if this epoch cannot commit: a member has restarted, or a required peer is unresponsive. */
function isBroken(state: OrderedState): boolean {
  const { isSeated, partners, joiner, configuration, number } = state.epoch
  const hasRestarted = ({ id, life }: Seat): boolean => {
    const alive = state.peers.get(id)?.alive
    return alive?.epoch === number && alive.life !== life
  }
  return (
    !isSeated ||
    partners.some((id) => !answers(state, id)) ||
    configuration.members.some(hasRestarted) ||
    (joiner !== null && isGone(state, joiner))
  )
}

/**
 * Repeats the proposal every heartbeat interval while one is needed. Only in-sync members propose, because only they
 * are known to have all committed entries.
 */
export function tickReconfiguration(state: OrderedState): void {
  if (state.told.epoch > state.epoch.number) return
  state.brokenTicks = state.epoch.isMember && isBroken(state) ? state.brokenTicks + 1 : 0
  if (state.ticks - state.askedAtTick >= state.config.timing.heartbeatTicks) ask(state, state.brokenTicks > 0)
}

/** Proposes immediately if the process of a member that this one depends on has exited. */
export function askIfEnded(state: OrderedState): void {
  const { epoch, peers, isStranded } = state
  if (
    state.told.epoch === epoch.number &&
    epoch.isMember &&
    !isStranded &&
    epoch.partners.some((id) => peers.get(id)?.hasEnded)
  )
    ask(state, true)
}

function ask(state: OrderedState, cannotCommit: boolean): void {
  const { epoch, wish, ticks } = state
  const { configuration, joiner } = epoch
  const joins = joiner !== null && isReady(state, joiner) && !isGone(state, joiner) ? [joiner] : []
  if (!cannotCommit && joins.length === 0 && wish === null) return
  const members = survivors(state)
  if (members.length === 0) return
  const next: Configuration = {
    ...configuration,
    epoch: epoch.number + 1,
    members: [...members, ...joins],
    committed: Math.max(configuration.committed, state.log.committed),
  }
  const wished = wish === null ? next : withControl(next, wish.control)
  state.askedAtTick = ticks
  state.out.reconfigure = {
    expected: epoch.number === 0 ? null : encodeConfiguration(configuration),
    next: encodeConfiguration(wished.members.length > 0 ? wished : next),
  }
}

/**
 * Returns the responsive members that have lost no data, in their new order. Returns none while a member's first
 * heartbeat is still awaited.
 */
function survivors(state: OrderedState): readonly Seat[] {
  const {
    log,
    peers,
    epoch: { configuration },
  } = state
  const heard = []
  for (const seat of configuration.members.filter(({ id }) => answers(state, id))) {
    const alive = seat.id === state.config.nodeId ? ownHeartbeat(state) : peers.get(seat.id)?.alive
    if (!alive) return []
    heard.push({ ...alive, id: seat.id, isSeated: alive.life === seat.life })
  }
  const claimed = [...peers].map(([id, { alive }]) =>
    alive !== null && alive.epoch <= configuration.epoch && answers(state, id) ? alive.committed : 0,
  )
  const committed = Math.max(configuration.committed, log.committed, ...claimed)
  // A member may come back with an older copy of its disk.
  const whole = heard.filter(({ isSeated, lastIndex }) => isSeated || lastIndex >= committed)
  const [front] = whole
  if (front === undefined) {
    state.tellLoss(committed)
    return []
  }
  if (front.isSeated) return whole
  // More may be committed than any member knows. So a restarted member stays first only if no log is more up to date.
  const first = whole.reduce((best, each) =>
    (each.lastEpoch - best.lastEpoch || each.lastIndex - best.lastIndex) > 0 ? each : best,
  )
  return [first, ...whole.filter((each) => each !== first)]
}

/**
 * Handles a decision of the configuration group. The member stays in its epoch until the new configuration is durable,
 * as if the decision had arrived later.
 */
export function told(state: OrderedState, bytes: Uint8Array): void {
  const configuration = decodeConfiguration(bytes)
  if (configuration === null || configuration.epoch <= state.told.epoch) return
  state.told = configuration
  state.log.keep(configuration)
}

export function adopt(state: OrderedState): void {
  const {
    log,
    epoch: before,
    role,
    knowsCommitted,
    out: { events },
  } = state
  dropReads(state)
  const epoch = new Epoch(state.durable, state, log.committed)
  const term = epoch.number
  state.epoch = epoch
  state.brokenTicks = 0
  state.askedAtTick = -Infinity
  if (epoch.isMember) state.incoming = null
  // An excluded member drops its uncommitted entries. After a restart the commit index is only a hint, so the log stays
  // until the reader's entries overwrite it.
  else if (before.isSeated && knowsCommitted) log.truncate(log.committed + 1)
  if (epoch.leads) log.append({ index: log.lastIndex + 1, term, kind: 'no-op', data: NO_DATA })
  else state.loseProposals()
  meetPeers(state)
  sendHeartbeats(state)
  settleWish(state)
  events.push({ kind: 'term-changed', term }, { kind: 'members-changed', members: epoch.claims, index: log.committed })
  if (state.role !== role)
    events.push({ kind: 'role-changed', role: state.role, term, why: 'the configuration has changed' })
  events.push({ kind: 'leader-changed', leaderId: state.leaderId, term })
  if (before.isOnRoster && !epoch.isOnRoster) events.push({ kind: 'removed', index: log.committed })
}
