/** Builds the report of a Redis Cluster node from its CLUSTER NODES and CLUSTER INFO. Pure. */
import { t, TextError } from '#core/base'
import { knownOr, type Ineligibility, type LinkObservation, type Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { MEMBERS_MAX } from '../../limits'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { NOT_REPORTED } from '../../polling/observation-builders'
import { CANARY } from './constants'
import { addressOf, parseAmount, ID, numericField, pickFields, requiredField, type Fields } from './fields'
import { productOf, versionOf, type PollContext } from './info'
import { OVERDUE_MS, peerStatusOf, type PeerLiveness } from './liveness'
import { toMemberClaim, epochOf, replicationOf, buildServerObservation } from './server'

const SLOTS = 16_384
/** The Redis Cluster specification suggests about 1,000 nodes at most. */
const NODES_MAX = 1_024
const SLOTS_TEXT_CHARACTERS_MAX = 200
/** Nodes ping each other at least every half cluster-node-timeout, which is 7.5 s by default. */
const PONG_AGE_MS_MAX = 10_000
const STALE_NODES_NAMED_MAX = 8
const EXTRAS = [
  'cluster_state',
  'cluster_slots_assigned',
  'cluster_slots_ok',
  'cluster_slots_pfail',
  'cluster_slots_fail',
  'cluster_known_nodes',
  'cluster_size',
  'cluster_current_epoch',
]

export interface ClusterNode {
  readonly id: string
  readonly addresses: readonly string[]
  readonly flags: readonly string[]
  /** Null for a primary. */
  readonly primaryId: string | null
  readonly epoch: string | undefined
  readonly isConnected: boolean
  /** By the reporting node's clock: when it sent the pending ping (0 if none), and when it received the last pong. */
  readonly pingAtMs: number
  readonly pongAtMs: number
  /** Single slots and ranges, lowest first. */
  readonly slots: readonly string[]
  /** Slots that are migrating (`[7->-id]`) or importing (`[7-<-id]`). A node reports only its own. */
  readonly migrating: readonly string[]
}

function parseNodeLine(line: string, prefersNames: boolean): ClusterNode {
  const [id = '', address = '', flags = '', primaryId = '', ping, pong, epoch, link, ...slots] = line
    .trim()
    .split(' ', 2 * SLOTS)
  if (!ID.test(id) || link === undefined) throw new TextError(t`a line of CLUSTER NODES is malformed`)
  const [, ip, port, hostname] = /^([^@,]{0,253}):(\d+)(?:@\d+)?(?:,([^,]*))?/.exec(address) ?? []
  return {
    id,
    addresses: (prefersNames ? [hostname, ip] : [ip, hostname]).flatMap((host) => addressOf(host, port) ?? []),
    flags: flags.split(','),
    epoch,
    primaryId: flags.includes('master') ? null : primaryId,
    isConnected: link === 'connected',
    pingAtMs: Number(ping),
    pongAtMs: Number(pong),
    slots: slots.filter((each) => /^\d{1,5}(-\d{1,5})?$/.test(each)),
    migrating: slots.filter((each) => each.startsWith('[')),
  }
}

/** Parses CLUSTER NODES, without the nodes in a handshake, which have temporary IDs. */
export const parseNodes = (text: string, prefersNames = false): ClusterNode[] =>
  text
    .trim()
    .split('\n', NODES_MAX)
    .map((line) => parseNodeLine(line, prefersNames))
    .filter(({ flags }) => !flags.includes('handshake'))

export const isFailing = ({ flags }: ClusterNode): boolean => flags.includes('fail') || flags.includes('fail?')
export const slotOwners = (nodes: readonly ClusterNode[]): ClusterNode[] =>
  nodes.filter(({ slots }) => slots.length > 0)
const firstSlot = ({ slots }: ClusterNode): number => Number.parseInt(slots[0] ?? String(SLOTS))

/**
 * Returns the shard of each node that has one. Redis 7.0 has no shard IDs, so shards are numbered in slot order when
 * first seen, and stored in each member's notes. A promoted replica keeps the shard name, and a replaced primary stays
 * in its shard while it is down.
 */
function assignShards(nodes: readonly ClusterNode[], known: readonly KnownMember[]): ReadonlyMap<string, string> {
  const storedShards = new Map(
    known.flatMap(({ id, notes }) => (notes?.['shard'] === undefined ? [] : [[id, notes['shard']] as const])),
  )
  const replicasOf = ({ id }: Pick<ClusterNode, 'id'>): ClusterNode[] =>
    nodes.filter(({ primaryId }) => primaryId === id)
  const isInUse = (node: ClusterNode): boolean =>
    node.slots.length + node.migrating.length + replicasOf(node).length > 0
  const primaries = nodes
    .filter(({ primaryId }) => primaryId === null)
    .sort((one, other) => firstSlot(one) - firstSlot(other) || (one.id < other.id ? -1 : 1))
  const owners = primaries.filter(({ slots }) => slots.length > 0)
  const shards = new Map<string, string>()
  const assign = ({ id }: ClusterNode, shard: string | undefined): void => {
    if (shard !== undefined && !shards.has(id)) shards.set(id, shard)
  }
  const ifFree = (shard: string | undefined): string | undefined =>
    [...shards.values()].some((each) => each === shard) ? undefined : shard
  for (const owner of owners) assign(owner, ifFree(storedShards.get(owner.id)))
  for (const owner of owners) for (const { id } of replicasOf(owner)) assign(owner, ifFree(storedShards.get(id)))
  for (const node of primaries)
    if (!owners.includes(node) && (isInUse(node) || !node.flags.includes('myself')))
      assign(node, storedShards.get(node.id))
  const taken = new Set(storedShards.values())
  let number = 0
  for (const node of primaries.filter((each) => !shards.has(each.id) && isInUse(each))) {
    do number += 1
    while (taken.has(`shard-${number}`))
    assign(node, `shard-${number}`)
  }
  // A replica may go on following a primary that has become a replica. The loop visits the entries that it adds.
  for (const [id, shard] of shards) for (const node of replicasOf({ id })) assign(node, shard)
  for (const node of nodes) if (node.primaryId !== null) assign(node, storedShards.get(node.id))
  return shards
}

/**
 * Returns the entries whose address responds under another ID, as after a node was wiped. Such an entry represents a
 * missing member until its shard has a replica again.
 */
function staleNodes(nodes: readonly ClusterNode[], shards: ReadonlyMap<string, string>): ClusterNode[] {
  const isLost = ({ flags, slots }: ClusterNode): boolean => flags.includes('noaddr') && slots.length === 0
  const sizeOf = (shard: string | undefined): number =>
    nodes.filter((node) => !isLost(node) && shards.get(node.id) === shard).length
  return nodes.filter((node) => isLost(node) && (!shards.has(node.id) || sizeOf(shards.get(node.id)) > 1))
}

/**
 * A failover needs the votes of a majority of the primaries that own slots. The failed primary counts toward the total
 * but does not vote.
 */
function hasFailoverMajority(nodes: readonly ClusterNode[], primaryId: string): boolean {
  const owners = slotOwners(nodes)
  return owners.filter((node) => node.id !== primaryId && !isFailing(node)).length > owners.length / 2
}

function ineligibilityOf(
  { id: memberId, flags, primaryId }: ClusterNode,
  nodes: readonly ClusterNode[],
): Ineligibility[] {
  if (flags.includes('nofailover'))
    return [{ memberId, reason: 'configuration', setting: 'cluster-replica-no-failover yes' }]
  if (flags.includes('fail')) return [{ memberId, reason: 'disconnected', setting: 'fail' }]
  return hasFailoverMajority(nodes, primaryId ?? '')
    ? []
    : [{ memberId, reason: 'configuration', setting: `cluster_size ${slotOwners(nodes).length}` }]
}

/** Reports the limit that voting puts on failures across shards, if it is below what each shard can tolerate. */
function failoverLimitReadings(nodes: readonly ClusterNode[]): Reading[] {
  const owners = slotOwners(nodes)
  const value = Math.ceil(owners.length / 2) - 1
  const isLower =
    owners.length > 0 &&
    owners.every(({ id }) => nodes.filter((node) => node.primaryId === id && !isFailing(node)).length > value)
  return isLower ? [{ rule: 'redis.primaries-at-once', about: null, value, detail: String(owners.length) }] : []
}

function readingsOf(state: Fields, nodes: readonly ClusterNode[], myself: ClusterNode, isInShard: boolean): Reading[] {
  const count = (name: string, fallback = 0): number =>
    knownOr(parseAmount(state.get(`cluster_slots_${name}`)), fallback)
  const owners = slotOwners(nodes)
  // Only primaries reject keys, and a node that has just joined learns the slots gradually.
  const uncovered =
    owners.length === 0 || (isInShard && myself.primaryId === null) ? SLOTS - count('assigned', SLOTS) : 0
  const voting = owners.filter((node) => !isFailing(node)).length
  // A partitioned node also reports `fail`. That stops writes only if it owns slots.
  const isDown =
    requiredField(state, 'cluster_state', /^(ok|fail)$/) === 'fail' &&
    (myself.slots.length > 0 || uncovered + count('fail') > 0)
  const counted = [
    ['redis.slots-uncovered', uncovered],
    ['redis.slots-failed', count('fail')],
    ['redis.slots-suspected', count('pfail')],
  ] as const
  return [
    ...(isDown ? [{ rule: 'redis.cluster-down', about: null } as const] : []),
    ...counted.flatMap(([rule, value]) => (value > 0 ? [{ rule, about: null, value }] : [])),
    ...(owners.length > 0 && voting <= owners.length / 2
      ? [{ rule: 'redis.no-majority', about: null, detail: `${voting}/${owners.length}` } as const]
      : []),
    ...(myself.migrating.length > 0 ? [{ rule: 'redis.slots-moving', value: myself.migrating.length } as const] : []),
    ...failoverLimitReadings(nodes),
  ]
}

/** `nowMs` is by the reporting node's clock; NaN if it does not report the time. */
function statusOf(node: ClusterNode, nowMs: number): PeerLiveness {
  if (isFailing(node) || (node.pingAtMs > 0 && nowMs - node.pingAtMs >= OVERDUE_MS)) return 'down'
  return node.isConnected && nowMs - node.pongAtMs <= PONG_AGE_MS_MAX ? 'up' : undefined
}

/** True if the member has no entry left and either had this node's address or is known only from its stale entry. */
function isReplacedBy(
  myself: ClusterNode,
  member: KnownMember,
  nodes: readonly ClusterNode[],
  stale: readonly ClusterNode[],
): boolean {
  if (nodes.some(({ id }) => id === member.id)) return false
  return member.addresses.length === 0
    ? stale.some(({ id }) => id === member.id)
    : myself.addresses.some((each) => findMemberByAddress([member], each))
}

const ownsCanarySlot = ({ slots }: ClusterNode): boolean =>
  slots
    .map((range) => range.split('-').map(Number))
    .some(([first = 0, last = first]) => first <= CANARY.slot && CANARY.slot <= last)

const linkTo = (node: ClusterNode): LinkObservation => ({
  peerId: node.id,
  connected: node.isConnected && !isFailing(node),
  rttMs: NOT_REPORTED,
  bytesPerSecond: NOT_REPORTED,
  messagesPerSecond: {},
  silentForMs: NOT_REPORTED,
})

/** `prefersNames`: a certificate is more often issued for the announced host name than for the IP address. */
export function buildClusterNodeResponse(
  context: PollContext,
  state: Fields,
  nodesText: string,
  prefersNames: boolean,
): MemberResponse {
  const {
    known,
    endpoint,
    info: { value: info },
  } = context
  const listed = parseNodes(nodesText, prefersNames).sort((one, other) => (one.id < other.id ? -1 : 1))
  const myself = listed.find(({ flags }) => flags.includes('myself'))
  if (myself === undefined) throw new TextError(t`CLUSTER NODES does not list the node itself`)
  const shards = assignShards(listed, known)
  const stale = staleNodes(listed, shards)
  const nodes = listed.filter((node) => !stale.includes(node))
  const members = nodes.map(({ id, addresses }): KnownMember => {
    const shard = shards.get(id)
    return {
      id,
      name: addresses[0] ?? (id === myself.id ? endpoint : id),
      addresses,
      voter: true,
      ...(shard !== undefined && { notes: { shard } }),
    }
  })
  const groupId = shards.get(myself.id)
  const shard = members.filter(({ id }) => shards.get(id) === groupId).slice(0, MEMBERS_MAX)
  const primaryId = myself.primaryId ?? myself.id
  const replicas = nodes.filter((node) => node.primaryId === primaryId).slice(0, MEMBERS_MAX)
  const clusterReadings = readingsOf(state, nodes, myself, groupId !== undefined)
  const { group, readings, peerStatus, progress } = replicationOf(context, {
    members: [...members, ...known],
    memberId: myself.id,
    sourceId: myself.primaryId !== null && ID.test(myself.primaryId) ? myself.primaryId : NOT_REPORTED,
    replicaCount: shard.length - 1,
    ineligible: replicas.flatMap((node) => ineligibilityOf(node, nodes)),
  })
  const isDown = group.role === 'primary' && clusterReadings.some(({ rule }) => rule === 'redis.cluster-down')
  const isFailoverDisabled = replicas.length > 0 && replicas.every(({ flags }) => flags.includes('nofailover'))
  const isForeignCluster = known.length > 0 && !known.some(({ id }) => nodes.some((node) => node.id === id))
  const hasLeft = nodes.length === 1 && known.length > 1 && myself.slots.length === 0
  const slots = nodes.find(({ id }) => id === primaryId)?.slots.join(' ') ?? ''
  const others = nodes.filter((node) => node !== myself).slice(0, MEMBERS_MAX)
  const nowMs = numericField(info, 'server_time_usec') / 1_000
  const canaryGroupId = shards.get(nodes.find(ownsCanarySlot)?.id ?? '')
  const replaces =
    groupId === undefined
      ? []
      : known.filter((member) => isReplacedBy(myself, member, nodes, stale)).map(({ id }) => id)
  return {
    clusterId: isForeignCluster ? `cluster of ${myself.id}` : 'cluster',
    memberId: myself.id,
    members,
    allowedEndpoints: nodes.flatMap(({ addresses }) => addresses),
    label: `${productOf(info)} Cluster ${versionOf(info)}`,
    ...(canaryGroupId !== undefined && { canaryGroupId }),
    ...(groupId !== undefined && { progress }),
    ...(replaces.length > 0 && { replaces }),
    report: buildServerObservation(context, {
      groups:
        groupId === undefined
          ? []
          : [
              {
                ...group,
                groupId,
                kind: 'shard',
                fence: epochOf(state.get('cluster_my_epoch') ?? myself.epoch),
                members: shard.map(toMemberClaim),
                failover: !isFailoverDisabled && hasFailoverMajority(nodes, primaryId) ? 'automatic' : 'manual',
                ...(isDown && { writesRefused: 'redis.cluster-down' }),
              },
            ],
      links: others.map(linkTo),
      clientAddress: myself.addresses[0] ?? endpoint,
      peerStatus: { ...peerStatus, ...peerStatusOf(others.map((node) => [node.id, statusOf(node, nowMs)])) },
      readings: hasLeft
        ? [{ rule: 'redis.left-cluster' }]
        : [
            ...clusterReadings,
            ...readings,
            ...stale
              .slice(0, STALE_NODES_NAMED_MAX)
              .map(({ id }) => ({ rule: 'redis.stale-node', about: null, subject: id }) as const),
          ],
      extras: {
        ...pickFields(state, EXTRAS),
        slots:
          slots.length > SLOTS_TEXT_CHARACTERS_MAX
            ? `${slots.slice(0, slots.lastIndexOf(' ', SLOTS_TEXT_CHARACTERS_MAX))} …`
            : slots,
      },
    }),
  }
}
