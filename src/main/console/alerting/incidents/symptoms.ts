/** A symptom is one current problem of a cluster: a lab fault or an open alert. Pure. */
import type { AlertState } from '#contract/health'
import type { IncidentChange } from '#contract/incidents'
import type { ActiveFault, ManagedClusterState } from '#contract/managed'
import { textOf } from '#core/base'
import type { Claim, Restart, Term } from '#core/leadership'
import { FINDING_CODES, type ClusterMoment } from '#core/observation'
import {
  ownWritesOf,
  sharedRule,
  type ClusterDerivation,
  type ClusterEvent,
  type Excuse,
  type HealthIssue,
  type LocalizedMessage,
} from '#core/observe'
import { engineRuleAdvising, traitsOf } from '#console/engines/rule-records'
import { FAMILIES, type Family, type IncidentDiagnosis } from './account'
import { incidentMessage } from './incident-record'
import { INCIDENT_LIMITS } from './limits'

/** The state of a cluster at one moment, as input to incident tracking. */
export interface IncidentSnapshot {
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  /** The cluster's history, which already has this moment. */
  readonly leadership: { terms(): readonly Term[]; add(claim: Claim): void }
  /** The restarts that have lost data, or may have. Each is in one snapshot only. */
  readonly restarts?: readonly Restart[]
  /** Its engine's elections may discard acknowledged writes. */
  readonly rollsBack?: boolean
  /** The alerts that have just ended because their rules were disabled. */
  readonly abandoned?: readonly AlertState[]
  readonly events: readonly ClusterEvent[]
  /** Pending and firing. */
  readonly alerts: readonly AlertState[]
  /** Null for an attached cluster. */
  readonly lab: Pick<ManagedClusterState, 'phase' | 'nodes' | 'faults' | 'operation' | 'options'> | null
  /** So much of the time since the last snapshot was observed, however long that is. */
  readonly quietMs?: number
  /** Of an attached cluster. */
  readonly pollIntervalMs?: number
  /** The phase of a switchover that the engine marks as planned. */
  readonly switchover?: 'on-time' | 'overdue' | null
  /** What that switchover excuses. */
  readonly excuses?: readonly Excuse[]
  /** An operation is moving the leadership, so a new leader belongs to no incident. */
  readonly isHandingOver?: boolean
  /** Takes the symptoms that nobody has brought about on purpose. */
  readonly repeatedFailures?: { step(symptoms: readonly Symptom[], atMs: number): void }
  readonly deviationsBefore?: (atMs: number) => readonly IncidentChange[]
}

export interface Symptom extends Omit<IncidentDiagnosis, 'rank'> {
  /** Stable while the symptom lasts, and across recurrences. */
  readonly key: string
  readonly sinceMs: number
  /** The symptom is confirmed, which is enough to open an incident. */
  readonly isConfirmed: boolean
  /** False if the issue is gone and its alert has not resolved yet. */
  readonly isPresent: boolean
  readonly alert?: AlertState
  readonly faultId?: string
  readonly measure?: HealthIssue['measure']
  readonly lag?: HealthIssue['lag']
  readonly stopsSomeWrites?: boolean
  /** No member responds, and the state of the cluster is unknown. */
  readonly isWhollyUnobserved?: boolean
  /** A member makes no progress, which says more than the lag or the waiting writes that follow. */
  readonly isStall?: boolean
  /** A member rejects writes as configured, which matters only since the writer has failed. */
  readonly isByDesign?: boolean
  /** The keys of the issue that explains it, and of those that it explains. */
  readonly relatedKeys?: readonly string[]
}

const familyOf = (code: string): Family => traitsOf(code)?.family ?? 'other'
/** The key prefix of partition issues. */
export const PARTITION_KEY_PREFIX = 'link-failed:partition'
const NO_SPACE = /^(no-?space|disk-nearly-full)$/i

export const isCause = ({ family }: Pick<Symptom, 'family'>): boolean => family !== 'effect'

export const NOT_OBSERVED = 'not-observed'
export const HOST_AWAY = 'host-away'
export const REPEATED_FAILURE = 'repeated-failure'

