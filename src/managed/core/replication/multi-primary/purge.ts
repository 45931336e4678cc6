/**
 * Garbage collection: purges updates from the backlog, and tombstones from the keys, once no peer needs them.
 *
 * The _backlog_ holds the applied updates that some peer may still lack. A _tombstone_ is the state of a deleted key. A
 * _dot_ (writer, sequence number) identifies one write, and a version vector _covers_ the dots up to its number for
 * each writer. A peer's `caughtUpTo` is a recent heartbeat of that peer whose updates are all applied here.
 */
import { covers, numberOf } from '../../clock'
import type { Member } from './member'
import type { Peer } from './peer'

/**
 * How many tombstones are retained for an unreachable member. Beyond this the oldest are purged anyway, so an older
 * write of that member can reappear at every member.
 */
const TOMBSTONES_MAX = 100_000
const PURGES_PER_HEARTBEAT_MAX = 256
/** The client id of updates that the member issues itself. */
const NO_CLIENT = '0'.repeat(16)

export function purgeUpdates({ replica, peers }: Member): void {
  for (const [writer, number] of replica.applied) {
    let heldByAll = number
    for (const peer of peers.values()) heldByAll = Math.min(heldByAll, numberOf(peer.vector, writer))
    replica.backlog.purge(writer, heldByAll)
  }
}

/** True if the peer has the deletion, and everything that it wrote before receiving it is applied here. */
export const isTombstoneStableAt = ({ caughtUpTo }: Peer, { replica }: Member, name: string): boolean =>
  replica.keys.get(name).versions.every(({ dot }) => caughtUpTo && covers(caughtUpTo.vector, dot))

/**
 * Purging a tombstone is itself a replicated update, so equal vectors still imply equal states. The reachable member
 * with the lowest id issues it. Duplicates are harmless.
 */
export function purgeTombstones(member: Member): void {
  const { tombstones } = member.replica.keys
  if (tombstones.size === 0 || member.livePeers.some(({ id }) => id < member.id)) return
  const peers = [...member.peers.values()]
  let count = 0
  for (const name of tombstones) {
    const isDue = tombstones.size > TOMBSTONES_MAX || peers.every((peer) => isTombstoneStableAt(peer, member, name))
    if (!isDue || ++count > PURGES_PER_HEARTBEAT_MAX || !member.prepareToWrite()) return
    member.write(name, null, NO_CLIENT)
  }
}
