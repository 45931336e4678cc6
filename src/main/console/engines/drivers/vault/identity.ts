/** Decides which member responds at an endpoint. Only the active node reports who it is. Pure. */
import { splitEndpoint } from '../../connection/transport'
import { canonicalEndpoint, canonicalHost, findMemberByAddress, type KnownMember } from '../../polling/membership'
import { isLocated, RAFT_ADDRESS } from '../hashicorp/raft'
import type { Leader } from './responses'

/** The notes with a member's `api_addr`, and with the id of its cluster. */
export const API_ADDRESS = 'api'
export const CLUSTER_ID = 'cluster'

export const raftAddressOf = ({ notes }: KnownMember): string => notes?.[RAFT_ADDRESS] ?? ''

export const namedLeader = (members: readonly KnownMember[], leader: Leader | null): KnownMember | undefined =>
  leader?.leader_cluster_address
    ? members.find((each) => raftAddressOf(each).toLowerCase() === leader.leader_cluster_address)
    : undefined

export const membersAtHost = (members: readonly KnownMember[], endpoint: string): KnownMember[] =>
  members.filter((each) => canonicalHost(raftAddressOf(each)) === canonicalHost(endpoint))

/** `members` is the freshest list, and `leader` is null for a sealed member. Returns undefined rather than a guess. */
export function identify(
  endpoint: string,
  members: readonly KnownMember[],
  known: readonly KnownMember[],
  leader: Leader | null,
): KnownMember | undefined {
  const named = namedLeader(members, leader)
  if (leader?.is_self && named) return named
  const before = findMemberByAddress(known, endpoint)
  if (before) return members.find(({ id }) => id === before.id) ?? { ...before, voter: false, addresses: [] }
  const atHost = membersAtHost(members, endpoint)
  const clues = [
    members.filter(({ notes }) => canonicalEndpoint(notes?.[API_ADDRESS] ?? '') === canonicalEndpoint(endpoint)),
    atHost,
    // By default, the cluster port follows that of the API.
    atHost.filter((each) => splitEndpoint(raftAddressOf(each)).port === splitEndpoint(endpoint).port + 1),
    atHost.filter((each) => each !== named && !isLocated(known, each.id)),
  ]
  return clues.find(({ length }) => length === 1)?.[0]
}
