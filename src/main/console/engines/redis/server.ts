/** What INFO tells of any server, and of the replication of one that holds data. Pure. */
import { isUnknown, knownOr, type Fence, type GroupObservation, type Measured, type MemberClaim, type PeerObservation, type Position, type Reading } from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import { memberAt, type KnownMember } from '../membership'
import { clockOffsetMs, lagWith, logWith, NOT_REPORTED, saidWith, type Timed } from '../said'
import type { Trail } from '../went-back'
import { addressOf, amountOf, counterOf, fieldsOf, ID, numbered, picked, required, type Fields } from './fields'

/** What every answer is made from. */
export interface Asked {
  readonly info: Timed<Fields>
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  readonly certificateEndsAtMs: number
  /** The value of min-replicas-to-write; unknown if it is off, or the user may not read it. */
  readonly replicasToWrite: Measured<number>
}

/** Shares of a limit below this are not reported: they change all the time, and no rule is set so low. */
const REPORTED_SHARE_MIN = 0.1
/** A replica confirms once a second, so this much silence is usual. */
const USUAL_SILENCE_MS = 1_000
const EXTRAS = [
  'redis_mode', 'master_replid', 'master_replid2', 'second_repl_offset', 'master_link_status', 'master_sync_in_progress', 'master_failover_state', 'slave_priority',
  'repl_backlog_size', 'min_slaves_good_slaves', 'sync_full', 'maxmemory', 'maxmemory_policy', 'aof_enabled',
]

export const versionOf = (info: Fields): string => required(info, 'redis_version', /^\d{1,3}\.\d{1,3}\.\d{1,4}$/)
export const claimOf = ({ id, name, addresses }: KnownMember): MemberClaim => ({ id, name, address: addresses[0] ?? name, voter: true })

export function epochOf(text: string | undefined): Measured<Fence> {
  const value = counterOf(text)
  return isUnknown(value) ? value : { kind: 'redis-epoch', value }
}

function share(reading: Reading, part: Measured<number | bigint>, whole: string | undefined): Reading[] {
  const value = Number(knownOr(part, Number.NaN)) / knownOr(amountOf(whole), Number.NaN)
  return Number.isFinite(value) && value >= REPORTED_SHARE_MIN ? [{ ...reading, value: Math.round(value * 1_000) / 1_000 }] : []
}

function readingsOf(info: Fields): Reading[] {
  const usedBytes = amountOf(info.get('used_memory'))
  // A cache that may evict any key is meant to be full.
  const isCache = info.get('maxmemory_policy')?.startsWith('allkeys') === true
  return [
    ...share({ rule: 'redis.system-memory' }, usedBytes, info.get('total_system_memory')),
    ...(isCache ? [] : share({ rule: 'redis.maxmemory' }, usedBytes, info.get('maxmemory'))),
    ...share({ rule: 'redis.clients' }, amountOf(info.get('connected_clients')), info.get('maxclients')),
    ...['rdb_last_bgsave_status', 'aof_last_write_status', 'aof_last_bgrewrite_status'].flatMap((subject): Reading[] => (info.get(subject) === 'err' ? [{ rule: 'redis.not-saved', subject }] : [])),
    ...(info.get('loading') === '1' ? [{ rule: 'redis.loading' } as const] : []),
  ]
}

