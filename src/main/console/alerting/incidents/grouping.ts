/** Finds the accounts of different clusters that one failure explains: that of a host, or of a store. Pure. */
import { rootCauseOf } from '#contract/diagnosis'
import type { IncidentSubject } from '#contract/incidents'
import { symptomsOf } from '../../diagnosis/causes/symptoms'
import { DEPENDENCY_DOWN, isUnobserved, NEVER_RESPONDED_KEY } from './correlation'
import type { Estate } from './estate'
import type { IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { foretoldCause } from './merging'
import { isStanding } from './symptoms'
import { isOutage } from './write-stops'

export interface Surroundings {
  readonly estate: Estate
  /** Returns a cluster's recent accounts, with its drafts. */
  readonly recordsIn: (clusterId: string) => readonly IncidentRecord[]
}

const HOST_RULE = /^host-(?!away)/
const HOST_CAUSES = ['disk-full', 'slow-disk', 'out-of-memory', 'rebooted']
/** Replication times out within this time, so each cluster on a host has noticed its failure by then. */
const NOTICE_MS = 60_000

/** Returns the account's cause if that is its host's own, and thus the same in each cluster there. */
const hostCauseOf = ({ head, diagnosis }: IncidentRecord): string | undefined =>
  HOST_RULE.test(head.cause)
    ? (foretoldCause(head) ?? head.cause)
    : HOST_CAUSES.find((kind) => kind === rootCauseOf(diagnosis)?.kind)

function shareHostCause(one: IncidentRecord, other: IncidentRecord): boolean {
  const [cause, otherCause] = [one, other].map(hostCauseOf)
  const [mount, otherMount] = [one, other].map(({ head }) => head.sentence.parameters['mount'])
  return cause !== undefined && cause === otherCause && (mount ?? otherMount) === (otherMount ?? mount)
}

const isDisturbance = ({ head, faultIds }: IncidentRecord): boolean =>
  faultIds.length === 0 && !isStanding(head) && !HOST_RULE.test(head.cause) && head.family !== 'planned'

/** The polls notice at once that a member does not respond. */
function overlaps({ sinceMs, head, past }: IncidentRecord, other: IncidentRecord): boolean {
  const isPrompt = past === undefined && (head.family === 'member' || isUnobserved(head))
  return sinceMs <= (other.untilMs ?? Infinity) + (isPrompt ? LIMITS.aftermathMs : NOTICE_MS)
}

/** What began unobserved may have begun at any time in its gap. */
function mayHaveBegunWith(one: IncidentRecord, other: IncidentRecord): boolean {
  const earliestMs = one.past?.gap.fromMs ?? (one.isStartUnknown ? -Infinity : one.struckAtMs)
  return earliestMs <= other.struckAtMs + NOTICE_MS && overlaps(one, other)
}

/** True if the cluster itself has reported the loss of its store, and no other cause is known. */
function blamesStore({ diagnosis, facts, keys }: IncidentRecord): boolean {
  const root = rootCauseOf(diagnosis)
  if (keys.includes(DEPENDENCY_DOWN) || root !== undefined)
    return keys.includes(DEPENDENCY_DOWN) || root?.kind === 'store-lost'
  const codes = facts?.symptoms.map(({ code }) => code) ?? []
  return symptomsOf(codes).includes('store') || diagnosis?.chain.some(({ kind }) => kind === 'store-lost') === true
}

/** A store is the cause only if its own stop covers the start of its dependent's trouble. */
function followsStore(record: IncidentRecord, store: IncidentRecord, estate: Estate): boolean {
  if (store.isDraft || store.clusterId !== estate.storeOf(record.clusterId)?.clusterId) return false
  if (!isDisturbance(record) || (!blamesStore(record) && (record.past || isUnobserved(record.head)))) return false
  const sinceMs = record.past?.sinceMs ?? record.sinceMs
  if (store.head.sentence.key === NEVER_RESPONDED_KEY)
    return store.untilMs === null && blamesStore(record) && Math.abs(store.sinceMs - sinceMs) <= LIMITS.stackMs
  // The cluster may notice before the console does.
  const leadMs = isOutage(record) ? LIMITS.stackMs : LIMITS.aftermathMs
  return store.stops.some(({ sinceMs: fromMs, afterMs, untilMs }) => {
    const [startMs, endMs] = [fromMs ?? afterMs ?? Infinity, untilMs ?? Infinity]
    const isCovered = sinceMs <= endMs + LIMITS.togetherMs && endMs - startMs >= LIMITS.needMs
    return isCovered && (sinceMs >= startMs - leadMs || record.keys.includes(DEPENDENCY_DOWN))
  })
}

/** Returns the hosts whose failure the account may show. A leader that its store has deposed shows none. */
function struckHostsOf(record: IncidentRecord, { estate, recordsIn }: Surroundings): string[] {
  const { clusterId, head, past, diagnosis, isDraft, untilMs, wellSinceMs } = record
  const stores = recordsIn(estate.storeOf(clusterId)?.clusterId ?? '')
  // After a gap, the polls may have found only what a failure has left behind, such as a second primary.
  const loggedIds = ['member', 'effect'].includes(head.family) ? undefined : past?.members?.map(({ nodeId }) => nodeId)
  const hasFailed =
    ['member', 'network'].includes(head.family) ||
    rootCauseOf(diagnosis)?.kind === 'partition' ||
    loggedIds !== undefined ||
    (head.cause === 'stepped-down' && !stores.some((store) => followsStore(record, store, estate)))
  const hosts = estate.residentsOf(clusterId).flatMap(({ nodeId, host }) => {
    const isNamed = (loggedIds ?? head.nodeIds).includes(nodeId)
    if (isNamed && !isDraft && (hostCauseOf(record) !== undefined || (hasFailed && isDisturbance(record)))) return host
    // The silence of a whole host confirms a draft, and explains an election that names no member.
    const mayFollow = (isNamed || head.nodeIds.length === 0) && (untilMs ?? wellSinceMs) === null
    return mayFollow && isDisturbance(record) && estate.isSilent(host) ? host : []
  })
  return [...new Set(hosts)]
}

/** Returns the accounts that belong to one incident with this one, which is no draft. */
export function relativesOf(record: IncidentRecord, around: Surroundings): IncidentRecord[] {
  const { estate, recordsIn } = around
  const hosts = struckHostsOf(record, around)
  const neighbourIds = new Set(hosts.flatMap((host) => estate.residentsOn(host)).map(({ clusterId }) => clusterId))
  const isTogether = (other: IncidentRecord): boolean => {
    const isOpen = other.untilMs === null
    // A member that fails again while its host's incident is open continues that.
    if (other.clusterId === record.clusterId && other.groupId === undefined) return false
    if (shareHostCause(record, other) && isOpen === (record.untilMs === null))
      return overlaps(record, other) && overlaps(other, record)
    const isFailure = isDisturbance(record) && isDisturbance(other)
    return isFailure && mayHaveBegunWith(record, other) && mayHaveBegunWith(other, record)
  }
  const neighbours = [...neighbourIds]
    .flatMap(recordsIn)
    .filter((other) => isTogether(other) && struckHostsOf(other, around).some((host) => hosts.includes(host)))
  return [
    ...recordsIn(estate.storeOf(record.clusterId)?.clusterId ?? '').filter((each) =>
      followsStore(record, each, estate),
    ),
    ...(record.stops.length > 0 ? estate.dependentsOf(record.clusterId) : [])
      .flatMap(recordsIn)
      .filter((each) => !each.isDraft && followsStore(each, record, estate)),
    ...neighbours,
  ]
}

/** Returns the hosts that have failed in several clusters, or else the store. A host that was named stays named. */
export function subjectOf(
  records: readonly IncidentRecord[],
  last: IncidentSubject | undefined,
  around: Surroundings,
): IncidentSubject | undefined {
  const { estate } = around
  const struck = records.flatMap((each) => struckHostsOf(each, around).map((host) => ({ ...each, host })))
  const shared = [...Map.groupBy(struck, ({ host }) => host)].flatMap(([host, some]) =>
    new Set(some.map(({ clusterId }) => clusterId)).size > 1 ? host : [],
  )
  const hosts = [...new Set([...shared, ...(last?.kind === 'host' ? last.name.split(', ') : [])])].sort()
  // Only a response ends a silence. A poll may also fail in another way, or not have been made yet.
  const wasSilent = last?.kind === 'host' && last.isSilent
  const isSilent = hosts.every((host) => estate.isSilent(host) || (wasSilent && !estate.responds(host)))
  if (hosts.length > 0) return { kind: 'host', name: hosts.join(', '), isSilent }
  const store = records.find((each) => records.some((other) => followsStore(other, each, estate)))
  return store ? { kind: 'cluster', clusterId: store.clusterId } : last
}
