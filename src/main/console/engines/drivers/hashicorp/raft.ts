/** The parts of an observation that follow from a Raft configuration and from autopilot. Pure. */
import type { MemberMetrics, NodeObservation, Position, Reading, ReportedMember } from '../../../../../core/observation'
import type { HttpResponse } from '../../connection/http-client'
import { splitEndpoint } from '../../connection/transport'
import { joinHostPort, type KnownMember } from '../../polling/membership'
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

export const vitalsOf = (request: Timed<HttpResponse>): MemberMetrics => ({
  'clock-offset-ms': clockOffsetMs(request, request.value.dateMs, 1_000),
  ...(Number.isFinite(request.value.certificateEndsAtMs) && {
    'certificate-ends-at': request.value.certificateEndsAtMs,
  }),
})