/** True for a warning about what is to come, which neither causes nor follows from a disturbance. */
export const isStanding = ({ cause }: Pick<Symptom, 'cause'>): boolean => sharedRule(cause)?.isStanding === true

const FAILURE_FAMILIES: readonly Family[] = ['member', 'lie', 'network', 'planned']
const FAILURE_CAUSES = [NOT_OBSERVED, 'dependency-down', 'writes-unconfirmed']

/** False for a warning, such as lag or a filling disk. */
export function isFailure(symptom: Symptom): boolean {
  const { family, cause, alert } = symptom
  if (alert === undefined || FAILURE_FAMILIES.includes(family) || FAILURE_CAUSES.includes(cause)) return true
  return (
    symptom.stopsWrites === true ||
    symptom.stopsSomeWrites === true ||
    (alert.severity === 'critical' && !isStanding(symptom))
  )
}

/** True if the symptom's alert is firing and means that writes have stopped. */
export const stopsWrites = ({ alert, isPresent, stopsWrites: refuses }: Symptom): boolean =>
  isPresent &&
  alert?.phase === 'firing' &&
  (refuses === true || alert.code === 'quorum-lost' || alert.code === 'no-leader')

export const findOutageSymptom = (symptoms: readonly Symptom[]): Symptom | undefined =>
  symptoms.find(({ alert, isPresent }) => isPresent && (alert?.code === 'quorum-lost' || alert?.code === 'no-leader'))

export const unobservedMemberIds = ({ derivation }: IncidentSnapshot): readonly string[] =>
  derivation.issues.find(({ code }) => code === NOT_OBSERVED)?.nodeIds ?? []

/** Returns the members that are starting and have had no error. */
export const startingMemberIds = (lab: IncidentSnapshot['lab']): string[] =>
  (lab?.nodes ?? []).flatMap(({ nodeId, state, reason }) =>
    state === 'starting' && reason === undefined ? [nodeId] : [],
  )

export const memberName = ({ derivation }: IncidentSnapshot, nodeId: string): string =>
  derivation.topology.nodes.find(({ id }) => id === nodeId)?.name ?? nodeId

export function memberNameParameters(
  snapshot: IncidentSnapshot,
  nodeIds: readonly string[],
): LocalizedMessage['parameters'] {
  const { namesShownMax } = INCIDENT_LIMITS
  const names = nodeIds
    .slice(0, namesShownMax)
    .map((id) => memberName(snapshot, id))
    .sort()
  return { names: [...names, ...(nodeIds.length > namesShownMax ? ['…'] : [])].join(', '), count: nodeIds.length }
}

function describeFault(
  snapshot: IncidentSnapshot,
  { fault }: ActiveFault,
): Pick<Symptom, 'family' | 'cause' | 'nodeIds' | 'sentence'> | null {
  if (fault.kind === 'link') {
    const cause = fault.cut ? 'link-cut' : 'link-degraded'
    return {
      family: 'network',
      cause,
      nodeIds: [fault.from, fault.to].sort(),
      sentence: incidentMessage(`incident.lab.${cause}.${fault.bothWays ? 'both' : 'one'}`, {
        from: fault.from,
        to: fault.to,
      }),
    }
  }
  if (fault.kind === 'partition') {
    const alone = snapshot.moment.expected.flatMap(({ id }) => (fault.groups.flat().includes(id) ? [] : [[id]]))
    const [most = [], ...others] = [...fault.groups, ...alone].sort((one, other) => other.length - one.length)
    const nodeIds = others.flat().sort()
    return nodeIds.length === 0
      ? null
      : {
          family: 'network',
          cause: 'partition',
          nodeIds,
          sentence: incidentMessage('incident.lab.partition', { cut: nodeIds.join(', '), rest: most.join(', ') }),
        }
  }
  // A process that exited without a lab fault has a reason, and an alert reports it.
  if (
    fault.kind === 'stopped' ||
    (fault.kind === 'killed' && snapshot.lab?.nodes.find(({ nodeId }) => nodeId === fault.nodeId)?.reason !== undefined)
  )
    return null
  return {
    family: fault.kind === 'lying' ? 'lie' : 'member',
    cause: fault.kind,
    nodeIds: [fault.nodeId],
    sentence: incidentMessage(`incident.lab.${fault.kind}`, memberNameParameters(snapshot, [fault.nodeId])),
  }
}

