/**
 * The learner: tracks which slots are chosen, and fetches missing values. Chosen values never change, so any member can
 * serve them. One that has trimmed the slots offers its snapshot instead.
 *
 * The _chosen index_ (`chosen`) is the slot up to which all values are known to be chosen. `knownChosen` is the highest
 * one that any peer reported. A `learn` message requests values, and `decided` returns them. `learnSentTick` is -1
 * while no request is in flight. A _fact_ is an event recorded for the simulator's invariant checks, only if
 * `isWatched` is set.
 */
import { assert } from '#core/base'
import type { Ballot } from './ballot'
import { decodeConfiguration } from './configuration-codec'
import { preempted, windowMoved } from './phase-one'
import { offerSnapshot } from './snapshot-transfer'
import type { PaxosState } from './state'
import { checkMembership, configurationChosen } from './reconfiguration'
import { followLeader } from './ballot-election'
import type { Chosen, Decided, Learn } from './types'
import type { Accepted } from './types'

/** The most `decided` messages sent in response to one `learn`. */
const RESPONSES_MAX = 4
/** Ticks without progress before values are requested. Messages in flight may still fill the gap. */
const GAP_TIMEOUT_TICKS = 2

/** The leader of `ballot` reports slots up to `index` as chosen, so values accepted here in that ballot are chosen. */
export function learnChosen(state: PaxosState, from: string, ballot: number, index: number): void {
  state.observeChosen(index, from)
  if (index <= state.log.chosen) return
  state.log.markChosen(ballot, index)
  advanceChosen(state)
}

export function receiveChosen(state: PaxosState, from: string, { ballot, chosen }: Chosen): void {
  state.observeBallot(ballot)
  if (ballot >= state.promised) followLeader(state, from, ballot, true)
  // This remains true even if the sender no longer leads.
  learnChosen(state, from, ballot, chosen)
}

/** Advances the chosen index over all consecutive slots known to be chosen. */
export function advanceChosen(state: PaxosState): void {
  const { log } = state
  const before = log.chosen
  for (let accepted = log.advance(); accepted; accepted = log.advance()) {
    state.fact({ kind: 'chosen', entry: accepted })
    if (accepted.kind === 'members') configurationChosen(state, accepted.slot, readConfiguration(accepted))
  }
  if (log.chosen === before) return
  state.learnTick = state.ticks
  state.knownChosen = Math.max(state.knownChosen, log.chosen)
  checkMembership(state)
  windowMoved(state)
}

function readConfiguration(accepted: Accepted): NonNullable<ReturnType<typeof decodeConfiguration>> {
  const configuration = decodeConfiguration(accepted.data)
  assert(configuration !== null, 'a chosen membership change can be decoded')
  return configuration
}

/** Requests missing values if the chosen index has stalled. An unanswered request is repeated after two heartbeats. */
export function tickLearner(state: PaxosState): void {
  const { log } = state
  if (state.knownChosen <= log.chosen || state.isInstalling || state.transfer.incoming) return
  const isWaiting =
    state.learnSentTick >= 0 && state.ticks - state.learnSentTick < 2 * state.config.timing.heartbeatTicks
  if (!isWaiting && state.ticks - state.learnTick >= GAP_TIMEOUT_TICKS) state.sendLearn()
}

export function receiveLearn(state: PaxosState, from: string, learn: Learn): void {
  const { log } = state
  if (learn.from < log.first) return offerSnapshot(state, from)
  let next = learn.from
  for (let i = 0; i < RESPONSES_MAX && next <= log.chosen; i++) {
    const entries = log.read(next, log.chosen, state.config.limits.appendBytesMax)
    state.send(from, { kind: 'decided', entries, chosen: log.chosen })
    next += entries.length
  }
}

/**
 * Recording a value as accepted in a ballot implies promising that ballot. A leader of a lower ballot must step down
 * before it announces the slot as chosen, or followers would take its own proposal for the chosen value.
 */
function promiseLearnedBallot(state: PaxosState, from: string, ballot: Ballot): void {
  if (ballot <= state.promised) return
  preempted(state, ballot, `${from} knows of a choice in a later ballot`)
  state.promise(ballot)
}

export function receiveDecided(state: PaxosState, from: string, { entries, chosen }: Decided): void {
  const { log } = state
  state.observeChosen(chosen, from)
  if (state.isInstalling) return
  for (const entry of entries) {
    if (entry.slot <= log.chosen || log.isTooFar(entry.slot)) continue
    promiseLearnedBallot(state, from, entry.ballot)
    const existing = log.get(entry.slot)
    // Both have the same value: retain the one with the higher ballot.
    const slot = existing && existing.accepted.ballot >= entry.ballot ? existing : log.put(entry)
    slot.isChosen = true
  }
  const before = log.chosen
  advanceChosen(state)
  if (log.chosen === before) return
  state.learnSentTick = -1
  const hasLearntAllEntries = log.chosen >= (entries.at(-1)?.slot ?? 0)
  // If more than a pipeline window (`alpha` slots) is still missing, continue without waiting for a tick.
  if (hasLearntAllEntries && state.knownChosen > log.chosen + state.options.alpha) state.sendLearn()
}
