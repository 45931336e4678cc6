/** Makes the recording of an incident, with what the caller may see. */
import type { ClusterInfo } from '#contract/clusters'
import { hasAccess, type Sees } from '#contract/define'
import { visibleEvidence, type Evidence } from '#contract/diagnosis'
import { HOSTS_HISTORY_ID } from '#contract/hosts'
import { groupedIncident, visibleIncident } from '#contract/incident-groups'
import { accountsOf, affectedClusterIds, type Incident } from '#contract/incidents'
import type { LostCommits } from '#contract/lost-writes'
import type { Run } from '#contract/plans'
import { fail, isSameName, ok, redactFields, t, TextError, type Result } from '#core/base'
import { sshHostOf, type Thresholds } from '#core/observe'
import type { CallContext } from '#wire/handlers'
import { mask, type Masking } from '../access/masking'
import { namesSeenBy, seenBy } from '../access/seen-by'
import { toIncidentCard } from '../alerting/incidents/card'
import { NO_INCIDENT, type Incidents } from '../alerting/incidents/incidents'
import { upgradeIncident } from '../alerting/incidents/upgrade'
import type { History } from '../clusters/history'
import { expectedAt, momentAt } from '../clusters/history/observation-reader'
import { activityEntries } from './activity-entries'
import type { Contents, Entry, RecordedCluster } from './format/entries'
import { writeRecording } from './format/file'
import { historyEntries, hullOf, inStores } from './history-entries'
import { DETAILS, spansOf } from './spans'

export interface ExportSources {
  readonly release: string
  readonly history: History
  readonly incidents: Pick<Incidents, 'find' | 'list'>
  readonly evidenceOf: (incident: Incident) => Promise<Evidence>
  /** Undefined if there are none, or if the former primary's host does not yield them. */
  readonly lostCommitsOf: (incident: Incident) => Promise<LostCommits | undefined>
  readonly describe: (clusterId: string) => Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined
  readonly thresholds: (clusterId: string) => Thresholds
  readonly runsOf: (clusterId: string) => readonly Run[]
  /** The SSH hosts that it uses now. */
  readonly hostsOf: (clusterId: string) => readonly string[]
}

/** Of each cluster, besides the one that is exported. */
const NEIGHBOURS_MAX = 5

/** What users have typed, or members have answered. A file travels further than the history. */
const QUOTES = ['message', 'results', 'reason', 'command', 'userCommands', 'note', 'notes']

function clusterOf(id: string, { describe, thresholds: thresholdsOf }: ExportSources): RecordedCluster {
  const { name = id, kind = '', engine = '' } = describe(id) ?? {}
  const { engineRules = {}, ...thresholds } = thresholdsOf(id)
  const limits = Object.entries(engineRules).map(([code, { limit }]) => [code, limit?.value ?? null] as const)
  return { id, name, kind, engine, thresholds, engineLimits: Object.fromEntries(limits) }
}

/** The incident's clusters, and the stores that they had then. */
function relatedIds(incident: Incident, history: History): string[] {
  const affected = affectedClusterIds(incident)
  const stores = affected
    .flatMap((id) => inStores(history, ({ observations }) => momentAt(observations, id, incident.sinceMs).observations))
    .flatMap(({ dependency }) => dependency?.clusterId ?? [])
  return [...new Set([...affected, ...stores])]
}

/** The hosts with metrics that these clusters ran on at that time, or use now. */
function hostsAt(atMs: number, clusterIds: readonly string[], { history, hostsOf }: ExportSources): string[] {
  return inStores(history, ({ observations, samples }) => {
    const used = clusterIds.flatMap((id) => [
      ...hostsOf(id),
      ...expectedAt(observations, id, atMs).map(({ host }) => host),
    ])
    const measured = new Set(samples.keysOf(HOSTS_HISTORY_ID).map(({ nodeId }) => nodeId))
    return [...measured].filter((name) => used.includes(name) || used.includes(sshHostOf(name))).sort()
  })
}

/** The last is its present state. What became known after `endMs` is dated then. */
function* revisionEntries(whole: Incident, history: History, sees: Sees, endMs: number): Generator<Entry> {
  const stored = accountsOf(whole)
    .flatMap(({ id }) => inStores(history, ({ incidents }) => incidents.revisions(id)))
    .sort((one, other) => one.atMs - other.atMs)
  const cards = new Map<string, Incident>()
  const earlier = stored.slice(0, -1).flatMap(({ atMs, state }) => {
    const record = atMs < endMs ? upgradeIncident(state) : undefined
    if (record === undefined) return []
    cards.set(record.id, toIncidentCard(record))
    const accounts = (whole.accounts ?? []).flatMap(({ id, clusterName, isStore }) => {
      const card = cards.get(id)
      return card ? { ...card, clusterName, isStore } : []
    })
    const card = whole.subject ? groupedIncident(whole.id, whole.subject, accounts) : cards.get(record.id)
    return card ? { atMs, card } : []
  })
  const present = { atMs: Math.min(endMs, stored.at(-1)?.atMs ?? whole.sinceMs), card: whole }
  for (const { atMs, card } of [...earlier, present]) {
    const incident = card.partOf === undefined && visibleIncident(card, sees)
    if (incident) yield ['incident', { atMs, incident }]
  }
}