function faultSymptoms(snapshot: IncidentSnapshot): Symptom[] {
  return (snapshot.lab?.faults ?? []).flatMap((each) => {
    const described = describeFault(snapshot, each)
    return described === null
      ? []
      : [
          {
            ...described,
            key: `lab:${described.cause}:${described.nodeIds.join()}`,
            faultId: each.id,
            sinceMs: each.sinceMs,
            isConfirmed: true,
            isPresent: true,
            advice: 'advice.undo',
          },
        ]
  })
}

/** Null unless these members' hosts are all unreachable. */
function describeAbsentHosts({ derivation }: IncidentSnapshot, nodeIds: readonly string[]): LocalizedMessage | null {
  const hosts = new Set(nodeIds.map((id) => derivation.topology.nodes.find((each) => each.id === id)?.unreachableHost))
  return hosts.has(undefined)
    ? null
    : incidentMessage('incident.host-away', { name: [...hosts].sort().join(', '), count: hosts.size })
}

/** Classifies a member failure. A member that is known not to run is confirmed immediately. */
function memberSymptom(snapshot: IncidentSnapshot, symptom: Symptom, nodeId: string): Symptom {
  const observation = snapshot.moment.observations.find((each) => each.nodeId === nodeId)
  const process = snapshot.lab?.nodes.find((each) => each.nodeId === nodeId)
  const withCause = (cause: 'killed' | 'ended' | 'refused' | 'silent', isConfirmed: boolean): Symptom => ({
    ...symptom,
    cause,
    isConfirmed,
    sentence: incidentMessage(`incident.${cause}`, {
      ...memberNameParameters(snapshot, [nodeId]),
      ...(cause === 'ended' && { reason: (observation && textOf(observation, 'reason')) ?? '' }),
    }),
  })
  if (!symptom.isPresent) return symptom
  const isAwaited = observation?.reachability === 'unknown' && process !== undefined && process.reason === undefined
  if (observation?.reachability === 'stopped' || isAwaited)
    return { ...symptom, key: `planned:${nodeId}`, family: 'planned', isConfirmed: false }
  if (observation?.reachability === 'ended') return withCause(process?.state === 'killed' ? 'killed' : 'ended', true)
  if (observation?.reachability === 'refused') return withCause('refused', true)
  const sentence = describeAbsentHosts(snapshot, [nodeId])
  if (sentence !== null) return { ...symptom, cause: HOST_AWAY, sentence }
  return observation?.reachability === 'timeout' ? withCause('silent', symptom.isConfirmed) : symptom
}

/** If members report no links, a partition shows only as members that respond but do not follow the leader. */
const looksPartitioned = ({ moment }: IncidentSnapshot, { nodeIds }: Symptom): boolean =>
  nodeIds.length > 0 && moment.observations.every(({ links }) => links.length === 0)

/**
 * Each leader change already has its own incident, and members disagree briefly after each. Informational alerts are
 * not symptoms, nor are those about the past.
 */
const isSymptom = (
  { moment }: IncidentSnapshot,
  { code, severity, sinceMs, needsAcknowledgement }: AlertState,
): boolean =>
  needsAcknowledgement !== true &&
  severity !== 'info' &&
  code !== 'leader-changes' &&
  (code !== 'members-disagree' || moment.atMs - sinceMs >= INCIDENT_LIMITS.newsMs)

/** A member in maintenance also has trouble while it runs, as when it catches up. */
const isOfMaintenance = ({ moment }: IncidentSnapshot, { alert, nodeIds, stopsWrites }: Symptom): boolean =>
  typeof alert?.silencedUntilMs === 'number' &&
  !stopsWrites &&
  moment.observations.some(({ nodeId, reservedHost }) => reservedHost !== undefined && nodeIds.includes(nodeId))

