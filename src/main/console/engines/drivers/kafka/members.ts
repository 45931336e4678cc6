/** The members of a cluster: its brokers, also dead ones, and the voters of its controller quorum. */
import type { GroupObservation, NodeObservation } from '#core/observation'
import { MEMBERS_MAX } from '../../limits'
import { RACK_NOTE, type KnownMember } from '../../polling/membership'
import { censusOf } from './census'
import type { Cluster } from './cluster'
import { advertisersOf, type Identity } from './identify'

/** Kafka 3 does not list dead brokers. One that holds no replica counts as retired after this long. */
const RETIRED_AFTER_MS = 3_600_000

export const brokerName = (id: string): string => `broker-${id}`

export const hasRole = (member: KnownMember | undefined, role: 'broker' | 'controller'): boolean =>
  member?.notes?.['roles']?.includes(role) === true

/** Returns the voters' addresses by id. Without a quorum, only the settings and the console's memory name them. */
function votersOf(
  { quorum, metadata }: Cluster,
  { settings, mode }: Identity,
  known: readonly KnownMember[],
): Map<string, string> {
  if (mode !== 'kraft') return new Map()
  const listed = settings['process.roles'] === undefined ? '' : (settings['controller.quorum.voters'] ?? '')
  const configured = new Map(
    Array.from(listed.matchAll(/(\d+)@([^,\s]+)/g), ([, id = '', address = '']) => [id, address]),
  )
  if (quorum.described !== null)
    return new Map([...quorum.described.voters].map(([id, address]) => [id, configured.get(id) ?? address]))
  if (quorum.isDenied) return new Map()
  const remembered = known.filter((each) => hasRole(each, 'controller'))
  if (remembered.length > 0) return new Map(remembered.map(({ id, addresses }) => [id, addresses[0] ?? '']))
  // Without the metadata, a dead broker among them would pass for a mere controller.
  return metadata === null ? new Map<string, string>() : configured
}

export function membersOf(cluster: Cluster, identity: Identity, known: readonly KnownMember[]): KnownMember[] {
  const [{ metadata, missingSinceMs, peers }, nowMs] = [cluster, performance.now()]
  const { brokers, listsFenced } = metadata ?? identity
  const voters = votersOf(cluster, identity, known)
  const brokerIds = new Set([
    ...peers.keys(),
    ...brokers.map(({ id }) => id),
    ...censusOf(metadata?.partitions ?? []).brokers.keys(),
  ])
  const isIncomplete = metadata === null || [...peers.values()].some(({ hasHiddenTopics }) => hasHiddenTopics)
  for (const { id } of listsFenced ? [] : known.filter((each) => hasRole(each, 'broker'))) {
    const sinceMs = brokerIds.has(id) || voters.has(id) || isIncomplete ? nowMs : (missingSinceMs.get(id) ?? nowMs)
    missingSinceMs.set(id, sinceMs)
    if (nowMs - sinceMs < RETIRED_AFTER_MS) brokerIds.add(id)
  }
  return [...new Set([...voters.keys(), ...[...brokerIds].sort((a, b) => Number(a) - Number(b))])]
    .slice(0, MEMBERS_MAX)
    .map((id) => {
      const [broker, isBroker] = [brokers.find((each) => each.id === id), brokerIds.has(id)]
      const isShared = broker !== undefined && advertisersOf(brokers, broker.address).some((each) => each !== broker)
      const address = isBroker ? !isShared && broker?.address : voters.get(id)
      const rack = broker ? broker.rack : known.find((each) => each.id === id)?.notes?.[RACK_NOTE]
      return {
        id,
        name: isBroker ? brokerName(id) : `controller-${id}`,
        addresses: address ? [address] : [],
        voter: true,
        notes: {
          cluster: identity.clusterId ?? '',
          roles: isBroker ? (voters.has(id) ? 'broker,controller' : 'broker') : 'controller',
          ...(rack && { [RACK_NOTE]: rack }),
        },
      }
    })
}

/** Returns a member's report on the quorum, if it votes there. */
export function quorumGroupsOf(
  { quorum, peers }: Cluster,
  id: string,
  members: readonly KnownMember[],
): GroupObservation[] {
  const voters = members
    .filter((each) => hasRole(each, 'controller'))
    .map((each) => ({ id: each.id, name: each.name, address: '', voter: true }))
  return voters.some((each) => each.id === id) ? [quorum.groupOf(id, voters, peers.get(id)?.isStale)] : []
}

/** A listed broker may be dead, so `up` takes more than that. */
export function peerStatusOf(
  cluster: Cluster,
  members: readonly KnownMember[],
): NonNullable<NodeObservation['peerStatus']> {
  const { quorum, misaddressed } = cluster
  return Object.fromEntries(
    members.flatMap((member): [string, 'up' | 'down'][] => {
      const { id } = member
      if (hasRole(member, 'broker') ? !cluster.isListed(id) : quorum.isSilent(id)) return [[id, 'down']]
      return quorum.hasHeardFrom(id) || misaddressed.has(id) ? [[id, 'up']] : []
    }),
  )
}
