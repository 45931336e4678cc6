/** Converts the responses of a primary or replica to an observation. Pure. A member's ID is its `server_uuid`. */
import type * as v from 'valibot'
import type { GroupObservation, PeerObservation, Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { MEMBERS_MAX } from '../../limits'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { buildLag, buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { channelReadings, isIoRunning, isReplicating, lagMetric, pauseOf } from '../mysql-family/channels'
import { aheadOfSource, sourceAddressOf, sourceIdOf } from '../mysql-family/channels'
import { channelSteps, progressOf } from '../mysql-family/progress'
import { REPLICATION_FILTERS } from '../mysql-family/responses'
import { buildServerObservation, versionOf, type PollContext } from '../mysql-family/server'
import { currentReports, multiSourceReplicaOf, REPORT_TTL_MS, upstreamOf } from '../mysql-family/topology'
import {
  INDEFINITE_WAIT_MS,
  innodbReadOnlyOption,
  SHORT_WAIT_MS,
  writeEvidenceOf,
} from '../mysql-family/write-availability'
import { describeSet, parseGtidSet, positionOf, subtract, UUID, withoutWriters, type GtidSet } from './gtid'
import type { replicasSchema, ServerStatus, Status } from './responses'
import { commitsOf, commonExtras, identityOf, nameOf, offlineRejection, reportedMember } from './server'
import type { ServerReport, ServerReports } from './server'

export interface ReplicationStatus extends Status {
  /** Null if the user may not list them. */
  readonly replicas: v.InferOutput<typeof replicasSchema> | null
  /** The host of each connected replica. */
  readonly replicaHosts: readonly string[]
  /** It is also a member of a replication group. */
  readonly isInGroup: boolean
}

/** Marks a member that belongs to no group, so that a group member is observed as its source. */
export const OUTSIDE_GROUPS = 'outsideGroups'

const reportsOf = (ids: readonly string[], reports: ServerReports): ServerReport[] =>
  ids.flatMap((id) => reports.get(id) ?? [])

/**
 * Many replicas are left writable, so a server with a source counts as a primary only in a ring, or if it was promoted
 * without forgetting that source. A read-only server never counts next to a writable primary.
 */
function isPrimary(
  { server, channels, replicas, replicaHosts }: ReplicationStatus,
  sourceIds: readonly string[],
  { known, clock }: PollContext,
  reports: ServerReports,
): boolean {
  const id = server.server_uuid
  const others = [...reports.values()].filter((each) => each.server.server_uuid !== id)
  const isOtherWritable = others.some(
    (each) => each.isPrimary && !each.server.read_only && clock.requestedAtMs - each.atMs < REPORT_TTL_MS,
  )
  const isFollowed = (replicas ?? replicaHosts).length > 0 || others.some((each) => each.sourceIds.includes(id))
  if (channels.length === 0) return !server.read_only || (!isOtherWritable && (isFollowed || known.length <= 1))
  if (server.read_only) return false
  if (upstreamOf(sourceIds, reports).includes(id)) return true
  return isFollowed && !isOtherWritable && channels.every(({ Slave_IO_Running }) => Slave_IO_Running === 'No')
}

/**
 * The primary's report may be older than the replica's. So what the primary writes itself, and what the replica has
 * received, does not count.
 */
function errantOf(
  { server, executed, channels }: Status,
  sourceIds: readonly string[],
  reports: ServerReports,
): GtidSet {
  const upstream = upstreamOf(sourceIds, reports)
  const primaries = reportsOf(upstream, reports).filter((each) => each.isPrimary)
  if (primaries.length === 0 || upstream.some((id) => !reports.has(id))) return new Map()
  const unexplained = withoutWriters(
    subtract(executed, ...primaries.map((each) => each.executed)),
    primaries.map((each) => each.server.server_uuid).filter((id) => id !== server.server_uuid),
  )
  return subtract(unexplained, ...channels.map(({ Retrieved_Gtid_Set }) => parseGtidSet(Retrieved_Gtid_Set)))
}

/** Intentional causes come first: such a replica was never meant to be promoted. */
function dataGapOf({ channels }: Status, errant: GtidSet): ServerReport['gap'] {
  const delayed = channels.find(({ SQL_Delay }) => SQL_Delay > 0)
  if (delayed !== undefined) return { reason: 'delayed', setting: `SOURCE_DELAY=${delayed.SQL_Delay}` }
  const filter = REPLICATION_FILTERS.find((column) => channels.some((channel) => channel[column]))
  if (filter !== undefined) return { reason: 'filtered', setting: filter }
  if (channels.some(({ Slave_SQL_Running }) => Slave_SQL_Running === 'No'))
    return { reason: 'replay-stopped', setting: 'Replica_SQL_Running=No' }
  return errant.size === 0 ? aheadOfSource(channels) : { reason: 'diverged', setting: 'gtid_executed' }
}

/** A replica has at most what the intermediate replicas relay from the primary. */
function whyIneligible({ server, sourceIds, gap }: ServerReport, reports: ServerReports): ServerReport['gap'] {
  const [inherited] = reportsOf(
    upstreamOf(sourceIds, reports, (each) => !each.isPrimary),
    reports,
  )
    .filter((relay) => !relay.isPrimary && relay.sourceIds.length > 0 && relay.server !== server)
    .flatMap((relay) => {
      const why =
        relay.gap ??
        (relay.server.log_replica_updates
          ? null
          : ({ reason: 'disconnected', setting: 'log_replica_updates=OFF', isUnrelayed: true } as const))
      return why === null ? [] : [{ ...why, setting: `${relay.name}: ${why.setting}` }]
    })
  const setting = innodbReadOnlyOption(server) ?? (server.log_bin ? null : 'log_bin=OFF')
  return gap ?? inherited ?? (setting === null ? null : { reason: 'configuration', setting })
}

const unnamed = (count: number): string[] =>
  Array.from({ length: Math.min(MEMBERS_MAX, count) }, (_, at) => `unlisted-${at + 1}`)

/** A source ends the dump thread of a replica that has left only once heartbeats fail, by default 30 s apart. */
const DUMP_THREAD_LINGERS_MS = 120_000

/** Returns the connected replicas that are not members. Those that it does not name are assumed to be the members. */
function unpolledReplicas(
  { server, replicas, replicaHosts }: ReplicationStatus,
  { sourceIds }: ServerReport,
  members: readonly KnownMember[],
  reports: ServerReports,
): PeerObservation[] {
  const ids = new Set(members.map(({ id }) => id).filter((id) => id !== server.server_uuid))
  const followers = [...ids].filter(
    (id) => reports.get(id)?.followedAtMs?.has(server.server_uuid) ?? !sourceIds.includes(id),
  )
  const count = replicas?.filter((each) => !ids.has(each.Replica_UUID)).length ?? replicaHosts.length - followers.length
  return unnamed(count).map((id, at) => ({
    id,
    name: `#${followers.length + at + 1}`,
    stage: 'applied',
    position: NOT_REPORTED,
    lag: buildLag({ basis: 'self-report-difference' }),
    flow: NOT_REPORTED,
  }))
}

/** Returns how long a commit waits if too few semi-synchronous replicas are connected. */
const waitMsOf = (server: ServerStatus): number =>
  server.rpl_semi_sync_source_status && server.rpl_semi_sync_source_wait_no_replica
    ? server.rpl_semi_sync_source_timeout
    : 0

/** The server counts its semi-synchronous replicas but does not name them. */
function requiredAcksOf({ server, replicas }: ReplicationStatus): Pick<GroupObservation, 'waitsFor'> {
  if (waitMsOf(server) < INDEFINITE_WAIT_MS) return {}
  const clients = server.rpl_semi_sync_source_clients
  const among = replicas?.length === clients ? replicas.map(({ Replica_UUID }) => Replica_UUID) : unnamed(clients)
  return { waitsFor: { count: server.rpl_semi_sync_source_wait_for_replica_count, among } }
}

/** Returns how long a commit waits for replicas that are gone. An indefinite wait is reported through `waitsFor`. */
const futileWaitMsOf = (server: ServerStatus): number =>
  server.rpl_semi_sync_source_clients < server.rpl_semi_sync_source_wait_for_replica_count ? waitMsOf(server) : 0

const SEMI_SYNC_WAIT = { rule: 'mysql.semi-sync-wait' } as const

const semiSyncBlock = (server: ServerStatus): Reading | null =>
  futileWaitMsOf(server) < INDEFINITE_WAIT_MS && futileWaitMsOf(server) > SHORT_WAIT_MS ? SEMI_SYNC_WAIT : null

function progressOfServer(status: Status, leads: boolean, context: PollContext, others: ServerReports) {
  const { server, executed, channels } = status
  const isHeld = server.rpl_semi_sync_source_wait_sessions > 0 && futileWaitMsOf(server) < INDEFINITE_WAIT_MS
  const steps = channelSteps(server, channels, context, ({ Master_Server_Id, Retrieved_Gtid_Set, Auto_Position }) => {
    const source = others.get(Master_Server_Id)
    // By file and offset, a replica may have begun after transactions that it never gets.
    if (source === undefined || Auto_Position === '0' || !source.server.log_replica_updates) return false
    return subtract(source.executed, executed, parseGtidSet(Retrieved_Gtid_Set)).size > 0
  })
  return progressOf(
    server,
    context,
    leads ? { commits: commitsOf(status), heldBy: isHeld && SEMI_SYNC_WAIT } : null,
    steps,
  )
}

type RoleFields = Pick<GroupObservation, 'role' | 'leaderId' | 'log'> & Partial<GroupObservation>

const positionIn = ({ server, executed }: Status) => (server.gtid_mode === 'ON' ? positionOf(executed) : NOT_REPORTED)

function primaryFields(status: ReplicationStatus): RoleFields {
  const { server, executed, channels } = status
  const position = positionIn(status)
  const wasReplica = withoutWriters(executed, [server.server_uuid]).size > 0 && !channels.some(isIoRunning)
  return {
    role: 'primary',
    leaderId: server.server_uuid,
    log: buildLogObservation({ last: position, committed: position, applied: position }),
    ...requiredAcksOf(status),
    // Its own later writes do not matter: losses are counted by source.
    ...(wasReplica && server.gtid_mode === 'ON' && { forkedAt: positionOf(executed) }),
    ...(channels.length > 0 && { sources: channels.filter(isReplicating).map((each) => each.Master_Server_Id) }),
  }
}

function replicaFields(status: Status, report: ServerReport, context: PollContext, reports: ServerReports): RoleFields {
  const { server, channels } = status
  const [position, running, why] = [positionIn(status), channels.find(isIoRunning), whyIneligible(report, reports)]
  const address = running === undefined && channels[0] !== undefined ? sourceAddressOf(channels[0], context) : null
  return {
    role: 'replica',
    leaderId: running?.Master_Server_Id ?? null,
    log: buildLogObservation({ committed: position, applied: position }),
    ...(why && { ineligible: [{ memberId: server.server_uuid, ...why }] }),
    ...(channels.length > 1 && { sources: report.sourceIds }),
    ...(address !== null && findMemberByAddress(context.known, address) === undefined && { unattachedSource: address }),
  }
}

/** Returns the other members that it names, and the addresses at which there may be more. */
function neighboursOf({ server, channels, replicas, replicaHosts }: ReplicationStatus, context: PollContext) {
  // An additional source may belong to another cluster, so it becomes a member only after it has responded.
  const first = channels.slice(0, 1).filter(isIoRunning)
  const named = [
    ...first.map((each) => reportedMember(each.Master_Server_Id, each.Master_Host, each.Master_Port, context)),
    ...(replicas ?? []).map(({ Replica_UUID, Host, Port }) => reportedMember(Replica_UUID, Host, Port, context)),
  ].filter(({ id, addresses }) => UUID.test(id) && id !== server.server_uuid && addresses.length > 0)
  // A replica without `report_host` is listed with only its port.
  const ports = new Set(replicas?.flatMap(({ Host, Port }) => (Host === '' ? [Port] : [])) ?? [server.port])
  const guesses = replicaHosts.flatMap((host) =>
    [...ports].flatMap((port) => reportedMember('', host, port, context).addresses),
  )
  const sources = channels.flatMap((each) => (first.includes(each) ? [] : (sourceAddressOf(each, context) ?? [])))
  return { named, hints: [...new Set([...sources, ...guesses])].slice(0, MEMBERS_MAX) }
}

function extrasOf(status: Status, [main]: Status['channels']) {
  const { server } = status
  return {
    ...commonExtras(status),
    ...(server.rpl_semi_sync_source_enabled === true && {
      rpl_semi_sync_source_status: server.rpl_semi_sync_source_status,
      rpl_semi_sync_source_clients: server.rpl_semi_sync_source_clients,
    }),
    ...(server.rpl_semi_sync_replica_enabled === true && { rpl_semi_sync_replica_enabled: true }),
    ...(main && { replica_io_running: main.Slave_IO_Running, replica_sql_running: main.Slave_SQL_Running }),
  }
}

/** Also stores the server's own report in `reports`. */
export function buildReplicationResponse(
  status: ReplicationStatus,
  context: PollContext,
  reports: ServerReports,
): MemberResponse {
  const { server, executed, channels, isInGroup } = status
  const [id, name, atMs] = [server.server_uuid, nameOf(server), context.clock.requestedAtMs]
  const sourceIds = channels.flatMap((channel) => sourceIdOf(channel, context) ?? [])
  const leads = isPrimary(status, sourceIds, context, reports)
  const errant: GtidSet = leads ? new Map() : errantOf(status, sourceIds, reports)
  const gap = leads ? null : dataGapOf(status, errant)
  const followedAtMs = new Map([
    ...[...(reports.get(id)?.followedAtMs ?? [])].filter(([, lastMs]) => atMs - lastMs < DUMP_THREAD_LINGERS_MS),
    ...sourceIds.map((sourceId) => [sourceId, atMs] as const),
  ])
  const report: ServerReport = { name, atMs, server, executed, sourceIds, followedAtMs, isPrimary: leads, gap }
  const progress = progressOfServer(status, leads, context, currentReports(id, context, reports))
  reports.set(id, report)

  const { named, hints } = neighboursOf(status, context)
  const peers = unpolledReplicas(status, report, [...context.known, ...named], reports)
  const writes = leads ? writeEvidenceOf(server, context, offlineRejection(server) ?? semiSyncBlock(server)) : null
  const multiSourceReplica =
    leads && channels.length === 0 ? multiSourceReplicaOf(id, context.known, reports) : undefined
  const notes = { ...(!isInGroup && { [OUTSIDE_GROUPS]: 'yes' }), ...(multiSourceReplica && { multiSourceReplica }) }
  const mainFirst = [...channels.filter(isIoRunning), ...channels]
  // Seconds_Behind_Source is NULL while a thread is stopped, and 0 however far the IO thread is behind.
  const behindSeconds = mainFirst[0]?.Seconds_Behind_Master ?? 0
  const readings: (Reading | false)[] = [
    ...(writes?.readings ?? []),
    ...channels.flatMap((channel) => channelReadings(channel, name, context)),
    errant.size > 0 && { rule: 'mysql.errant-transactions', detail: describeSet(errant) },
    leads &&
      server.rpl_semi_sync_source_enabled === true &&
      !server.rpl_semi_sync_source_status && { rule: 'mysql.asynchronous' },
    peers.length > 0 && { rule: 'mysql.unlisted-replicas', value: peers.length },
    server.gtid_mode !== 'ON' && { rule: 'mysql.no-gtids', about: null },
    leads && context.threads === null && !server.performance_schema && { rule: 'mysql.threads-hidden' },
    server.aurora_version !== undefined && { rule: 'mysql.aurora' },
    isInGroup && { rule: 'mysql.group-member' },
  ]
  return {
    clusterId: 'replication',
    ...identityOf(status, context),
    members: [{ id, name, addresses: [], voter: true, notes }, ...named],
    hints,
    progress,
    report: buildServerObservation(server, context, {
      groups: [
        {
          groupId: 'main',
          rule: 'primary',
          failover: 'manual',
          fence: NOT_REPORTED,
          members: NOT_REPORTED,
          peers,
          ...(behindSeconds > 0 && { behindSeconds }),
          ...(leads ? primaryFields(status) : replicaFields(status, report, context, reports)),
          ...writes?.group,
          ...(multiSourceReplica && {
            ineligible: [{ memberId: id, reason: 'other-source', setting: `server_uuid=${id}` }],
          }),
        },
      ],
      version: versionOf(server.version),
      readings: readings.filter((each) => each !== false),
      metrics: lagMetric(channels, context),
      ...(!leads && pauseOf(channels, context)),
      peerStatus: Object.fromEntries(
        channels.flatMap((channel) => {
          const [sourceId, state] = [sourceIdOf(channel, context), context.sourceStatus.get(channel.Connection_name)]
          return sourceId === undefined || state === undefined ? [] : [[sourceId, state]]
        }),
      ),
      extras: extrasOf(status, mainFirst),
    }),
  }
}