/** Where every member could take writes, all but one are often made read-only. */
function rejectsByDesign({ moment: { observations } }: IncidentSnapshot, { code, nodeId }: AlertState): boolean {
  const readers = observations.filter(
    ({ nodeId: id, groups: [group] }) =>
      group?.rule === 'last-view' &&
      group.writesRefused === code &&
      group.ineligible?.some(({ memberId, reason }) => memberId === id && reason === 'configuration'),
  )
  return readers.length < observations.length && readers.some((each) => each.nodeId === nodeId)
}

function alertSymptom(snapshot: IncidentSnapshot, alert: AlertState): Symptom {
  const { code, issueKey: key, nodeId, peerId, sentence, sinceMs, advice } = alert
  const issue = snapshot.derivation.issues.find((each) => each.key === key)
  const onHost = code.startsWith('host-')
    ? snapshot.moment.expected.filter(({ host }) => host === sentence.parameters['name']).map(({ id }) => id)
    : null
  const isFull =
    (code === 'engine-alarm' && NO_SPACE.test(String(sentence.parameters['alarm']))) ||
    (code === 'quota' && issue?.severity === 'critical')
  const isStall =
    code === 'member-stalled' ||
    snapshot.moment.observations.some(({ progress }) =>
      progress?.findings?.some(({ kind, rule }) => rule === code && FINDING_CODES[kind] === 'member-stalled'),
    )
  const symptom: Symptom = {
    isStall,
    key,
    alert,
    sentence: issue?.sentence ?? sentence,
    sinceMs,
    advice,
    family: isFull || issue?.concernsSpace ? 'space' : issue?.isEffect || isStall ? 'effect' : familyOf(code),
    cause: isFull ? 'disk-full' : key.startsWith(PARTITION_KEY_PREFIX) ? 'partition' : code,
    nodeIds: [...(issue?.nodeIds ?? onHost ?? [nodeId, peerId].filter((id) => id !== null))],
    isConfirmed: alert.phase === 'firing',
    isPresent: issue !== undefined,
    measure: issue?.measure,
    lag: issue?.lag,
    isWhollyUnobserved:
      snapshot.derivation.state !== 'no-quorum' &&
      snapshot.moment.observations.every(({ reachability }) => reachability !== 'ok'),
    stopsSomeWrites: issue?.stopsSomeWrites === true || issue?.clientsFailSinceMs !== undefined,
    relatedKeys: [
      ...(issue?.explainedBy === undefined ? [] : [issue.explainedBy]),
      ...snapshot.derivation.issues.flatMap((each) => (each.explainedBy === key ? each.key : [])),
    ],
    ...((issue?.stopsWrites ?? (issue?.stopsSomeWrites && issue.severity === 'critical')) && { stopsWrites: true }),
  }
  if (rejectsByDesign(snapshot, alert)) return { ...symptom, family: 'effect', isByDesign: true }
  if (code === HOST_AWAY && symptom.nodeIds.some((id) => unobservedMemberIds(snapshot).includes(id)))
    return { ...symptom, family: 'other', cause: NOT_OBSERVED }
  if (code === 'members-disagree' && looksPartitioned(snapshot, symptom)) {
    return {
      ...symptom,
      family: 'network',
      cause: 'partition',
      sentence: incidentMessage(
        snapshot.derivation.rule === 'primary' ? 'incident.left-out.primary' : 'incident.left-out',
        memberNameParameters(snapshot, symptom.nodeIds),
      ),
      advice: 'advice.check-network',
    }
  }
  return code === 'node-failed' && nodeId !== null ? memberSymptom(snapshot, symptom, nodeId) : symptom
}

/** Returns the symptoms, causes before effects. */
export function collectSymptoms(snapshot: IncidentSnapshot): Symptom[] {
  const alerts = snapshot.alerts
    .filter((alert) => isSymptom(snapshot, alert))
    .map((alert) => alertSymptom(snapshot, alert))
    .map((symptom) => (isOfMaintenance(snapshot, symptom) ? { ...symptom, isConfirmed: false } : symptom))
  const order = ({ family, alert }: Symptom): number => (alert?.code === NOT_OBSERVED ? -1 : FAMILIES.indexOf(family))
  // An effect with a known cause marks that incident as disruptive, so that the other effects can join it.
  const isExplained = (each: Symptom): number => Number(!isCause(each) && Boolean(each.relatedKeys?.length))
  alerts.sort((one, other) => order(one) - order(other) || isExplained(other) - isExplained(one))
  return [...faultSymptoms(snapshot), ...alerts]
}

