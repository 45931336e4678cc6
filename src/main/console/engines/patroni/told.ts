/** What one round has learned from a member's REST API. Pure. */
import type { Page } from '../http'
import { endpointId, memberAt, type KnownMember } from '../membership'
import type { Timed } from '../said'
import {
  apiOf,
  databaseOf,
  DEFAULT_SETTINGS,
  type Cluster,
  type History,
  type Listed,
  type Own,
  type Settings,
} from './pages'

export interface Told extends Omit<Timed<unknown>, 'value'>, Pick<Page, 'dateMs' | 'certificateEndsAtMs'> {
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  readonly own: Own
  /** Null while the member cannot read the store. */
  readonly cluster: Cluster | null
  /** As last read; null if they never were. */
  readonly settings: Settings | null
  readonly history?: History
  /** The bytes of the leader's WAL that this standby lacks. Left out if they are not known. */
  readonly lag?: bigint | undefined
  readonly walBytesPerSecond?: number | undefined
  readonly isSwitchingOver?: boolean
}

/** The header Date and `dcs_last_seen` tell whole seconds. */
export const CLOCK_STEP_MS = 1_000

export const idOf = endpointId

/**
 * How long ago the member reached the store; null if it never has. Both times are of its own clock, which may be off.
 */
export const storeAgeMs = ({ own, dateMs }: Pick<Told, 'own' | 'dateMs'>): number | null =>
  own.dcs_last_seen > 0 && Number.isFinite(dateMs) ? Math.max(0, dateMs - own.dcs_last_seen * 1_000) : null

/** The same if the member has missed a whole loop; else null. */
export function storeUnseenForMs(told: Pick<Told, 'own' | 'dateMs' | 'settings'>): number | null {
  const ageMs = storeAgeMs(told)
  return ageMs !== null && ageMs > 2_000 * (told.settings ?? DEFAULT_SETTINGS).loop_wait + CLOCK_STEP_MS ? ageMs : null
}

/** The store, unless the member's reading of it is out of date. */
export const currentCluster = (told: Told): Cluster | null => (storeUnseenForMs(told) === null ? told.cluster : null)

/**
 * The note `database` is kept on disk, so that the address of PostgreSQL is known when the member has left the store.
 */
function memberOf(listed: Listed): KnownMember {
  const api = apiOf(listed)
  const database = api && databaseOf(listed, api)
  return {
    id: idOf(listed.name),
    name: listed.name,
    voter: true,
    addresses: api === null ? [] : [api],
    ...(database && { notes: { database } }),
  }
}

export const databaseAt = (member: KnownMember | undefined): string | undefined => member?.notes?.['database']

export const membersIn = (cluster: Cluster | null): KnownMember[] => cluster?.members.map(memberOf) ?? []

/** The member that has answered; undefined if that cannot be told. Only later versions than 3.0.2 tell their names. */
export function selfOf({
  endpoint,
  known,
  own,
  cluster,
}: Pick<Told, 'endpoint' | 'known' | 'own' | 'cluster'>): KnownMember | undefined {
  const listed = membersIn(cluster)
  const name = own.patroni.name ?? (memberAt(listed, endpoint) ?? memberAt(known, endpoint))?.name
  if (name === undefined) return undefined
  const notes = known.find((each) => each.name === name)?.notes
  return {
    id: idOf(name),
    name,
    voter: true,
    addresses: [],
    ...(notes && { notes }),
    ...listed.find((each) => each.name === name),
  }
}
