/** Collects the report of a period through ordinary calls, so that a caller's scope and sites apply as elsewhere. */
import type { Failure, Result } from '#core/base'
import { messageText, type LocalizedMessage } from '#core/observe'
import { dayBoundaries, type DailyAvailability, type Span } from '../availability'
import type { ClusterInfo } from '../clusters'
import type { ConsoleContract } from '../console'
import type { CallName, InputOf, OutputOf } from '../define'
import { partIn } from '../incident-groups'
import { accountsOf, INCIDENTS_LISTED_MAX, type Incident } from '../incidents'
import { JUDGEMENT_MESSAGES, judgementMessage } from '../judgement-messages'
import type { Run } from '../plans'
import type { ReviewedFinding, Unchecked } from '../readiness'

/** Returns a cluster's part of an incident, which tells if other clusters had the same one. */
function partNamingWhole(whole: Incident, clusterId: string): Incident {
  const part = partIn(whole, clusterId)
  if ((part.accounts?.length ?? 1) === (whole.accounts?.length ?? 1)) return part
  const title = messageText(whole.judgement.title, JUDGEMENT_MESSAGES)
  return { ...part, what: [...part.what, judgementMessage('title.part-of', { title })] }
}

export type ReportCall = <Name extends CallName<ConsoleContract>>(
  name: Name,
  input: InputOf<ConsoleContract[Name]>,
) => Promise<Result<OutputOf<ConsoleContract[Name]>>>

type Cluster = Pick<ClusterInfo, 'id' | 'name' | 'engine'>
export type ReportPart = 'availability' | 'incidents' | 'lostWrites' | 'operations' | 'findings'

/** Lists are oldest first. */
export interface ClusterReport extends Cluster {
  readonly availability: DailyAvailability | null
  readonly incidents: readonly Incident[]
  readonly lostWrites: readonly { readonly atMs: number; readonly sentence: LocalizedMessage }[]
  readonly operations: readonly Run[]
  /** Those that are open now, whatever the period. */
  readonly findings: readonly ReviewedFinding[]
  readonly unchecked: readonly Unchecked[]
  /** Only the newest incidents are included. */
  readonly truncated: boolean
  /** The parts that are empty because they could not be read. */
  readonly unread: Readonly<Partial<Record<ReportPart, Failure>>>
}

export interface Report extends Span {
  readonly clusters: readonly ClusterReport[]
}

/** A cluster that has not been checked for readiness yet is checked now. */
export const REPORT_CALL = { timeoutMs: 100_000 } as const
const CLUSTERS_AT_ONCE = 4

/** The event of a loss has only an estimate. The former primary's files give the count, and what became of them. */
function lossesOnHosts({ sinceMs, what }: Incident): ClusterReport['lostWrites'] {
  const [first, ...rest] = what.filter(({ key }) => key.startsWith('incident.found.'))
  return first ? [{ atMs: sinceMs, sentence: { ...first, rest: [...(first.rest ?? []), ...rest] } }] : []
}

async function gatherCluster(call: ReportCall, { id, name, engine }: Cluster, period: Span): Promise<ClusterReport> {
  const unread: Partial<Record<ReportPart, Failure>> = {}
  async function read<Value>(part: ReportPart, called: Promise<Result<Value>>): Promise<Value | null> {
    const result = await called
    if (!result.ok) unread[part] = result.error
    return result.ok ? result.value : null
  }
  const [clusterId, limit] = [id, INCIDENTS_LISTED_MAX]
  const filter = { clusterId, nodeIds: [], kinds: ['data-lost'], severities: [], text: '', ...period }
  const [availability, incidents, losses, runs, readiness] = await Promise.all([
    read('availability', call('history.availability', { clusterId, boundaries: dayBoundaries(period) })),
    read('incidents', call('incidents.list', { clusterId, ...period, limit })),
    read('lostWrites', call('history.events', { filter, beforeId: null, limit })),
    read('operations', call('operations.list', { clusterId })),
    read('findings', call('readiness.get', { clusterId, isFresh: false })),
  ])
  const own = (incidents ?? []).map((each) => partNamingWhole(each, id))
  return {
    id,
    name,
    engine,
    availability,
    incidents: own.toReversed(),
    lostWrites: [...(losses?.events ?? []), ...own.flatMap(accountsOf).flatMap(lossesOnHosts)]
      .map(({ atMs, sentence }) => ({ atMs, sentence }))
      .sort((one, other) => one.atMs - other.atMs),
    operations: (runs ?? [])
      .filter(({ startedAtMs, endedAtMs }) => startedAtMs <= period.toMs && (endedAtMs ?? Infinity) >= period.fromMs)
      .reverse(),
    findings: readiness?.findings.filter(({ accepted }) => !accepted) ?? [],
    unchecked: readiness?.unchecked ?? [],
    truncated: incidents?.length === limit,
    unread,
  }
}

export async function gatherReport(call: ReportCall, clusters: readonly Cluster[], period: Span): Promise<Report> {
  const gathered: ClusterReport[] = []
  for (let i = 0; i < clusters.length; i += CLUSTERS_AT_ONCE)
    gathered.push(
      ...(await Promise.all(clusters.slice(i, i + CLUSTERS_AT_ONCE).map((each) => gatherCluster(call, each, period)))),
    )
  return { ...period, clusters: gathered }
}