export function rankOf({ faultId, family, cause, isConfirmed, isStall = false, isByDesign, alert }: Symptom): number {
  if (faultId !== undefined) return 0
  // A slot falls idle with its standby, whose own alert says more.
  const isIdleSlot = !isConfirmed && engineRuleAdvising(alert?.advice ?? '')?.namesConsumer === true
  if (isByDesign || isIdleSlot) return Number.MAX_SAFE_INTEGER
  const isWeak = !isConfirmed || family === 'effect' || cause === 'runs-out'
  const saysMore =
    isStall || traitsOf(cause)?.isSpecific === true || (family === 'space' && alert?.severity === 'critical')
  const isWorse = family === 'other' && cause !== NOT_OBSERVED && alert?.severity === 'critical'
  return 2 * (1 + FAMILIES.indexOf(family) + (isWeak ? FAMILIES.length : 0)) - (saysMore ? 1 : Number(isWorse) / 2)
}

export function toDiagnosis(symptom: Symptom): IncidentDiagnosis {
  const { family, cause, nodeIds, sentence, advice, stopsWrites } = symptom
  return { rank: rankOf(symptom), family, cause, nodeIds, sentence, advice, ...(stopsWrites && { stopsWrites }) }
}

/**
 * Adds further members that failed together with the first. If they make up a whole failure domain, the message names
 * it.
 */
export function extendDiagnosis(
  snapshot: IncidentSnapshot,
  head: IncidentDiagnosis,
  { nodeIds: more, cause }: Symptom,
): IncidentDiagnosis {
  const nodeIds = [...new Set([...head.nodeIds, ...more])].sort()
  if (nodeIds.length === head.nodeIds.length) return head
  if (head.cause === HOST_AWAY)
    return { ...head, nodeIds, sentence: describeAbsentHosts(snapshot, nodeIds) ?? head.sentence }
  if (!head.sentence.key.startsWith('incident.') || !('names' in head.sentence.parameters)) return { ...head, nodeIds }
  const { expected } = snapshot.moment
  const place = (['host', 'rack', 'domain', 'region'] as const).flatMap((kind) => {
    const name = expected.find(({ id }) => id === nodeIds[0])?.[kind]
    return name !== undefined && expected.every((member) => (member[kind] === name) === nodeIds.includes(member.id))
      ? [name]
      : []
  })[0]
  const parameters = { ...head.sentence.parameters, ...memberNameParameters(snapshot, nodeIds) }
  if (cause !== head.cause)
    return { ...head, nodeIds, sentence: incidentMessage('incident.gone', parameters), advice: 'advice.check-shared' }
  if (head.cause !== 'silent') return { ...head, nodeIds, sentence: { ...head.sentence, parameters } }
  return {
    ...head,
    nodeIds,
    sentence:
      place === undefined
        ? incidentMessage('incident.silent', parameters)
        : incidentMessage('incident.silent-place', { ...parameters, place }),
    advice: 'advice.check-shared',
  }
}

/** True for a present symptom that says more than that a member is down. */
export const isTelling = ({ isPresent, isConfirmed, alert }: Symptom): boolean =>
  isPresent && alert?.code !== 'node-failed' && (isConfirmed || alert?.severity === 'critical')

/** True if the symptom keeps any client from writing. */
export function refusesWrites({ key, cause, alert }: Symptom, derivation: IncidentSnapshot['derivation']): boolean {
  const issue = derivation.issues.find((each) => each.key === key)
  const isOutage = ['quorum-lost', 'no-leader'].includes(alert?.code ?? cause) && ownWritesOf(derivation) !== 'accepted'
  return issue?.stopsWrites ?? issue?.stopsSomeWrites ?? (isOutage || issue?.clientsFailSinceMs !== undefined)
}
