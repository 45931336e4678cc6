/**
 * Who answers. Everybody on the roster sends heartbeats to everybody else, so that any member can name a configuration
 * that works.
 */
import type { Message } from './messages'
import type { OrderedState, Peer } from './state'

const isHeard = ({ ticks, config }: OrderedState, peer: Peer): boolean =>
  peer.alive !== null && ticks - peer.heardAtTick <= config.timing.electionTicks

/** False after an election timeout of silence, and for a peer that stays deaf or in another epoch. */
export function answers(state: OrderedState, id: string): boolean {
  const peer = state.peers.get(id)
  if (peer === undefined) return id === state.config.nodeId
  if (peer.hasEnded) return false
  // Members start one after the other: the first word may take longer.
  return (peer.alive === null || isHeard(state, peer)) && state.ticks - peer.agreedAtTick <= state.patienceTicks
}

export function ownHeartbeat(state: OrderedState, hearsYou = true): Message<'alive'> {
  const { log, epoch, life } = state
  const isInTouch = epoch.others.every((id) => answers(state, id) && state.peers.get(id)?.alive?.hearsYou === 1)
  return {
    kind: 'alive',
    epoch: epoch.number,
    life,
    lastIndex: log.lastIndex,
    lastEpoch: log.lastTerm,
    committed: log.committed,
    hearsYou: Number(hearsYou),
    isInTouch: Number(isInTouch),
  }
}

export function sendHeartbeats(state: OrderedState): void {
  for (const [id, peer] of state.peers) state.send(id, ownHeartbeat(state, isHeard(state, peer)))
}

/** A member whose disk hangs holds up every write. It falls silent, so that the others leave it out. */
export const isDiskStuck = ({ log, ticks, patienceTicks }: OrderedState): boolean =>
  ticks - (log.writes[0]?.startedAtTick ?? ticks) > patienceTicks

/** The others may share the disk, so their silence meanwhile is not held against them. */
export function tickStuck(state: OrderedState): void {
  state.brokenTicks++
  for (const peer of state.peers.values()) peer.heardAtTick = peer.agreedAtTick = state.ticks
}

/** Keeps a peer for everybody on the roster, and gives each time to adopt the epoch. */
export function meetPeers(state: OrderedState): void {
  const { ticks, peers, epoch, config } = state
  const others = epoch.isOnRoster ? epoch.configuration.roster.filter(({ id }) => id !== config.nodeId) : []
  state.peers = new Map(
    others.map(({ id }) => [
      id,
      { heardAtTick: ticks, alive: null, hasEnded: false, ...peers.get(id), agreedAtTick: ticks },
    ]),
  )
}
