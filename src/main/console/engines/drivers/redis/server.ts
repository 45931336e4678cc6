/** Builds the observation of any server from INFO, including the replication state of a data node. Pure. */
import {
  isUnknown,
  knownOr,
  type Epoch,
  type GroupObservation,
  type Ineligibility,
  type Measured,
  type ReportedMember,
  type PeerObservation,
  type Persistence,
  type Position,
  type Reading,
} from '#core/observation'
import type { MemberResponse } from '../../engine'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import {
  clockOffsetMs,
  buildLag,
  buildLogObservation,
  NOT_REPORTED,
  buildObservation,
  locationFromTags,
  startedAt,
} from '../../polling/observation-builders'
import { aliasesOf } from './announced'
import { parseAmount, parseCounter, ID, numericField, pickFields, requiredField, type Fields } from './fields'
import {
  connectionUsage,
  isLoading,
  maxmemoryUsedBytes,
  isMasterLinkUp,
  isPrimary,
  keyCounts,
  versionOf,
  type PollContext,
  wouldEvict,
} from './info'
import { HEARTBEAT_MS, peerStatusOf, livenessAfter } from './liveness'
import { managerIn } from './managers'
import { progressOf } from './progress'
import { replicasOf } from './replica-list'
import { isFailingOver } from './switchover'
import { diskBlockers, writeBlockersOf, memoryBlockers, blockerReading, writeVerdictOf } from './write-availability'

/** Usage below this fraction of a limit is not reported: it changes constantly, and no rule has so low a threshold. */
const REPORTED_USAGE_MIN = 0.1
/** The default of min-replicas-max-lag: a replica that has not acknowledged for longer does not count as good. */
const GOOD_REPLICA_LAG_MS_MAX = 10_000
/** A warning is omitted when the reading for the failure that it warns of is present. */
const SUPERSEDED_BY: Readonly<Record<string, string>> = {
  'redis.maxmemory': 'redis.out-of-memory',
  'redis.clients': 'redis.maxclients',
  'redis.loading': 'redis.primary-loading',
}
const EXTRAS = [
  'redis_mode',
  'master_replid',
  'master_replid2',
  'second_repl_offset',
  'master_link_status',
  'master_sync_in_progress',
  'master_failover_state',
  'slave_priority',
  'repl_backlog_size',
  'min_slaves_good_slaves',
  'sync_full',
  'maxmemory',
  'maxmemory_policy',
  'aof_enabled',
]

export const toMemberClaim = ({ id, name, addresses }: KnownMember): ReportedMember => ({
  id,
  name,
  address: addresses[0] ?? name,
  voter: true,
})

export function epochOf(text: string | undefined): Measured<Epoch> {
  const value = parseCounter(text)
  return isUnknown(value) ? value : { kind: 'redis-epoch', value }
}

function usageReading(reading: Reading, value: number): Reading[] {
  return Number.isFinite(value) && value >= REPORTED_USAGE_MIN
    ? [{ ...reading, value: Math.round(value * 1_000) / 1_000 }]
    : []
}

const memoryUsage = (info: Fields): number => maxmemoryUsedBytes(info) / numericField(info, 'maxmemory')

/** Omits the readings that `others` duplicate or supersede. */
function readingsOf(info: Fields, others: readonly Reading[]): Reading[] {
  // A cache that may evict any key is meant to be full.
  const isCache = info.get('maxmemory_policy')?.startsWith('allkeys') === true
  const readings: Reading[] = [
    ...usageReading(
      { rule: 'redis.system-memory' },
      numericField(info, 'used_memory') / numericField(info, 'total_system_memory'),
    ),
    ...(isCache ? [] : usageReading({ rule: 'redis.maxmemory' }, memoryUsage(info))),
    ...usageReading({ rule: 'redis.clients' }, connectionUsage(info)),
    ...['rdb_last_bgsave_status', 'aof_last_write_status', 'aof_last_bgrewrite_status'].flatMap((subject): Reading[] =>
      info.get(subject) === 'err' ? [{ rule: 'redis.not-saved', subject }] : [],
    ),
    ...(info.get('loading') === '1' ? [{ rule: 'redis.loading' } as const] : []),
    ...(info.get('slave_read_only') === '0' ? [{ rule: 'redis.writable-replica' } as const] : []),
  ]
  return readings.filter(
    ({ rule, subject }) =>
      !others.some((each) => each.rule === (SUPERSEDED_BY[rule] ?? rule) && each.subject === subject),
  )
}

