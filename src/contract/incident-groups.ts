/** An incident that spans clusters is a function of its accounts, and so is any part of it that a reader may see. */
import { visibleDiagnosis, type CauseLink, type Diagnosis } from './diagnosis'
import type { Sees } from './define'
import { groupTitleOf } from './group-titles'
import {
  accountsOf,
  affectedClusterIds,
  INCIDENT_PART_KINDS,
  type Incident,
  type IncidentAccount,
  type IncidentSubject,
} from './incidents'
import { byImpact, combineJudgements, visibleJudgement } from './judgement-clusters'

/** Of the sums over all accounts. Each account still has its own. */
const LIMITS = { messagesMax: 64, partsMax: 200, linksMax: 24 } as const

const byTime = (one: { atMs: number }, other: { atMs: number }): number => one.atMs - other.atMs

/** A store's links are also in the chains of its dependents, and a silent host is in that of each cluster on it. */
function combinedDiagnosis(all: readonly Diagnosis[], subject: IncidentSubject): Diagnosis {
  const distinct = <Item>(items: Item[], keyOf: (item: Item) => unknown): Item[] => {
    const keys = items.map((each) => JSON.stringify(keyOf(each)))
    return items.filter((_, at) => keys.indexOf(keys[at] ?? '') === at)
  }
  const isOneHost = subject.kind === 'host' && !subject.name.includes(', ')
  const keyOf = ({ clusterId, kind, nodeIds }: CauseLink): unknown =>
    isOneHost && kind === 'host-silent' ? kind : [clusterId, kind, nodeIds]
  const links = all.flatMap(({ chain }) => chain)
  const unread = all.flatMap((each) => each.unread)
  return {
    chain: distinct(links, keyOf).slice(0, LIMITS.linksMax),
    unread: distinct(unread, (each) => each),
    savedLines: all.reduce((sum, { savedLines }) => sum + savedLines, 0),
  }
}

/** It stays open until every account has ended, and each loss is acknowledged. */
function timesOf(accounts: readonly Incident[]): Pick<Incident, 'sinceMs' | 'untilMs' | 'recoveredAtMs'> {
  const sinceMs = Math.min(...accounts.map((each) => each.sinceMs))
  const endMs = Math.max(...accounts.map(({ untilMs, recoveredAtMs }) => untilMs ?? recoveredAtMs ?? Infinity))
  if (accounts.every(({ untilMs }) => untilMs !== null)) return { sinceMs, untilMs: endMs }
  return { sinceMs, untilMs: null, ...(endMs < Infinity && { recoveredAtMs: endMs }) }
}

/** Returns undefined without an account. A lone one is the incident. */
export function groupedIncident(
  id: string,
  subject: IncidentSubject,
  given: readonly IncidentAccount[],
): Incident | undefined {
  const accounts = given.toSorted(
    (one, other) =>
      Number(one.isStore) - Number(other.isStore) ||
      byImpact(one.judgement, other.judgement) ||
      one.clusterName.localeCompare(other.clusterName),
  )
  const [first, ...others] = accounts
  if (first === undefined) return undefined
  const { clusterName: _name, isStore: _isStore, ...alone } = first
  if (others.length === 0) return { ...alone, id }
  const { recoveredAtMs: _recovered, noticedAtMs: _noticed, isRecovering: _isRecovering, ...own } = alone
  const all = <Item>(itemsOf: (account: Incident) => readonly Item[] | undefined): Item[] =>
    accounts.flatMap((each) => itemsOf(each) ?? [])
  const diagnoses = all(({ diagnosis }) => diagnosis && [diagnosis])
  const open = accounts.filter(({ untilMs }) => untilMs === null)
  const inCluster = ({ clusterName: cluster, what }: IncidentAccount) =>
    what
      .slice(0, 1)
      .map(({ key: firstKey, ...message }) => ({
        ...message,
        key: 'incident.dependent.host',
        parameters: { ...message.parameters, cluster, firstKey },
      }))
  return {
    ...own,
    ...timesOf(accounts),
    id,
    subject,
    accounts,
    judgement: {
      ...combineJudgements(first, others, subject),
      title: groupTitleOf(subject, accounts) ?? own.judgement.title,
    },
    need: accounts.some(({ need }) => need === 'needs-you') ? 'needs-you' : 'watch',
    isSilenced: accounts.every(({ isSilenced }) => isSilenced),
    ...(open.length > 0 && open.every(({ isRecovering }) => isRecovering) && { isRecovering: true }),
    ...(diagnoses.length > 0 && { diagnosis: combinedDiagnosis(diagnoses, subject) }),
    what: accounts.flatMap(inCluster).slice(0, LIMITS.messagesMax),
    alertIds: all(({ alertIds }) => alertIds),
    escalationIds: all(({ escalationIds }) => escalationIds),
    notes: all(({ notes }) => notes).sort(byTime),
    acknowledgements: all(({ acknowledgements }) => acknowledgements).sort(byTime),
    parts: all(({ parts, clusterId }) => parts.map((part) => ({ ...part, clusterId })))
      .slice(0, LIMITS.partsMax)
      .sort(byTime),
    counts: Object.fromEntries(
      INCIDENT_PART_KINDS.map((kind) => [kind, accounts.reduce((sum, { counts }) => sum + counts[kind], 0)]),
    ) as Incident['counts'],
    dependents: others.map(({ id: incidentId, clusterId, cost: { leaderlessMs, leaderlessSinceMs }, lostWrites }) => ({
      clusterId,
      incidentId,
      leaderlessMs,
      leaderlessSinceMs,
      ...(lostWrites && { lostWrites }),
    })),
  }
}

