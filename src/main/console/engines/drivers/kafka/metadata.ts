/** One broker's metadata. Whatever equals the previous metadata keeps its identity, so that later stages skip it. */
import { createHash } from 'node:crypto'
import { joinHostPort } from '#core/base'
import type { IsrGroup } from '../../polling/isr-groups'
import type { KafkaClient } from './client'
import { API_ERROR, type ResponseOf } from './codec'
import { partitionId } from './identity'
import { DENIED_RETRY_MS } from './task'

export interface Broker {
  readonly id: string
  readonly address: string
  readonly rack: string | null
  readonly isFenced: boolean
}

export interface BrokerList {
  readonly clusterId: string | null
  readonly brokers: readonly Broker[]
  /** Since Kafka 4. */
  readonly listsFenced: boolean
  /** Meaningful only on ZooKeeper. With KRaft it is a random broker. */
  readonly controllerId: number
}

/** The first of `replicas` is the preferred leader. */
export interface Partition extends IsrGroup {
  readonly topic: string
  readonly index: number
  /** Replicas on a fenced broker, or in a failed log directory. */
  readonly offline: readonly string[]
}

export interface Topic {
  readonly id: string
  /** By index. */
  readonly partitions: readonly Partition[]
}

export interface Metadata extends BrokerList {
  /** It is at least as new as this offset of the metadata log. */
  readonly offset: bigint | null
  /** Of the topics in the response, and their minimums. */
  readonly digest: string
  readonly topics: ReadonlyMap<string, Topic>
  readonly partitions: readonly Partition[]
}

const TOPIC_RESOURCE = 2
const MINIMUM = 'min.insync.replicas'
const MINIMUMS_REFRESH = { minMs: 2_000, perTopicMs: 50, maxMs: 60_000 } as const

export async function readBrokers(client: KafkaClient): Promise<BrokerList> {
  const listsFenced = ((await client.versionOf('DESCRIBE_CLUSTER')) ?? 0) >= 2
  const { clusterId, controllerId, brokers } = await (listsFenced
    ? client.send('DESCRIBE_CLUSTER', { includeClusterAuthorizedOperations: false, includeFencedBrokers: true })
    : client.send('METADATA', { topics: [] }))
  return {
    clusterId,
    controllerId,
    listsFenced,
    brokers: brokers.map((each) => ({
      id: String('nodeId' in each ? each.nodeId : each.brokerId),
      address: joinHostPort(each.host, each.port),
      rack: each.rack,
      isFenced: 'isFenced' in each && each.isFenced,
    })),
  }
}

/** The configured minimum of each topic. */
export class Minimums {
  /** By broker: its `capsMinimum`. */
  readonly caps = new Map<string, boolean | null>()
  /** Null if it is hidden. */
  #byTopic = new Map<string, { readonly id: string; readonly value: number | null; readonly dueAtMs: number }>()

  of(topic: string): number | null {
    return this.#byTopic.get(topic)?.value ?? null
  }

  /** What a leader demands of a partition. One that was never polled is taken to be like another broker. */
  effective(
    topic: string,
    leaderId: string | null,
    replicaCount: number,
  ): Pick<Partition, 'minimum' | 'writesInDoubt'> {
    const minimum = this.of(topic)
    if (minimum === null || minimum <= replicaCount) return { minimum }
    const caps = leaderId !== null && this.caps.has(leaderId) ? this.caps.get(leaderId) : [...this.caps.values()][0]
    if (caps === false) return { minimum }
    return { minimum: replicaCount, ...(!caps && { writesInDoubt: 'kafka.too-few-replicas' }) }
  }

  async refresh(client: KafkaClient, topics: readonly Readonly<Record<'name' | 'topicId', string>>[]): Promise<void> {
    const [nowMs, { minMs, perTopicMs, maxMs }] = [performance.now(), MINIMUMS_REFRESH]
    const due = topics.filter(({ name, topicId }) => {
      const known = this.#byTopic.get(name)
      return known?.id !== topicId || known.dueAtMs <= nowMs
    })
    if (due.length === 0 || (await client.versionOf('DESCRIBE_CONFIGS')) === null) return
    const { results } = await client.send('DESCRIBE_CONFIGS', {
      resources: due.map(({ name }) => ({
        resourceType: TOPIC_RESOURCE,
        resourceName: name,
        configurationKeys: [MINIMUM],
      })),
      includeSynonyms: false,
    })
    const ids = new Map(topics.map(({ name, topicId }) => [name, topicId]))
    const everyMs = Math.min(maxMs, minMs + perTopicMs * topics.length)
    for (const name of this.#byTopic.keys()) if (!ids.has(name)) this.#byTopic.delete(name)
    for (const { resourceName, errorCode, configs } of results) {
      const value = Number(configs.find(({ name }) => name === MINIMUM)?.value)
      this.#byTopic.set(resourceName, {
        id: ids.get(resourceName) ?? '',
        value: Number.isInteger(value) && value > 0 ? value : null,
        dueAtMs: nowMs + (errorCode === API_ERROR.TOPIC_AUTHORIZATION_FAILED ? DENIED_RETRY_MS : everyMs),
      })
    }
  }
}

