export const IDENTITY = { id: 'kafka', name: 'Kafka', tls: { scheme: 'kafkas' }, defaultPort: 9092 } as const

/** The option that clients call `sasl.mechanism`. */
export const MECHANISM_OPTION = 'sasl-mechanism'

/** The id of the controller quorum's group, and the topic of its log. */
export const QUORUM_GROUP = '__cluster_metadata'

/** The id of a partition's group, as Kafka writes it. */
export const partitionId = (topic: string, index: number): string => `${topic}-${String(index)}`

export function splitPartitionId(id: string): { readonly topic: string; readonly index: number } {
  const at = id.lastIndexOf('-')
  return { topic: id.slice(0, at), index: Number(id.slice(at + 1)) }
}
