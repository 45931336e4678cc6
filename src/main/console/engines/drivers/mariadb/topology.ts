/**
 * The last report of one server, shared by the sessions of its cluster. Some conditions can be detected only across
 * servers: a ring, an intermediate replica that relays nothing, GTIDs that the primary lacks.
 */
import type { Ineligibility } from '../../../../../core/observation'
import type { KnownMember } from '../../polling/membership'
import type { ReplicationStatus } from './responses'

export interface ServerReport {
  readonly name: string
  readonly atMs: number
  readonly server: ReplicationStatus['server']
  /** IDs of its configured sources, even while replication is stopped. */
  readonly sourceIds: readonly string[]
  readonly isPrimary: boolean
  /** Why its data differs from its primary's. */
  readonly gap: Omit<Ineligibility, 'memberId'> | null
}

/** By server ID. The report of a server that is down is retained. */
export type ServerReports = Map<string, ServerReport>

/** All sessions of a cluster receive the same member list instance until it changes. */
const shared = new WeakMap<readonly KnownMember[], Map<string, unknown>>()

/** The part of a report that describes the topology. */
type Placement = Pick<ServerReport, 'sourceIds' | 'isPrimary'>

/** `previous` is what the last call returned to this session. */
export function sharedReportsFor<Report>(
  known: readonly KnownMember[],
  previous: Map<string, Report>,
): Map<string, Report> {
  // The sessions of one cluster are all of one engine, so they store the same type.
  const reports = (shared.get(known) ?? new Map()) as Map<string, Report>
  shared.set(known, reports)
  for (const { id } of reports === previous ? [] : known) {
    const report = reports.get(id) ?? previous.get(id)
    if (report !== undefined) reports.set(id, report)
  }
  return reports
}

/**
 * Returns the multi-source replica for which this server is an additional source. It is stored in the member's notes,
 * so that the sources are not reported as a split brain while the replica is down.
 */
export function multiSourceReplicaOf(
  id: string,
  known: readonly KnownMember[],
  reports: ReadonlyMap<string, Placement>,
): string | undefined {
  const stored = known.find((each) => each.id === id)?.notes?.['multiSourceReplica']
  return known.find((member) => {
    const report = reports.get(member.id)
    return report === undefined ? member.id === stored : !report.isPrimary && report.sourceIds.indexOf(id) > 0
  })?.id
}

/**
 * Returns the IDs of these servers and their transitive sources, nearest first. Continues only past servers for which
 * `shouldTraverse` is true.
 */
export function upstreamOf(
  sourceIds: readonly string[],
  reports: ReadonlyMap<string, Placement>,
  shouldTraverse: (report: Placement) => boolean = () => true,
): string[] {
  const found = new Set(sourceIds)
  for (const id of found) {
    const report = reports.get(id)
    for (const next of report !== undefined && shouldTraverse(report) ? report.sourceIds : []) found.add(next)
  }
  return [...found]
}
