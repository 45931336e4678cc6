/** From the answers of a primary or a replica to its observation. A member's id is its server id. */
import { isUnknown, type GroupObservation, type PeerObservation, type Reading } from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import { memberAt, type KnownMember } from '../membership'
import { lagWith, logWith, NOT_REPORTED } from '../said'
import { splitEndpoint } from '../transport'
import type { Trail } from '../went-back'
import { endpointNamed, nameAt, type Replication, type Source } from './answers'
import { addressOf, channelReadings, lagMetric, receives, replicates, sourceIdOf } from './channels'
import { countsOf, furthestOf, gtidsOf, labelOf, listOf, positionOf, sequenceIn, writerOf, type Gtids } from './gtid'
import { forkOf, gapOf, ineligibilityOf } from './promotion'
import { saidOf, versionOf, type Round } from './server'
import { multiSourceReplicaOf, upstreamOf, type Report, type Reports } from './topology'
import { galeraRefusal, writeEvidenceOf } from './writes'

/** A primary that waits this long for a semi-synchronous replica is meant never to go on without one. */
const WAITS_FOR_GOOD_MS = 3_600_000
/** The default of `rpl_semi_sync_master_timeout`. A wait up to this long counts only while a commit is in it. */
const SHORT_WAIT_MS = 10_000
/** The report of another server counts as current for this long. */
const CURRENT_MS = 10_000

/** The channel that counts for who follows whom. */
const mainOf = (sources: readonly Source[]): Source | undefined => sources.find(receives) ?? sources[0]

/**
 * Many replicas are left writable, so a server that has a source needs a further sign to be a primary. A read-only
 * server is one if it has no source and others follow it, or if its whole ring is read-only; but not beside a writable
 * primary.
 */
