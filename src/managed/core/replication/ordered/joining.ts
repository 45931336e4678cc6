/**
 * Brings a new or excluded member into the configuration, in three steps: the primary or tail catches it up, then
 * commits start waiting for it, and only then is a configuration that includes it proposed.
 *
 * A _joiner_ is a node that is catching up to become a member; once it is _required_, commits wait for it. It catches
 * up in _rounds_, each to the commit index at the round's start; `receiver.stored` is its last durable index. The
 * _reader_ is the primary, or the tail of a chain. An _epoch_ is the period of one configuration, like a Raft term. An
 * _incarnation_ is a random number that identifies one start of a member's process. `alive` is the heartbeat message,
 * and `peer.alive` the last one received, or null.
 */
import { Receiver, type Joiner } from './epoch'
import { isResponsive } from './failure-detector'
import { probe } from './replication'
import type { OrderedState } from './state'

/**
 * Returns the peer's incarnation, or null if it may not join. It must reach every member (`isInTouch`), or its joining
 * would evict another.
 */
function incarnationIfEligible(state: OrderedState, id: string): number | null {
  const alive = state.peers.get(id)?.alive
  return alive?.epoch === state.epoch.number && alive.isInTouch === 1 && isResponsive(state, id)
    ? alive.incarnation
    : null
}

/** True if the joiner has restarted, or is no longer eligible. */
export const isJoinerLost = (state: OrderedState, joiner: Joiner): boolean =>
  incarnationIfEligible(state, joiner.id) !== joiner.incarnation

export const isCaughtUp = ({ log }: OrderedState, { receiver }: Joiner): boolean => receiver.stored >= log.committed

/** Joiners catch up concurrently, but each epoch admits only one. */
export function tickJoining(state: OrderedState): void {
  const { epoch, log, ticks } = state
  // A required joiner stays required until the epoch ends: the proposal to admit it may take effect at any time.
  if (!epoch.isReader || !state.knowsCommitted || epoch.joiner !== null) return
  for (const joiner of epoch.joiners.values()) {
    if (isJoinerLost(state, joiner)) {
      epoch.receivers.splice(epoch.receivers.indexOf(joiner.receiver), 1)
      epoch.joiners.delete(joiner.id)
    } else if (epoch.joiner === null && joiner.receiver.stored >= joiner.round.target) {
      // Under load a joiner never fully catches up. After a short round it is close enough for commits to wait for it.
      joiner.receiver.isRequired = ticks - joiner.round.startedAtTick <= state.config.timing.electionTicks
      joiner.round = { target: log.committed, startedAtTick: ticks }
      if (joiner.receiver.isRequired) epoch.joiner = joiner
    }
  }
  addJoiners(state)
}

/** Starts replicating to every eligible peer that is neither a member nor a joiner yet. */
function addJoiners(state: OrderedState): void {
  const { epoch, log } = state
  for (const [id, { alive }] of state.peers) {
    if (
      alive === null ||
      epoch.others.includes(id) ||
      epoch.joiners.has(id) ||
      incarnationIfEligible(state, id) === null
    )
      continue
    if (alive.committed > log.lastIndex) {
      state.reportDataLoss(alive.committed)
      continue
    }
    const receiver = new Receiver(id, Math.min(alive.committed, log.committed) + 1, state.config.limits)
    receiver.isRequired = false
    epoch.receivers.push(receiver)
    epoch.joiners.set(id, {
      id,
      incarnation: alive.incarnation,
      receiver,
      round: { target: log.committed, startedAtTick: state.ticks },
    })
    probe(state, receiver)
  }
}
