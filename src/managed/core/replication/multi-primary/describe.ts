/** Builds the observation that a multi-primary member reports: peer lag, unreplicated writes and conflicts. */
import { covers, coversAll, join, memberOf, missing, numberOf, EMPTY_VECTOR, type Vector } from '../../clock'
import { unknown, type GroupObservation, type PeerObservation } from '#core/observation'
import { hasMet } from './forgetting'
import type { Member } from './member'
import type { Peer } from './peer'

const NO_LOG = unknown('not-supported')
const UNMEASURED = unknown('not-measured')

export function describe(member: Member): GroupObservation {
  const { keys, backlog } = member.replica
  const peers = [...member.peers.values()]
  const alone = ownBeyond(member, peers.map(({ vector }) => vector).reduce(join, EMPTY_VECTOR))
  const isKnown = alone.updates === 0 || peers.length === 0 || peers.some(({ said }) => said !== null)
  const [deleted = ''] = keys.gone
  const waitsFor = peers.filter(
    (peer) => !hasMet(peer, member, deleted) || backlog.firsts.some(({ dot }) => !covers(peer.vector, dot)),
  )
  return {
    groupId: member.config.groupId,
    members: member.members,
    rule: { read: 1, write: 1 },
    role: 'primary',
    fence: NO_LOG,
    leaderId: null,
    log: { firstAvailable: NO_LOG, last: NO_LOG, persisted: NO_LOG, committed: NO_LOG, applied: NO_LOG },
    peers: peers.map((peer) => peerOf(member, peer)),
    store: {
      onlyHere: {
        updates: isKnown ? alone.updates : UNMEASURED,
        oldestForMs: isKnown && alone.kept ? alone.kept.forMs : UNMEASURED,
      },
      conflicts: keys.conflicts.describe(),
      kept: { updates: backlog.count + keys.gone.size, waitsFor: waitsFor.map(({ id }) => id) },
    },
    ...(member.isFilled ? {} : { refill: 'others' }),
  }
}

/**
 * Measures this member's own updates that `vector` does not cover. `retained` has their age and size, or is null if
 * some have left the backlog.
 */
function ownBeyond({ id, replica: { applied, backlog }, config }: Member, vector: Vector) {
  const own = [...applied].filter(([writer, number]) => memberOf(writer) === id && number > numberOf(vector, writer))
  const firsts = own.flatMap(([writer]) => backlog.get(writer, numberOf(vector, writer) + 1) ?? [])
  const kept = {
    forMs: Math.max(0, ...firsts.map(({ update }) => config.wallMs() - update.atMs)),
    bytes: firsts.reduce((sum, first) => sum + backlog.bytesFrom(first), 0),
  }
  return { updates: missing(vector, new Map(own)), kept: firsts.length === own.length ? kept : null }
}

function peerOf(member: Member, { id, said, vector, heardAtTick }: Peer): PeerObservation {
  const { updates, kept } = ownBeyond(member, vector)
  const isKnown = said !== null || updates === 0
  return {
    id,
    stage: 'flushed',
    position: NO_LOG,
    flow: coversAll(vector, member.replica.backlog.forgotten) ? 'streaming' : 'catchup',
    lag: {
      entries: isKnown ? BigInt(updates) : UNMEASURED,
      seconds: isKnown && kept ? kept.forMs / 1000 : UNMEASURED,
      bytes: isKnown && kept ? BigInt(kept.bytes) : UNMEASURED,
      silentForMs: (member.ticks - heardAtTick) * member.config.timing.tickMs,
      basis: 'leader-progress',
    },
  }
}
