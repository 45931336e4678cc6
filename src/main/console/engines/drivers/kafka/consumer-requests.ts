/** Reads the consumer groups that one broker coordinates. Asking each broker needs no FindCoordinator. */
import type { KafkaClient } from './client'
import { BoundedDecoder } from './codec'
import type { Metadata, Partition } from './metadata'

export interface GroupOffsets {
  readonly name: string
  readonly protocol: string
  state: string
  members: number | null
  /** Null if the assignment is unknown. */
  consumers: Map<Partition, string> | null
  /** Null if they could not be read. */
  committed: Map<Partition, bigint> | null
}

type Client = Pick<KafkaClient, 'send' | 'versionOf'>
type Assignment = readonly { readonly topicName: string; readonly partitions: readonly number[] }[]

const GROUPS_PER_REQUEST = 100
/** Earlier versions take one group. */
const BATCHED_FETCH_VERSION = 8
/** Connect's workers and share groups commit no offsets. A group that only commits has no protocol. */
const COMMITTING_PROTOCOLS = ['consumer', 'streams', '']
const CLIENT_CHARACTERS_MAX = 100

const batchesOf = <Item>(items: readonly Item[], size = GROUPS_PER_REQUEST): Item[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size))

/** The group's leader writes these bytes, and the broker does not check them. */
function decodeAssignment(bytes: Buffer | null): Assignment | null {
  if (!bytes?.length) return []
  try {
    return new BoundedDecoder(bytes.subarray(2)).readArray((topic) => ({
      topicName: topic.readString() ?? '',
      partitions: topic.readArray((each) => each.readInt32()),
    }))
  } catch {
    return null
  }
}

/** DescribeGroups calls a live group of the new protocol dead. */
async function describe(
  client: Client,
  protocol: string,
  groups: readonly GroupOffsets[],
  { topics }: Metadata,
): Promise<void> {
  const names = groups.map(({ name }) => name)
  const response = await (protocol === 'classic'
    ? client.send('DESCRIBE_GROUPS', { groups: names })
    : client.send('CONSUMER_GROUP_DESCRIBE', { groupIds: names, includeAuthorizedOperations: false }))
  for (const { groupId, errorCode, groupState, members } of response.groups) {
    const group = groups[names.indexOf(groupId)]
    if (group === undefined || errorCode !== 0) continue
    group.state = groupState
    group.members = members.length
    group.consumers = new Map()
    for (const member of members) {
      const assigned =
        'assignment' in member ? member.assignment.topicPartitions : decodeAssignment(member.memberAssignment)
      const consumer = [member.clientId, member.clientHost].join(' ').slice(-CLIENT_CHARACTERS_MAX)
      if (assigned === null) group.consumers = null
      for (const { topicName, partitions } of assigned ?? [])
        for (const index of partitions) {
          const partition = topics.get(topicName)?.partitions[index]
          if (partition) group.consumers?.set(partition, consumer)
        }
    }
  }
}

async function fetchOffsets(client: Client, groups: readonly GroupOffsets[], { topics }: Metadata): Promise<void> {
  const response = await client.send('OFFSET_FETCH', {
    // Null asks for all topics. The codec writes it, although its type lacks it.
    groups: groups.map(({ name }) => ({ groupId: name, topics: null as never })),
    requireStable: false,
  })
  const byId = new Map(Array.from(topics.values(), (topic) => [topic.id, topic]))
  for (const { groupId, errorCode, topics: fetched } of response.groups) {
    const group = groups.find(({ name }) => groups.length === 1 || name === groupId)
    if (group === undefined || errorCode !== 0) continue
    group.committed = new Map()
    for (const each of fetched) {
      const topic = 'name' in each ? topics.get(each.name) : byId.get(each.topicId)
      for (const { partitionIndex, committedOffset } of each.partitions) {
        const partition = topic?.partitions[partitionIndex]
        if (partition && committedOffset >= 0n) group.committed.set(partition, committedOffset)
      }
    }
  }
}

export async function readGroupOffsets(client: Client, metadata: Metadata): Promise<GroupOffsets[]> {
  const groups = (await client.send('LIST_GROUPS', {})).groups
    .filter(({ protocolType }) => COMMITTING_PROTOCOLS.includes(protocolType || ''))
    .map(({ groupId, groupState, groupType }): GroupOffsets => ({
      name: groupId || '',
      protocol: (groupType || 'classic').toLowerCase(),
      state: groupState || 'Unknown',
      members: groupState === 'Empty' ? 0 : null,
      consumers: null,
      committed: null,
    }))
  for (const protocol of ['classic', 'consumer'])
    for (const batch of batchesOf(groups.filter((each) => each.protocol === protocol && each.members === null)))
      await describe(client, protocol, batch, metadata)
  const isBatched = ((await client.versionOf('OFFSET_FETCH')) ?? 0) >= BATCHED_FETCH_VERSION
  for (const batch of batchesOf(groups, isBatched ? GROUPS_PER_REQUEST : 1)) await fetchOffsets(client, batch, metadata)
  return groups
}
