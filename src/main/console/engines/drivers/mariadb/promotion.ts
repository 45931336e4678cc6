/** Determines why a replica should not be promoted, and where a promoted one forked. Pure. */
import { isUnknown, type GroupObservation, type Ineligibility } from '#core/observation'
import { aheadOfSource } from '../mysql-family/channels'
import { REPLICATION_FILTERS, type ReplicationStatus } from '../mysql-family/responses'
import { latestPerDomain, parseGtids, parseGtidsOrEmpty, gtidPosition, sequenceIn, type Gtid } from './gtid'
import { upstreamOf, type ServerReport, type ServerReports } from '../mysql-family/topology'
import { innodbReadOnlyOption } from '../mysql-family/write-availability'

type Reason = Omit<Ineligibility, 'memberId'>

const reportsOf = (ids: readonly string[], reports: ServerReports): ServerReport[] =>
  ids.flatMap((id) => reports.get(id) ?? [])

/** A primary that once replicated past a GTID counts as having it: its own binary log may start later. */
export function containsGtid(
  { server }: { readonly server: Pick<ServerReport['server'], 'gtid_binlog_state' | 'gtid_slave_pos'> },
  { domain, writer, sequence }: Gtid,
): boolean {
  const logged = parseGtids(server.gtid_binlog_state)
  return (
    isUnknown(logged) ||
    sequenceIn(
      logged.filter((each) => each.writer === writer),
      domain,
    ) >= sequence ||
    sequenceIn(parseGtidsOrEmpty(server.gtid_slave_pos), domain) >= sequence
  )
}

/** Returns a write of the replica itself that no primary has. In a ring, such writes are still in transit. */
function errantGtid(
  { server }: ReplicationStatus,
  sourceIds: readonly string[],
  reports: ServerReports,
): Gtid | undefined {
  const upstream = upstreamOf(sourceIds, reports)
  const primaries = upstream.includes(server.server_id)
    ? []
    : reportsOf(upstream, reports).filter(({ isPrimary }) => isPrimary)
  if (primaries.length === 0) return undefined
  return parseGtidsOrEmpty(server.gtid_binlog_state).find(
    (gtid) => gtid.writer === server.server_id && !primaries.some((primary) => containsGtid(primary, gtid)),
  )
}

/**
 * Returns why a replica's data differs from its primary's. Intentional causes come first: such a replica was never
 * meant to be promoted.
 */
export function dataGapOf(
  status: ReplicationStatus,
  sourceIds: readonly string[],
  reports: ServerReports,
): Reason | null {
  const { sources } = status
  const delayed = sources.find(({ SQL_Delay }) => SQL_Delay > 0)
  if (delayed !== undefined) return { reason: 'delayed', setting: `MASTER_DELAY=${delayed.SQL_Delay}` }
  const filter = REPLICATION_FILTERS.find((column) => sources.some((source) => source[column]))
  if (filter !== undefined) return { reason: 'filtered', setting: filter }
  if (sources.some(({ Slave_SQL_Running }) => Slave_SQL_Running === 'No'))
    return { reason: 'replay-stopped', setting: 'Slave_SQL_Running=No' }
  const errant = errantGtid(status, sourceIds, reports)
  return errant === undefined
    ? aheadOfSource(sources)
    : { reason: 'diverged', setting: `gtid_binlog_state ${errant.domain}-${errant.writer}-*` }
}

/** A replica has at most what the intermediate replicas relay from the primary. */
function inheritedDataGap({ server, sourceIds }: ServerReport, reports: ServerReports): Reason | undefined {
  const relays = reportsOf(
    upstreamOf(sourceIds, reports, ({ isPrimary }) => !isPrimary),
    reports,
  ).filter((each) => !each.isPrimary && each.sourceIds.length > 0 && each.server.server_id !== server.server_id)
  return relays.flatMap(({ name, server: relay, gap }): Reason[] => {
    const reason =
      gap ??
      (relay.log_slave_updates
        ? null
        : ({ reason: 'disconnected', setting: 'log_slave_updates=OFF', isUnrelayed: true } as const))
    return reason === null ? [] : [{ ...reason, setting: `${name}: ${reason.setting}` }]
  })[0]
}

export function ineligibilityOf(report: ServerReport, reports: ServerReports): Pick<GroupObservation, 'ineligible'> {
  const { server, gap } = report
  // Without a binary log, no other replica could replicate from it.
  const setting = innodbReadOnlyOption(server) ?? (server.log_bin ? null : 'log_bin=OFF')
  const reason =
    gap ??
    inheritedDataGap(report, reports) ??
    (setting === null ? null : ({ reason: 'configuration', setting } as const))
  return reason === null ? {} : { ineligible: [{ memberId: server.server_id, ...reason }] }
}

/**
 * Returns the writable primary that has replaced this one. Neither has a source, and `gtid_slave_pos` stays where
 * replication stopped, so the successor's is the later one.
 */
export function successorOf(report: ServerReport, others: readonly ServerReport[]): ServerReport | undefined {
  const standsAlone = ({ isPrimary, server, sourceIds }: ServerReport): boolean =>
    isPrimary && !server.read_only && sourceIds.length === 0
  const replicated = ({ server }: ServerReport): bigint =>
    parseGtidsOrEmpty(server.gtid_slave_pos).reduce((sum, { sequence }) => sum + sequence, 0n)
  if (!standsAlone(report) || report.server.slaves_connected > 0) return undefined
  return others.find(
    (other) =>
      standsAlone(other) &&
      replicated(other) > replicated(report) &&
      parseGtidsOrEmpty(other.server.gtid_slave_pos).some((gtid) => containsGtid(report, gtid)),
  )
}

/**
 * `gtid_slave_pos` stays where replication stopped. It may lack what this server wrote in an earlier period as primary;
 * the part of that which the former primary had is not lost either.
 */
export function forkPointOf({ server }: ReplicationStatus, reports: ServerReports): Pick<GroupObservation, 'forkedAt'> {
  const applied = parseGtidsOrEmpty(server.gtid_slave_pos)
  const logged = parseGtidsOrEmpty(server.gtid_binlog_state).filter(({ writer }) => writer === server.server_id)
  const own = [...reports.values()]
    .filter((each) => each.isPrimary && each.server.server_id !== server.server_id)
    .flatMap((former) => parseGtidsOrEmpty(former.server.gtid_binlog_pos))
    .filter(({ domain, writer, sequence }) => writer === server.server_id && sequence <= sequenceIn(logged, domain))
  const forkedAt = gtidPosition(latestPerDomain([...applied, ...own]))
  return isUnknown(forkedAt) || forkedAt.streams === undefined ? {} : { forkedAt }
}
