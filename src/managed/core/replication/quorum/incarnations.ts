/**
 * First start of a quorum member, and its rebuild after losing its disk. Each disk is one incarnation of the member,
 * and every frame carries its sender's incarnation.
 *
 * A `new` member serves once a majority knows its incarnation. If a peer remembers a different incarnation, or more of
 * the member's writes, the member has lost data. It then starts a later incarnation in the stage `filling`
 * (rebuilding). First every peer must learn the new incarnation, after which it drops frames of the old one and purges
 * no tombstones. Then the member pulls from every peer. That restores all that it had acknowledged, and gives it the
 * highest of its sequence numbers that any member can ever see.
 *
 * A _generation_ counts a member's rebuilds. Incarnation 0 means unknown. A peer's `lastHeartbeat` is null until it
 * knows this member's current incarnation. The _floor_ is a version vector that stands in for all purged tombstones.
 */
import { EMPTY_VECTOR, join, numberOf } from '../../clock'
import type { Member } from './member'

/** An incarnation is its generation times this, plus a random part. */
const GENERATION = 2 ** 24
/** How many generations an incarnation may be ahead of the known one. */
const GENERATIONS_AHEAD_MAX = 1024

const generationOf = (incarnation: number): number => Math.floor(incarnation / GENERATION)
export const isPlausibleIncarnation = (incarnation: number, known: number): boolean =>
  generationOf(incarnation) <= generationOf(known) + GENERATIONS_AHEAD_MAX

export function startIncarnation(member: Member, generation: number): void {
  member.replica.setIncarnation(
    member.id,
    generation * GENERATION + member.config.random.integer(1, GENERATION),
    generation === 0 ? 'new' : 'filling',
  )
  for (const id of member.peers.keys()) member.resetPeer(id)
}

/** Starts a rebuild, in the generation after that of the incarnation `superseded`. */
export function startRebuild(member: Member, superseded = member.incarnation): void {
  startIncarnation(member, generationOf(superseded) + 1)
}

/** Records a peer's incarnation. Returns false if it is superseded. */
export function acceptIncarnation(member: Member, id: string, incarnation: number): boolean {
  const known = numberOf(member.replica.incarnations, id)
  if (incarnation === known) return true
  if (known !== 0 && generationOf(incarnation) <= generationOf(known)) return false
  member.replica.setIncarnation(id, incarnation)
  // A rebuild starts over: a pull counts only if no frame of an old incarnation can be accepted anywhere afterwards.
  for (const each of member.replica.stage === 'filling' ? member.peers.keys() : [id]) member.resetPeer(each)
  return true
}

/** True if a peer that remembers this incarnation of the member will never accept its current one. */
export const isSupersededBy = (member: Member, incarnation: number): boolean =>
  incarnation !== 0 &&
  incarnation !== member.incarnation &&
  generationOf(incarnation) >= generationOf(member.incarnation)

export const isKnownToAll = ({ peers }: Member): boolean =>
  [...peers.values()].every(({ lastHeartbeat }) => lastHeartbeat !== null)

/** Starts serving once a majority knows a new member, or a rebuilding one has pulled from every peer. */
export function serveIfReady(member: Member): void {
  const { replica, id } = member
  const peers = [...member.peers.values()]
  const heartbeats = peers.flatMap(({ lastHeartbeat }) => lastHeartbeat ?? [])
  const isReady =
    replica.stage === 'new' ? 2 * heartbeats.length >= peers.length : peers.every(({ isPulled }) => isPulled)
  if (!isReady) return
  if (replica.stage === 'filling') {
    for (const { stamp } of heartbeats) replica.clock.observe(stamp)
    replica.markHeld(new Map([[id, numberOf(replica.highest, id)]]))
    replica.raiseFloor(heartbeats.reduce((floor, lastHeartbeat) => join(floor, lastHeartbeat.floor), EMPTY_VECTOR))
  }
  replica.setIncarnation(id, member.incarnation, 'serving')
}
