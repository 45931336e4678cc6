/** Redis Cluster, by CLUSTER NODES and CLUSTER INFO of one node. Pure. */
import { knownOr, type LinkObservation, type Reading } from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import type { KnownMember } from '../membership'
import { NOT_REPORTED } from '../said'
import { addressOf, amountOf, ID, picked, required, type Fields } from './fields'
import { claimOf, epochOf, replicationOf, saidBy, versionOf, type Asked } from './server'

const SLOTS = 16_384
/** The specification of Redis Cluster suggests about 1,000 at most. */
const NODES_MAX = 1_024
const SLOTS_TEXT_CHARACTERS_MAX = 200
const EXTRAS = ['cluster_state', 'cluster_slots_assigned', 'cluster_slots_ok', 'cluster_slots_pfail', 'cluster_slots_fail', 'cluster_known_nodes', 'cluster_size', 'cluster_current_epoch']

interface Node {
  readonly id: string
  readonly addresses: readonly string[]
  readonly flags: readonly string[]
  /** Null for a primary. */
  readonly primaryId: string | null
  readonly epoch: string | undefined
  readonly isConnected: boolean
  /** Single slots and ranges, lowest first. */
  readonly slots: readonly string[]
  /** Slots on their way out (`[7->-id]`) or in (`[7-<-id]`). A node tells only its own. */
  readonly moving: readonly string[]
}

function nodeOf(line: string, prefersNames: boolean): Node {
  const [id = '', place = '', flags = '', primaryId = '', , , epoch, link, ...slots] = line.trim().split(' ', 2 * SLOTS)
  if (!ID.test(id) || link === undefined) throw new Error('a line of CLUSTER NODES is malformed')
  const [, ip, port, hostname] = /^([^@,]{0,253}):(\d+)(?:@\d+)?(?:,([^,]*))?/.exec(place) ?? []
  return {
    id, addresses: (prefersNames ? [hostname, ip] : [ip, hostname]).flatMap((host) => addressOf(host, port) ?? []), flags: flags.split(','), epoch,
    primaryId: flags.includes('master') ? null : primaryId, isConnected: link === 'connected',
    slots: slots.filter((each) => /^\d{1,5}(-\d{1,5})?$/.test(each)), moving: slots.filter((each) => each.startsWith('[')),
  }
}

const isFailing = ({ flags }: Node): boolean => flags.includes('fail') || flags.includes('fail?')
const firstSlot = ({ slots }: Node): number => Number.parseInt(slots[0] ?? String(SLOTS))

/**
 * The shard of each node that has one. Redis 7.0 gives shards no id, so they are numbered in the order of their slots when they are first seen, and
 * noted with each member. A promoted replica brings the name with it, and a primary that was replaced stays in its shard while it is away.
 */
