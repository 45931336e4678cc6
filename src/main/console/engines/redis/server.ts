/** What INFO tells of any server, and of the replication of one that holds data. Pure. */
import {
  isUnknown,
  knownOr,
  type Fence,
  type GroupObservation,
  type Ineligibility,
  type Measured,
  type MemberClaim,
  type PeerObservation,
  type Position,
  type Reading,
} from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import { memberAt, type KnownMember } from '../membership'
import { clockOffsetMs, lagWith, logWith, NOT_REPORTED, saidWith } from '../said'
import type { Trail } from '../went-back'
import {
  addressOf,
  amountOf,
  counterOf,
  fieldsOf,
  ID,
  numbered,
  numberOf,
  picked,
  required,
  type Fields,
} from './fields'
import { connectionCount, countedBytes, isLinked, isPrimary, keysOf, versionOf, type Asked } from './info'
import { HEARTBEAT_MS, peerStatusOf, statusAfter } from './liveness'
import { isFailingOver } from './switchover'
import { diskError, obstaclesOf, outOfMemory, readingOf, verdictOf } from './writes'

/** Shares of a limit below this are not reported: they change all the time, and no rule is set so low. */
const REPORTED_SHARE_MIN = 0.1
/** The default of min-replicas-max-lag: Redis counts a replica that is silent for longer as not good. */
const GOOD_SILENCE_MS_MAX = 10_000
/** A warning is left out beside the reading that says that its trouble has come. */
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

export const claimOf = ({ id, name, addresses }: KnownMember): MemberClaim => ({
  id,
  name,
  address: addresses[0] ?? name,
  voter: true,
})

export function epochOf(text: string | undefined): Measured<Fence> {
  const value = counterOf(text)
  return isUnknown(value) ? value : { kind: 'redis-epoch', value }
}

function share(reading: Reading, value: number): Reading[] {
  return Number.isFinite(value) && value >= REPORTED_SHARE_MIN
    ? [{ ...reading, value: Math.round(value * 1_000) / 1_000 }]
    : []
}

const memoryShare = (info: Fields): number => countedBytes(info) / numberOf(info, 'maxmemory')
const connectionShare = (info: Fields): number => connectionCount(info) / numberOf(info, 'maxclients')