function isPrimary(
  { server, sources, replicas }: Replication,
  sourceIds: readonly string[],
  { known, clock }: Round,
  reports: Reports,
): boolean {
  const id = server.server_id
  const others = [...reports.values()].filter((each) => each.server.server_id !== id)
  if (
    server.read_only &&
    others.some((each) => each.isPrimary && !each.server.read_only && clock.askedAtMs - each.atMs < CURRENT_MS)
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
  // How far its own last writes are ahead of what replication has brought. In a ring they come back, and are level.
  const leads = listOf(server.gtid_binlog_pos)
    .filter(({ writer }) => writer === id)
    .map(({ domain, sequence }) => sequence - sequenceIn(listOf(server.gtid_slave_pos), domain))
  if (sources.some(receives)) return server.slaves_connected > 0 && leads.some((lead) => lead > 0n)
  return server.auto_increment_increment > 1 || leads.some((lead) => lead >= 0n)
}

/** Replicas that the server only counts are taken for the known members, as far as these go. */
function peersOf(
  { server, replicas }: Replication,
  { sourceIds }: Report,
  known: readonly KnownMember[],
  reports: Reports,
): PeerObservation[] {
  const follows = (id: string): boolean =>
    reports.get(id)?.sourceIds.includes(server.server_id) ?? !sourceIds.includes(id)
  const others = known.filter(({ id }) => id !== server.server_id && follows(id)).length
  const fed =
    replicas?.map(({ Server_id, Host, Port }) => ({ id: Server_id, name: nameAt(Host, Port) })) ??
    Array.from({ length: Math.min(MEMBERS_MAX, server.slaves_connected - others) }, (_, at) => ({
      id: `unlisted-${at + 1}`,
      name: `#${others + at + 1}`,
    }))
  return fed
    .slice(0, MEMBERS_MAX)
    .map((each) => ({
      ...each,
      stage: 'applied',
      position: NOT_REPORTED,
      lag: lagWith({ basis: 'self-report-difference' }),
      flow: NOT_REPORTED,
    }))
}

/** How long a commit waits if no semi-synchronous replica is connected. */
const waitMsOf = (server: Replication['server']): number =>
  server.rpl_semi_sync_master_enabled && server.rpl_semi_sync_master_status && server.rpl_semi_sync_master_wait_no_slave
    ? server.rpl_semi_sync_master_timeout
    : 0

/** The server counts its semi-synchronous replicas, and does not name them. */
function confirmationOf({ server, replicas }: Replication): Pick<GroupObservation, 'waitsFor'> {
  if (waitMsOf(server) < WAITS_FOR_GOOD_MS) return {}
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

/** An endless wait without any replica is left to `waitsFor`. */
function semiSyncRefusal({ server }: Replication, { isStalled }: Round): Reading | null {
  const waitMs = server.rpl_semi_sync_master_clients === 0 ? waitMsOf(server) : 0
  return waitMs < WAITS_FOR_GOOD_MS && (isStalled || waitMs > SHORT_WAIT_MS) ? { rule: 'mariadb.semi-sync-wait' } : null
}

/** For each domain the furthest that the server has logged or applied. Which of the two moves depends on its role. */
function heldBy({ gtid_binlog_pos, gtid_slave_pos }: Replication['server']): Gtids {
  const [logged, applied] = [gtidsOf(gtid_binlog_pos), gtidsOf(gtid_slave_pos)]
  return isUnknown(logged) || isUnknown(applied) ? NOT_REPORTED : furthestOf([...logged, ...applied])
}

function trailOf(server: Replication['server']): { readonly trail?: Trail } {
  const held = heldBy(server)
  return isUnknown(held) ? {} : { trail: { counts: countsOf(held), label: `GTID ${labelOf(held) || "''"}` } }
}

type OfRole = Pick<GroupObservation, 'role' | 'fence' | 'leaderId' | 'log'> & Partial<GroupObservation>

function asPrimary(answers: Replication, reports: Reports): OfRole {
  const { server, sources } = answers
  // Only its log is what replicas can get. Without `log_slave_updates`, a primary in a ring holds more than that.
  const gtids = gtidsOf(server.gtid_binlog_pos || server.gtid_current_pos)
  const logged = positionOf(gtids)
  return {
    role: 'primary',
    leaderId: server.server_id,
    fence: writerOf(gtids),
    log: logWith({
      last: logged,
      committed: logged,
      applied: sources.length === 0 ? logged : positionOf(heldBy(server)),
    }),
    ...confirmationOf(answers),
    ...(!sources.some(receives) && forkOf(answers, reports)),
    ...(sources.length > 0 && { sources: sources.filter(replicates).map(({ Master_Server_Id }) => Master_Server_Id) }),
  }
}

function asReplica({ server, sources }: Replication, report: Report, round: Round, reports: Reports): OfRole {
  const source = mainOf(sources)
  // A replica's own writes count in `gtid_current_pos`, where they would hide its lag.
  const gtids = gtidsOf(
    source === undefined || source.Using_Gtid === 'Current_Pos' ? server.gtid_current_pos : server.gtid_slave_pos,
  )
  const applied = positionOf(gtids)
  const received = sources
    .map(({ Gtid_IO_Pos }) => Gtid_IO_Pos)
    .filter(Boolean)
    .flatMap(listOf)
  const address = source === undefined || receives(source) ? null : addressOf(source, round)
  return {
    role: 'replica',
    leaderId: source !== undefined && receives(source) ? source.Master_Server_Id : null,
    fence: writerOf(gtids),
    log: logWith({
      last: received.length === 0 ? NOT_REPORTED : positionOf(furthestOf(received)),
      committed: applied,
      applied,
    }),
    // Its sources stay independent primaries while a channel is stopped.
    ...ineligibilityOf(report, reports),
    ...(sources.length > 1 && { sources: report.sourceIds }),
    ...(address !== null && memberAt(round.known, address) === undefined && { unattachedSource: address }),
  }
}

function membersOf(
  { server, sources, replicas }: Replication,
  own: KnownMember,
  round: Round,
): Pick<Answer, 'members' | 'hints'> {
  const named = (id: string, at: string, port: number): KnownMember[] => {
    const address = endpointNamed(at, port, splitEndpoint(round.endpoint).host)
    return address === null || id === server.server_id
      ? []
      : [{ id, name: nameAt(at, port), addresses: [address], voter: true }]
  }
  const first = sources.slice(0, 1).filter(receives)
  return {
    members: [
      own,
      ...first.flatMap(({ Master_Server_Id, Master_Host, Master_Port }) =>
        named(Master_Server_Id, Master_Host, Master_Port),
      ),
      ...(replicas ?? []).flatMap(({ Server_id, Host, Port }) => named(Server_id, Host, Port)),
    ],
    // A further source may belong to somebody else, so it becomes a member only once it has answered.
    hints: sources.filter((source) => !first.includes(source)).flatMap((source) => addressOf(source, round) ?? []),
  }
}

/** Also puts the server's own report into `reports`. */
export function replicationAnswer(answers: Replication, round: Round, reports: Reports): Answer {
  const { server, sources, replicas, galera } = answers
  const name = nameAt(server.hostname, server.port)
  const sourceIds = sources.flatMap((source) => sourceIdOf(source, round) ?? [])
  const leads = isPrimary(answers, sourceIds, round, reports)
  const report: Report = {
    name,
    atMs: round.clock.askedAtMs,
    server,
    sourceIds,
    isPrimary: leads,
    gap: leads ? null : gapOf(answers, sourceIds, reports),
  }
  reports.set(server.server_id, report)
  const writes = leads
    ? writeEvidenceOf(server, round, (galera && galeraRefusal(galera)) ?? semiSyncRefusal(answers, round))
    : null
  const peers = peersOf(answers, report, round.known, reports)
  const multiSourceReplica =
    leads && sources.length === 0 ? multiSourceReplicaOf(server.server_id, round.known, reports) : undefined
  const own = {
    id: server.server_id,
    name,
    addresses: [],
    voter: true,
    ...(multiSourceReplica !== undefined && { notes: { multiSourceReplica } }),
  }
  const main = mainOf(sources)
  // Seconds_Behind_Master is NULL while a thread is stopped, and 0 however far the IO thread is behind.
  const behindSeconds = main?.Seconds_Behind_Master ?? 0
  const readings: (Reading | false)[] = [
    ...(writes?.readings ?? []),
    ...sources.flatMap((source) => channelReadings(source, name, round)),
    leads &&
      server.rpl_semi_sync_master_enabled &&
      !server.rpl_semi_sync_master_status && { rule: 'mariadb.asynchronous' },
    replicas === null && peers.length > 0 && { rule: 'mariadb.unlisted-replicas', value: peers.length },
    galera !== null && { rule: 'mariadb.galera-node' },
  ]
  return {
    clusterId: 'replication',
    memberId: server.server_id,
    ...trailOf(server),
    ...membersOf(answers, own, round),
    said: saidOf(server, round, {
      groups: [
        {
          groupId: 'main',
          rule: 'primary',
          failover: 'manual',
          members: NOT_REPORTED,
          peers,
          ...(behindSeconds > 0 && { behindSeconds }),
          ...(leads ? asPrimary(answers, reports) : asReplica(answers, report, round, reports)),
          ...writes?.group,
          ...(own.notes && {
            ineligible: [{ memberId: own.id, reason: 'other-source', setting: `server_id=${own.id}` }],
          }),
        },
      ],
      version: versionOf(server.version),
      readings: readings.filter((each) => each !== false),
      metrics: lagMetric(sources),
      peerStatus: Object.fromEntries(
        sources.flatMap((source) => {
          const [id, status] = [sourceIdOf(source, round), round.sourceStatus.get(source.Connection_name)]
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
        ...(main && {
          using_gtid: main.Using_Gtid,
          slave_io_running: main.Slave_IO_Running,
          slave_sql_running: main.Slave_SQL_Running,
        }),
      },
    }),
  }
}