/** An id names a cluster, so a part without the account that gave it takes the id of another. */
function withAccounts({ id, subject }: Incident, accounts: readonly IncidentAccount[]): Incident | undefined {
  const ids = accounts.map((each) => each.id).sort()
  return subject && groupedIncident(ids.includes(id) ? id : (ids[0] ?? id), subject, accounts)
}

/** Returns what an incident did to one of its clusters. */
export const partIn = (whole: Incident, clusterId: string): Incident =>
  withAccounts(whole, whole.accounts?.filter((each) => each.clusterId === clusterId) ?? []) ?? whole

/** Returns the cluster's own parts of these incidents, as far as they are open. */
export const openPartsIn = (incidents: readonly Incident[], clusterId: string): Incident[] =>
  incidents
    .flatMap((each) => (affectedClusterIds(each).includes(clusterId) ? partIn(each, clusterId) : []))
    .filter(({ untilMs }) => untilMs === null)

/** An incident's id is that of its cluster, a time and a counter. */
export const clusterOfIncidentId = (id: string): string => id.replace(/(-[^-]+){2}$/, '')

/** The cause of a cluster's failure may lie in its store. */
const withVisibleCause = <Card extends Incident>(card: Card, sees: Sees): Card => ({
  ...card,
  judgement: visibleJudgement(card.judgement, card.clusterId, sees),
  ...(card.diagnosis && { diagnosis: visibleDiagnosis(card.diagnosis, sees) }),
})

/** Returns what a caller may see of an incident, judged by the visible clusters alone. */
export function visibleIncident(whole: Incident, sees: Sees): Incident | undefined {
  const { accounts, partOf, dependents = [] } = whole
  // The incident that it has become part of takes its place, under the same id.
  if (partOf !== undefined && !sees(clusterOfIncidentId(partOf))) return undefined
  if (accounts === undefined)
    return [whole, ...dependents].every(({ clusterId }) => sees(clusterId)) ? withVisibleCause(whole, sees) : undefined
  const visible = accounts.filter(({ clusterId }) => sees(clusterId))
  return withAccounts(
    whole,
    visible.map((each) => withVisibleCause(each, sees)),
  )
}

/** Returns the part of an incident that is notified. A silence hides its own account, unless all are silenced. */
export function audiblePart(whole: Incident, concerns = (_clusterId: string) => true): Incident | undefined {
  if (whole.accounts === undefined) return concerns(whole.clusterId) ? whole : undefined
  const accounts = whole.accounts.filter(({ clusterId }) => concerns(clusterId))
  const audible = accounts.filter(({ isSilenced }) => !isSilenced)
  return withAccounts(whole, audible.length > 0 ? audible : accounts)
}

/** Updates that fall within this time are one message. */
export const UPDATE_MS = 5_000

/** Each entry that a reader has not had yet is worth an update: a cluster got worse, a new leader, or a loss. */
export const newsOf = (incident: Incident): string[] =>
  accountsOf(incident).flatMap(({ id, failover, judgement: { severity, writes, lostWrites } }) => [
    ...(severity === 'critical' ? [`${id} critical`] : []),
    ...(writes.sinceMs === null ? [] : [`${id} stopped`]),
    ...(failover ? [`${id} led by ${failover.to}`] : []),
    ...(lostWrites?.verdict === 'lost' ? [`${id} lost`] : []),
  ])
