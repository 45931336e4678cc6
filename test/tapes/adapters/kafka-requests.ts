/**
 * Which topics and partitions a Kafka request names depends on the timing of earlier ones. So the recorder asks for all
 * that were ever named, the tape's key names none, and the driver gets those that it asked for.
 */
import { API_ERROR, type ApiName, type RequestOf, type ResponseOf } from '#console/engines/drivers/kafka/codec'

const TOPIC_RESOURCE = 2
const ALL_TOPICS = { topics: null, allowTopicAutoCreation: false }
const SHARED: readonly ApiName[] = ['DESCRIBE_CLUSTER', 'DESCRIBE_QUORUM', 'LIST_PARTITION_REASSIGNMENTS', 'METADATA']

export interface Widened {
  readonly key: string
  readonly request: unknown
  /** The driver asks whichever broker comes first. */
  readonly isShared: boolean
  narrow?(response: unknown): unknown
}

const namedTopics = new Set<string>()
/** By topic. */
const namedPartitions = new Map<string, Set<number>>()

const unchanged = (name: ApiName, request: unknown): Widened => ({
  key: `${name} ${JSON.stringify(request)}`,
  request,
  isShared: SHARED.includes(name),
})

function widenConfigs(asked: RequestOf<'DESCRIBE_CONFIGS'>): Widened {
  const [first] = asked.resources
  if (first?.resourceType !== TOPIC_RESOURCE) return unchanged('DESCRIBE_CONFIGS', asked)
  for (const each of asked.resources) namedTopics.add(each.resourceName)
  return {
    key: `DESCRIBE_CONFIGS topics ${first.configurationKeys}`,
    request: { ...asked, resources: Array.from(namedTopics, (resourceName) => ({ ...first, resourceName })) },
    isShared: true,
    narrow: (response: ResponseOf<'DESCRIBE_CONFIGS'>) => ({
      ...response,
      results: response.results.filter((result) =>
        asked.resources.some((each) => each.resourceName === result.resourceName),
      ),
    }),
  }
}

function widenOffsets(asked: RequestOf<'LIST_OFFSETS'>): Widened {
  const first = asked.topics[0]?.partitions[0]
  const wanted = new Map(
    asked.topics.map(({ name, partitions }) => [name, partitions.map((each) => each.partitionIndex)]),
  )
  for (const [name, indexes] of wanted)
    namedPartitions.set(name, new Set([...(namedPartitions.get(name) ?? []), ...indexes]))
  const topics = Array.from(namedPartitions, ([name, indexes]) => ({
    name,
    partitions: Array.from(indexes, (partitionIndex) => ({ ...first, partitionIndex })),
  }))
  return {
    key: `LIST_OFFSETS ${asked.replicaId} ${first?.timestamp}`,
    request: { ...asked, topics },
    isShared: false,
    narrow: (response: ResponseOf<'LIST_OFFSETS'>) => ({
      ...response,
      topics: response.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.filter(({ partitionIndex }) => wanted.get(name)?.includes(partitionIndex)),
      })),
    }),
  }
}

/** A topic that ACLs hide appears as unknown. */
function widenMetadata(asked: RequestOf<'METADATA'>): Widened {
  if (!asked.topics?.length) return unchanged('METADATA', asked)
  const missing = { errorCode: API_ERROR.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] }
  return {
    ...unchanged('METADATA', ALL_TOPICS),
    narrow: (response: ResponseOf<'METADATA'>) => ({
      ...response,
      topics: asked.topics?.map(
        ({ name }) => response.topics.find((each) => each.name === name) ?? { name, ...missing },
      ),
    }),
  }
}

const WIDENERS: Partial<Record<ApiName, (asked: never) => Widened>> = {
  DESCRIBE_CONFIGS: widenConfigs,
  LIST_OFFSETS: widenOffsets,
  METADATA: widenMetadata,
}

export const widen = (name: ApiName, asked: unknown): Widened =>
  WIDENERS[name]?.(asked as never) ?? unchanged(name, asked)
