/** When a replica gives up on the primary (OSDI 1999, section 4.4; TOCS 2002, section 4.5.2). */
import { broadcastStatus, fetchMissing } from './catch-up'
import { STARVATION_TIMEOUTS } from './limits'
import { LIED } from './ordering'
import { expirePins } from './pins'
import { goOnRefilling } from './refill'
import { giveUpOld, passOnAgain } from './requests'
import type { PbftState } from './state'
import { watchTransfer } from './transfer'
import { suspect } from './suspicions'

/** Timeouts after which a hand-over that was asked for counts as not known. */
const HAND_OVER_TIMEOUTS = 8

export function tick(state: PbftState): void {
  state.ticks++
  for (const peer of state.peers) peer.answered = 0
  if (state.phase === 'active') watchPrimary(state)
  else watchViewChange(state)
  giveUpHandOver(state)
  if (state.ticks % state.config.timing.heartbeatTicks !== 0) return
  giveUpOld(state)
  passOnAgain(state)
  watchTransfer(state)
  expirePins(state)
  fetchMissing(state)
  goOnRefilling(state)
  broadcastStatus(state)
}

function watchPrimary(state: PbftState): void {
  if (state.accusedView === state.view) return suspect(state, LIED)
  const isWaiting = state.pool.size > 0 || state.highest > state.executed
  if (!isWaiting) {
    state.timer = 0
    return
  }
  // What this replica itself lacks is no fault of the primary.
  if (state.isBehind) return
  if (!isInTouch(state)) {
    state.timer = 0
    return
  }
  state.timer++
  if (state.timer >= state.timeoutTicks) return suspect(state, 'nothing was executed in time')
  if (tickOldest(state) >= STARVATION_TIMEOUTS * state.timeoutTicks)
    suspect(state, 'a request starved while others were executed')
}

/**
 * Counts a tick for the oldest request of each source, and returns the highest count. Time behind older requests of the
 * same source does not count: a long queue is no fault of the primary. Sources count separately, so that a liar cannot
 * hide a starved request behind its own requests.
 */
function tickOldest(state: PbftState): number {
  const counted = new Set<number>()
  let longest = 0
  for (const request of state.pool.values()) {
    const source = request.tokens.length > 0 ? state.me : request.source
    if (counted.has(source)) continue
    counted.add(source)
    longest = Math.max(longest, ++request.ticksAsOldest)
  }
  return longest
}

/**
 * Counts only once a quorum has left for this view or a later one: a replica alone does not run ahead of the others,
 * and those whom one ran ahead of follow it in time.
 */
function watchViewChange(state: PbftState): void {
  const gone = [...state.viewChanges.values()].filter(({ message }) => message.view >= state.view).length
  if (gone < state.group.quorum.size) return
  state.timer++
  if (state.timer >= state.timeoutTicks) suspect(state, 'no valid new view came in time')
}

/**
 * It heard a quorum within half its time-out. One that is cut off learns nothing of the primary, and must not help a
 * liar to end its view.
 */
function isInTouch(state: PbftState): boolean {
  const since = state.ticks - state.timeoutTicks / 2
  const heard = state.peers.filter(
    ({ heardAtTick }, replica) => replica === state.me || (heardAtTick !== null && heardAtTick >= since),
  )
  return heard.length >= state.group.quorum.size
}

function giveUpHandOver(state: PbftState): void {
  const asked = state.transferLeadership
  if (asked === null || state.ticks - asked.sinceTick < HAND_OVER_TIMEOUTS * state.config.timing.electionTicks) return
  state.transferLeadership = null
  state.out.controls.push({ token: asked.token, outcome: { kind: 'unknown', why: 'timed-out' } })
}
