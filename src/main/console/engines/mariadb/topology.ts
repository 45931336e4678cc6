/**
 * What takes the answers of several servers: a ring, a relay that passes nothing on, GTIDs that the primary lacks. So
 * the sessions of one cluster share the last report of each server.
 */
import type { Ineligibility } from '../../../../core/observation'
import type { KnownMember } from '../membership'
import type { Replication } from './answers'

export interface Report {
  readonly name: string
  readonly atMs: number
  readonly server: Replication['server']
  /** The servers that it is set to follow, also while replication is stopped. */
  readonly sourceIds: readonly string[]
  readonly isPrimary: boolean
  /** Why its data is not that of its primary. */
  readonly gap: Omit<Ineligibility, 'memberId'> | null
}

/** By server id. The report of a server that is down stays. */
export type Reports = Map<string, Report>

/** The sessions of a cluster are given one and the same list of members, until it changes. */
const shared = new WeakMap<readonly KnownMember[], Reports>()

/** `before` is what this session got last time. */
export function reportsFor(known: readonly KnownMember[], before: Reports): Reports {
  const reports = shared.get(known) ?? new Map<string, Report>()
  shared.set(known, reports)
  for (const { id } of reports === before ? [] : known) {
    const report = reports.get(id) ?? before.get(id)
    if (report !== undefined) reports.set(id, report)
  }
  return reports
}

/**
 * The multi-source replica for which this server is a further source. A member's notes keep it, so that the sources are
 * no split brain while the replica is down.
 */
export function multiSourceReplicaOf(id: string, known: readonly KnownMember[], reports: Reports): string | undefined {
  const noted = known.find((each) => each.id === id)?.notes?.['multiSourceReplica']
  return known.find((member) => {
    const report = reports.get(member.id)
    return report === undefined ? member.id === noted : !report.isPrimary && report.sourceIds.indexOf(id) > 0
  })?.id
}

/**
 * The ids of these servers, of their sources, and so on, the nearest first. It goes on only past servers for which
 * `passes` holds.
 */
export function upstreamOf(
  sourceIds: readonly string[],
  reports: Reports,
  passes: (report: Report) => boolean = () => true,
): string[] {
  const found = new Set(sourceIds)
  for (const id of found) {
    const report = reports.get(id)
    for (const next of report !== undefined && passes(report) ? report.sourceIds : []) found.add(next)
  }
  return [...found]
}
