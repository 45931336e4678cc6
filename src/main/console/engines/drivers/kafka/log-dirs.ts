/** A broker's log directories. They also name the topics that ACLs hide from its metadata. */
import { INTERNAL_TOPICS } from './census'
import type { KafkaClient } from './client'
import { API_ERROR, KafkaError } from './codec'
import { partitionId } from './identity'
import type { Metadata } from './metadata'

/** Brokers log every denied topic, so only this many are asked for by name. */
const CONFIRMED_MAX = 20

export interface LogDirs {
  readonly isDenied: boolean
  readonly failed: readonly string[]
  readonly logBytes: bigint | undefined
  readonly fullest: { readonly path: string; readonly share: number } | undefined
  readonly hiddenTopics: readonly string[]
  readonly hiddenPartitions: readonly string[]
}

export async function readLogDirs(client: KafkaClient, { topics }: Metadata): Promise<LogDirs> {
  const response =
    (await client.versionOf('DESCRIBE_LOG_DIRS')) === null
      ? null
      : await client.send('DESCRIBE_LOG_DIRS', { topics: null }).catch((error: unknown) => {
          if (error instanceof KafkaError && error.errorCode === API_ERROR.CLUSTER_AUTHORIZATION_FAILED) return null
          throw error
        })
  const dirs = response?.results ?? []
  const isDenied = dirs.length === 0
  const stored = dirs.flatMap((dir) => dir.topics)
  // An unlisted topic may be new or deleted. A hidden one is denied by name, whether it exists or not.
  const hidden = new Set(
    (isDenied ? INTERNAL_TOPICS : stored.map(({ name }) => name)).filter((name) => !topics.has(name)),
  )
  if (hidden.size > 0) {
    const asked = await client.send('METADATA', {
      topics: [...hidden].slice(0, CONFIRMED_MAX).map((name) => ({ id: null, name })),
    })
    const allowed = asked.topics.filter(({ errorCode }) => errorCode !== API_ERROR.TOPIC_AUTHORIZATION_FAILED)
    for (const { name } of allowed) hidden.delete(name)
    if (allowed.length === asked.topics.length) hidden.clear()
  }
  let logBytes = 0n
  for (const { partitions } of stored) for (const { partitionSize } of partitions) logBytes += partitionSize
  return {
    isDenied,
    failed: dirs
      .filter(({ errorCode }) => errorCode === API_ERROR.KAFKA_STORAGE_ERROR)
      .map(({ logDir }) => logDir.slice(0, 300)),
    logBytes: isDenied ? undefined : logBytes,
    fullest: dirs
      .filter(({ totalBytes, usableBytes }) => totalBytes > 0n && usableBytes >= 0n)
      .map(({ logDir, totalBytes, usableBytes }) => ({
        path: logDir.slice(0, 300),
        share: 1 - Number(usableBytes) / Number(totalBytes),
      }))
      .sort((a, b) => b.share - a.share)[0],
    // Of the guessed names, only the first exists in nearly every cluster.
    hiddenTopics: [...hidden].sort().slice(0, isDenied ? 1 : undefined),
    hiddenPartitions: stored.flatMap(({ name, partitions }) =>
      hidden.has(name) ? partitions.map(({ partitionIndex }) => partitionId(name, partitionIndex)) : [],
    ),
  }
}
