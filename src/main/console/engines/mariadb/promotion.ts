/** Why a replica should not be promoted, and where a promoted one forked. Pure. */
import { isUnknown, type GroupObservation, type Ineligibility } from '../../../../core/observation'
import { FILTERS, type Replication } from './answers'
import { furthestOf, gtidsOf, listOf, positionOf, sequenceIn, type Gtid } from './gtid'
import { upstreamOf, type Report, type Reports } from './topology'
import { innodbReadOnlyBy } from './writes'

type Reason = Omit<Ineligibility, 'memberId'>

const reportsOf = (ids: readonly string[], reports: Reports): Report[] => ids.flatMap((id) => reports.get(id) ?? [])

/** A primary that once replicated past a GTID counts as having it: its own binary log may be younger than that. */
function holds({ server }: Report, { domain, writer, sequence }: Gtid): boolean {
  const logged = gtidsOf(server.gtid_binlog_state)
  return (
    isUnknown(logged) ||
    sequenceIn(
      logged.filter((each) => each.writer === writer),
      domain,
    ) >= sequence ||
    sequenceIn(listOf(server.gtid_slave_pos), domain) >= sequence
  )
}

/** A write of the replica itself that no primary has. In a ring, such writes are on their way there. */
function errantGtid({ server }: Replication, sourceIds: readonly string[], reports: Reports): Gtid | undefined {
  const upstream = upstreamOf(sourceIds, reports)
  const primaries = upstream.includes(server.server_id)
    ? []
    : reportsOf(upstream, reports).filter(({ isPrimary }) => isPrimary)
  if (primaries.length === 0) return undefined
  return listOf(server.gtid_binlog_state).find(
    (gtid) => gtid.writer === server.server_id && !primaries.some((primary) => holds(primary, gtid)),
  )
}

/**
 * Why the data of a replica is not that of its primary. What is intended comes first: such a replica was never meant to
 * take over.
 */
export function gapOf(answers: Replication, sourceIds: readonly string[], reports: Reports): Reason | null {
  const { sources } = answers
  const delayed = sources.find(({ SQL_Delay }) => SQL_Delay > 0)
  if (delayed !== undefined) return { reason: 'delayed', setting: `MASTER_DELAY=${delayed.SQL_Delay}` }
  const filter = FILTERS.find((column) => sources.some((source) => source[column]))
  if (filter !== undefined) return { reason: 'filtered', setting: filter }
  if (sources.some(({ Slave_SQL_Running }) => Slave_SQL_Running === 'No'))
    return { reason: 'replay-stopped', setting: 'Slave_SQL_Running=No' }
  const errant = errantGtid(answers, sourceIds, reports)
  return errant === undefined
    ? null
    : { reason: 'diverged', setting: `gtid_binlog_state ${errant.domain}-${errant.writer}-*` }
}

/** A replica has at most what the replicas between it and the primary pass on. */
function inheritedGap({ server, sourceIds }: Report, reports: Reports): Reason | undefined {
  const relays = reportsOf(
    upstreamOf(sourceIds, reports, ({ isPrimary }) => !isPrimary),
    reports,
  ).filter((each) => !each.isPrimary && each.sourceIds.length > 0 && each.server.server_id !== server.server_id)
  return relays.flatMap(({ name, server: relay, gap }): Reason[] => {
    const reason =
      gap ?? (relay.log_slave_updates ? null : ({ reason: 'disconnected', setting: 'log_slave_updates=OFF' } as const))
    return reason === null ? [] : [{ ...reason, setting: `${name}: ${reason.setting}` }]
  })[0]
}

export function ineligibilityOf(report: Report, reports: Reports): Pick<GroupObservation, 'ineligible'> {
  const { server, gap } = report
  // Without a binary log, no other replica could follow it.
  const setting = innodbReadOnlyBy(server) ?? (server.log_bin ? null : 'log_bin=OFF')
  const reason =
    gap ?? inheritedGap(report, reports) ?? (setting === null ? null : ({ reason: 'configuration', setting } as const))
  return reason === null ? {} : { ineligible: [{ memberId: server.server_id, ...reason }] }
}

/**
 * `gtid_slave_pos` stays where replication ended. It may lack what this server wrote in an earlier turn as primary, and
 * what the former primary had of that is not lost either.
 */
export function forkOf({ server }: Replication, reports: Reports): Pick<GroupObservation, 'forkedAt'> {
  const applied = listOf(server.gtid_slave_pos)
  const logged = listOf(server.gtid_binlog_state).filter(({ writer }) => writer === server.server_id)
  const own = [...reports.values()]
    .filter((each) => each.isPrimary && each.server.server_id !== server.server_id)
    .flatMap((former) => listOf(former.server.gtid_binlog_pos))
    .filter(({ domain, writer, sequence }) => writer === server.server_id && sequence <= sequenceIn(logged, domain))
  const forkedAt = positionOf(furthestOf([...applied, ...own]))
  return isUnknown(forkedAt) || forkedAt.streams === undefined ? {} : { forkedAt }
}
