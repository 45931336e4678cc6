/** Reads the facts of an incident from the present state of its cluster. Pure. */
import type { RepairState, TakenAction } from '#contract/judgement'
import type { OfferedVerb, Run } from '#contract/plans'
import { SEVERITIES } from '#contract/receivers'
import { repairStateOf } from '#contract/repair-choice'
import { isWatcher, dataGroupOf, recordOf, type LeadershipHistory } from '#core/leadership'
import { knownOr } from '#core/observation'
import { ownWritesOf, isEngineRule, leaderOf, type TopologyNode } from '#core/observe'
import type { Situation } from '#console/operations/gate/situation'
import type { Verb } from '#console/operations/verb'
import { incumbentOver } from '#core/observe/rivals'
import type { Account } from '../account'
import type { TrackedIncident } from '../correlation'
import { misdirects } from '../entry-stops'
import { isOutage } from '../write-stops'
import { INCIDENT_LIMITS } from '../limits'
import { asSeenBy } from '../lost-sight'
import { findOutageSymptom, isCause, isTelling, refusesWrites, type IncidentSnapshot, type Symptom } from '../symptoms'
import { ONSET_MS, reversalOf } from './changes'
import { stillRunningOf } from './effects'
import type { Facts, MemberFact, SymptomFact } from './facts'
import { lagsOf } from './lag'
import { lostMajorityOf } from './lost-majority'
import { unprovenIdsOf } from './unproven'
import { blockingRun, positionsIn, refusalsIn, takeoverIn, withVerdicts } from './vetting'

const LIMITS = { membersMax: 50, symptomsMax: 8 } as const
const OUTAGES = ['no-leader', 'quorum-lost']
const STABLE_PARAMETERS = ['name', 'subject', 'manager', 'command', 'last', 'effectKey', 'id', 'address', 'pool']
/** The advice for commits that wait for something that the engine does not name. */
const COMMIT_WAITS = ['advice.progress.stalled', 'advice.progress.commit']
const STATE_BY_CODE: Readonly<Record<string, RepairState>> = {
  'member-diverged': 'diverged',
  'standby-astray': 'not-replicating',
  'member-stalled': 'not-replicating',
}

export interface ClusterContext {
  readonly verbs: readonly (Pick<OfferedVerb, 'id' | 'whyNot'> & Pick<Verb<unknown>, 'accepts'>)[]
  /** The members that Quorate can start and stop. */
  readonly controlledIds: readonly string[]
  readonly leadership?: LeadershipHistory
  /** A member has responded since the console started. */
  readonly hasResponded?: boolean
  readonly latestRun?: Run | null
  readonly isReadOnly?: boolean
  /** Without it, no repair is vetted. */
  readonly situation?: Situation | null
  readonly isCatchingUp?: (seenAtMs: number) => boolean
  readonly isReadingFiles?: boolean
}

/** A member that has returned catches up only if it holds data, and while the cluster takes writes. */
function isReturning(node: TopologyNode, { record, symptoms }: TrackedIncident, { moment }: IncidentSnapshot): boolean {
  if (node.isUnobserved || !record.recovery?.nodeIds.includes(node.id) || isWatcher(node.id, moment)) return false
  if (isOutage(record) || findOutageSymptom(symptoms) !== undefined) return false
  return !symptoms.some(
    ({ isPresent, cause, nodeIds }) => isPresent && cause === 'two-primaries' && nodeIds.includes(node.id),
  )
}

function stateOf(
  node: TopologyNode,
  incident: TrackedIncident,
  snapshot: IncidentSnapshot,
  isNeeded: boolean,
): RepairState | null {
  const { record, symptoms } = incident
  const present = symptoms.filter(({ isPresent, nodeIds }) => isPresent && nodeIds.includes(node.id))
  if (node.plannedStop || node.reachability === 'stopped')
    return present.some(({ cause }) => cause === 'stop-overdue') ? 'down' : null
  const confirmed = present.filter(({ isConfirmed }) => isConfirmed)
  const state = repairStateOf(node)
  if (state === 'down' || state === 'damaged') return present.length > 0 || isNeeded ? state : null
  const alerted = confirmed.map(({ cause }) => STATE_BY_CODE[cause]).find(Boolean)
  // A member that cannot follow seems to catch up at each attempt.
  const last = record.facts?.members.find(({ nodeId }) => nodeId === node.id)?.state
  if (state === 'catching-up' && alerted !== undefined && alerted === last) return alerted
  const isFiring = symptoms.some(({ alert, nodeIds }) => alert?.phase === 'firing' && nodeIds.includes(node.id))
  if (last === 'diverged' && isFiring) return last
  // The manager of a member that has just come back is still rewinding or connecting it.
  const fault = confirmed.length > 0 ? (state ?? alerted) : null
  return fault ?? (isReturning(node, incident, snapshot) ? 'catching-up' : null)
}

