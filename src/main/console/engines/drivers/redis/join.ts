/** The facts from which the core judges whether a replica is joining. Pure. */
import type { CopyFacts, JoinFacts } from '#core/observation'
import { numericField, type Fields } from './fields'
import { isLoading, isPrimary, keyCounts } from './info'
import { replicasOf } from './replica-list'

/** A link that was never up has -1 seconds since it went down, or before Redis 6.2 those since 1970. */
const SECONDS_DOWN_MAX = 1e9

function ownCopyOf(info: Fields): CopyFacts | undefined {
  if (info.get('master_sync_in_progress') !== '1') return undefined
  const loadedBytes = numericField(info, 'loading_loaded_bytes')
  if (loadedBytes >= 0) return { stage: 'catching-up', loadedBytes }
  // A snapshot that is sent as it is made has no known size.
  const totalBytes = numericField(info, 'master_sync_total_bytes')
  const copiedBytes = numericField(info, 'master_sync_read_bytes')
  if (copiedBytes === 0) return { stage: 'preparing' }
  return { stage: 'copying', ...(copiedBytes > 0 && { copiedBytes }), ...(totalBytes > 0 && { totalBytes }) }
}

function lacksData(info: Fields): boolean {
  const isEmpty = keyCounts(info).all === 0n
  if (isPrimary(info)) return isEmpty && !isLoading(info) && info.get('repl_backlog_active') === '0'
  const secondsDown = Number(info.get('master_link_down_since_seconds'))
  const wasNeverLinked = secondsDown < 0 || secondsDown > SECONDS_DOWN_MAX
  return wasNeverLinked && (info.get('loading') === '1' ? ownCopyOf(info) !== undefined : isEmpty)
}

export function joinFactsOf(info: Fields): JoinFacts {
  const copy = ownCopyOf(info)
  const queued = info.get('rdb_bgsave_in_progress') !== '1' && ({ isQueued: true } as const)
  return {
    ...(lacksData(info) && { lacksData: true }),
    ...(copy && { copy }),
    // Until its snapshot begins, a replica shows nothing of its wait.
    sends: replicasOf(info).flatMap(({ address, fields }) =>
      fields.get('state') === 'wait_bgsave' ? [{ to: address, stage: 'preparing', ...queued } as const] : [],
    ),
  }
}
