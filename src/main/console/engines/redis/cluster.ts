/** Redis Cluster, by CLUSTER NODES and CLUSTER INFO of one node. Pure. */
import { knownOr, type Ineligibility, type LinkObservation, type Reading } from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import { memberAt, type KnownMember } from '../membership'
import { NOT_REPORTED } from '../said'
import { CANARY } from './description'
import { addressOf, amountOf, ID, numberOf, picked, required, type Fields } from './fields'
import { productOf, versionOf, type Asked } from './info'
import { OVERDUE_MS, peerStatusOf, type Status } from './liveness'
import { claimOf, epochOf, replicationOf, saidBy } from './server'

const SLOTS = 16_384
/** The specification of Redis Cluster suggests about 1,000 at most. */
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

interface Node {
  readonly id: string
  readonly addresses: readonly string[]
  readonly flags: readonly string[]
  /** Null for a primary. */
  readonly primaryId: string | null
  readonly epoch: string | undefined
  readonly isConnected: boolean
  /**
   * By the clock of the reporter: when it sent the ping that is still unanswered (0: none is), and when it got the last
   * pong.
   */
  readonly pingAtMs: number
  readonly pongAtMs: number
  /** Single slots and ranges, lowest first. */
  readonly slots: readonly string[]
  /** Slots on their way out (`[7->-id]`) or in (`[7-<-id]`). A node tells only its own. */
  readonly moving: readonly string[]
}

function nodeOf(line: string, prefersNames: boolean): Node {
  const [id = '', place = '', flags = '', primaryId = '', ping, pong, epoch, link, ...slots] = line
    .trim()
    .split(' ', 2 * SLOTS)
  if (!ID.test(id) || link === undefined) throw new Error('a line of CLUSTER NODES is malformed')
  const [, ip, port, hostname] = /^([^@,]{0,253}):(\d+)(?:@\d+)?(?:,([^,]*))?/.exec(place) ?? []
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
    moving: slots.filter((each) => each.startsWith('[')),
  }
}

const isFailing = ({ flags }: Node): boolean => flags.includes('fail') || flags.includes('fail?')
const ownersIn = (nodes: readonly Node[]): Node[] => nodes.filter(({ slots }) => slots.length > 0)
const firstSlot = ({ slots }: Node): number => Number.parseInt(slots[0] ?? String(SLOTS))

/**
 * The shard of each node that has one. Redis 7.0 gives shards no id, so they are numbered in the order of their slots
 * when they are first seen, and noted with each member. A promoted replica brings the name with it, and a primary that
 * was replaced stays in its shard while it is away.
 */
function shardsOf(nodes: readonly Node[], known: readonly KnownMember[]): ReadonlyMap<string, string> {
  const noted = new Map(
    known.flatMap(({ id, notes }) => (notes?.['shard'] === undefined ? [] : [[id, notes['shard']] as const])),
  )
  const replicasOf = ({ id }: Node): Node[] => nodes.filter(({ primaryId }) => primaryId === id)
  const isInUse = (node: Node): boolean => node.slots.length + node.moving.length + replicasOf(node).length > 0
  const primaries = nodes
    .filter(({ primaryId }) => primaryId === null)
    .sort((one, other) => firstSlot(one) - firstSlot(other) || (one.id < other.id ? -1 : 1))
  const owners = primaries.filter(({ slots }) => slots.length > 0)
  const shards = new Map<string, string>()
  const give = ({ id }: Node, shard: string | undefined): void => {
    if (shard !== undefined && !shards.has(id)) shards.set(id, shard)
  }
  const ifFree = (shard: string | undefined): string | undefined =>
    [...shards.values()].some((each) => each === shard) ? undefined : shard
  for (const owner of owners) give(owner, ifFree(noted.get(owner.id)))
  for (const owner of owners) for (const { id } of replicasOf(owner)) give(owner, ifFree(noted.get(id)))
  for (const node of primaries)
    if (!owners.includes(node) && (isInUse(node) || !node.flags.includes('myself'))) give(node, noted.get(node.id))
  const taken = new Set(noted.values())
  let number = 0
  for (const node of primaries.filter((each) => !shards.has(each.id) && isInUse(each))) {
    do number += 1
    while (taken.has(`shard-${number}`))
    give(node, `shard-${number}`)
  }
  for (const node of nodes) if (node.primaryId !== null) give(node, shards.get(node.primaryId) ?? noted.get(node.id))
  return shards
}

