/**
 * How a member begins, and how it begins again after it lost its disk. Each disk is one life of its member, and every
 * frame names the life of its sender.
 *
 * A `new` member serves once a majority knows its life. If a peer remembers another life of it, or more of its writes,
 * it has lost data and begins a later life. It is `filling` then. First every peer has to know the new life: from then
 * on each drops the frames of the old one and forgets no deletion. Then it pulls from every peer. So it holds again all
 * that it had confirmed, and knows the highest of its numbers that anybody can ever see.
 */
import { EMPTY_VECTOR, join, numberOf } from '../../clock'
import type { Member } from './member'

/** A life is its generation times this, plus a drawn part. */
const GENERATION = 2 ** 24
/** How many generations a life may be ahead of the one that is known. */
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

/** Returns false for a life that is over. */
export function acceptLife(member: Member, id: string, life: number): boolean {
  const known = numberOf(member.replica.lives, id)
  if (life === known) return true
  if (known !== 0 && generationOf(life) <= generationOf(known)) return false
  member.replica.setLife(id, life)
  // What is pulled counts only if no frame of an old life can arrive anywhere afterwards.
  for (const each of member.replica.stage === 'filling' ? member.peers.keys() : [id]) member.meet(each)
  return true
}

/** True if a peer that remembers this life of the member will never accept its present one. */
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
