/** From the answers of a primary or a replica to its observation. A member's id is its server id. Pure. */
import type * as v from 'valibot'
import { isUnknown, knownOr, type GroupObservation, type PeerObservation, type Reading } from '../../../../core/observation'
import type { Answer } from '../engine'
import { MEMBERS_MAX } from '../limits'
import { memberAt, type KnownMember } from '../membership'
import { lagWith, logWith, NOT_REPORTED } from '../said'
import { splitEndpoint } from '../transport'
import type { Trail } from '../went-back'
import { endpointNamed, nameAt, type replicasSchema, type replicationSchema, type sourcesSchema } from './answers'
import { countsOf, gtidsOf, labelOf, positionOf, writerOf } from './gtid'
import { saidOf, versionOf, type Round } from './server'

/** A primary that waits this long for a semi-synchronous replica is meant never to go on without one. */
const WAITS_FOR_GOOD_MS = 3_600_000

export interface Replication {
  readonly server: v.InferOutput<typeof replicationSchema>
  /** One for each server that it is set to follow. The first one counts for who follows whom. */
  readonly sources: v.InferOutput<typeof sourcesSchema>
  /** Null if the user may not list them. */
  readonly replicas: v.InferOutput<typeof replicasSchema> | null
}
type Source = Replication['sources'][number]

const receives = (source: Source | undefined): boolean => source?.Slave_IO_Running === 'Yes'

/**
 * Many replicas are left writable, so a server that has a source needs a further sign to be a primary: it feeds that source in turn, or it
 * has written last itself, and feeds others or no longer listens.
 */
function isPrimary({ server, sources: [source], replicas }: Replication): boolean {
  if (server.read_only || source === undefined) return !server.read_only
  const applied = knownOr(gtidsOf(server.gtid_slave_pos), [])
  const wroteLast = knownOr(gtidsOf(server.gtid_binlog_pos), []).some(({ domain, writer, sequence }) =>
    writer === server.server_id && sequence > (applied.find((each) => each.domain === domain)?.sequence ?? 0n))
  return replicas?.some(({ Server_id }) => Server_id === source.Master_Server_Id) === true || (wroteLast && (server.slaves_connected > 0 || !receives(source)))
}

/** Replicas that the server only counts are taken for the known members, as far as these go. */
function peersOf({ server, sources, replicas }: Replication, known: readonly KnownMember[]): PeerObservation[] {
  const others = known.filter(({ id }) => id !== server.server_id && id !== sources[0]?.Master_Server_Id).length
  const fed = replicas?.map(({ Server_id, Host, Port }) => ({ id: Server_id, name: nameAt(Host, Port) }))
    ?? Array.from({ length: Math.min(MEMBERS_MAX, server.slaves_connected - others) }, (_, at) => ({ id: `unlisted-${at + 1}`, name: `#${others + at + 1}` }))
  return fed.slice(0, MEMBERS_MAX).map((each) => ({ ...each, stage: 'applied', position: NOT_REPORTED, lag: lagWith({ basis: 'self-report-difference' }), flow: NOT_REPORTED }))
}

/** The server counts its semi-synchronous replicas, and does not name them. */
function confirmationOf({ server, replicas }: Replication): Pick<GroupObservation, 'waitsFor'> {
  if (!server.rpl_semi_sync_master_enabled || !server.rpl_semi_sync_master_status || server.rpl_semi_sync_master_timeout < WAITS_FOR_GOOD_MS) return {}
  const clients = Math.min(MEMBERS_MAX, server.rpl_semi_sync_master_clients)
  return { waitsFor: { count: 1, among: replicas?.length === clients ? replicas.map(({ Server_id }) => Server_id) : Array.from({ length: clients }, (_, at) => `unlisted-${at + 1}`) } }
}

function groupOf(answers: Replication, known: readonly KnownMember[]): GroupObservation {
  const { server, sources: [source] } = answers
  const leads = isPrimary(answers)
  // A replica's own writes count in `gtid_current_pos`, where they would hide its lag. Only a primary's log is what replicas can get.
  const own = leads && server.gtid_binlog_pos !== '' ? server.gtid_binlog_pos : source === undefined || source.Using_Gtid === 'Current_Pos' ? server.gtid_current_pos : server.gtid_slave_pos
  const gtids = gtidsOf(own)
  const applied = positionOf(gtids)
  const received = leads ? applied : source === undefined || source.Gtid_IO_Pos === '' ? NOT_REPORTED : positionOf(gtidsOf(source.Gtid_IO_Pos))
  // Seconds_Behind_Master is NULL while a thread is stopped, and 0 however far the IO thread is behind.
  const behindSeconds = source?.Seconds_Behind_Master ?? 0
  return {
    groupId: 'main', rule: 'primary', failover: 'manual', role: leads ? 'primary' : 'replica', fence: writerOf(gtids), members: NOT_REPORTED,
    leaderId: leads ? server.server_id : source !== undefined && receives(source) ? source.Master_Server_Id : null,
    log: logWith({ last: received, committed: applied, applied }), peers: peersOf(answers, known),
    ...(leads ? confirmationOf(answers) : behindSeconds > 0 && { behindSeconds }),
  }
}