/**
 * Entries whose address answers under another id, as after a node was wiped. Such an entry stands for a missing member
 * until its shard has a replica again.
 */
function staleIn(nodes: readonly Node[], shards: ReadonlyMap<string, string>): Node[] {
  const isLost = ({ flags, slots }: Node): boolean => flags.includes('noaddr') && slots.length === 0
  const sizeOf = (shard: string | undefined): number =>
    nodes.filter((node) => !isLost(node) && shards.get(node.id) === shard).length
  return nodes.filter((node) => isLost(node) && (!shards.has(node.id) || sizeOf(shards.get(node.id)) > 1))
}

/**
 * A failover takes the votes of a majority of the primaries that have slots. The primary that has failed counts, and
 * does not vote.
 */
function hasVotes(nodes: readonly Node[], primaryId: string): boolean {
  const owners = ownersIn(nodes)
  return owners.filter((node) => node.id !== primaryId && !isFailing(node)).length > owners.length / 2
}

function ineligibilityOf({ id: memberId, flags, primaryId }: Node, nodes: readonly Node[]): Ineligibility[] {
  if (flags.includes('nofailover'))
    return [{ memberId, reason: 'configuration', setting: 'cluster-replica-no-failover yes' }]
  if (flags.includes('fail')) return [{ memberId, reason: 'disconnected', setting: 'fail' }]
  return hasVotes(nodes, primaryId ?? '')
    ? []
    : [{ memberId, reason: 'configuration', setting: `cluster_size ${ownersIn(nodes).length}` }]
}

/** Names the limit that the votes set on failures across shards, if it is below what each shard can lose. */
function votesLimit(nodes: readonly Node[]): Reading[] {
  const owners = ownersIn(nodes)
  const value = Math.ceil(owners.length / 2) - 1
  const isLower =
    owners.length > 0 &&
    owners.every(({ id }) => nodes.filter((node) => node.primaryId === id && !isFailing(node)).length > value)
  return isLower ? [{ rule: 'redis.primaries-at-once', about: null, value, detail: String(owners.length) }] : []
}

function readingsOf(state: Fields, nodes: readonly Node[], myself: Node, isInShard: boolean): Reading[] {
  const count = (name: string, otherwise = 0): number =>
    knownOr(amountOf(state.get(`cluster_slots_${name}`)), otherwise)
  const owners = ownersIn(nodes)
  // Only primaries refuse keys, and a node that has just joined learns the slots by and by.
  const uncovered =
    owners.length === 0 || (isInShard && myself.primaryId === null) ? SLOTS - count('assigned', SLOTS) : 0
  const voting = owners.filter((node) => !isFailing(node)).length
  // A node that is cut off says `fail` too. That stops writes only if it has slots.
  const isDown =
    required(state, 'cluster_state', /^(ok|fail)$/) === 'fail' &&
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
    ...(myself.moving.length > 0 ? [{ rule: 'redis.slots-moving', value: myself.moving.length } as const] : []),
    ...votesLimit(nodes),
  ]
}

/** `nowMs` is by the clock of the reporter; NaN if it does not tell the time. */
function statusOf(node: Node, nowMs: number): Status {
  if (isFailing(node) || (node.pingAtMs > 0 && nowMs - node.pingAtMs >= OVERDUE_MS)) return 'down'
  return node.isConnected && nowMs - node.pongAtMs <= PONG_AGE_MS_MAX ? 'up' : undefined
}

/** The member has no entry of its own left, and had the address of this node, or is known only from its stale entry. */
function isReplacedBy(myself: Node, member: KnownMember, nodes: readonly Node[], stale: readonly Node[]): boolean {
  if (nodes.some(({ id }) => id === member.id)) return false
  return member.addresses.length === 0
    ? stale.some(({ id }) => id === member.id)
    : myself.addresses.some((each) => memberAt([member], each))
}

const holdsCanary = ({ slots }: Node): boolean =>
  slots
    .map((range) => range.split('-').map(Number))
    .some(([first = 0, last = first]) => first <= CANARY.slot && CANARY.slot <= last)

