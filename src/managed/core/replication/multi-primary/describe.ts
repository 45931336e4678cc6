/**
 * Builds the observation that a multi-primary member reports: peer lag, unreplicated writes and conflicts.
 *
 * In the observation, `rule` gives the read and write quorum sizes, `onlyHere` the writes that no peer has yet, and
 * `kept` what cannot be purged until the peers in `waitsFor` catch up. `refill: 'others'` means that the member is
 * still copying its peers' data. There is no log and no leader epoch (`fence`).
 *
 * The _backlog_ holds the applied updates that some peer may still lack. A _dot_ (writer, sequence number) identifies
 * one write, and a version vector _covers_ the dots up to its number for each writer.
 */
import { covers, coversAll, join, memberOf, countMissing, numberOf, EMPTY_VECTOR, type Vector } from '../../clock'
import { unknown, type GroupObservation, type PeerObservation } from '#core/observation'
import { isTombstoneStableAt } from './purge'
import type { Member } from './member'
import type { Peer } from './peer'

const NO_LOG = unknown('not-supported')
const UNMEASURED = unknown('not-measured')

export function describe(member: Member): GroupObservation {
  const { keys, backlog } = member.replica
  const peers = [...member.peers.values()]
  const unreplicated = ownUpdatesBeyond(member, peers.map(({ vector }) => vector).reduce(join, EMPTY_VECTOR))
  const isKnown =
    unreplicated.updates === 0 || peers.length === 0 || peers.some(({ lastHeartbeat }) => lastHeartbeat !== null)
  const [oldestTombstone = ''] = keys.tombstones
  const waitsFor = peers.filter(
    (peer) =>
      !isTombstoneStableAt(peer, member, oldestTombstone) ||
      backlog.oldestUpdates.some(({ dot }) => !covers(peer.vector, dot)),
  )
  return {
    groupId: member.config.groupId,
    members: member.members,
    rule: { read: 1, write: 1 },
    role: 'primary',
    fence: NO_LOG,
    leaderId: null,
    log: { firstAvailable: NO_LOG, last: NO_LOG, persisted: NO_LOG, committed: NO_LOG, applied: NO_LOG },
    peers: peers.map((peer) => describePeer(member, peer)),
    store: {
      onlyHere: {
        updates: isKnown ? unreplicated.updates : UNMEASURED,
        oldestForMs: isKnown && unreplicated.retained ? unreplicated.retained.forMs : UNMEASURED,
      },
      conflicts: keys.conflicts.describe(),
      kept: { updates: backlog.count + keys.tombstones.size, waitsFor: waitsFor.map(({ id }) => id) },
    },
    ...(member.isInitialized ? {} : { refill: 'others' }),
  }
}

/**
 * Measures this member's own updates that `vector` does not cover. `retained` has their age and size, or is null if
 * some have left the backlog.
 */
function ownUpdatesBeyond({ id, replica: { applied, backlog }, config }: Member, vector: Vector) {
  const own = [...applied].filter(([writer, number]) => memberOf(writer) === id && number > numberOf(vector, writer))
  const oldestUpdates = own.flatMap(([writer]) => backlog.get(writer, numberOf(vector, writer) + 1) ?? [])
  const retained = {
    forMs: Math.max(0, ...oldestUpdates.map(({ update }) => config.wallMs() - update.atMs)),
    bytes: oldestUpdates.reduce((sum, first) => sum + backlog.bytesFrom(first), 0),
  }
  return {
    updates: countMissing(vector, new Map(own)),
    retained: oldestUpdates.length === own.length ? retained : null,
  }
}

function describePeer(member: Member, { id, lastHeartbeat, vector, lastHeartbeatTick }: Peer): PeerObservation {
  const { updates, retained } = ownUpdatesBeyond(member, vector)
  const isKnown = lastHeartbeat !== null || updates === 0
  return {
    id,
    stage: 'flushed',
    position: NO_LOG,
    flow: coversAll(vector, member.replica.backlog.purged) ? 'streaming' : 'catchup',
    lag: {
      entries: isKnown ? BigInt(updates) : UNMEASURED,
      seconds: isKnown && retained ? retained.forMs / 1000 : UNMEASURED,
      bytes: isKnown && retained ? BigInt(retained.bytes) : UNMEASURED,
      silentForMs: (member.ticks - lastHeartbeatTick) * member.config.timing.tickMs,
      basis: 'leader-progress',
    },
  }
}
