/** The limits at which JetStream rejects a publish, in the order in which the server checks them. Pure. */
import type { GroupObservation } from '#core/observation'
import type { Account, Jsz, Stream } from './responses'

export type Store = 'file' | 'memory'
export const STORES: readonly Store[] = ['file', 'memory']
export const STORE_LIMIT_SETTING = { file: 'max_file_store', memory: 'max_memory_store' } as const

export type WriteRejection = Pick<GroupObservation, 'writesRefused' | 'writesInDoubt'>

/** Returns the used fraction of a server's store; undefined if it has no limit. */
export function storeUsage({ storage, memory, config }: Jsz, store: Store): number | undefined {
  const [used, max] = store === 'file' ? [storage, config.max_storage] : [memory, config.max_memory]
  return max > 0n ? Number(used) / Number(max) : undefined
}

export const isStoreFull = (jsz: Jsz, store: Store): boolean => (storeUsage(jsz, store) ?? 0) > 1

export const storeOf = ({ config }: Stream): Store => (config?.storage === 'memory' ? 'memory' : 'file')

/**
 * A byte limit rejects the message that would exceed it. The next message is assumed to have the stream's average size.
 */
export function publishRejectionOf(jsz: Jsz, account: Account, stream: Stream): WriteRejection {
  const {
    config,
    state: { messages, bytes },
  } = stream
  if (!config || config.sealed) return {}
  const store = storeOf(stream)
  if (isStoreFull(jsz, store)) return { writesRefused: `nats.${store}-store-full` }
  const nextBytes = messages > 0n ? bytes / messages : 1n
  const [used, max] =
    store === 'file' ? [account.storage, account.reserved_storage] : [account.memory, account.reserved_memory]
  if (max > 0n && used + nextBytes * config.num_replicas > max) return { writesRefused: 'nats.account-full' }
  const isAtLimit =
    (config.max_msgs > 0n && messages >= config.max_msgs) ||
    (config.max_bytes > 0n && bytes + nextBytes > config.max_bytes)
  if (config.discard !== 'new' || !isAtLimit) return {}
  // A message that replaces an older one of its subject still fits, as in a key-value bucket.
  return config.max_msgs_per_subject > 0n
    ? { writesInDoubt: 'nats.stream-full' }
    : { writesRefused: 'nats.stream-full' }
}