const areSame = <Item>(one: readonly Item[], other: readonly Item[] | undefined): other is readonly Item[] =>
  one.length === other?.length && one.every((each, at) => each === other[at])

function topicsOf(
  reported: ResponseOf<'METADATA'>['topics'],
  minimums: Minimums,
  before: Metadata | null,
): Map<string, Topic> {
  const lists = new Map<string, readonly string[]>()
  const idsOf = (nodes: readonly number[], known: readonly string[] | undefined): readonly string[] => {
    if (nodes.length === known?.length && nodes.every((node, at) => String(node) === known[at])) return known
    const key = nodes.join()
    const list = lists.get(key) ?? nodes.map(String)
    lists.set(key, list)
    return list
  }
  const topics = new Map<string, Topic>()
  for (const { name, topicId, partitions: all } of reported.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const known = before?.topics.get(name)
    const partitions = all
      .sort((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ partitionIndex: index, leaderEpoch, ...each }): Partition => {
        const old = known?.partitions[index]
        const replicas = idsOf(each.replicaNodes, old?.replicas)
        const inSync = idsOf(each.isrNodes, old?.inSync)
        const offline = idsOf(each.offlineReplicas, old?.offline)
        const leaderId = each.leaderId < 0 ? null : String(each.leaderId)
        const epoch = leaderEpoch < 0 ? null : leaderEpoch
        const { minimum, writesInDoubt } = minimums.effective(name, leaderId, replicas.length)
        return old?.index === index &&
          old.replicas === replicas &&
          old.inSync === inSync &&
          old.offline === offline &&
          old.leaderId === leaderId &&
          old.epoch === epoch &&
          old.minimum === minimum &&
          old.writesInDoubt === writesInDoubt
          ? old
          : {
              groupId: partitionId(name, index),
              topic: name,
              index,
              leaderId,
              epoch,
              replicas,
              inSync,
              offline,
              minimum,
              ...(writesInDoubt && { writesInDoubt }),
            }
      })
    topics.set(
      name,
      known?.id === topicId && areSame(partitions, known.partitions) ? known : { id: topicId, partitions },
    )
  }
  return topics
}

export async function readMetadata(
  client: KafkaClient,
  offset: bigint | null,
  minimums: Minimums,
  previous: () => Metadata | null,
): Promise<Metadata> {
  const [list, { body, decode }] = await Promise.all([
    readBrokers(client),
    client.sendRaw('METADATA', { topics: null }),
  ])
  // The topics follow the cluster's id and the controller's, which is random.
  const idAt = list.clusterId ? body.indexOf(list.clusterId) : -1
  const hash = createHash('sha256')
    .update(body.subarray(idAt < 0 ? 0 : idAt + Buffer.byteLength(list.clusterId ?? '') + 4))
    .digest('hex')
  const digestOf = (all: Metadata['topics']): string =>
    hash + Array.from(all.keys(), (name) => minimums.of(name)).join() + [...minimums.caps].join()
  const known = previous()
  if (known?.digest.startsWith(hash)) {
    await minimums.refresh(
      client,
      Array.from(known.topics, ([name, { id }]) => ({ name, topicId: id })),
    )
    if (known.digest === digestOf(known.topics)) return { ...known, ...list, offset }
  }
  const response = await decode()
  await minimums.refresh(client, response.topics)
  const before = previous()
  const topics = topicsOf(response.topics, minimums, before)
  return before !== null && areSame([...topics.values()], [...before.topics.values()])
    ? { ...before, ...list, offset, digest: digestOf(topics) }
    : {
        ...list,
        offset,
        digest: digestOf(topics),
        topics,
        partitions: [...topics.values()].flatMap(({ partitions }) => partitions),
      }
}

/** Without offsets, only leader epochs order two brokers' metadata. */
export function isOlder(one: Metadata, other: Metadata): boolean {
  if (one.offset !== null && other.offset !== null) return one.offset < other.offset
  return [...one.topics].some(([name, topic]) => {
    const theirs = other.topics.get(name)
    return (
      topic !== theirs &&
      topic.id === theirs?.id &&
      topic.partitions.some(({ index, epoch }) => (epoch ?? Infinity) < (theirs.partitions[index]?.epoch ?? 0))
    )
  })
}
