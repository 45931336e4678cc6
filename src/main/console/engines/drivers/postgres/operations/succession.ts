/** How the members are configured once a standby has become the primary. Pure. */
import { listedNames, t, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { namesOf } from '#console/operations/members'
import type { ClusterSnapshot } from '#console/operations/verb'
import { splitEndpoint } from '#console/engines/connection/transport'
import { addressesOf, type Conninfo } from '../conninfo'
import { DEFAULTS } from '../constants'
import { isLocalHost } from '../identity'
import { applicationNameOf, isDelayed, type Member, type Server } from './server'
import { listedCount, requiredCount } from './sync-names'

export interface Address {
  readonly host: string
  readonly port: string
}

export interface Follower extends Member {
  /** Its new primary_conninfo, without secrets. */
  readonly conninfo: Conninfo
  /** Whose primary_conninfo has the secrets. */
  readonly secretsFrom: Member
  /** The replication login replaces the password. */
  readonly usesReplicationLogin?: true
  /** '' for none. */
  readonly slot: string
}

export interface Succession {
  readonly successor: Member
  /** The members that are pointed at it. */
  readonly followers: readonly Follower[]
  /** Its synchronous_standby_names. */
  readonly syncNames: string
}

/** Keywords that name files on the standby's own host. */
export const FILE_KEYWORDS = ['passfile', 'sslcert', 'sslkey', 'sslrootcert', 'sslcrl']

const addressOf = ({ host, port }: Address): Address => ({ host, port: port || String(DEFAULTS.port) })
const isSameAddress = (one: Address, other: Address): boolean => one.host === other.host && one.port === other.port

function endpointOf({ moment }: ClusterSnapshot, id: string | undefined): Address | null {
  const endpoint = moment.expected.find((member) => member.id === id)?.endpoint
  if (!endpoint) return null
  const { host, port } = splitEndpoint(endpoint)
  return { host, port: String(port) }
}

/**
 * Returns where the other members reach the successor. The console's endpoint may be a forwarded port, or on another
 * network than replication. It is taken only if the members reach the old primary as the console does.
 */
export function replicationAddressOf(
  cluster: ClusterSnapshot,
  { id, server }: Member,
  old: { readonly id: string; readonly server?: Server } | null,
): Address {
  const [own, former] = [endpointOf(cluster, id), endpointOf(cluster, old?.id)]
  const upstreams = addressesOf(server.conninfo).map(addressOf)
  const port = String(server.port)
  const peerName = cluster.services[id]?.deployment?.peerName
  if (peerName) return { host: peerName, port }
  if (own && former && upstreams.some((each) => isSameAddress(each, former))) return own
  if (upstreams.some(({ host }) => /^([/@]|$)/.test(host))) return { host: server.socketFolder, port }
  if (upstreams.some(({ host }) => isLocalHost(host))) return { host: server.address ?? 'localhost', port }
  const senders = (old?.server?.standbys ?? []).filter(
    ({ application, slot }) => application === applicationNameOf(server) && slot === (server.receiver?.slot ?? null),
  )
  const numeric = [senders.length === 1 ? senders[0]?.address : null, server.address]
  // A certificate is issued for a name.
  const hosts = server.conninfo['sslmode'] === 'verify-full' ? [own?.host, ...numeric] : [...numeric, own?.host]
  return { host: hosts.find((host) => host && !isLocalHost(host)) ?? own?.host ?? 'localhost', port }
}

/** A list of several servers keeps its other entries, after the new one. */
export function pointedAt(conninfo: Conninfo, address: Address): Conninfo {
  const { hostaddr: _hostaddr, ...rest } = conninfo
  const listed = addressesOf(rest).map(addressOf)
  const all = [address, ...(listed.length > 1 ? listed.filter((each) => !isSameAddress(each, address)) : [])]
  return { ...rest, host: all.map(({ host }) => host).join(), port: all.map(({ port }) => port).join() }
}

export const asFollower = (member: Member, address: Address): Follower => ({
  ...member,
  conninfo: pointedAt(member.server.conninfo, address),
  secretsFrom: member,
  slot: member.server.settings.primary_slot_name ?? '',
})

/** A standby connects only once it has replayed the WAL that it holds. */
export const followsPromptly = ({ server }: Member): boolean => !isDelayed(server) && !server.isReplayPaused

/** The application names of the standbys that will stream from the successor, including those that already do. */
export const streamingNames = (successor: Member, followers: readonly Member[]): string[] => [
  ...followers.filter(followsPromptly).map(({ server }) => applicationNameOf(server)),
  ...successor.server.standbys.map(({ application }) => application),
]

export const slotsOf = ({ followers }: Succession): string[] => followers.map(({ slot }) => slot).filter(Boolean)
export const missingSlotsOf = (succession: Succession): string[] =>
  slotsOf(succession).filter((slot) => !succession.successor.server.slots.some(({ name }) => name === slot))
export const changesSyncNames = ({ successor, syncNames }: Succession): boolean =>
  successor.server.settings.synchronous_standby_names !== syncNames

/** How many members may fail afterwards. */
export function toleranceOf({ successor, followers, syncNames }: Succession): number {
  const names = streamingNames(successor, followers)
  const required = requiredCount(syncNames)
  return required === 0 ? names.length : Math.max(0, listedCount(syncNames, names) - required)
}

/** Returns why a member may not be promoted, whatever its upstream does. */
export function whyNotPromotable({ name, server }: Member): Explanation | null {
  if (server.isPrimary) return { message: t`${name} is a primary.`, advice: t`Choose a standby.` }
  if (isDelayed(server))
    return {
      message: t`${name} is delayed on purpose.`,
      advice: t`Choose another standby, or reset recovery_min_apply_delay on this one.`,
    }
  if (!server.isReplayPaused) return null
  return {
    message: t`${name} has paused WAL replay.`,
    advice: t`Choose another standby, or run SELECT pg_wal_replay_resume() on this one.`,
  }
}

export function successionWarnings({ successor: { name }, followers }: Succession): Translations[] {
  const late = followers.filter((follower) => !followsPromptly(follower))
  const delayed = t`Replay is delayed or paused on ${listedNames(namesOf(late))}, which will connect to ${name} only after replaying the WAL received so far.`
  return late.length > 0 ? [delayed] : []
}