/** For each domain the furthest that the server has logged or applied. Which of the two moves depends on its role. */
function trailOf({ gtid_binlog_pos, gtid_slave_pos }: Replication['server']): { readonly trail?: Trail } {
  const [logged, applied] = [gtidsOf(gtid_binlog_pos), gtidsOf(gtid_slave_pos)]
  if (isUnknown(logged) || isUnknown(applied)) return {}
  const furthest = [...new Map([...logged, ...applied].sort((one, other) => Number(one.sequence - other.sequence)).map((each) => [each.domain, each])).values()]
  return { trail: { counts: countsOf(furthest), label: `GTID ${labelOf(furthest) || "''"}` } }
}

function threadReadings(source: Source, name: string, sourceId: string | undefined): Reading[] {
  const { Connection_name: channel, Slave_IO_Running: io, Slave_SQL_Running: sql, Last_IO_Error: ioError, Last_SQL_Error: sqlError } = source
  const subject = channel === '' ? name : `${name} (${channel})`
  const stop = channel === '' ? 'STOP SLAVE' : `STOP SLAVE '${channel}'`
  const lateSeconds = (source.Seconds_Behind_Master ?? 0) - source.SQL_Delay
  const readings: (Reading | false)[] = [
    io === 'No' && sql === 'No' && ioError === '' && sqlError === '' && { rule: 'mariadb.replication-stopped', subject },
    io === 'No' && (sql !== 'No' || ioError !== '') && { rule: 'mariadb.io-stopped', subject, detail: ioError || `${stop} IO_THREAD` },
    sql === 'No' && (io !== 'No' || sqlError !== '') && { rule: 'mariadb.sql-stopped', subject, detail: sqlError || `${stop} SQL_THREAD` },
    // It is about the source, so that a source that is down stays one issue.
    io === 'Connecting' && ioError !== '' && { rule: 'mariadb.source-unreachable', subject, detail: ioError, ...(sourceId !== undefined && { about: sourceId }) },
    lateSeconds > 0 && { rule: 'mariadb.time-lag', subject, value: lateSeconds * 1_000 },
  ]
  return readings.filter((each) => each !== false)
}

export function replicationAnswer(answers: Replication, round: Round): Answer {
  const { server, sources, replicas } = answers
  const { host } = splitEndpoint(round.endpoint)
  const name = nameAt(server.hostname, server.port)
  const addressOf = ({ Master_Host, Master_Port }: Source): string | null => endpointNamed(Master_Host, Master_Port, host)
  const named = (id: string, at: string, port: number): KnownMember[] => {
    const address = endpointNamed(at, port, host)
    return address === null || id === server.server_id ? [] : [{ id, name: nameAt(at, port), addresses: [address], voter: true }]
  }
  const group = groupOf(answers, round.known)
  const unlisted = replicas === null ? group.peers.length : 0
  const isAsynchronous = group.role === 'primary' && server.rpl_semi_sync_master_enabled && !server.rpl_semi_sync_master_status
  const first = sources.slice(0, 1)
  const hints = first.flatMap((source) => (receives(source) ? [] : (addressOf(source) ?? [])))
  const unattachedSource = group.role === 'primary' ? undefined : hints.find((address) => memberAt(round.known, address) === undefined)
  return {
    clusterId: 'replication', memberId: server.server_id, ...trailOf(server),
    members: [
      { id: server.server_id, name, addresses: [], voter: true },
      // Master_Server_Id stays that of the last server that was reached, also after CHANGE MASTER.
      ...first.filter(receives).flatMap(({ Master_Server_Id, Master_Host, Master_Port }) => named(Master_Server_Id, Master_Host, Master_Port)),
      ...(replicas ?? []).flatMap(({ Server_id, Host, Port }) => named(Server_id, Host, Port)),
    ],
    hints,
    said: saidOf(server, round, {
      groups: [{ ...group, ...(unattachedSource !== undefined && { unattachedSource }) }], version: versionOf(server.version),
      readings: [
        ...sources.flatMap((source) => threadReadings(source, name, memberAt(round.known, addressOf(source) ?? '')?.id)),
        ...(isAsynchronous ? [{ rule: 'mariadb.asynchronous' } as const] : []),
        ...(unlisted > 0 ? [{ rule: 'mariadb.unlisted-replicas', value: unlisted } as const] : []),
      ],
      extras: {
        server_id: server.server_id, read_only: server.read_only, ...(replicas === null && { slave_hosts: 'needs REPLICATION MASTER ADMIN' }),
        ...(server.rpl_semi_sync_master_enabled && { rpl_semi_sync_master_status: server.rpl_semi_sync_master_status, rpl_semi_sync_master_clients: server.rpl_semi_sync_master_clients }),
        ...(first[0] && { using_gtid: first[0].Using_Gtid, slave_io_running: first[0].Slave_IO_Running, slave_sql_running: first[0].Slave_SQL_Running }),
      },
    }),
  }
}
