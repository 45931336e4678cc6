/** The parts of an observation that follow from a Raft configuration and from autopilot. Pure. */
import { joinHostPort } from '#core/base'
import type {
  GroupFacts,
  GroupObservation,
  MemberMetrics,
  NodeObservation,
  Position,
  Reading,
  ReportedMember,
} from '#core/observation'
import type { HttpResponse } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import { splitEndpoint } from '../../connection/transport'
import type { KnownMember } from '../../polling/membership'
import { clockOffsetMs, type Timed } from '../../polling/observation-builders'

export const GROUP_ID = 'raft'
/** The note with a member's Raft address. */
export const RAFT_ADDRESS = 'raft'

/** One entry of the Raft configuration. Its `address` is that of Raft, not of the API. */
export interface RaftServer extends ReportedMember {
  /** According to the leader's autopilot. Omitted if that is not known. */
  readonly status?: 'up' | 'down'
  readonly isUnhealthy?: boolean
}

export const positionOf = (value: bigint): Position => ({ unit: 'entries', lineage: GROUP_ID, value })

export const reportedMember = ({ id, name, address, voter }: RaftServer): ReportedMember => ({
  id,
  name,
  address,
  voter,
})

/** It has no address until it has responded at one, so that a wrong guess never looks like a failure. */
export const knownMember = (
  { id, name, address, voter }: RaftServer,
  notes: KnownMember['notes'] = {},
): KnownMember => ({ id, name, voter, addresses: [], notes: { [RAFT_ADDRESS]: address, ...notes } })

export const isLocated = (known: readonly KnownMember[], memberId: string): boolean =>
  known.some(({ id, addresses }) => id === memberId && addresses.length > 0)

/** The host of a Raft address, with the port of `endpoint`. */
export const atSamePort = (raftAddress: string, endpoint: string): string =>
  joinHostPort(splitEndpoint(raftAddress).host, splitEndpoint(endpoint).port)

export const peerStatusOf = (servers: readonly RaftServer[]): NonNullable<NodeObservation['peerStatus']> =>
  Object.fromEntries(servers.flatMap(({ id, status }) => (status === undefined ? [] : [[id, status]])))

/** Returns the members that are no longer in the configuration; none if that is not known. */
export const droppedMembers = (servers: readonly RaftServer[], known: readonly KnownMember[]): KnownMember[] =>
  known.filter(({ id }) => servers.length > 0 && !servers.some((server) => server.id === id))

/** What the leader reports about the others. */
export const leaderReadings = (
  engine: string,
  servers: readonly RaftServer[],
  known: readonly KnownMember[],
): Reading[] => [
  ...servers.flatMap(({ id, isUnhealthy }): Reading[] =>
    isUnhealthy ? [{ rule: `${engine}.unhealthy`, about: id }] : [],
  ),
  ...droppedMembers(servers, known).map(({ name }): Reading => ({
    rule: `${engine}.dropped`,
    about: null,
    subject: name,
  })),
]

/** A kept connection goes on showing the old certificate, so that of the last new connection comes first. */
export function vitalsOf(request: Timed<HttpResponse>, { certificateExpiresAtMs }: MemberConnection): MemberMetrics {
  const endsAtMs = [certificateExpiresAtMs, request.value.certificateEndsAtMs].find(Number.isFinite)
  return {
    'clock-offset-ms': clockOffsetMs(request, request.value.dateMs, 1_000),
    ...(endsAtMs !== undefined && { 'certificate-ends-at': endsAtMs }),
  }
}

interface Indexes {
  readonly stored: bigint
  /** Omitted if the engine does not report it. */
  readonly committed?: bigint
  /** A client gets its response once its entry is applied. */
  readonly applied: bigint
}

/** Raft's heartbeats are no entries, and bypass the disk: a member that stores nothing still answers them. */
export function progressOf(
  { role, leaderId }: GroupObservation,
  { stored, committed = stored, applied }: Indexes,
): GroupFacts {
  if (role === 'leader') {
    const reason = { detail: `last_log_index=${stored} applied_index=${applied}` }
    const waiting = stored > applied ? [{ on: 'commit', count: Number(stored - applied), reason } as const] : []
    return { commits: applied, logEnd: stored, waiting }
  }
  // Without a leader it has nothing to reach, and a later stall is timed anew.
  const isLed = leaderId !== null
  return {
    replicas: [
      {
        received: { position: stored, ...(!isLed && { isBehind: false }) },
        applied: { position: applied, isBehind: isLed && applied < committed },
      },
    ],
  }
}