/** A replica duplicates its primary's keys and replication stream, so only primaries report these. */
function metricsOf({
  info: { value: info },
  activity: { rates },
}: PollContext): NonNullable<MemberResponse['report']['metrics']> {
  const { errors, evictions, hits = 0, misses = 0, offset } = rates
  const isMaster = info.get('role') === 'master'
  const rounded = {
    'redis.errors': errors,
    'redis.evictions': evictions,
    'redis.hit-ratio': hits / (hits + misses),
    'redis.used-memory': numericField(info, 'used_memory'),
    'redis.maxmemory-used': memoryUsage(info),
    'redis.maxclients-used': connectionUsage(info),
    'redis.blocked-clients': numericField(info, 'blocked_clients'),
    'redis.replication-rate': isMaster ? offset : undefined,
  }
  return {
    ...Object.fromEntries(
      Object.entries(rounded).flatMap(([name, value = Number.NaN]) =>
        Number.isFinite(value) ? [[name, Number(value.toPrecision(3))]] : [],
      ),
    ),
    ...(isMaster && { 'redis.keys': Number(keyCounts(info).all) }),
  }
}

/** The size of a snapshot without keys stays below this. */
const EMPTY_SNAPSHOT_BYTES_MAX = 128

/** Redis counts the loaded keys from version 7, and not those of an AOF whose base file consists of commands. */
function runOf(info: Fields): Pick<Persistence, 'runId' | 'lastingKeys' | 'loadedKeys'> {
  const runId = info.get('run_id') ?? ''
  if (isLoading(info) || !ID.test(runId)) return {}
  const { all, expiring } = keyCounts(info)
  const loadedKeys = numericField(info, 'rdb_last_load_keys_loaded') + numericField(info, 'rdb_last_load_keys_expired')
  const isCounted =
    loadedKeys > 0 || (loadedKeys === 0 && numericField(info, 'aof_base_size', 0) <= EMPTY_SNAPSHOT_BYTES_MAX)
  return { runId, lastingKeys: Number(all - expiring), ...(isCounted && { loadedKeys }) }
}

/** A sentinel reports none. The AOF is incomplete during its first rewrite, and after a failed write. */
function persistenceOf(info: Fields): Pick<MemberResponse['report'], 'persistence'> {
  if (!info.has('rdb_changes_since_last_save')) return {}
  const contents = { keys: Number(keyCounts(info).all), ...runOf(info) }
  const isFirstRewrite = info.get('aof_rewrite_in_progress') === '1' && info.get('aof_base_size') === '0'
  if (info.get('aof_enabled') === '1' && info.get('aof_last_write_status') !== 'err' && !isFirstRewrite) {
    const [logBytes, baseBytes] = [numericField(info, 'aof_current_size', 0), numericField(info, 'aof_base_size')]
    return { persistence: { kind: 'log', ...contents, logBytes, ...(baseBytes >= 0 && { baseBytes }) } }
  }
  const unsavedChanges = numericField(info, 'rdb_changes_since_last_save')
  return { persistence: { kind: 'snapshot', ...contents, ...(unsavedChanges >= 0 && { unsavedChanges }) } }
}

export function buildServerObservation(
  context: PollContext,
  {
    readings = [],
    extras,
    ...observation
  }: Pick<MemberResponse['report'], 'groups'> & Partial<MemberResponse['report']>,
): MemberResponse['report'] {
  const {
    info: timing,
    info: { value: info },
    certificateEndsAtMs,
  } = context
  const cpuSeconds = Number.parseInt(info.get('used_cpu_user') ?? '')
  return buildObservation({
    ...observation,
    ...locationFromTags({ zone: info.get('availability_zone') }),
    ...managerIn(info),
    ...persistenceOf(info),
    ...startedAt(Number(info.get('server_time_usec')) / 1e6 - Number(info.get('uptime_in_seconds'))),
    ...(isFailingOver(info) && { isSwitchingOver: true }),
    rttMs: timing.rttMs,
    version: versionOf(info),
    readings: [...readings, ...readingsOf(info, readings)],
    metrics: metricsOf(context),
    extras: { ...pickFields(info, EXTRAS), ...(cpuSeconds >= 0 && { used_cpu_user: cpuSeconds }), ...extras },
    storage: {
      usedBytes: parseCounter(info.get('used_memory')),
      inUseBytes: parseCounter(info.get('used_memory_dataset')),
      quotaBytes: NOT_REPORTED,
    },
    vitals: {
      'requests-per-second': parseAmount(info.get('instantaneous_ops_per_sec')),
      'memory-bytes': parseAmount(info.get('used_memory_rss')),
      'clock-offset-ms': clockOffsetMs(timing, Math.floor(numericField(info, 'server_time_usec') / 1_000)),
      ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
    },
  })
}

