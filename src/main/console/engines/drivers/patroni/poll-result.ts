/** The result of one poll of a member's REST API. Pure. */
import type { HttpResponse } from '../../connection/http-client'
import { endpointId, findMemberByAddress, type KnownMember } from '../../polling/membership'
import type { Timed } from '../../polling/observation-builders'
import {
  apiEndpointOf,
  databaseEndpointOf,
  DEFAULT_SETTINGS,
  type Cluster,
  type History,
  type ClusterMember,
  type MemberStatus,
  type Settings,
} from './responses'

export interface ApiPollResult
  extends Omit<Timed<unknown>, 'value'>, Pick<HttpResponse, 'dateMs' | 'certificateEndsAtMs'> {
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  readonly own: MemberStatus
  /** Null while the member cannot read the DCS. */
  readonly cluster: Cluster | null
  /** The dynamic configuration as last read; null if it never was. */
  readonly settings: Settings | null
  /** The member serves `/cluster`, but every request for `/config` has failed. */
  readonly isConfigUnread?: boolean
  readonly history?: History
  /** The bytes of the leader's WAL that this standby lacks. Omitted if unknown. */
  readonly lag?: bigint | undefined
  readonly walBytesPerSecond?: number | undefined
  readonly isSwitchingOver?: boolean
}

/** The Date header and `dcs_last_seen` have a resolution of one second. */
export const CLOCK_RESOLUTION_MS = 1_000

export const memberIdOf = endpointId

/**
 * Returns how long ago the member last reached the DCS; null if it never has. Both times are by its own clock, which
 * may be skewed.
 */
export const dcsAgeMs = ({ own, dateMs }: Pick<ApiPollResult, 'own' | 'dateMs'>): number | null =>
  own.dcs_last_seen > 0 && Number.isFinite(dateMs) ? Math.max(0, dateMs - own.dcs_last_seen * 1_000) : null

/** Returns `dcsAgeMs` if the member has missed a whole loop, otherwise null. */
export function dcsUnreachableForMs(result: Pick<ApiPollResult, 'own' | 'dateMs' | 'settings'>): number | null {
  const ageMs = dcsAgeMs(result)
  return ageMs !== null && ageMs > 2_000 * (result.settings ?? DEFAULT_SETTINGS).loop_wait + CLOCK_RESOLUTION_MS
    ? ageMs
    : null
}

/** Returns the DCS state, or null if the member's view of it is stale. */
export const currentCluster = (result: ApiPollResult): Cluster | null =>
  dcsUnreachableForMs(result) === null ? result.cluster : null

/**
 * The note `database` is stored on disk, so that PostgreSQL's address is still known after the member's key has left
 * the DCS.
 */
function toKnownMember(listed: ClusterMember): KnownMember {
  const api = apiEndpointOf(listed)
  const database = api && databaseEndpointOf(listed, api)
  return {
    id: memberIdOf(listed.name),
    name: listed.name,
    voter: true,
    addresses: api === null ? [] : [api],
    ...(database && { notes: { database } }),
  }
}

export const storedDatabaseAddress = (member: KnownMember | undefined): string | undefined =>
  member?.notes?.['database']

export const withNotes = (
  members: readonly KnownMember[],
  id: string | null,
  notes: KnownMember['notes'],
): KnownMember[] => members.map((each) => (each.id === id ? { ...each, notes: { ...each.notes, ...notes } } : each))

export const knownMembersOf = (cluster: Cluster | null): KnownMember[] => cluster?.members.map(toKnownMember) ?? []

/**
 * Returns the member that responded; undefined if it cannot be identified. Only versions after 3.0.2 report their
 * names.
 */
export function identifySelf({
  endpoint,
  known,
  own,
  cluster,
}: Pick<ApiPollResult, 'endpoint' | 'known' | 'own' | 'cluster'>): KnownMember | undefined {
  const listed = knownMembersOf(cluster)
  const name = own.patroni.name ?? (findMemberByAddress(listed, endpoint) ?? findMemberByAddress(known, endpoint))?.name
  if (name === undefined) return undefined
  const notes = known.find((each) => each.name === name)?.notes
  return {
    id: memberIdOf(name),
    name,
    voter: true,
    addresses: [],
    ...(notes && { notes }),
    ...listed.find((each) => each.name === name),
  }
}
