/**
 * A member that was left out comes back: the reader feeds it, then commits wait for it, and only then is the
 * configuration asked to take it in.
 */
import { Receiver, type Joiner } from './epoch'
import { answers } from './presence'
import { probe } from './replication'
import type { OrderedState } from './state'

/** A joiner must be in touch with every member, or its joining would push another one out. */
function lifeIfFit(state: OrderedState, id: string): number | null {
  const alive = state.peers.get(id)?.alive
  return alive?.epoch === state.epoch.number && alive.isInTouch === 1 && answers(state, id) ? alive.life : null
}

export const isGone = (state: OrderedState, joiner: Joiner): boolean => lifeIfFit(state, joiner.id) !== joiner.life

export const isReady = ({ log }: OrderedState, { receiver }: Joiner): boolean => receiver.stored >= log.committed

/** All joiners catch up at once. One of them is taken in with each epoch. */
export function tickJoining(state: OrderedState): void {
  const { epoch, log, ticks } = state
  // Once a joiner counts, it counts until the epoch ends: the request to take it in may take effect at any time.
  if (!epoch.reads || !state.knowsCommitted || epoch.joiner !== null) return
  for (const joiner of epoch.joiners.values()) {
    if (isGone(state, joiner)) {
      epoch.receivers.splice(epoch.receivers.indexOf(joiner.receiver), 1)
      epoch.joiners.delete(joiner.id)
    } else if (epoch.joiner === null && joiner.receiver.stored >= joiner.lap.target) {
      // Under load a joiner is never level. After a short lap it is so near that commits can wait for it.
      joiner.receiver.counts = ticks - joiner.lap.startedAtTick <= state.config.timing.electionTicks
      joiner.lap = { target: log.committed, startedAtTick: ticks }
      if (joiner.receiver.counts) epoch.joiner = joiner
    }
  }
  addJoiners(state)
}

function addJoiners(state: OrderedState): void {
  const { epoch, log } = state
  for (const [id, { alive }] of state.peers) {
    if (alive === null || epoch.others.includes(id) || epoch.joiners.has(id) || lifeIfFit(state, id) === null) continue
    if (alive.committed > log.lastIndex) {
      state.tellLoss(alive.committed)
      continue
    }
    const receiver = new Receiver(id, Math.min(alive.committed, log.committed) + 1, state.config.limits)
    receiver.counts = false
    epoch.receivers.push(receiver)
    epoch.joiners.set(id, {
      id,
      life: alive.life,
      receiver,
      lap: { target: log.committed, startedAtTick: state.ticks },
    })
    probe(state, receiver)
  }
}