async function incidentEntries(whole: Incident, contents: Contents, sources: ExportSources): Promise<Entry[]> {
  const hull = hullOf(contents.spans)
  const sees: Sees = (clusterId) => contents.clusters.some(({ id }) => id === clusterId)
  const neighbours = contents.clusters.flatMap(({ id }) =>
    sources.incidents.list({ clusterId: id, ...hull, limit: NEIGHBOURS_MAX }),
  )
  const entries: Entry[] = []
  for (const each of new Map([whole, ...neighbours].map((incident) => [incident.id, incident])).values()) {
    const visible = visibleIncident(each, sees)
    if (!visible) continue
    entries.push(...revisionEntries(each, sources.history, sees, hull.toMs))
    if (!contents.hasEvidence) continue
    const evidence = visibleEvidence(await sources.evidenceOf(each), sees)
    const lostCommits = each.id === whole.id ? await sources.lostCommitsOf(visible) : undefined
    entries.push(['evidence', { incidentId: visible.id, evidence, ...(lostCommits && { lostCommits }) }])
  }
  return entries
}

/** `masking` is null for a caller who sees all clusters. */
function* shown(parts: readonly Iterable<Entry>[], masking: Masking | null, signal: AbortSignal): Generator<Entry> {
  for (const part of parts)
    for (const entry of part) {
      if (signal.aborted) throw new TextError(t`The export was cancelled.`)
      const redacted = ['operation', 'incident', 'alert'].includes(entry[0]) ? redactFields(entry, QUOTES) : entry
      yield masking ? (mask(redacted, masking) as Entry) : redacted
    }
}

/** Throws a `TextError` if the history cannot be read. */
export async function exportIncident(
  { incidentId, anonymize: isAnonymized }: { readonly incidentId: string; readonly anonymize: boolean },
  { caller, signal }: CallContext,
  sources: ExportSources,
): Promise<Result<Buffer, 'not-found' | 'unavailable' | 'too-large'>> {
  const { history, describe, release } = sources
  const sees = seenBy(caller, describe)
  const found = sources.incidents.find(incidentId)
  const incident = found.ok && visibleIncident(found.value, sees)
  if (!incident) return NO_INCIDENT
  const related = relatedIds(found.value, history)
  const clusterIds = related.filter((id) => sees(id))
  const masking = caller.clusters && {
    sees,
    seesName: (name: string) => namesSeenBy(caller, describe).some((each) => isSameName(each, name)),
    linked: related.flatMap((id) => (sees(id) ? [] : { id, name: describe(id)?.name ?? id })),
  }
  const runs = clusterIds.flatMap((id) => sources.runsOf(id))
  const extent = inStores(history, ({ observations }) => observations.extent(incident.clusterId, Infinity))
  for (const detail of DETAILS) {
    const spans = spansOf(incident, runs, { fromMs: extent.fromMs ?? 0, toMs: extent.toMs ?? 0 }, detail)
    if (spans.length === 0) return fail('unavailable', t`The history no longer contains the data for this incident.`)
    const contents: Contents = {
      isAnonymized,
      hasEvidence: !isAnonymized && hasAccess(caller.access, 'operate'),
      resolutionMs: detail.resolutionMs,
      spans,
      incidentId: incident.id,
      clusters: clusterIds.map((id) => clusterOf(id, sources)),
      hosts: sees(HOSTS_HISTORY_ID) ? hostsAt(incident.sinceMs, clusterIds, sources) : [],
    }
    const { fromMs, toMs } = hullOf(spans)
    const parts: Iterable<Entry>[] = [
      [['contents', contents]],
      historyEntries(history, contents),
      activityEntries(history, contents),
      runs
        .filter(({ startedAtMs, endedAtMs }) => startedAtMs <= toMs && (endedAtMs ?? toMs) >= fromMs)
        .map((run): Entry => ['operation', run]),
      await incidentEntries(found.value, contents, sources),
    ]
    const file = await writeRecording(shown(parts, masking ?? null, signal), { release, isAnonymized })
    if (file !== null) return ok(file)
  }
  return fail('too-large', t`This incident is too large for a recording.`, t`Save the incident as a report instead.`)
}
