/** Converts the responses of a primary or replica to an observation. A member's ID is its server ID. */
import { isUnknown, type GroupObservation, type PeerObservation, type Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { MEMBERS_MAX } from '../../limits'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { buildLag, buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { splitEndpoint } from '../../connection/transport'
import {
  resolveReportedEndpoint,
  serverDisplayName,
  type ReplicationStatus,
  type ReplicationSource,
} from '../mysql-family/responses'
import {
  sourceAddressOf,
  channelReadings,
  lagMetric,
  pauseOf,
  isIoRunning,
  isReplicating,
  sourceIdOf,
} from '../mysql-family/channels'
import {
  latestPerDomain,
  parseGtids,
  parseGtidsOrEmpty,
  gtidPosition,
  sequenceIn,
  writerEpoch,
  type Gtids,
} from './gtid'
import { channelSteps, progressOf } from '../mysql-family/progress'
import { forkPointOf, dataGapOf, ineligibilityOf, successorOf } from './promotion'
import { buildServerObservation, versionOf, type PollContext } from '../mysql-family/server'
import {
  currentReports,
  multiSourceReplicaOf,
  REPORT_TTL_MS,
  twinOf,
  upstreamOf,
  type ServerReport,
  type ServerReports,
} from '../mysql-family/topology'
import {
  galeraWriteRejection,
  INDEFINITE_WAIT_MS,
  SHORT_WAIT_MS,
  writeEvidenceOf,
} from '../mysql-family/write-availability'

/** Returns the channel that determines the replication topology. */
const mainChannel = (sources: readonly ReplicationSource[]): ReplicationSource | undefined =>
  sources.find(isIoRunning) ?? sources[0]

/**
 * Many replicas are left writable, so a server with a source needs further evidence to count as a primary. A read-only
 * server counts as one if it has no source and has replicas, or if its whole ring is read-only, but never next to a
 * writable primary.
 */
function isPrimary(
  { server, sources, replicas }: ReplicationStatus,
  sourceIds: readonly string[],
  { known, clock }: PollContext,
  reports: ServerReports,
): boolean {
  const id = server.server_id
  const others = [...reports.values()].filter((each) => each.server.server_id !== id)
  if (
    server.read_only &&
    others.some((each) => each.isPrimary && !each.server.read_only && clock.requestedAtMs - each.atMs < REPORT_TTL_MS)
  )
    return false
  if (sources.length === 0) {
    return (
      !server.read_only ||
      server.slaves_connected > 0 ||
      known.length <= 1 ||
      others.some((each) => each.sourceIds.includes(id))
    )
  }
  const upstream = upstreamOf(sourceIds, reports)
  if (server.read_only)
    return upstream.includes(id) && upstream.every((each) => each === id || reports.get(each)?.server.read_only)
  if (upstream.includes(id) || replicas?.some(({ Server_id }) => sourceIds.includes(Server_id)) === true) return true
  // How far its own last writes are ahead of the replicated position. In a ring they come back, so the difference is 0.
  const leads = parseGtidsOrEmpty(server.gtid_binlog_pos)
    .filter(({ writer }) => writer === id)
    .map(({ domain, sequence }) => sequence - sequenceIn(parseGtidsOrEmpty(server.gtid_slave_pos), domain))
  if (sources.some(isIoRunning)) return server.slaves_connected > 0 && leads.some((lead) => lead > 0n)
  return server.auto_increment_increment > 1 || leads.some((lead) => lead >= 0n)
}

/**
 * Replicas that the server counts but does not list are assumed to be the known members, as far as there are enough of
 * them.
 */
function peersOf(
  { server, replicas }: ReplicationStatus,
  { sourceIds }: ServerReport,
  known: readonly KnownMember[],
  reports: ServerReports,
): PeerObservation[] {
  const replicatesFromServer = (id: string): boolean =>
    reports.get(id)?.sourceIds.includes(server.server_id) ?? !sourceIds.includes(id)
  const others = known.filter(({ id }) => id !== server.server_id && replicatesFromServer(id)).length
  const connected =
    replicas?.map(({ Server_id, Host, Port }) => ({ id: Server_id, name: serverDisplayName(Host, Port) })) ??
    Array.from({ length: Math.min(MEMBERS_MAX, server.slaves_connected - others) }, (_, at) => ({
      id: `unlisted-${at + 1}`,
      name: `#${others + at + 1}`,
    }))
  return connected
    .slice(0, MEMBERS_MAX)
    .map((each) => ({
      ...each,
      stage: 'applied',
      position: NOT_REPORTED,
      lag: buildLag({ basis: 'self-report-difference' }),
      flow: NOT_REPORTED,
    }))
}

/** Returns how long a commit waits if no semi-synchronous replica is connected. */
const waitMsOf = (server: ReplicationStatus['server']): number =>
  server.rpl_semi_sync_master_enabled && server.rpl_semi_sync_master_status && server.rpl_semi_sync_master_wait_no_slave
    ? server.rpl_semi_sync_master_timeout
    : 0

/** The server counts its semi-synchronous replicas but does not name them. */
function requiredAcksOf({ server, replicas }: ReplicationStatus): Pick<GroupObservation, 'waitsFor'> {
  if (waitMsOf(server) < INDEFINITE_WAIT_MS) return {}
  const clients = Math.min(MEMBERS_MAX, server.rpl_semi_sync_master_clients)
  return {
    waitsFor: {
      count: 1,
      among:
        replicas?.length === clients
          ? replicas.map(({ Server_id }) => Server_id)
          : Array.from({ length: clients }, (_, at) => `unlisted-${at + 1}`),
    },
  }
}

/** An indefinite wait without any replica is reported through `waitsFor` instead. */
function semiSyncBlock({ server }: ReplicationStatus): Reading | null {
  const waitMs = server.rpl_semi_sync_master_clients === 0 ? waitMsOf(server) : 0
  return waitMs < INDEFINITE_WAIT_MS && waitMs > SHORT_WAIT_MS ? { rule: 'mariadb.semi-sync-wait' } : null
}

/**
 * Returns the latest GTID that the server has logged or applied in each domain. Which of the two advances depends on
 * its role.
 */
function latestGtids({ gtid_binlog_pos, gtid_slave_pos }: ReplicationStatus['server']): Gtids {
  const [logged, applied] = [parseGtids(gtid_binlog_pos), parseGtids(gtid_slave_pos)]
  return isUnknown(logged) || isUnknown(applied) ? NOT_REPORTED : latestPerDomain([...logged, ...applied])
}

/** A transaction gets its GTID before a replica has acknowledged it. Without a binary log, no counter fits. */
function writesOf({ server }: ReplicationStatus) {
  const hasReplica = server.rpl_semi_sync_master_clients > 0
  const isAcknowledged = waitMsOf(server) > 0 || (server.rpl_semi_sync_master_status && hasReplica)
  const isHeld = server.rpl_semi_sync_master_wait_sessions > 0 && (hasReplica || waitMsOf(server) < INDEFINITE_WAIT_MS)
  return {
    commits: isAcknowledged ? server.rpl_semi_sync_master_yes_tx : server.log_bin ? server.binlog_commits : undefined,
    heldBy: isHeld && ({ rule: 'mariadb.semi-sync-wait' } as const),
  }
}

/** Only what the source wrote in a domain that the channel follows is certain to be sent. */
function hasUnreceived(channel: ReplicationSource, ownId: string, reports: ServerReports): boolean {
  const isFiltered =
    channel.Replicate_Do_Domain_Ids || channel.Replicate_Ignore_Domain_Ids || channel.Replicate_Ignore_Server_Ids
  const source = reports.get(channel.Master_Server_Id)?.server
  if (source === undefined || channel.Using_Gtid === 'No' || isFiltered) return false
  const logged = parseGtidsOrEmpty(source.gtid_binlog_pos).filter(({ writer }) => writer !== ownId)
  // A transaction that is still being written has its GTID already.
  const unsent = BigInt(
    Math.max(0, source.threads_running - source.slaves_connected - source.rpl_semi_sync_master_wait_sessions - 1),
  )
  return parseGtidsOrEmpty(channel.Gtid_IO_Pos).some(
    ({ domain, sequence }) => sequence + unsent < sequenceIn(logged, domain),
  )
}

type RoleFields = Pick<GroupObservation, 'role' | 'fence' | 'leaderId' | 'log'> & Partial<GroupObservation>

function primaryFields(replicationStatus: ReplicationStatus, reports: ServerReports): RoleFields {
  const { server, sources } = replicationStatus
  // Replicas can fetch only what is in its binary log. Without `log_slave_updates`, a primary in a ring holds more than
  // that.
  const gtids = parseGtids(server.gtid_binlog_pos || server.gtid_current_pos)
  const logged = gtidPosition(gtids)
  return {
    role: 'primary',
    leaderId: server.server_id,
    fence: writerEpoch(gtids),
    log: buildLogObservation({
      last: logged,
      committed: logged,
      applied: sources.length === 0 ? logged : gtidPosition(latestGtids(server)),
    }),
    ...requiredAcksOf(replicationStatus),
    ...(!sources.some(isIoRunning) && forkPointOf(replicationStatus, reports)),
    ...(sources.length > 0 && {
      sources: sources.filter(isReplicating).map(({ Master_Server_Id }) => Master_Server_Id),
    }),
  }
}

function replicaFields(
  { server, sources }: ReplicationStatus,
  report: ServerReport,
  context: PollContext,
  reports: ServerReports,
): RoleFields {
  const source = mainChannel(sources)
  // A replica's own writes count in `gtid_current_pos`, where they would hide its lag.
  const gtids = parseGtids(
    source === undefined || source.Using_Gtid === 'Current_Pos' ? server.gtid_current_pos : server.gtid_slave_pos,
  )
  const applied = gtidPosition(gtids)
  const received = sources
    .map(({ Gtid_IO_Pos }) => Gtid_IO_Pos)
    .filter(Boolean)
    .flatMap(parseGtidsOrEmpty)
  const address = source === undefined || isIoRunning(source) ? null : sourceAddressOf(source, context)
  return {
    role: 'replica',
    leaderId: source !== undefined && isIoRunning(source) ? source.Master_Server_Id : null,
    fence: writerEpoch(gtids),
    log: buildLogObservation({
      last: received.length === 0 ? NOT_REPORTED : gtidPosition(latestPerDomain(received)),
      committed: applied,
      applied,
    }),
    // Its sources remain independent primaries while a channel is stopped.
    ...ineligibilityOf(report, reports),
    ...(sources.length > 1 && { sources: report.sourceIds }),
    ...(address !== null && findMemberByAddress(context.known, address) === undefined && { unattachedSource: address }),
  }
}

function membersOf(
  { server, sources, replicas }: ReplicationStatus,
  own: KnownMember,
  context: PollContext,
): Pick<MemberResponse, 'members' | 'hints'> {
  const toMembers = (id: string, at: string, port: number): KnownMember[] => {
    const address = resolveReportedEndpoint(at, port, splitEndpoint(context.endpoint).host)
    return address === null || id === server.server_id
      ? []
      : [{ id, name: serverDisplayName(at, port), addresses: [address], voter: true }]
  }
  const first = sources.slice(0, 1).filter(isIoRunning)
  return {
    members: [
      own,
      ...first.flatMap(({ Master_Server_Id, Master_Host, Master_Port }) =>
        toMembers(Master_Server_Id, Master_Host, Master_Port),
      ),
      ...(replicas ?? []).flatMap(({ Server_id, Host, Port }) => toMembers(Server_id, Host, Port)),
    ],
    // An additional source may belong to another cluster, so it becomes a member only after it has responded.
    hints: sources
      .filter((source) => !first.includes(source))
      .flatMap((source) => sourceAddressOf(source, context) ?? []),
  }
}

/** Also stores the server's own report in `reports`. */
export function buildReplicationResponse(
  replicationStatus: ReplicationStatus,
  context: PollContext,
  reports: ServerReports,
): MemberResponse {
  const { server, sources, replicas, galera } = replicationStatus
  const name = serverDisplayName(server.hostname, server.port)
  const sourceIds = sources.flatMap((source) => sourceIdOf(source, context) ?? [])
  const leads = isPrimary(replicationStatus, sourceIds, context, reports)
  const report: ServerReport = {
    name,
    atMs: context.clock.requestedAtMs,
    server,
    sourceIds,
    isPrimary: leads,
    gap: leads ? null : dataGapOf(replicationStatus, sourceIds, reports),
    twin: twinOf(name, context.clock.requestedAtMs, reports.get(server.server_id)),
  }
  const others = currentReports(server.server_id, context, reports)
  reports.set(server.server_id, report)
  const writes = leads
    ? writeEvidenceOf(server, context, (galera && galeraWriteRejection(galera)) ?? semiSyncBlock(replicationStatus))
    : null
  const peers = peersOf(replicationStatus, report, context.known, reports)
  const multiSourceReplica =
    leads && sources.length === 0 ? multiSourceReplicaOf(server.server_id, context.known, reports) : undefined
  const own = {
    id: server.server_id,
    name,
    addresses: [],
    voter: true,
    ...(multiSourceReplica !== undefined && { notes: { multiSourceReplica } }),
  }
  const main = mainChannel(sources)
  // Seconds_Behind_Master is NULL while a thread is stopped, and 0 however far the IO thread is behind.
  const behindSeconds = main?.Seconds_Behind_Master ?? 0
  const successor =
    leads && multiSourceReplica === undefined
      ? successorOf(
          report,
          [...reports.values()].filter(
            (each) =>
              report.atMs - each.atMs < REPORT_TTL_MS &&
              multiSourceReplicaOf(each.server.server_id, context.known, reports) === undefined,
          ),
        )
      : undefined
  const readings: (Reading | false)[] = [
    successor !== undefined && { rule: 'mariadb.former-primary', detail: successor.name },
    report.twin?.takesTurns === true && {
      rule: 'mariadb.same-server-id',
      subject: [name, report.twin.name].sort().join(', '),
      detail: server.server_id,
    },
    ...(writes?.readings ?? []),
    ...sources.flatMap((source) => channelReadings(source, name, context)),
    leads &&
      server.rpl_semi_sync_master_enabled &&
      !server.rpl_semi_sync_master_status && { rule: 'mariadb.asynchronous' },
    replicas === null && peers.length > 0 && { rule: 'mariadb.unlisted-replicas', value: peers.length },
    galera !== null && { rule: 'mariadb.galera-node' },
  ]
  return {
    clusterId: 'replication',
    memberId: server.server_id,
    ...membersOf(replicationStatus, own, context),
    progress: progressOf(
      server,
      context,
      leads ? writesOf(replicationStatus) : null,
      channelSteps(server, sources, context, (each) => hasUnreceived(each, server.server_id, others)),
    ),
    report: buildServerObservation(server, context, {
      groups: [
        {
          groupId: 'main',
          rule: 'primary',
          failover: 'manual',
          members: NOT_REPORTED,
          peers,
          ...(behindSeconds > 0 && { behindSeconds }),
          ...(leads
            ? primaryFields(replicationStatus, reports)
            : replicaFields(replicationStatus, report, context, reports)),
          ...writes?.group,
          ...(own.notes && {
            ineligible: [{ memberId: own.id, reason: 'other-source', setting: `server_id=${own.id}` }],
          }),
        },
      ],
      version: versionOf(server.version),
      readings: readings.filter((each) => each !== false),
      metrics: lagMetric(sources, context),
      ...(!leads && pauseOf(sources, context)),
      peerStatus: Object.fromEntries(
        sources.flatMap((source) => {
          const [id, status] = [sourceIdOf(source, context), context.sourceStatus.get(source.Connection_name)]
          return id === undefined || status === undefined ? [] : [[id, status]]
        }),
      ),
      extras: {
        server_id: server.server_id,
        read_only: server.read_only,
        ...(replicas === null && { slave_hosts: 'needs REPLICATION MASTER ADMIN' }),
        ...(server.rpl_semi_sync_master_enabled && {
          rpl_semi_sync_master_status: server.rpl_semi_sync_master_status,
          rpl_semi_sync_master_clients: server.rpl_semi_sync_master_clients,
        }),
        ...(server.rpl_semi_sync_slave_enabled === true && { rpl_semi_sync_slave_enabled: true }),
        ...(main && {
          using_gtid: main.Using_Gtid,
          slave_io_running: main.Slave_IO_Running,
          slave_sql_running: main.Slave_SQL_Running,
        }),
      },
    }),
  }
}
