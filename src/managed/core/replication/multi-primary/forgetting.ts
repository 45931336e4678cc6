/** What is kept for the others, and when it goes. */
import { covers, numberOf } from '../../clock'
import type { Member } from './member'
import type { Peer } from './peer'

/**
 * Deleted keys that wait for a member that is gone. Beyond this the oldest go anyway: an older write of that member
 * then shows again, at every member.
 */
const DELETIONS_KEPT_MAX = 100_000
const DELETIONS_EACH_BEAT_MAX = 256
const NO_CLIENT = '0'.repeat(16)

export function forgetUpdates({ replica, peers }: Member): void {
  for (const [writer, number] of replica.applied) {
    let heldByAll = number
    for (const peer of peers.values()) heldByAll = Math.min(heldByAll, numberOf(peer.vector, writer))
    replica.backlog.forget(writer, heldByAll)
  }
}

/** True if the peer holds the deletion, and all that it wrote before is applied here. */
export const hasMet = ({ reached }: Peer, { replica }: Member, name: string): boolean =>
  replica.keys.get(name).versions.every(({ dot }) => reached && covers(reached.vector, dot))

/**
 * Forgetting a deleted key is an update, so equal vectors still mean equal states. The first member by name makes it;
 * if several do, no harm is done.
 */
export function forgetDeletions(member: Member): void {
  const { gone } = member.replica.keys
  if (gone.size === 0 || member.heard.some(({ id }) => id < member.id)) return
  const peers = [...member.peers.values()]
  let count = 0
  for (const name of gone) {
    const isDue = gone.size > DELETIONS_KEPT_MAX || peers.every((peer) => hasMet(peer, member, name))
    if (!isDue || ++count > DELETIONS_EACH_BEAT_MAX || !member.prepareToWrite()) return
    member.write(name, null, NO_CLIENT)
  }
}