function controllerIdsOf({ moment }: IncidentSnapshot): string[] {
  return moment.observations.flatMap(({ groups }) => {
    const quorum = groups.find(({ kind }) => kind === 'controllers')
    return quorum ? knownOr(quorum.members, []).flatMap(({ id, voter }) => (voter ? id : [])) : []
  })
}

function isWritableCopy(memberId: string, { moment: { observations } }: IncidentSnapshot): boolean {
  const own = observations.find(({ nodeId }) => nodeId === memberId) ?? null
  return own?.groups[0]?.writesRefused === undefined && incumbentOver(own, observations) !== undefined
}

/** Without a primary, the way out may lead through any member that is down, whichever incident its failure opened. */
function neededIdsOf({ symptoms }: TrackedIncident, { derivation }: IncidentSnapshot, history?: LeadershipHistory) {
  const hasOutage = symptoms.some(({ isPresent, cause }) => isPresent && OUTAGES.includes(cause))
  if (!hasOutage || history === undefined || leaderOf(derivation) !== null) return []
  const hasPrimary = ({ id }: TopologyNode): boolean => {
    const group = dataGroupOf(recordOf(history.members, id).lastReport)
    return group?.rule === 'primary' && group.kind !== 'shard'
  }
  return derivation.topology.nodes.flatMap((node) =>
    repairStateOf(node) === 'down' && hasPrimary(node) ? node.id : [],
  )
}

function membersOf(
  incident: TrackedIncident,
  snapshot: IncidentSnapshot,
  { leadership, controlledIds }: ClusterContext,
): MemberFact[] {
  const { head, facts, losses = [], diagnosis } = incident.record
  const known = facts?.members ?? []
  const neededIds = neededIdsOf(incident, snapshot, leadership)
  const ids = new Set([
    ...known.map(({ nodeId }) => nodeId),
    ...losses.flatMap(({ finding }) => finding.formerPrimaryId ?? []),
    ...[head, ...incident.symptoms, ...(diagnosis?.chain ?? [])].flatMap(({ nodeIds }) => nodeIds),
    ...neededIds,
  ])
  // No broker starts without a quorum of controllers.
  const controllerIds = controllerIdsOf(snapshot)
  const lastLeaderIds = [...new Map(leadership?.terms.map(({ groupId, leaderId }) => [groupId, leaderId])).values()]
  const urgencyOf = (id: string): number => 2 * Number(controllerIds.includes(id)) + Number(lastLeaderIds.includes(id))
  return [...ids]
    .slice(0, LIMITS.membersMax)
    .sort((one, other) => urgencyOf(other) - urgencyOf(one))
    .flatMap((nodeId): MemberFact[] => {
      const node = snapshot.derivation.topology.nodes.find(({ id }) => id === nodeId)
      if (node === undefined) return known.flatMap((each) => (each.nodeId === nodeId ? { ...each, state: null } : []))
      const state = stateOf(node, incident, snapshot, neededIds.includes(nodeId))
      const isWaiting = stillRunningOf(incident.record)?.nodeIds.includes(nodeId) === true
      const mayRun = state === 'down' && (isWaiting || !['refused', 'ended', 'stopped'].includes(node.reachability))
      // A member that has lost its address is listed by its bare ID.
      const named = node.name === nodeId ? known.find((each) => each.nodeId === nodeId) : undefined
      const lacksHostAccess = controlledIds.length > 0 && !controlledIds.includes(nodeId)
      return [
        {
          nodeId,
          name: (named ?? node).name,
          state,
          mayRun,
          ...(lacksHostAccess && { lacksHostAccess }),
          ...((node.isUnobserved ?? node.stale) && { isUnobserved: true }),
          ...(state === 'down' && isWatcher(nodeId, snapshot.moment) && { isWatcher: true }),
          ...(isWritableCopy(nodeId, snapshot) && { isCopy: true }),
          ...((node.fault?.reason === 'disconnected' || node.fault?.reason === 'syncing') && { isConnecting: true }),
        },
      ]
    })
}

