/**
 * A replica's periodic work, and its view-change timers (OSDI 1999, section 4.4; TOCS 2002, section 4.5.2).
 *
 * To _suspect_ the primary is to broadcast a call for a view change. The _pool_ holds the unexecuted requests. A
 * request's _source_ is the replica that submitted it.
 */
import { broadcastStatus, fetchMissing } from './catch-up'
import { STARVATION_TIMEOUTS } from './limits'
import { EQUIVOCATION_REASON } from './ordering'
import { expirePins } from './pins'
import { advanceRebuild } from './rebuild'
import { expireRequests, retransmitRequests } from './requests'
import type { PbftState } from './state'
import { watchTransfer } from './transfer'
import { suspect } from './suspicions'

/** Election timeouts after which the outcome of a leadership transfer is unknown. */
const LEADERSHIP_TRANSFER_TIMEOUTS = 8

export function tick(state: PbftState): void {
  state.ticks++
  for (const peer of state.peers) peer.responseCount = 0
  if (state.phase === 'active') watchPrimary(state)
  else watchViewChange(state)
  expireLeadershipTransfer(state)
  if (state.ticks % state.config.timing.heartbeatTicks !== 0) return
  expireRequests(state)
  retransmitRequests(state)
  watchTransfer(state)
  expirePins(state)
  fetchMissing(state)
  advanceRebuild(state)
  broadcastStatus(state)
}

/**
 * Suspects the primary if it was proven to equivocate (`accusedView`), executes nothing in time, or starves a request.
 */
function watchPrimary(state: PbftState): void {
  if (state.accusedView === state.view) return suspect(state, EQUIVOCATION_REASON)
  const isWaiting = state.pool.size > 0 || state.highest > state.executed
  if (!isWaiting) {
    state.timer = 0
    return
  }
  // This replica's own lag is not the primary's fault.
  if (state.isBehind) return
  if (!isQuorumConnected(state)) {
    state.timer = 0
    return
  }
  state.timer++
  if (state.timer >= state.timeoutTicks) return suspect(state, 'nothing was executed in time')
  if (tickOldest(state) >= STARVATION_TIMEOUTS * state.timeoutTicks)
    suspect(state, 'a request starved while others were executed')
}

/**
 * Counts a tick for the oldest request of each source, and returns the highest count. Time queued behind the same
 * source's older requests does not count, because a long queue is not the primary's fault. Sources count separately, so
 * that a Byzantine replica cannot hide a starved request behind its own.
 */
function tickOldest(state: PbftState): number {
  const counted = new Set<number>()
  let longest = 0
  for (const request of state.pool.values()) {
    // A request that a local client waits for counts as this replica's, even if a peer submitted it first.
    const source = request.tokens.length > 0 ? state.me : request.source
    if (counted.has(source)) continue
    counted.add(source)
    longest = Math.max(longest, ++request.ticksAsOldest)
  }
  return longest
}

/**
 * The timer runs only once a quorum has sent view-changes for this view or a later one. So no replica runs ahead alone,
 * and those that are behind eventually follow.
 */
function watchViewChange(state: PbftState): void {
  const senders = [...state.viewChanges.values()].filter(({ message }) => message.view >= state.view).length
  if (senders < state.group.quorum.size) return
  state.timer++
  if (state.timer >= state.timeoutTicks) suspect(state, 'no valid new view came in time')
}

/**
 * True if a quorum was heard from within half the timeout. A partitioned replica cannot assess the primary, and must
 * not help a Byzantine replica to depose it.
 */
function isQuorumConnected(state: PbftState): boolean {
  const since = state.ticks - state.timeoutTicks / 2
  const active = state.peers.filter(
    ({ lastContactTick }, replica) => replica === state.me || (lastContactTick !== null && lastContactTick >= since),
  )
  return active.length >= state.group.quorum.size
}

function expireLeadershipTransfer(state: PbftState): void {
  const pending = state.transferLeadership
  if (
    pending === null ||
    state.ticks - pending.sinceTick < LEADERSHIP_TRANSFER_TIMEOUTS * state.config.timing.electionTicks
  )
    return
  state.transferLeadership = null
  state.out.controls.push({ token: pending.token, outcome: { kind: 'unknown', why: 'timed-out' } })
}
