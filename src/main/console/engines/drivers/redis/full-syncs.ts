/** Tells the full syncs of each replica apart. Redis counts them only for all replicas of a server together. Pure. */
import type { ReplicaFacts } from '#core/observation'
import { numericField, type Fields } from './fields'
import { replicasOf } from './replica-list'

const BUFFER_LIMIT = 'client_output_buffer_limit_disconnections'

/** By the address of each replica that is in one. */
export type FullSyncs = ReadonlyMap<string, NonNullable<ReplicaFacts['copy']> & { readonly isNew: boolean }>

/** A replica is online once its snapshot is sent, but acknowledges nothing until it has loaded that. */
const isSyncing = (replica: Fields): boolean => replica.get('state') !== 'online' || replica.get('offset') === '0'

export function fullSyncsOf(last: FullSyncs, before: Fields, info: Fields): FullSyncs {
  const rise = (name: string): number => numericField(info, name) - numericField(before, name)
  const syncing = replicasOf(info).filter(({ fields }) => isSyncing(fields))
  if (syncing.length === 0) return last.size === 0 ? last : new Map()
  // With a separate channel for the snapshot, an attempt is counted in `sync_full` later, or never.
  const isLate = [...last.values()].some(({ isNew }) => isNew)
  const started = isLate || rise('sync_partial_err') > 0 ? rise('sync_partial_err') : rise('sync_full')
  const joined = Math.max(rise('connected_slaves'), syncing.filter(({ address }) => !last.has(address)).length)
  const attempt = ['sync_full', 'sync_partial_err'].map((name) => info.get(name)).join(' ')
  const cutOff = numericField(info, BUFFER_LIMIT)
  const reason = { rule: 'redis.sync-loop', ...(cutOff > 0 && { detail: `${BUFFER_LIMIT}: ${cutOff}` }) } as const
  const earlier = new Map(replicasOf(before).map(({ address, fields }) => [address, fields]))
  // A transfer or a load that goes on is not the attempt that has just started.
  const hasRestarted = (address: string, now: Fields): boolean =>
    started > joined &&
    (now.get('state') === 'wait_bgsave' ||
      (now.get('state') === 'online' &&
        numericField(now, 'lag') <= Math.max(1, numericField(earlier.get(address) ?? now, 'lag') - 1)))
  return new Map(
    syncing.map(({ address, fields }) => [
      address,
      {
        attempt: hasRestarted(address, fields) ? attempt : (last.get(address)?.attempt ?? attempt),
        reason,
        isNew: !last.has(address),
      },
    ]),
  )
}
