/**
 * Builds the observation that a quorum member reports: peer lag, unreplicated writes, conflicts and tombstones.
 *
 * In the observation, `rule` gives the read and write quorum sizes, `onlyHere` the writes that no peer has yet, and
 * `kept` what cannot be purged until the peers in `waitsFor` catch up. `refill: 'others'` means that the member is
 * still copying its peers' data. There is no log and no leader epoch (`fence`).
 *
 * `member.number` is the sequence number of this member's last write, and a peer has its writes up to `upTo`. `hints`
 * remembers the recent ones that some peer lacks. A peer's `settled` vector covers the tombstones that it no longer
 * needs.
 */
import { coversAll } from '../../clock'
import { unknown, type GroupObservation, type PeerObservation, type LeaderlessObservation } from '#core/observation'
import type { Hints } from './hints'
import type { Member, Peer } from './member'

const NO_LOG = unknown('not-supported')
const UNMEASURED = unknown('not-measured')

export function describe(member: Member, hints: Hints): GroupObservation {
  const { groupId, members } = member.config
  return {
    groupId,
    members,
    rule: member.quorums,
    role: 'replica',
    fence: NO_LOG,
    leaderId: null,
    log: { firstAvailable: NO_LOG, last: NO_LOG, persisted: NO_LOG, committed: NO_LOG, applied: NO_LOG },
    peers: [...member.peers.values()].map((peer) => describePeer(member, hints, peer)),
    store: {
      onlyHere: onlyHere(member, hints),
      conflicts: member.replica.keys.conflicts.describe(),
      kept: retainedOf(member),
    },
    ...(member.replica.stage === 'filling' ? { refill: 'others' } : {}),
  }
}

/** Returns the age of this member's oldest write after `upTo`; null if it is not known. */
function oldestMs(member: Member, hints: Hints, upTo: number): number | null {
  const ticks = upTo >= member.number ? 0 : hints.ageOf(upTo + 1)
  return ticks === null ? null : ticks * member.config.timing.tickMs
}

function describePeer(
  member: Member,
  hints: Hints,
  { id, upTo, lastHeartbeat, lastContactTick }: Peer,
): PeerObservation {
  const ageMs = oldestMs(member, hints, upTo)
  return {
    id,
    stage: 'flushed',
    position: NO_LOG,
    flow: ageMs === null ? 'catchup' : 'streaming',
    lag: {
      entries: lastHeartbeat === null && ageMs === null ? UNMEASURED : BigInt(Math.max(0, member.number - upTo)),
      seconds: ageMs === null ? UNMEASURED : ageMs / 1000,
      bytes: UNMEASURED,
      silentForMs: (member.ticks - (lastContactTick ?? 0)) * member.config.timing.tickMs,
      basis: 'leader-progress',
    },
  }
}

function onlyHere(member: Member, hints: Hints): LeaderlessObservation['onlyHere'] {
  // No write is acknowledged before a second disk holds it.
  if (member.quorums.write > 1) return { updates: 0, oldestForMs: 0 }
  const peers = [...member.peers.values()]
  const upTo = Math.max(0, ...peers.map((peer) => peer.upTo))
  const ageMs = oldestMs(member, hints, upTo)
  const isKnown = ageMs !== null || peers.length === 0 || peers.some(({ lastHeartbeat }) => lastHeartbeat !== null)
  return { updates: isKnown ? Math.max(0, member.number - upTo) : UNMEASURED, oldestForMs: ageMs ?? UNMEASURED }
}

function retainedOf({ replica: { keys }, peers }: Member): LeaderlessObservation['kept'] {
  const [oldest = ''] = keys.tombstones
  return {
    updates: keys.tombstones.size,
    waitsFor: [...peers.values()]
      .filter(({ settled }) => !coversAll(settled, keys.get(oldest).context))
      .map(({ id }) => id),
  }
}