/** Offsets are comparable only within one replication ID. */
function positionOf(info: Fields, offset: string | undefined): Measured<Position> {
  const value = parseCounter(offset)
  return isUnknown(value) ? value : { unit: 'bytes', lineage: requiredField(info, 'master_replid', ID), value }
}

function peersOf(info: Fields, members: readonly KnownMember[]): PeerObservation[] {
  const own = parseCounter(info.get('master_repl_offset'))
  return replicasOf(info).map(({ address, fields }) => {
    // Until its full sync is complete a replica acknowledges nothing, and is listed with offset 0 and lag 0.
    const online = fields.get('state') === 'online' ? fields : undefined
    const [position, ackAgeSeconds, id] = [
      positionOf(info, online?.get('offset')),
      parseAmount(online?.get('lag')),
      findMemberByAddress(members, address)?.id,
    ]
    const bytes = isUnknown(own) || isUnknown(position) ? NOT_REPORTED : own - position.value
    return {
      ...(id === undefined ? { id: address, name: address } : { id }),
      stage: 'applied',
      position,
      flow: fields.get('state') ?? NOT_REPORTED,
      sync: 'async',
      lag: buildLag({
        basis: 'leader-progress',
        bytes,
        silentForMs: isUnknown(ackAgeSeconds) ? ackAgeSeconds : ackAgeSeconds * 1_000,
      }),
    }
  })
}

/** Redis reports how many replicas are good but not which: they are those that acknowledged most recently. */
function requiredAcksOf(
  { info, activity, replicasToWrite }: PollContext,
  peers: readonly PeerObservation[],
): Pick<GroupObservation, 'waitsFor'> {
  const good = parseAmount(info.value.get('min_slaves_good_slaves'))
  if (isUnknown(good)) return {}
  const byLastAck = peers
    .filter(({ flow }) => flow === 'online')
    .sort((one, other) => knownOr(one.lag.silentForMs, 0) - knownOr(other.lag.silentForMs, 0))
  const atLeast = activity.outcomes.NOREPLICAS === 'refused' ? good + 1 : 1
  return {
    waitsFor: {
      count: knownOr(replicasToWrite, atLeast),
      among: byLastAck
        .slice(0, good)
        .map(({ id }) => id)
        .sort(),
      refusesBy: 'min-replicas-to-write',
      ...(isUnknown(replicasToWrite) && { isCountHidden: true }),
    },
  }
}

/** `second_repl_offset` is the first byte that a promoted replica did not receive from its former primary. */
function forkPointOf(info: Fields): Pick<GroupObservation, 'forkedAt'> {
  const [lineage = '', first] = [info.get('master_replid2'), parseCounter(info.get('second_repl_offset'))]
  return isUnknown(first) || first === 0n || !ID.test(lineage)
    ? {}
    : { forkedAt: { unit: 'bytes', lineage, value: first - 1n } }
}

/** Redis Cluster ignores `replica-priority`, whose default is 100. */
function successionOf(info: Fields): Pick<GroupObservation, 'rank' | 'limitBytes' | 'wouldEvict'> {
  const [limitBytes, rank] = [numericField(info, 'maxmemory', 0), numericField(info, 'slave_priority', 100) - 100]
  return {
    ...(limitBytes > 0 && { limitBytes }),
    ...(rank !== 0 && info.get('cluster_enabled') !== '1' && { rank }),
    ...(limitBytes > 0 && !isPrimary(info) && wouldEvict(info) && { wouldEvict: true }),
  }
}

/** A replica that is out of memory or cannot save would reject writes after a promotion. */
function ownIneligibility(context: PollContext, memberId: string): Ineligibility[] {
  if (context.info.value.get('master_sync_in_progress') === '1')
    return [{ memberId, reason: 'syncing', setting: 'master_sync_in_progress 1' }]
  const settings = [
    ...memoryBlockers(context).map(() => 'maxmemory'),
    ...diskBlockers(context).map(({ subject = '' }) => `${subject} err`),
  ]
  return settings.map((setting) => ({ memberId, reason: 'unhealthy', setting }))
}

/**
 * Until its first acknowledgement, or long after its last, a replica lacks writes, although it may report its link as
 * up.
 */