function explains(other: Symptom, symptom: Symptom): boolean {
  if (misdirects(other, symptom)) return true
  const { advice, alert, nodeIds } = symptom
  const isSameMember = other.nodeIds.some((id) => nodeIds.includes(id))
  if (other.family === 'certificate')
    return alert?.code === 'connections-rejected' && isSameMember && (other.measure?.value ?? Infinity) <= 0
  if (other.isStall !== true) return false
  return isSameMember ? alert?.code === 'members-disagree' : COMMIT_WAITS.includes(advice)
}

function symptomFactOf(symptom: Symptom, all: readonly Symptom[], { derivation }: IncidentSnapshot): SymptomFact {
  const { key, cause, alert, nodeIds, advice, sentence } = symptom
  const issue = derivation.issues.find((each) => each.key === key)
  const code = alert?.code ?? cause
  const others = derivation.topology.nodes.filter(({ id }) => !nodeIds.includes(id))
  return {
    code,
    nodeIds: nodeIds.slice(0, LIMITS.membersMax),
    advice,
    parameters: Object.fromEntries(
      Object.entries(sentence.parameters).filter(([name]) => STABLE_PARAMETERS.includes(name)),
    ),
    isEffect: !isCause(symptom),
    stopsWrites: refusesWrites(symptom, derivation),
    lock: issue?.lock,
    isStall: symptom.isStall,
    ...(cause === 'partition' && code !== 'members-disagree' && { isCutOff: true }),
    explainedBy: all.find((other) => explains(other, symptom))?.alert?.code,
    isRecent: derivation.atMs - (alert?.firedAtMs ?? derivation.atMs) < INCIDENT_LIMITS.diagnosisMs,
    isOnlyMember:
      nodeIds.length === 1 && others.length > 0 && others.every(({ reachability }) => reachability === 'ok'),
  }
}

/** Lower tells more: what stops writes, then causes, then an engine's own words. */
const rankOf = ({ code, stopsWrites, isEffect }: SymptomFact): number =>
  4 * Number(!stopsWrites) + 2 * Number(isEffect) + Number(!isEngineRule(code))

type Offer = Pick<Facts, 'verbs' | 'lacksHostAccess'>

/** After a restart, the last offer holds until the verbs have been read again. */
function offerOf({ verbs }: ClusterContext, last: Offer | undefined): Offer {
  if (verbs.length === 0 && last) return { verbs: last.verbs, lacksHostAccess: last.lacksHostAccess }
  const lacksHostAccess = verbs.some(({ id, whyNot }) => id === 'start' && whyNot !== null)
  const usable = verbs.filter(
    ({ id, whyNot }) => whyNot === null || (lacksHostAccess && ['start', 'rejoin'].includes(id)),
  )
  return { verbs: usable.map(({ id }) => id), lacksHostAccess }
}

/** An earlier console may have seen the outage begin, and then knew which member led. */
function downEngineOf(last: Facts | undefined, { derivation, lab }: IncidentSnapshot, context: ClusterContext) {
  const isUnseen = context.hasResponded === false && last?.wasObserved !== true
  if (!isUnseen || lab !== null || derivation.state !== 'no-quorum') return undefined
  const isEveryMemberDown = derivation.topology.nodes.every(({ reachability }) => reachability === 'refused')
  return isEveryMemberDown ? (context.situation?.cluster.info.kind ?? last?.downEngine) : undefined
}

function precedingRunOf({ sinceMs }: Account, run: Run | null): Facts['precedingRun'] {
  const atMs = run?.endedAtMs ?? Infinity
  return run && atMs <= sinceMs && atMs >= sinceMs - ONSET_MS ? { atMs, title: run.plan.title } : undefined
}

function revertibleIn({ comparison }: Account, { verbs }: ClusterContext): string[] | undefined {
  const verb = verbs.find(({ accepts, whyNot }) => accepts && whyNot === null)
  const reversals = comparison?.listed.flatMap(({ sentence }) => reversalOf(sentence) ?? [])
  return reversals?.flatMap((each) => (verb?.accepts?.(each) ? each.name : []))
}