/** Without those that `others` repeat or supersede. */
function readingsOf(info: Fields, others: readonly Reading[]): Reading[] {
  // A cache that may evict any key is meant to be full.
  const isCache = info.get('maxmemory_policy')?.startsWith('allkeys') === true
  const readings: Reading[] = [
    ...share({ rule: 'redis.system-memory' }, numberOf(info, 'used_memory') / numberOf(info, 'total_system_memory')),
    ...(isCache ? [] : share({ rule: 'redis.maxmemory' }, memoryShare(info))),
    ...share({ rule: 'redis.clients' }, connectionShare(info)),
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

/** A replica repeats the keys and the stream of its primary, so only primaries report these. */
function metricsOf({ info: { value: info }, activity: { rates } }: Asked): NonNullable<Answer['said']['metrics']> {
  const { errors, evictions, hits = 0, misses = 0, offset } = rates
  const leads = info.get('role') === 'master'
  const rounded = {
    'redis.errors': errors,
    'redis.evictions': evictions,
    'redis.hit-ratio': hits / (hits + misses),
    'redis.used-memory': numberOf(info, 'used_memory'),
    'redis.maxmemory-used': memoryShare(info),
    'redis.maxclients-used': connectionShare(info),
    'redis.blocked-clients': numberOf(info, 'blocked_clients'),
    'redis.replication-rate': leads ? offset : undefined,
  }
  return {
    ...Object.fromEntries(
      Object.entries(rounded).flatMap(([name, value = Number.NaN]) =>
        Number.isFinite(value) ? [[name, Number(value.toPrecision(3))]] : [],
      ),
    ),
    ...(leads && { 'redis.keys': Number(keysOf(info).all) }),
  }
}

export function saidBy(
  asked: Asked,
  { readings = [], extras, ...told }: Pick<Answer['said'], 'groups'> & Partial<Answer['said']>,
): Answer['said'] {
  const {
    info: timing,
    info: { value: info },
    certificateEndsAtMs,
  } = asked
  return saidWith({
    ...told,
    ...(isFailingOver(info) && { isSwitchingOver: true }),
    rttMs: timing.rttMs,
    version: versionOf(info),
    readings: [...readings, ...readingsOf(info, readings)],
    metrics: metricsOf(asked),
    extras: { ...picked(info, EXTRAS), ...extras },
    storage: {
      usedBytes: counterOf(info.get('used_memory')),
      inUseBytes: counterOf(info.get('used_memory_dataset')),
      quotaBytes: NOT_REPORTED,
    },
    vitals: {
      'requests-per-second': amountOf(info.get('instantaneous_ops_per_sec')),
      'memory-bytes': amountOf(info.get('used_memory_rss')),
      'clock-offset-ms': clockOffsetMs(timing, Math.floor(numberOf(info, 'server_time_usec') / 1_000)),
      ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
    },
  })
}

/** Offsets compare only within one replication id. */
function positionOf(info: Fields, offset: string | undefined): Measured<Position> {
  const value = counterOf(offset)
  return isUnknown(value) ? value : { unit: 'bytes', lineage: required(info, 'master_replid', ID), value }
}

/** The replicas that a server feeds. Tools that only copy its data tell no port, and are left out. */
export function replicasOf(info: Fields): { readonly address: string; readonly fields: Fields }[] {
  return numbered(info, 'slave')
    .slice(0, MEMBERS_MAX)
    .flatMap((text) => {
      const fields = fieldsOf(text, ',', '=')
      const address = addressOf(fields.get('ip'), fields.get('port'))
      return address === null ? [] : [{ address, fields }]
    })
}

function peersOf(info: Fields, members: readonly KnownMember[]): PeerObservation[] {
  const own = counterOf(info.get('master_repl_offset'))
  return replicasOf(info).map(({ address, fields }) => {
    // Until its copy is complete a replica confirms nothing, and is listed with an offset and a lag of 0.
    const confirmed = fields.get('state') === 'online' ? fields : undefined
    const [position, silentSeconds, id] = [
      positionOf(info, confirmed?.get('offset')),
      amountOf(confirmed?.get('lag')),
      memberAt(members, address)?.id,
    ]
    const bytes = isUnknown(own) || isUnknown(position) ? NOT_REPORTED : own - position.value
    return {
      ...(id === undefined ? { id: address, name: address } : { id }),
      stage: 'applied',
      position,
      flow: fields.get('state') ?? NOT_REPORTED,
      sync: 'async',
      lag: lagWith({
        basis: 'leader-progress',
        bytes,
        silentForMs: isUnknown(silentSeconds) ? silentSeconds : silentSeconds * 1_000,
      }),
    }
  })
}

/** Redis tells how many replicas are good, and not which: they are those that it has heard from last. */
function waitsFor(
  { info, activity, replicasToWrite }: Asked,
  peers: readonly PeerObservation[],
): Pick<GroupObservation, 'waitsFor'> {
  const good = amountOf(info.value.get('min_slaves_good_slaves'))
  if (isUnknown(good)) return {}
  const heard = peers
    .filter(({ flow }) => flow === 'online')
    .sort((one, other) => knownOr(one.lag.silentForMs, 0) - knownOr(other.lag.silentForMs, 0))
  const atLeast = activity.outcomes.NOREPLICAS === 'refused' ? good + 1 : 1
  return {
    waitsFor: {
      count: knownOr(replicasToWrite, atLeast),
      among: heard
        .slice(0, good)
        .map(({ id }) => id)
        .sort(),
      refusesBy: 'min-replicas-to-write',
    },
  }
}

/**
 * A failover keeps the last replication id as the second one. A restart may lose both and still load the data, so a new
 * id counts as a break only if more than half of the keys that do not expire are gone with it.
 */
export function trailOf(info: Fields): { readonly trail?: Trail } {
  if (['loading', 'async_loading', 'master_sync_in_progress'].some((name) => info.get(name) === '1')) return {}
  const { all, expiring } = keysOf(info)
  const keys = all - expiring
  const id = required(info, 'master_replid', ID)
  return {
    trail: {
      counts: { [info.get('master_replid2') ?? id]: 0n, [id]: 0n, keys },
      continuedBy: { [id]: 0n, keys: (keys + 1n) / 2n },
      label: `replid=${id.slice(0, 8)} keys=${keys}`,
    },
  }
}

/** `second_repl_offset` is the first byte that a promoted replica did not get from its former primary. */
function forkOf(info: Fields): Pick<GroupObservation, 'forkedAt'> {
  const [lineage = '', first] = [info.get('master_replid2'), counterOf(info.get('second_repl_offset'))]
  return isUnknown(first) || first === 0n || !ID.test(lineage)
    ? {}
    : { forkedAt: { unit: 'bytes', lineage, value: first - 1n } }
}

/** A replica that is full or cannot save would refuse writes once it is promoted. */
function faultsOfReplica(asked: Asked, memberId: string): Ineligibility[] {
  if (asked.info.value.get('master_sync_in_progress') === '1')
    return [{ memberId, reason: 'syncing', setting: 'master_sync_in_progress 1' }]
  const settings = [
    ...outOfMemory(asked).map(() => 'maxmemory'),
    ...diskError(asked).map(({ subject = '' }) => `${subject} err`),
  ]
  return settings.map((setting) => ({ memberId, reason: 'unhealthy', setting }))
}

/**
 * Until its first acknowledgement, or long after its last, a replica lacks writes, although it may report its link as
 * up.
 */
function faultsOfPeer({ id: memberId, flow, lag }: PeerObservation): Ineligibility[] {
  if (typeof flow === 'string' && flow !== 'online') return [{ memberId, reason: 'syncing', setting: `state=${flow}` }]
  return knownOr(lag.silentForMs, 0) > GOOD_SILENCE_MS_MAX
    ? [{ memberId, reason: 'disconnected', setting: 'REPLCONF ACK' }]
    : []
}

/** Where a server stands in its group, and what its mode adds to INFO. */
interface Place {
  /** All that can be named, of any group. */
  readonly members: readonly KnownMember[]
  readonly memberId: string
  /** The member that a replica is set to follow. */
  readonly sourceId: Measured<string>
  /** How many replicas the group should have. */
  readonly replicaCount: number
  readonly ineligible: readonly Ineligibility[]
}

export function replicationOf(asked: Asked, { members, memberId, sourceId, replicaCount, ineligible: ofMode }: Place) {
  const info = asked.info.value
  const peers = peersOf(info, members)
  const named = peers.filter(({ name }) => name === undefined)
  const at = (name: string): Measured<Position> => positionOf(info, info.get(name))
  const firstAvailable = info.get('repl_backlog_active') === '1' ? at('repl_backlog_first_byte_offset') : NOT_REPORTED
  const own = at('master_repl_offset')
  const obstacles = isPrimary(info) ? obstaclesOf(asked, replicaCount) : []
  const part: Pick<GroupObservation, 'role' | 'leaderId' | 'log'> & Partial<GroupObservation> = isPrimary(info)
    ? {
        role: 'primary',
        leaderId: memberId,
        log: logWith({ firstAvailable, last: own, committed: own, applied: own }),
        ...waitsFor(asked, peers),
        ...verdictOf(obstacles),
        ...forkOf(info),
      }
    : {
        role: 'replica',
        leaderId: isLinked(info) ? sourceId : null,
        log: logWith({
          firstAvailable,
          last: at(info.has('slave_read_repl_offset') ? 'slave_read_repl_offset' : 'slave_repl_offset'),
          applied: at('slave_repl_offset'),
        }),
      }
  const ineligible = [
    ...(isPrimary(info) ? [] : faultsOfReplica(asked, memberId)),
    ...named.flatMap(faultsOfPeer),
    ...ofMode,
  ]
  const readings = named.flatMap(({ id: about, lag: { bytes, silentForMs } }): Reading[] => [
    ...share(
      { rule: 'redis.beyond-backlog', about },
      Number(knownOr(bytes, Number.NaN)) / numberOf(info, 'repl_backlog_size'),
    ),
    ...(!isUnknown(silentForMs) && silentForMs > HEARTBEAT_MS.acknowledgement
      ? [{ rule: 'redis.replica-silent', about, value: silentForMs } as const]
      : []),
  ])
  const sourceStatus = statusAfter(1_000 * numberOf(info, 'master_last_io_seconds_ago'), HEARTBEAT_MS.primary)
  return {
    group: { rule: 'primary', peers, ...part, ...(ineligible.length > 0 && { ineligible }) } as const,
    readings: [...obstacles.map(readingOf), ...readings],
    peerStatus: peerStatusOf([
      ...named.map(
        ({ id, lag }) => [id, statusAfter(knownOr(lag.silentForMs, Number.NaN), HEARTBEAT_MS.acknowledgement)] as const,
      ),
      ...(isUnknown(sourceId) ? [] : [[sourceId, sourceStatus] as const]),
    ]),
  }
}