function peerIneligibility({ id: memberId, flow, lag }: PeerObservation): Ineligibility[] {
  if (typeof flow === 'string' && flow !== 'online') return [{ memberId, reason: 'syncing', setting: `state=${flow}` }]
  return knownOr(lag.silentForMs, 0) > GOOD_REPLICA_LAG_MS_MAX
    ? [{ memberId, reason: 'disconnected', setting: 'REPLCONF ACK' }]
    : []
}

/** A server's place in its group, and what its mode adds to INFO. */
interface GroupContext {
  /** All identifiable members, of any group. */
  readonly members: readonly KnownMember[]
  readonly memberId: string
  /** The replica's configured primary. */
  readonly sourceId: Measured<string>
  /** How many replicas the group should have. */
  readonly replicaCount: number
  readonly ineligible: readonly Ineligibility[]
}

export function replicationOf(
  context: PollContext,
  { members, memberId, sourceId, replicaCount, ineligible: modeIneligible }: GroupContext,
) {
  const info = context.info.value
  const aliases = aliasesOf(info, memberId, members)
  const aliased = [...aliases].flatMap(([address, member]) => (member ? [{ ...member, addresses: [address] }] : []))
  const listed = peersOf(info, [...members, ...aliased])
  const peers = listed.filter(({ id }) => aliases.get(id) !== null)
  const knownPeers = peers.filter(({ name }) => name === undefined)
  const at = (name: string): Measured<Position> => positionOf(info, info.get(name))
  const firstAvailable = info.get('repl_backlog_active') === '1' ? at('repl_backlog_first_byte_offset') : NOT_REPORTED
  const own = at('master_repl_offset')
  const blockers = isPrimary(info) ? writeBlockersOf(context, replicaCount) : []
  const roleFields: Pick<GroupObservation, 'role' | 'leaderId' | 'log'> & Partial<GroupObservation> = isPrimary(info)
    ? {
        role: 'primary',
        leaderId: memberId,
        log: buildLogObservation({ firstAvailable, last: own, committed: own, applied: own }),
        ...requiredAcksOf(context, listed),
        ...writeVerdictOf(blockers),
        ...forkPointOf(info),
      }
    : {
        role: 'replica',
        leaderId: isMasterLinkUp(info) ? sourceId : null,
        log: buildLogObservation({
          firstAvailable,
          last: at(info.has('slave_read_repl_offset') ? 'slave_read_repl_offset' : 'slave_repl_offset'),
          applied: at('slave_repl_offset'),
        }),
      }
  const ineligible = [
    ...(isPrimary(info) ? [] : ownIneligibility(context, memberId)),
    ...knownPeers.flatMap(peerIneligibility),
    ...modeIneligible,
  ]
  const readings = knownPeers.flatMap(({ id: about, lag: { bytes, silentForMs } }): Reading[] => [
    ...usageReading(
      { rule: 'redis.beyond-backlog', about },
      Number(knownOr(bytes, Number.NaN)) / numericField(info, 'repl_backlog_size'),
    ),
    ...(!isUnknown(silentForMs) && silentForMs > HEARTBEAT_MS.acknowledgement
      ? [{ rule: 'redis.replica-silent', about, value: silentForMs } as const]
      : []),
  ])
  const isFull = isPrimary(info) && connectionUsage(info) >= 1
  const sourceStatus = livenessAfter(1_000 * numericField(info, 'master_last_io_seconds_ago'), HEARTBEAT_MS.primary)
  return {
    group: {
      rule: 'primary',
      peers,
      ...roleFields,
      ...successionOf(info),
      ...(ineligible.length > 0 && { ineligible }),
    } as const,
    readings: [
      ...blockers.map(blockerReading),
      ...(isFull ? [{ rule: 'redis.maxclients', detail: context.topClient ?? '' } as const] : []),
      ...readings,
    ],
    progress: progressOf(context, [...members, ...aliased]),
    peerStatus: peerStatusOf([
      // An alias may belong to a successor, so it does not prove that the member is up.
      ...knownPeers
        .filter(({ id }) => !aliased.some((each) => each.id === id))
        .map(
          ({ id, lag }) =>
            [id, livenessAfter(knownOr(lag.silentForMs, Number.NaN), HEARTBEAT_MS.acknowledgement)] as const,
        ),
      ...(isUnknown(sourceId) ? [] : [[sourceId, sourceStatus] as const]),
    ]),
  }
}