export function gatherFacts(incident: TrackedIncident, whole: IncidentSnapshot, context: ClusterContext): Facts {
  const snapshot = asSeenBy(incident.record, whole)
  const [{ facts: last }, { derivation, moment }] = [incident.record, snapshot]
  const symptoms = incident.symptoms
    .filter(isTelling)
    .map((each, _at, all) => symptomFactOf(each, all, snapshot))
    .sort((one, other) => rankOf(one) - rankOf(other))
    .slice(0, LIMITS.symptomsMax)
  const severities = incident.symptoms.flatMap(({ alert }) => (alert?.phase === 'firing' ? alert.severity : []))
  const provesLoss = ({ key, isConfirmed }: Symptom): boolean =>
    isConfirmed && derivation.issues.some((each) => each.key === key && each.code === 'data-lost')
  const castsDoubt = ({ code }: SymptomFact): boolean =>
    moment.observations.some(({ groups }) => groups.some(({ writesInDoubt }) => writesInDoubt === code))
  const { situation, isReadOnly, latestRun = null } = context
  const offer = offerOf(context, last)
  const downEngine = stillRunningOf(incident.record) ? undefined : downEngineOf(last, snapshot, context)
  const lags = lagsOf(incident.symptoms, last?.lags ?? [], derivation.atMs).slice(0, LIMITS.membersMax)
  const isAiling = ({ nodeId, state, isUnobserved }: MemberFact): boolean =>
    state !== null || isUnobserved === true || symptoms.some(({ nodeIds }) => nodeIds.includes(nodeId))
  const members = membersOf(incident, snapshot, context)
  const involvedIds = members.map(({ nodeId }) => nodeId)
  const unprovenIds = context.leadership
    ? unprovenIdsOf(incident.record, involvedIds, snapshot, context.leadership)
    : []
  return {
    members: members.map((each) => (situation && isAiling(each) ? withVerdicts(each, situation) : each)),
    takeover: situation ? takeoverIn(situation.cluster) : undefined,
    majority: situation ? lostMajorityOf(situation.cluster) : undefined,
    refusals: situation ? refusalsIn(situation.cluster) : undefined,
    isReadOnly,
    run: blockingRun(latestRun, offer.verbs, derivation.writes),
    precedingRun: last?.precedingRun ?? precedingRunOf(incident.record, latestRun),
    revertible: revertibleIn(incident.record, context),
    symptoms,
    severity: SEVERITIES.findLast((each) => each === last?.severity || severities.includes(each)) ?? 'info',
    ...(severities.length > 0 && { isFiring: true }),
    hasLostData: last?.hasLostData === true || incident.symptoms.some(provesLoss),
    ...(unprovenIds.length > 0 && { unprovenIds }),
    ...(lags.length > 0 && { lags }),
    lock: symptoms.find(({ lock }) => lock)?.lock ?? last?.lock,
    writes: derivation.writes,
    wasInDoubt: last?.wasInDoubt === true || (derivation.writes === 'unknown' && symptoms.some(castsDoubt)),
    hasLeader: leaderOf(derivation) !== null || ownWritesOf(derivation) === 'accepted',
    wasObserved: last?.wasObserved === true || context.hasResponded,
    downEngine,
    positions: downEngine === undefined || !situation ? undefined : positionsIn(situation.cluster),
    ...(context.isReadingFiles && { isReadingFiles: true }),
    ...(context.isCatchingUp?.(incident.record.sinceMs) && { isCatchingUp: true }),
    storeId: moment.observations.find(({ dependency }) => dependency)?.dependency?.clusterId,
    ...(moment.observations[0]?.source.path === 'port-forward' && { isInPods: true }),
    ...offer,
  }
}

export function actionOf({ plan, startedAtMs, operator, state }: Run): TakenAction {
  const { id, clusterId, verb, title, input, members } = plan
  // The reference of a session is its id, followed by its start.
  const subject = input.session?.split('@')[0] ?? input.slot ?? members[input.member ?? ''] ?? null
  return { atMs: startedAtMs, clusterId, runId: id, verb, title, subject, by: operator, state }
}
