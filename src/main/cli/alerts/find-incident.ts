/** Finds the incident that a user means. */
import { createHash } from 'node:crypto'
import { awaitsAcknowledgement } from '#contract/health'
import { INCIDENTS_LISTED_MAX, type Incident } from '#contract/incidents'
import { recordingIdOf, type OpenRecording } from '#contract/recordings'
import { formatInEnglish } from '#console/engines/messages'
import { isFitted } from '../../terminal/screen'
import { formatColumns } from '../columns'
import type { Calls, Scope } from '../context'
import { briefTime } from '../local-time'
import { CommandError, abort } from '../outcome'

type Finder = Calls & { readonly scope: () => Promise<Pick<Scope, 'nameOf'>> }

const SHORT_ID_LENGTH = 7
const CANDIDATES_MAX = 10
const ALERTS_MAX = 1_000
/** A loss can be found after its incident has ended. */
const LOSS_FOUND_WITHIN_MS = 60_000

/** A hash, because the ids of one cluster, and of one hour, begin alike. */
export const shortIdOf = (id: string): string => createHash('sha256').update(id).digest('hex').slice(0, SHORT_ID_LENGTH)

/** A short id finds only live incidents. */
export const shownIdOf = ({ id }: Incident): string => (isFitted() && recordingIdOf(id) === null ? shortIdOf(id) : id)

/** The clusters of recordings are marked, since a live one may have the same name. */
export const recordedNames =
  ({ clusters }: OpenRecording): Scope['nameOf'] =>
  (clusterId) => {
    const cluster = clusters.find(({ id }) => id === clusterId)
    return cluster ? `${cluster.name} (recording)` : clusterId
  }

/** Newest first. */
export const incidentsBetween = (
  { call }: Calls,
  clusterId: string | null,
  fromMs: number,
  toMs: number | null = null,
): Promise<readonly Incident[]> => call('incidents.list', { clusterId, fromMs, toMs, limit: INCIDENTS_LISTED_MAX })

interface RecentIncidents {
  readonly incidents: readonly Incident[]
  readonly isAwaiting: (incident: Incident) => boolean
  readonly truncated: boolean
}

/** Newest first. One that lost writes is listed until that is acknowledged, however old it is. */
export async function incidentsSince(calls: Calls, clusterId: string | null, fromMs: number): Promise<RecentIncidents> {
  const alerts = await calls.call('health.list', { clusterId, resolvedSinceMs: null, limit: ALERTS_MAX })
  const awaiting = alerts.filter(awaitsAcknowledgement)
  const isAwaiting = ({ alertIds }: Incident): boolean => awaiting.some(({ id }) => alertIds.includes(id))
  const startMs = Math.min(fromMs, ...awaiting.map(({ sinceMs }) => Math.max(0, sinceMs - LOSS_FOUND_WITHIN_MS)))
  const listed = await incidentsBetween(calls, clusterId, startMs)
  return {
    incidents: listed.filter((each) => (each.untilMs ?? Infinity) >= fromMs || isAwaiting(each)),
    isAwaiting,
    truncated: listed.length === INCIDENTS_LISTED_MAX,
  }
}

/** The open ones, and then those that have ended but await an acknowledgement. */
export async function currentIncidents(calls: Calls, clusterId: string | null): Promise<Incident[]> {
  const { incidents, isAwaiting } = await incidentsSince(calls, clusterId, Date.now())
  return [...new Set([...incidents.filter(({ untilMs }) => untilMs === null), ...incidents.filter(isAwaiting)])]
}

async function allIncidents(calls: Calls): Promise<Incident[]> {
  const found = new Map<string, Incident>()
  for (let toMs: number | null = null; ;) {
    const page = await incidentsBetween(calls, null, 0, toMs)
    const before = found.size
    for (const each of page) found.set(each.id, each)
    if (page.length < INCIDENTS_LISTED_MAX || found.size === before) return [...found.values()]
    toMs = Math.min(...page.map(({ sinceMs }) => sinceMs))
  }
}

/** With those of the incidents that were merged into it, which may have been listed before. */
const idsOf = ({ id, dependents = [] }: Incident): string[] =>
  [id, ...dependents.flatMap(({ incidentId }) => incidentId ?? [])].flatMap((each) => [each, shortIdOf(each)])

/** Takes an id, a short id, or a prefix that only one incident has. Returns null if none has it. */
export async function lookUpIncident(context: Finder, typed: string): Promise<Incident | null> {
  const prefix = typed.trim().toLowerCase()
  if (prefix === '') return null
  const exact = await context.attempt('incidents.get', { incidentId: typed })
  if (exact.ok) return exact.value
  if (exact.error.code !== 'not-found') throw new CommandError(exact.error)
  const matching = (await allIncidents(context)).filter((each) =>
    idsOf(each).some((id) => id.toLowerCase().startsWith(prefix)),
  )
  if (matching.length <= 1) return matching[0] ?? null
  const { nameOf } = await context.scope()
  const rows = matching
    .slice(0, CANDIDATES_MAX)
    .map((each) => [
      '',
      shownIdOf(each),
      briefTime(each.sinceMs),
      nameOf(each.clusterId) ?? '',
      formatInEnglish(each.judgement.title),
    ])
  return abort(
    'usage',
    `${prefix} matches ${matching.length} incidents.`,
    `Specify one incident, such as:\n${formatColumns(rows)}`,
  )
}

export const findIncident = async (context: Finder, typed: string): Promise<Incident> =>
  (await lookUpIncident(context, typed)) ??
  abort('not-found', 'There is no such incident.', '`quorate incidents --since 30d` lists recent incidents.')
