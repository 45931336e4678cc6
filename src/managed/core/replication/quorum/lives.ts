/**
 * First start of a quorum member, and its rebuild after losing its disk. Each disk is one incarnation of the member,
 * and every frame carries its sender's incarnation.
 *
 * A `new` member serves once a majority knows its incarnation. If a peer remembers a different incarnation, or more of
 * the member's writes, the member has lost data. It then starts a later incarnation in the stage `filling`
 * (rebuilding). First every peer must learn the new incarnation, after which it drops frames of the old one and purges
 * no tombstones. Then the member pulls from every peer. That restores all that it had acknowledged, and gives it the
 * highest of its sequence numbers that any member can ever see.
 */
import { EMPTY_VECTOR, join, numberOf } from '../../clock'
import type { Member } from './member'

/** An incarnation is its generation times this, plus a random part. */
const GENERATION = 2 ** 24
/** How many generations an incarnation may be ahead of the known one. */
const GENERATIONS_RISE_MAX = 1024

const generationOf = (life: number): number => Math.floor(life / GENERATION)
export const isWithinReach = (life: number, known: number): boolean =>
  generationOf(life) <= generationOf(known) + GENERATIONS_RISE_MAX

export function beginLife(member: Member, generation: number): void {
  member.replica.setLife(
    member.id,
    generation * GENERATION + member.config.random.integer(1, GENERATION),
    generation === 0 ? 'new' : 'filling',
  )
  for (const id of member.peers.keys()) member.meet(id)
}

export function beginAgain(member: Member, after = member.life): void {
  beginLife(member, generationOf(after) + 1)
}

/** Records a peer's incarnation. Returns false if it is superseded. */
export function acceptLife(member: Member, id: string, life: number): boolean {
  const known = numberOf(member.replica.lives, id)
  if (life === known) return true
  if (known !== 0 && generationOf(life) <= generationOf(known)) return false
  member.replica.setLife(id, life)
  // A rebuild starts over: a pull counts only if no frame of an old incarnation can be accepted anywhere afterwards.
  for (const each of member.replica.stage === 'filling' ? member.peers.keys() : [id]) member.meet(each)
  return true
}

/** True if a peer that remembers this incarnation of the member will never accept its current one. */
export const isInTheWay = (member: Member, life: number): boolean =>
  life !== 0 && life !== member.life && generationOf(life) >= generationOf(member.life)

export const isKnownToAll = ({ peers }: Member): boolean => [...peers.values()].every(({ said }) => said !== null)

export function serveIfReady(member: Member): void {
  const { replica, id } = member
  const peers = [...member.peers.values()]
  const heartbeats = peers.flatMap(({ said }) => said ?? [])
  const isReady =
    replica.stage === 'new' ? 2 * heartbeats.length >= peers.length : peers.every(({ isPulled }) => isPulled)
  if (!isReady) return
  if (replica.stage === 'filling') {
    for (const { stamp } of heartbeats) replica.clock.see(stamp)
    replica.hold(new Map([[id, numberOf(replica.highest, id)]]))
    replica.raiseFloor(heartbeats.reduce((floor, said) => join(floor, said.floor), EMPTY_VECTOR))
  }
  replica.setLife(id, member.life, 'serving')
}
