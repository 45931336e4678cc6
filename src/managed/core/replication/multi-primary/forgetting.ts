/** Garbage collection: purges updates from the backlog, and tombstones from the keys, once no peer needs them. */
import { covers, numberOf } from '../../clock'
import type { Member } from './member'
import type { Peer } from './peer'

/**
 * How many tombstones are retained for an unreachable member. Beyond this the oldest are purged anyway, so an older
 * write of that member can reappear at every member.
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

/** True if the peer has the deletion, and everything that it wrote before receiving it is applied here. */
export const hasMet = ({ reached }: Peer, { replica }: Member, name: string): boolean =>
  replica.keys.get(name).versions.every(({ dot }) => reached && covers(reached.vector, dot))

/**
 * Purging a tombstone is itself a replicated update, so equal vectors still imply equal states. The reachable member
 * with the lowest id issues it. Duplicates are harmless.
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
