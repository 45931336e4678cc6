/** Why a server refuses or blocks writes, after `processCommand` of its source. Pure. */
import { isUnknown, knownOr, type GroupObservation, type Reading } from '../../../../core/observation'
import { errorCount } from './activity'
import { numberOf, type Fields } from './fields'
import { connectionCount, countedBytes, keysOf, type Asked } from './info'

/** About what one connection and a small write take. With less room, a write may fail or succeed. */
const HEADROOM_BYTES_MIN = 64 * 1024
/** Above this share of maxmemory, OOM errors mean that the server is full, and not that one value was too large. */
const NEARLY_FULL_SHARE = 0.9

interface Obstacle extends Reading {
  /** False: there is a sign of it, and Redis does not reveal more. */
  readonly isCertain: boolean
}

function canEvict(info: Fields): boolean {
  const [policy = '', { all, expiring }] = [info.get('maxmemory_policy'), keysOf(info)]
  return (policy.startsWith('allkeys') && all > 0n) || (policy.startsWith('volatile') && expiring > 0n)
}

/** Each command evicts before it runs, INFO too. So the keys that INFO counts are those that eviction has left. */
export function outOfMemory({ info: { value: info }, activity }: Asked): Obstacle[] {
  const [limit, used] = [numberOf(info, 'maxmemory', 0), countedBytes(info)]
  if (limit === 0 || canEvict(info)) return []
  const isAtLimit = limit - used < HEADROOM_BYTES_MIN
  const hasRefused = activity.outcomes.OOM === 'refused' && used > NEARLY_FULL_SHARE * limit
  if (!isAtLimit && !hasRefused) return []
  const detail = info.get('maxmemory_policy') ?? ''
  return [{ rule: 'redis.out-of-memory', detail, isCertain: used > limit || (isAtLimit && hasRefused) }]
}

/** A failed snapshot stops writes only with save points and stop-writes-on-bgsave-error, and INFO shows neither. */
export function diskError({ info: { value: info }, activity: { outcomes }, isPingRefused }: Asked): Obstacle[] {
  if (info.get('aof_enabled') === '1' && info.get('aof_last_write_status') === 'err') {
    return [{ rule: 'redis.not-saved', subject: 'aof_last_write_status', isCertain: true }]
  }
  const isRefused = knownOr(isPingRefused, outcomes.MISCONF === null ? null : outcomes.MISCONF === 'refused')
  if (info.get('rdb_last_bgsave_status') !== 'err' || isRefused === false) return []
  return [{ rule: 'redis.not-saved', subject: 'rdb_last_bgsave_status', isCertain: isRefused === true }]
}

/** Only Valkey reports CLIENT PAUSE. */
function pause({ info: { value: info }, activity }: Asked): Obstacle[] {
  if (info.get('master_failover_state') === 'waiting-for-sync')
    return [{ rule: 'redis.paused', detail: 'FAILOVER', isCertain: true }]
  const actions = info.get('paused_actions')
  if (actions === undefined) return activity.isStalled ? [{ rule: 'redis.writes-stalled', isCertain: false }] : []
  return actions === 'none'
    ? []
    : [{ rule: 'redis.paused', detail: info.get('paused_reason') ?? actions, isCertain: true }]
}

/** If min-replicas-to-write cannot be read, a missing replica or a past NOREPLICAS is a doubt until a write is seen. */
function tooFewReplicas({ info: { value: info }, activity, replicasToWrite }: Asked, replicaCount: number): Obstacle[] {
  const good = numberOf(info, 'min_slaves_good_slaves', 0)
  const isOpen = good > 0 && isUnknown(replicasToWrite) && activity.outcomes.NOREPLICAS === null
  const hasSign = good < replicaCount || errorCount(info, 'NOREPLICAS') > 0
  return isOpen && hasSign ? [{ rule: 'redis.min-replicas-unknown', value: good, isCertain: false }] : []
}

/** Of a primary that should have `replicaCount` replicas. */
export function obstaclesOf(asked: Asked, replicaCount: number): Obstacle[] {
  const info = asked.info.value
  if (info.get('loading') === '1') return [{ rule: 'redis.primary-loading', isCertain: true }]
  const isFull = connectionCount(info) >= numberOf(info, 'maxclients')
  return [
    ...outOfMemory(asked),
    ...diskError(asked),
    ...pause(asked),
    ...tooFewReplicas(asked, replicaCount),
    ...(isFull ? [{ rule: 'redis.maxclients', isCertain: false } as const] : []),
  ]
}

export function verdictOf(obstacles: readonly Obstacle[]): Pick<GroupObservation, 'writesRefused' | 'writesInDoubt'> {
  const worst = obstacles.find(({ isCertain }) => isCertain) ?? obstacles[0]
  if (worst === undefined) return {}
  return worst.isCertain ? { writesRefused: worst.rule } : { writesInDoubt: worst.rule }
}

export const readingOf = ({ isCertain: _isCertain, ...reading }: Obstacle): Reading => reading