function shardsOf(nodes: readonly Node[], known: readonly KnownMember[]): ReadonlyMap<string, string> {
  const noted = new Map(known.flatMap(({ id, notes }) => (notes?.['shard'] === undefined ? [] : [[id, notes['shard']] as const])))
  const replicasOf = ({ id }: Node): Node[] => nodes.filter(({ primaryId }) => primaryId === id)
  const isInUse = (node: Node): boolean => node.slots.length + node.moving.length + replicasOf(node).length > 0
  const primaries = nodes.filter(({ primaryId }) => primaryId === null).sort((one, other) => firstSlot(one) - firstSlot(other) || (one.id < other.id ? -1 : 1))
  const owners = primaries.filter(({ slots }) => slots.length > 0)
  const shards = new Map<string, string>()
  const give = ({ id }: Node, shard: string | undefined): void => { if (shard !== undefined && !shards.has(id)) shards.set(id, shard) }
  const ifFree = (shard: string | undefined): string | undefined => ([...shards.values()].some((each) => each === shard) ? undefined : shard)
  for (const owner of owners) give(owner, ifFree(noted.get(owner.id)))
  for (const owner of owners) for (const { id } of replicasOf(owner)) give(owner, ifFree(noted.get(id)))
  for (const node of primaries) if (!owners.includes(node) && (isInUse(node) || !node.flags.includes('myself'))) give(node, noted.get(node.id))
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

/** A failover takes the votes of a majority of the primaries that have slots. The primary that has failed counts, and does not vote. */
function canFailOver(nodes: readonly Node[], primaryId: string): boolean {
  const owners = nodes.filter(({ slots }) => slots.length > 0)
  const replicas = nodes.filter((node) => node.primaryId === primaryId)
  const isForbidden = replicas.length > 0 && replicas.every(({ flags }) => flags.includes('nofailover'))
  return !isForbidden && owners.filter((node) => node.id !== primaryId && !isFailing(node)).length > owners.length / 2
}

function readingsOf(state: Fields, nodes: readonly Node[], myself: Node): Reading[] {
  const count = (name: string, otherwise = 0): number => knownOr(amountOf(state.get(`cluster_slots_${name}`)), otherwise)
  const [uncovered, failed] = [SLOTS - count('assigned', SLOTS), count('fail')]
  const owners = nodes.filter(({ slots }) => slots.length > 0)
  const voting = owners.filter((node) => !isFailing(node)).length
  // A node that is cut off says `fail` too. That stops writes only if it has slots.
  const isDown = required(state, 'cluster_state', /^(ok|fail)$/) === 'fail' && (myself.slots.length > 0 || uncovered + failed > 0)
  const counted = [['redis.slots-uncovered', uncovered], ['redis.slots-failed', failed], ['redis.slots-suspected', count('pfail')]] as const
  return [
    ...(isDown ? [{ rule: 'redis.cluster-down', about: null } as const] : []),
    ...counted.flatMap(([rule, value]) => (value > 0 ? [{ rule, about: null, value }] : [])),
    ...(owners.length > 0 && voting <= owners.length / 2 ? [{ rule: 'redis.no-majority', about: null, detail: `${voting}/${owners.length}` } as const] : []),
    ...(myself.moving.length > 0 ? [{ rule: 'redis.slots-moving', value: myself.moving.length } as const] : []),
  ]
}

const linkTo = (node: Node): LinkObservation =>
  ({ peerId: node.id, connected: node.isConnected && !isFailing(node), rttMs: NOT_REPORTED, bytesPerSecond: NOT_REPORTED, messagesPerSecond: {}, silentForMs: NOT_REPORTED })

/** `prefersNames`: a certificate is more often made out to the announced host name than to the IP address. */
export function answerOfNode(asked: Asked, state: Fields, nodesText: string, prefersNames: boolean): Answer {
  const { known, endpoint } = asked
  // During a handshake a node has a made-up id.
  const nodes = nodesText.trim().split('\n', NODES_MAX).map((line) => nodeOf(line, prefersNames)).filter(({ flags }) => !flags.includes('handshake')).sort((one, other) => (one.id < other.id ? -1 : 1))
  const myself = nodes.find(({ flags }) => flags.includes('myself'))
  if (myself === undefined) throw new Error('CLUSTER NODES does not name the node itself')
  const shards = shardsOf(nodes, known)
  const members = nodes.map(({ id, addresses }): KnownMember => {
    const shard = shards.get(id)
    return { id, name: addresses[0] ?? (id === myself.id ? endpoint : id), addresses, voter: true, ...(shard !== undefined && { notes: { shard } }) }
  })
  const groupId = shards.get(myself.id)
  const { group, readings } = replicationOf(asked, [...members, ...known], myself.id, myself.primaryId !== null && ID.test(myself.primaryId) ? myself.primaryId : NOT_REPORTED)
  const isStranger = known.length > 0 && !known.some(({ id }) => nodes.some((node) => node.id === id))
  const hasLeft = nodes.length === 1 && known.length > 1 && myself.slots.length === 0
  const slots = nodes.find(({ id }) => id === (myself.primaryId ?? myself.id))?.slots.join(' ') ?? ''
  return {
    clusterId: isStranger ? `cluster of ${myself.id}` : 'cluster', memberId: myself.id, members, vouchesFor: nodes.flatMap(({ addresses }) => addresses), label: `Redis Cluster ${versionOf(asked.info.value)}`,
    said: saidBy(asked, {
      groups: groupId === undefined ? [] : [{
        ...group, groupId, kind: 'shard', fence: epochOf(state.get('cluster_my_epoch') ?? myself.epoch), members: members.filter(({ id }) => shards.get(id) === groupId).slice(0, MEMBERS_MAX).map(claimOf),
        failover: canFailOver(nodes, myself.primaryId ?? myself.id) ? 'automatic' : 'manual',
      }],
      links: nodes.filter((node) => node !== myself).slice(0, MEMBERS_MAX).map(linkTo),
      readings: hasLeft ? [{ rule: 'redis.left-cluster' }] : [...readingsOf(state, nodes, myself), ...readings],
      extras: { ...picked(state, EXTRAS), slots: slots.length > SLOTS_TEXT_CHARACTERS_MAX ? `${slots.slice(0, slots.lastIndexOf(' ', SLOTS_TEXT_CHARACTERS_MAX))} …` : slots },
    }),
  }
}
