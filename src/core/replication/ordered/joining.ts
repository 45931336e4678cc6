/** A member that was left out comes back: the reader feeds it, then commits wait for it, and only then is the configuration asked to take it in. */
import { Receiver, type Joiner } from './epoch'
import { answers } from './presence'
import { probe } from './replication'
import type { OrderedState } from './state'

/** After a lap of this many election timeouts the next joiner has its turn. What the first has received stays with it. */
const LAP_TIMEOUTS_MAX = 20

/** A joiner must be in touch with every member, or its joining would push another one out. */
function lifeIfFit(state: OrderedState, id: string): number | null {
  const alive = state.peers.get(id)?.alive
  return alive?.epoch === state.epoch.number && alive.isInTouch === 1 && answers(state, id) ? alive.life : null
}

export const isGone = (state: OrderedState, joiner: Joiner): boolean => lifeIfFit(state, joiner.id) !== joiner.life

export const isReady = ({ log }: OrderedState, { receiver }: Joiner): boolean => receiver.counts && receiver.stored >= log.committed

export function tickJoining(state: OrderedState): void {
  const { epoch, log, ticks } = state
  const { joiner } = epoch
  // Once a joiner counts, it counts until the epoch ends: the request to take it in may take effect at any time.
  if (!epoch.reads || !state.knowsCommitted || joiner?.receiver.counts === true) return
  if (joiner === null) return chooseJoiner(state)
  const lapTimeouts = (ticks - joiner.lap.startedAtTick) / state.config.timing.electionTicks
  if (isGone(state, joiner) || lapTimeouts > LAP_TIMEOUTS_MAX) {
    epoch.receivers.pop()
    epoch.joiner = null
  } else if (joiner.receiver.stored >= joiner.lap.target) {
    // Under load a joiner is never level. After a short lap it is so near that commits can wait for it.
    joiner.receiver.counts = lapTimeouts <= 1
    joiner.lap = { target: log.committed, startedAtTick: ticks }
  }
}

function chooseJoiner(state: OrderedState): void {
  const { epoch, log } = state
  for (const [id, peer] of state.peers) {
    const { alive } = peer
    if (alive === null || epoch.others.includes(id) || lifeIfFit(state, id) === null) continue
    if (alive.committed > log.lastIndex) {
      state.tellLoss(alive.committed)
      continue
    }
    // To the end of the queue.
    state.peers.delete(id)
    state.peers.set(id, peer)
    const receiver = new Receiver(id, Math.min(alive.committed, log.committed) + 1, state.config.limits)
    receiver.counts = false
    epoch.receivers.push(receiver)
    epoch.joiner = { id, life: alive.life, receiver, lap: { target: log.committed, startedAtTick: state.ticks } }
    return probe(state, receiver)
  }
}
