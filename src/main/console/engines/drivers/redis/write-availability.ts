/** Determines why a server rejects or blocks writes, following `processCommand` in the Redis source. Pure. */
import { isUnknown, knownOr, type GroupObservation, type Reading } from '#core/observation'
import { errorCount } from './activity'
import { numericField, type Fields } from './fields'
import { maxmemoryUsedBytes, keyCounts, type PollContext } from './info'

/** Roughly the memory of one connection and a small write. With less headroom, a write may fail or succeed. */
const HEADROOM_BYTES_MIN = 64 * 1024
/** Above this fraction of maxmemory, OOM errors mean that the server is full, not that one value was too large. */
const NEARLY_FULL_FRACTION = 0.9

interface WriteBlocker extends Reading {
  /** False if there is only indirect evidence, and Redis reports no more. */
  readonly isCertain: boolean
}

function canEvict(info: Fields): boolean {
  const [policy = '', { all, expiring }] = [info.get('maxmemory_policy'), keyCounts(info)]
  return (policy.startsWith('allkeys') && all > 0n) || (policy.startsWith('volatile') && expiring > 0n)
}

/**
 * Every command, including INFO, evicts before it runs. The keys that INFO counts are therefore those left after
 * eviction.
 */
export function memoryBlockers({ info: { value: info }, activity }: PollContext): WriteBlocker[] {
  const [limit, used] = [numericField(info, 'maxmemory', 0), maxmemoryUsedBytes(info)]
  if (limit === 0 || canEvict(info)) return []
  const isAtLimit = limit - used < HEADROOM_BYTES_MIN
  const hasRejected = activity.outcomes.OOM === 'refused' && used > NEARLY_FULL_FRACTION * limit
  if (!isAtLimit && !hasRejected) return []
  const detail = info.get('maxmemory_policy') ?? ''
  return [{ rule: 'redis.out-of-memory', detail, isCertain: used > limit || (isAtLimit && hasRejected) }]
}

/** A failed snapshot stops writes only with save points and stop-writes-on-bgsave-error, and INFO shows neither. */
export function diskBlockers({
  info: { value: info },
  activity: { outcomes },
  isPingRefused,
}: PollContext): WriteBlocker[] {
  if (info.get('aof_enabled') === '1' && info.get('aof_last_write_status') === 'err') {
    return [{ rule: 'redis.not-saved', subject: 'aof_last_write_status', isCertain: true }]
  }
  const isRejected = knownOr(isPingRefused, outcomes.MISCONF === null ? null : outcomes.MISCONF === 'refused')
  if (info.get('rdb_last_bgsave_status') !== 'err' || isRejected === false) return []
  return [{ rule: 'redis.not-saved', subject: 'rdb_last_bgsave_status', isCertain: isRejected === true }]
}

/** Only Valkey reports CLIENT PAUSE. */
function pauseBlockers({ info: { value: info } }: PollContext): WriteBlocker[] {
  if (info.get('master_failover_state') === 'waiting-for-sync')
    return [{ rule: 'redis.paused', detail: 'FAILOVER', isCertain: true }]
  const actions = info.get('paused_actions') ?? 'none'
  return actions === 'none'
    ? []
    : [{ rule: 'redis.paused', detail: info.get('paused_reason') ?? actions, isCertain: true }]
}

/**
 * If min-replicas-to-write cannot be read, a missing replica or a past NOREPLICAS leaves writes in doubt until one is
 * seen.
 */
function minReplicasBlockers(
  { info: { value: info }, activity, replicasToWrite }: PollContext,
  replicaCount: number,
): WriteBlocker[] {
  const good = numericField(info, 'min_slaves_good_slaves', 0)
  const isUndetermined = good > 0 && isUnknown(replicasToWrite) && activity.outcomes.NOREPLICAS === null
  const hasEvidence = good < replicaCount || errorCount(info, 'NOREPLICAS') > 0
  return isUndetermined && hasEvidence ? [{ rule: 'redis.min-replicas-unknown', value: good, isCertain: false }] : []
}

/** Returns the write blockers of a primary that should have `replicaCount` replicas. */
export function writeBlockersOf(context: PollContext, replicaCount: number): WriteBlocker[] {
  const info = context.info.value
  if (info.get('loading') === '1') return [{ rule: 'redis.primary-loading', isCertain: true }]
  return [
    ...memoryBlockers(context),
    ...diskBlockers(context),
    ...pauseBlockers(context),
    ...minReplicasBlockers(context, replicaCount),
  ]
}

export function writeVerdictOf(
  blockers: readonly WriteBlocker[],
): Pick<GroupObservation, 'writesRefused' | 'writesInDoubt'> {
  const worst = blockers.find(({ isCertain }) => isCertain) ?? blockers[0]
  if (worst === undefined) return {}
  return worst.isCertain ? { writesRefused: worst.rule } : { writesInDoubt: worst.rule }
}

export const blockerReading = ({ isCertain: _isCertain, ...reading }: WriteBlocker): Reading => reading