const linkTo = (node: Node): LinkObservation => ({
  peerId: node.id,
  connected: node.isConnected && !isFailing(node),
  rttMs: NOT_REPORTED,
  bytesPerSecond: NOT_REPORTED,
  messagesPerSecond: {},
  silentForMs: NOT_REPORTED,
})

/** `prefersNames`: a certificate is more often made out to the announced host name than to the IP address. */
export function answerOfNode(asked: Asked, state: Fields, nodesText: string, prefersNames: boolean): Answer {
  const {
    known,
    endpoint,
    info: { value: info },
  } = asked
  // During a handshake a node has a made-up id.
  const listed = nodesText
    .trim()
    .split('\n', NODES_MAX)
    .map((line) => nodeOf(line, prefersNames))
    .filter(({ flags }) => !flags.includes('handshake'))
    .sort((one, other) => (one.id < other.id ? -1 : 1))
  const myself = listed.find(({ flags }) => flags.includes('myself'))
  if (myself === undefined) throw new Error('CLUSTER NODES does not name the node itself')
  const shards = shardsOf(listed, known)
  const stale = staleIn(listed, shards)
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
  const ofCluster = readingsOf(state, nodes, myself, groupId !== undefined)
  const { group, readings, peerStatus } = replicationOf(asked, {
    members: [...members, ...known],
    memberId: myself.id,
    sourceId: myself.primaryId !== null && ID.test(myself.primaryId) ? myself.primaryId : NOT_REPORTED,
    replicaCount: shard.length - 1,
    ineligible: replicas.flatMap((node) => ineligibilityOf(node, nodes)),
  })
  const isDown = group.role === 'primary' && ofCluster.some(({ rule }) => rule === 'redis.cluster-down')
  const isForbidden = replicas.length > 0 && replicas.every(({ flags }) => flags.includes('nofailover'))
  const isStranger = known.length > 0 && !known.some(({ id }) => nodes.some((node) => node.id === id))
  const hasLeft = nodes.length === 1 && known.length > 1 && myself.slots.length === 0
  const slots = nodes.find(({ id }) => id === primaryId)?.slots.join(' ') ?? ''
  const others = nodes.filter((node) => node !== myself).slice(0, MEMBERS_MAX)
  const nowMs = numberOf(info, 'server_time_usec') / 1_000
  const canaryGroupId = shards.get(nodes.find(holdsCanary)?.id ?? '')
  const replaces =
    groupId === undefined
      ? []
      : known.filter((member) => isReplacedBy(myself, member, nodes, stale)).map(({ id }) => id)
  return {
    clusterId: isStranger ? `cluster of ${myself.id}` : 'cluster',
    memberId: myself.id,
    members,
    vouchesFor: nodes.flatMap(({ addresses }) => addresses),
    label: `${productOf(info)} Cluster ${versionOf(info)}`,
    ...(canaryGroupId !== undefined && { canaryGroupId }),
    ...(replaces.length > 0 && { replaces }),
    said: saidBy(asked, {
      groups:
        groupId === undefined
          ? []
          : [
              {
                ...group,
                groupId,
                kind: 'shard',
                fence: epochOf(state.get('cluster_my_epoch') ?? myself.epoch),
                members: shard.map(claimOf),
                failover: !isForbidden && hasVotes(nodes, primaryId) ? 'automatic' : 'manual',
                ...(isDown && { writesRefused: 'redis.cluster-down' }),
              },
            ],
      links: others.map(linkTo),
      clientAddress: myself.addresses[0] ?? endpoint,
      peerStatus: { ...peerStatus, ...peerStatusOf(others.map((node) => [node.id, statusOf(node, nowMs)])) },
      readings: hasLeft
        ? [{ rule: 'redis.left-cluster' }]
        : [
            ...ofCluster,
            ...readings,
            ...stale
              .slice(0, STALE_NODES_NAMED_MAX)
              .map(({ id }) => ({ rule: 'redis.stale-node', about: null, subject: id }) as const),
          ],
      extras: {
        ...picked(state, EXTRAS),
        slots:
          slots.length > SLOTS_TEXT_CHARACTERS_MAX
            ? `${slots.slice(0, slots.lastIndexOf(' ', SLOTS_TEXT_CHARACTERS_MAX))} …`
            : slots,
      },
    }),
  }
}