export function saidBy({ info: timing, certificateEndsAtMs }: Asked, { readings = [], extras, ...told }: Pick<Answer['said'], 'groups'> & Partial<Answer['said']>): Answer['said'] {
  const info = timing.value
  return saidWith({
    ...told, rttMs: timing.rttMs, version: versionOf(info), readings: [...readings, ...readingsOf(info)], extras: { ...picked(info, EXTRAS), ...extras },
    storage: { usedBytes: counterOf(info.get('used_memory')), inUseBytes: counterOf(info.get('used_memory_dataset')), quotaBytes: NOT_REPORTED },
    vitals: {
      'requests-per-second': amountOf(info.get('instantaneous_ops_per_sec')), 'memory-bytes': amountOf(info.get('used_memory_rss')),
      'clock-offset-ms': clockOffsetMs(timing, Math.floor(knownOr(amountOf(info.get('server_time_usec')), Number.NaN) / 1_000)),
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
  return numbered(info, 'slave').slice(0, MEMBERS_MAX).flatMap((text) => {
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
    const [position, silentSeconds, id] = [positionOf(info, confirmed?.get('offset')), amountOf(confirmed?.get('lag')), memberAt(members, address)?.id]
    const bytes = isUnknown(own) || isUnknown(position) ? NOT_REPORTED : own - position.value
    return {
      ...(id === undefined ? { id: address, name: address } : { id }), stage: 'applied', position, flow: fields.get('state') ?? NOT_REPORTED, sync: 'async',
      lag: lagWith({ basis: 'leader-progress', bytes, silentForMs: isUnknown(silentSeconds) ? silentSeconds : silentSeconds * 1_000 }),
    }
  })
}

/** Redis tells how many replicas are good, and not which: they are those that it has heard from last. */
function waitsFor({ info, replicasToWrite }: Asked, peers: readonly PeerObservation[]): Pick<GroupObservation, 'waitsFor'> {
  const good = amountOf(info.value.get('min_slaves_good_slaves'))
  if (isUnknown(good)) return {}
  const heard = peers.filter(({ flow }) => flow === 'online').sort((one, other) => knownOr(one.lag.silentForMs, 0) - knownOr(other.lag.silentForMs, 0))
  return { waitsFor: { count: knownOr(replicasToWrite, 1), among: heard.slice(0, good).map(({ id }) => id).sort() } }
}

/**
 * A failover keeps the last replication id as the second one. A restart may lose both and still load the data, so a new id counts as a break only
 * if more than half of the keys that do not expire are gone with it.
 */
export function trailOf(info: Fields): { readonly trail?: Trail } {
  if (['loading', 'async_loading', 'master_sync_in_progress'].some((name) => info.get(name) === '1')) return {}
  let keys = 0n
  for (const text of numbered(info, 'db')) {
    const [, all = 0, expiring = 0] = /^keys=(\d{1,19}),expires=(\d{1,19})/.exec(text) ?? []
    keys += BigInt(all) - BigInt(expiring)
  }
  const id = required(info, 'master_replid', ID)
  return { trail: { counts: { [info.get('master_replid2') ?? id]: 0n, [id]: 0n, keys }, continuedBy: { [id]: 0n, keys: (keys + 1n) / 2n }, label: `replid=${id.slice(0, 8)} keys=${keys}` } }
}

export const isPrimary = (info: Fields): boolean => required(info, 'role', /^(master|slave)$/) === 'master'
export const isLinked = (info: Fields): boolean => info.get('master_link_status') === 'up'

/** `sourceId` is the member that a replica is set to follow. */
export function replicationOf(asked: Asked, members: readonly KnownMember[], memberId: string, sourceId: Measured<string>) {
  const info = asked.info.value
  const peers = peersOf(info, members)
  const at = (name: string): Measured<Position> => positionOf(info, info.get(name))
  const firstAvailable = info.get('repl_backlog_active') === '1' ? at('repl_backlog_first_byte_offset') : NOT_REPORTED
  const own = at('master_repl_offset')
  const part: Pick<GroupObservation, 'role' | 'leaderId' | 'log' | 'waitsFor'> = isPrimary(info)
    ? { role: 'primary', leaderId: memberId, log: logWith({ firstAvailable, last: own, committed: own, applied: own }), ...waitsFor(asked, peers) }
    : { role: 'replica', leaderId: isLinked(info) ? sourceId : null, log: logWith({ firstAvailable, last: at(info.has('slave_read_repl_offset') ? 'slave_read_repl_offset' : 'slave_repl_offset'), applied: at('slave_repl_offset') }) }
  const readings = peers.filter(({ name }) => name === undefined).flatMap(({ id: about, lag: { bytes, silentForMs } }): Reading[] => [
    ...share({ rule: 'redis.beyond-backlog', about }, bytes, info.get('repl_backlog_size')),
    ...(!isUnknown(silentForMs) && silentForMs > USUAL_SILENCE_MS ? [{ rule: 'redis.replica-silent', about, value: silentForMs } as const] : []),
  ])
  return { group: { rule: 'primary', peers, ...part } as const, readings }
}
