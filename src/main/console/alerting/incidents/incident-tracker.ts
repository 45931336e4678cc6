/**
 * Tracks the incidents of one cluster. Each step supplies the time, so a recording replays exactly as it ran live.
 *
 * Each symptom is assigned to its incident, or opens a draft. A draft becomes an incident once one of its symptoms is
 * confirmed. Until then it collects related symptoms, so that the cause comes first even if an effect is detected
 * earlier. An incident ends when no symptom holds it open.
 */
import type { IncidentPartKind } from '#contract/incidents'
import type { LoadSample } from '#contract/load'
import { isOperationInProgress } from '#contract/managed-change'
import { claimOfLockHolder, failoversIn, type Failover, type Restart } from '#core/leadership'
import { managerOf } from '#core/observation'
import {
  formatGroupNames,
  leaderOf,
  WRITABLE_GROUPS_SUFFIX,
  type ClusterEvent,
  type LocalizedMessage,
} from '#core/observe'
import { alertRuleAdvising } from '../../engines/rule-records'
import {
  disruptsQuorum,
  explainsEffect,
  hasActiveCause,
  hasFailed,
  findIncidentFor,
  involvesMembers,
  isUnobserved,
  type TrackedIncident,
} from './correlation'
import type { RecordedLoss } from './account'
import { shiftTimes } from './clock-jump'
import {
  addOutcome,
  addAcknowledgement,
  addPart,
  createDraftRecord,
  addUnique,
  incidentMessage,
  type IncidentRecord,
} from './incident-record'
import { countOccurrences, refreshHead, reviseHead } from './head'
import { hasLimitedSight, isStopOutOfSight } from './lost-sight'
import { mergeIncidents } from './merging'
import { Precursors } from './precursors'
import { completeFailover } from './reconstruction'
import { hasMemberDown, RecoveryTracker } from './recovery'
import {
  issueOfLoss,
  knownLoss,
  lossOfRestart,
  lossOnStandby,
  mergeLoss,
  noteRejoin,
  noteSplitBrain,
  polledLoss,
  wasLossPolled,
} from './failovers'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { describeOutcome, LeaderTermTracker, countWritableGroups, type LeaderlessPeriod } from './leader-terms'
import { beginOutage, endOutage, recordRefusal, StopTracker } from './stop-tracker'
import { recordUnobservedTime, restoreUnobservedTime } from './unobserved-time'
import {
  findOutageSymptom,
  memberName,
  toDiagnosis,
  isCause,
  isFailure,
  PARTITION_KEY_PREFIX,
  collectSymptoms,
  startingMemberIds,
  stopsWrites,
  unobservedMemberIds,
  type IncidentSnapshot,
  type Symptom,
} from './symptoms'
import { wasPlanned } from './withdrawal'
import { estimatedMsOf, outageOf } from './write-stops'

const PART_KIND_BY_EVENT: Partial<Record<ClusterEvent['kind'], IncidentPartKind>> = {
  'node-down': 'member',
  'node-up': 'member',
  'leader-elected': 'election',
  'link-down': 'link',
  'link-up': 'link',
}

const isStopped = ({ lab }: IncidentSnapshot): boolean => lab?.phase === 'stopped' || lab?.phase === 'stopping'

/** True while Quorate itself is starting, stopping or changing something. */
const isBeingChanged = ({ lab, derivation }: IncidentSnapshot): boolean =>
  lab !== null &&
  (lab.phase !== 'running' ||
    isOperationInProgress(lab.operation) ||
    startingMemberIds(lab).length > 0 ||
    lab.faults.some(({ fault, sinceMs }) => fault.kind === 'stopped' && derivation.atMs - sinceMs < LIMITS.togetherMs))

/** Starts and stops in the Lab have no plan, and so no excuse. An operation's outage is left to its excuses. */
const isExpectedInLab = (symptom: Symptom, { lab }: IncidentSnapshot): boolean =>
  lab !== null &&
  symptom.alert !== undefined &&
  ['effect', 'network'].includes(symptom.family) &&
  !(stopsWrites(symptom) && isOperationInProgress(lab.operation))

export class IncidentTracker {
  /** Drafts, open incidents, and recently ended ones whose cause may recur. Oldest first. */
  incidents: TrackedIncident[]
  private readonly precursors = new Precursors()
  private readonly clusterId: string
  private readonly leaderTerms = new LeaderTermTracker()
  private readonly stops = new StopTracker()
  private readonly recoveries = new RecoveryTracker()
  /** The incident of the last leaderless period that ended with another leader. */
  private takeover: { readonly record: IncidentRecord; readonly atMs: number } | null = null
  private firstStepMs: number | null = null
  private lastStepMs: number | null
  private isResumed: boolean
  private settledAtMs = 0
  /** When the console last regained its full view of the cluster. */
  private sightedAtMs = -Infinity
  private plannedAtMs: number | null = null
  /** Since when the cluster has needed attention, and whether its margin is exactly zero; null if it needs none. */
  private attentionState: { readonly isAtEdge: boolean; readonly sinceMs: number } | null = null
  private draftCount = 0

  /**
   * `open` holds the incidents left open by the previous console run, which observed the cluster until `seenUntilMs`.
   */
  constructor(clusterId: string, open: readonly IncidentRecord[] = [], seenUntilMs: number | null = null) {
    this.clusterId = clusterId
    this.incidents = open.map((record) => ({ record, symptoms: [] }))
    this.stops.resume(open)
    this.isResumed = open.length > 0
    this.lastStepMs = this.isResumed ? Math.max(seenUntilMs ?? 0, ...open.map(({ causeAtMs }) => causeAtMs)) : null
    for (const record of open) restoreUnobservedTime(record, this.lastStepMs ?? 0)
  }

  /** Returns the tracker that goes on after the clock was set, as a restarted console would. */
  afterClockJump(byMs: number): IncidentTracker {
    const open = this.open().flatMap(({ record }) => (record.isDraft ? [] : shiftTimes(record, byMs)))
    return new IncidentTracker(this.clusterId, open, this.lastStepMs && this.lastStepMs + byMs)
  }

  /** Records that the user has changed the cluster through Quorate. */
  recordPlannedChange(atMs: number): void {
    this.plannedAtMs = atMs
  }

  /**
   * Adds the load's delayed and failed requests to the newest disruptive incident, and to each draft, since any draft
   * may turn out to be the cause.
   */
  recordLoadSample({ waited, writesWaited, writesFailed, errors, unknownOutcomes }: LoadSample): void {
    const open = this.open().filter((each) => disruptsQuorum(each) || each.record.head.family === 'disk')
    const newest = open.findLast(({ record }) => !record.isDraft)
    for (const { record } of open.filter((each) => each === newest || each.record.isDraft)) {
      const sum = (record.requests ??= { waited: 0, failed: 0, writesWaited: 0, writesFailed: 0 })
      sum.waited += waited
      sum.failed += errors + unknownOutcomes
      sum.writesWaited += writesWaited
      sum.writesFailed += writesFailed
    }
  }

  onSkipped(round: Pick<IncidentSnapshot, 'moment' | 'derivation'>): void {
    this.stops.onSkipped(round)
  }

  step(snapshot: IncidentSnapshot): void {
    const { atMs } = snapshot.derivation
    this.firstStepMs ??= atMs
    const previousMs = this.handleObservationGap(atMs, snapshot.quietMs)
    const isPlanned = this.isPlanned(snapshot)
    this.incidents = this.incidents.flatMap(({ record }) =>
      record.untilMs === null || atMs - record.untilMs < keptForMs(record, isPlanned) ? [{ record, symptoms: [] }] : [],
    )
    for (const { issueKey } of snapshot.abandoned ?? [])
      for (const { record } of this.open())
        if (record.keys.includes(issueKey)) addUnique((record.abandonedKeys ??= []), issueKey)
    if (isStopped(snapshot)) this.leaderTerms.reset()
    else {
      const symptoms = collectSymptoms(snapshot)
      const isInLab =
        this.open().some(({ record }) => record.faultIds.length > 0) || symptoms.some(({ faultId }) => faultId)
      snapshot.repeatedFailures?.step(isPlanned || isInLab || atMs < this.settledAtMs ? [] : symptoms, atMs)
      for (const symptom of symptoms)
        this.assignSymptom(
          isPlanned && isExpectedInLab(symptom, snapshot) ? { ...symptom, isConfirmed: false } : symptom,
          snapshot,
        )
      if (snapshot.isHandingOver) this.leaderTerms.reset()
      else this.trackLeader(snapshot, isPlanned || snapshot.switchover === 'on-time')
      for (const event of snapshot.events)
        if (!snapshot.isHandingOver || event.kind !== 'leader-elected') this.attachEvent(event, snapshot)
    }
    for (const restart of snapshot.restarts ?? []) this.recordRestart(restart, snapshot)
    for (const incident of this.open()) this.updateLifecycle(incident, snapshot, previousMs)
    mergeIncidents(this.incidents, atMs)
    this.precursors.step(this.open(), snapshot)
    this.stops.step(this.incidents, snapshot, previousMs === null)
    if (isPlanned || snapshot.isHandingOver) claimPlannedTerms(snapshot, previousMs ?? atMs)
    for (const { record } of this.open()) completeFailover(record, snapshot)
    const failovers = failoversIn(snapshot.leadership.terms())
    for (const failover of failovers.filter((each) => isUnsettled(each, atMs))) {
      const isLatest = failovers.findLast(({ next }) => next.groupId === failover.next.groupId) === failover
      this.recordLostWrites(failover, isLatest, snapshot)
    }
    this.recordLossesOnStandbys(failovers, snapshot)
    for (const { record } of this.incidents)
      for (const loss of record.losses ?? []) {
        noteRejoin(loss, snapshot)
        noteSplitBrain(loss, snapshot)
      }
    this.updateAttention(snapshot)
  }

  /** Call it after a step. Returns the incidents that planned work explains after all, and forgets them. */
  withdraw(snapshot: IncidentSnapshot): IncidentRecord[] {
    const planned = this.open().filter((each) => wasPlanned(each, snapshot))
    this.incidents = this.incidents.filter((each) => !planned.includes(each))
    return planned.map(({ record }) => record)
  }

  /** Ends the open incidents, and returns them. */
  detach(atMs: number): IncidentRecord[] {
    const open = this.open().flatMap(({ record }) => (record.isDraft ? [] : [record]))
    for (const record of open) {
      endOutage(record, atMs)
      if (record.wellSinceMs === null) record.isDetached = true
      record.untilMs = Math.max(record.sinceMs, record.wellSinceMs ?? atMs)
    }
    return open
  }

  private open(): TrackedIncident[] {
    return this.incidents.filter(({ record }) => record.untilMs === null)
  }

  /**
   * Returns the time of the last step. After a gap in observation, records the gap in the open incidents and returns
   * null.
   */
  private handleObservationGap(atMs: number, quietMs = 0): number | null {
    const { lastStepMs, isResumed } = this
    this.lastStepMs = atMs
    this.isResumed = false
    if (lastStepMs === null || (!isResumed && Math.abs(atMs - lastStepMs) - quietMs <= LIMITS.gapMs)) return lastStepMs
    const forMs = Math.max(0, atMs - lastStepMs)
    this.leaderTerms.reset()
    this.attentionState = null
    this.settledAtMs = atMs + LIMITS.settleMs
    this.sightedAtMs = atMs
    for (const { record } of this.open()) {
      endOutage(record, lastStepMs)
      for (const stop of record.entryStops ?? []) stop.untilMs ??= lastStepMs
      if (record.graveAtMs !== undefined) record.graveAtMs += forMs
      record.unseenMs += forMs
      addPart(record, { atMs: lastStepMs, kind: 'unseen', sentence: incidentMessage('incident.unseen', { forMs }) })
    }
    return null
  }

  private isPlanned(snapshot: IncidentSnapshot): boolean {
    const { atMs, state } = snapshot.derivation
    if (isBeingChanged(snapshot)) this.plannedAtMs = atMs
    else if (
      this.plannedAtMs !== null &&
      Math.abs(atMs - this.plannedAtMs) > (state === 'quorate' ? LIMITS.plannedMinMs : LIMITS.plannedMaxMs)
    )
      this.plannedAtMs = null
    return this.plannedAtMs !== null
  }

  private assignSymptom(symptom: Symptom, snapshot: IncidentSnapshot): TrackedIncident | undefined {
    const incident = findIncidentFor(this.incidents, symptom) ?? this.openDraft(symptom, snapshot.derivation.atMs)
    if (incident === undefined) return undefined
    const { record, symptoms } = incident
    const { alert, faultId, sinceMs, sentence } = symptom
    symptoms.push(symptom)
    // Its page was resolved, so the next alert opens that again, and is no escalation.
    if (record.untilMs !== null) delete record.paging
    record.untilMs = null
    const isNew = addUnique(record.keys, symptom.key)
    if (record.abandonedKeys) record.abandonedKeys = record.abandonedKeys.filter((key) => key !== symptom.key)
    if (isNew && symptom.cause === record.head.cause) record.struckAtMs = Math.max(record.struckAtMs, sinceMs)
    if (faultId !== undefined && addUnique(record.faultIds, faultId))
      addPart(record, { atMs: sinceMs, kind: 'fault', sentence })
    if (alert?.phase === 'firing' && addUnique(record.alertIds, alert.id)) {
      addPart(record, {
        atMs: alert.firedAtMs ?? sinceMs,
        kind: 'alert',
        sentence: alert.sentence,
        alertId: alert.id,
        ...(alertRuleAdvising(alert.advice)?.limitsSight && { limitsSight: true }),
      })
      addAcknowledgement(record, alert)
    }
    reviseHead(incident, symptom, snapshot)
    // The first sign of a fault may pass before a better one comes, which is no recurrence.
    if (isNew && record.times === 1 && symptom.family === record.head.family) delete record.calmAtMs
    return incident
  }

  private openDraft(symptom: Symptom, atMs: number): TrackedIncident | undefined {
    if (!symptom.isPresent || this.open().length >= LIMITS.openMax) return undefined
    // An alert may come from an earlier incident and predate this one, so its start time is not used.
    const sinceMs = Math.round(symptom.alert ? atMs : symptom.sinceMs)
    const incident = {
      record: createDraftRecord(
        `${this.clusterId}-${sinceMs.toString(36)}-${++this.draftCount}`,
        this.clusterId,
        sinceMs,
        toDiagnosis(symptom),
      ),
      symptoms: [],
    }
    this.incidents.push(incident)
    return incident
  }

  private trackLeader(snapshot: IncidentSnapshot, isPlanned: boolean): void {
    const { atMs } = snapshot.derivation
    const symptom = this.leaderTerms.step(snapshot, isPlanned)
    const { leaderlessPeriod: leaderless } = this.leaderTerms
    if (snapshot.derivation.state === 'unknown')
      for (const { record } of this.open()) endOutage(record, atMs, 'no-leader')
    if (symptom === null || leaderless === null) return
    const incident = this.assignSymptom(symptom, snapshot)
    if (incident === undefined) return this.leaderTerms.reset()
    const { record } = incident
    // The period counts in one incident only.
    for (const other of this.incidents) if (other !== incident) endOutage(other.record, -Infinity, 'no-leader')
    // The exact time of a lab fault is known. Use it, unless the next leader was seen before that time.
    const hasDirectCause =
      record.outcome === null &&
      estimatedMsOf(record, 'no-leader') === 0 &&
      !leaderless.isPartlySeen &&
      record.faultIds.length > 0 &&
      involvesMembers(incident, [leaderless.from?.leaderId ?? '']) &&
      leaderless.sinceMs - record.struckAtMs <= LIMITS.aftermathMs
    const sinceMs =
      hasDirectCause && record.struckAtMs < (leaderless.filled?.atMs ?? Infinity)
        ? Math.min(record.struckAtMs, leaderless.sinceMs)
        : leaderless.missedSinceMs
    if (snapshot.switchover === 'overdue') record.isOverdue = true
    if (leaderless.filled === null) return void (beginOutage(record, 'no-leader', sinceMs).sinceMs = sinceMs)
    if (addUnique(record.keys, `${symptom.key}:filled`)) {
      recordFilledVacancy(record, leaderless, sinceMs)
      const [{ by }, afterMs] = [
        leaderless.filled,
        leaderless.isPartlySeen ? 0 : Math.round(leaderless.countedMs + leaderless.filled.atMs - sinceMs),
      ]
      // A returning member may force an election that changes nothing.
      if (record.outcome === null || by.leaderId !== leaderless.from?.leaderId || afterMs >= LIMITS.needMs)
        addOutcome(record, describeOutcome(snapshot, leaderless, by, afterMs))
      if (by.leaderId !== leaderless.from?.leaderId) this.takeover = { record, atMs }
      // Others may have led during a gap in observation, so the leader before it counts only if it is in trouble.
      const fromId = leaderless.formerLeaderId
      if (fromId && by.leaderId && fromId !== by.leaderId && (leaderless.from || involvesMembers(incident, [fromId])))
        record.failover = {
          from: record.failover?.from ?? memberName(snapshot, fromId),
          to: memberName(snapshot, by.leaderId),
        }
    }
    // The leaderless period is over. Its symptom remains only to wait for the cause.
    incident.symptoms.splice(-1, 1, {
      ...symptom,
      isPresent: false,
      isConfirmed: symptom.isConfirmed || (!leaderless.isPlanned && record.counts.election > 1),
    })
    if (!record.isDraft || leaderless.isPlanned || atMs - leaderless.sinceMs >= LIMITS.causeWaitMs)
      this.leaderTerms.leaderlessPeriod = null
  }

  /** While two primaries accept writes, the finding is updated each time it doubles. */
  private recordLostWrites(failover: Failover, isLatest: boolean, snapshot: IncidentSnapshot): void {
    const { former, next, atMs } = failover
    const loss = polledLoss(failover, snapshot)
    if (loss === null) return
    const formerId = former?.leaderId ?? ''
    const incidents = this.incidents.filter(
      ({ record }) => !record.isDraft && (record.untilMs ?? Infinity) >= atMs - LIMITS.togetherMs,
    )
    const takeover = this.takeover && this.takeover.atMs >= atMs - LIMITS.togetherMs ? this.takeover.record : null
    const hasSeveralGroups = countWritableGroups(snapshot.derivation) > 1
    const isLossInOperation = next.isPlanned === true && (wasLossPolled(loss) || loss.finding.verdict === 'unknown')
    // Leaderless periods are not tracked with several groups or during an operation, so the failover belongs to the
    // failure of the former primary.
    const involvesFormerPrimary = (each: TrackedIncident): boolean =>
      ['member', 'network'].includes(each.record.head.family) &&
      ((isLossInOperation && each.record.head.nodeIds.includes(formerId)) ||
        (hasSeveralGroups && each.record.sinceMs <= atMs + LIMITS.causeWaitMs && involvesMembers(each, [formerId])))
    const isSplit = (each: TrackedIncident): boolean =>
      [each.record.head, ...each.symptoms].some(({ cause }) => cause === 'two-primaries') &&
      involvesMembers(each, [formerId])
    const incident =
      incidents.find(({ record }) => knownLoss(record, loss)) ??
      incidents.findLast(
        (each) => isLatest && (each.record === takeover || involvesFormerPrimary(each) || isSplit(each)),
      ) ??
      this.openForLoss(failover, loss, snapshot)
    if (incident) mergeLoss(incident.record, loss, former?.tenure && !former.tenure.failure ? 2 : 1)
  }

  /**
   * For a failover that was not observed. Waits for `standby-astray`, since a standby may report its former timeline
   * for a while after it has switched.
   */
  private recordLossesOnStandbys(failovers: readonly Failover[], snapshot: IncidentSnapshot): void {
    for (const incident of this.incidents)
      for (const { alert, isPresent, isConfirmed, nodeIds } of incident.symptoms) {
        if (alert?.code !== 'standby-astray' || alert.phase !== 'firing' || !isPresent || !isConfirmed) continue
        const loss = lossOnStandby(nodeIds[0] ?? '', snapshot)
        const { former, next } = failovers.at(-1) ?? {}
        if (loss === null || (next?.leaderId === loss.finding.newPrimaryId && former?.tenure?.failure?.isWatched))
          continue
        const { record } = this.incidents.findLast((each) => knownLoss(each.record, loss)) ?? incident
        mergeLoss(record, { ...loss, atMs: knownLoss(record, loss)?.atMs ?? loss.atMs })
      }
  }

  /** A switchover is no incident, unless it loses the writes of clients. An earlier console may have reported that. */
  private openForLoss(
    { former, next }: Failover,
    loss: RecordedLoss,
    snapshot: IncidentSnapshot,
  ): TrackedIncident | undefined {
    const { atMs } = snapshot.derivation
    const isNews =
      loss.atMs > (this.firstStepMs ?? atMs) && !this.incidents.some(({ record }) => knownLoss(record, loss))
    const isProven = former?.tenure?.showsCommits === true && wasLossPolled(loss)
    if (!former?.leaderId || next.isPlanned || !isNews || !isProven) return undefined
    if (atMs - loss.atMs < LIMITS.forkExpectedMs) return undefined
    const sentence = incidentMessage('incident.stepped-down.primary', { name: memberName(snapshot, former.leaderId) })
    return this.openWithLoss(loss, former.leaderId, sentence, atMs)
  }

  /** It belongs to the failure of that member, unless no poll has seen one. */
  private recordRestart(restart: Restart, snapshot: IncidentSnapshot): void {
    const [{ memberId, abandoned = [] }, { atMs }] = [restart, snapshot.derivation]
    const loss = lossOfRestart(restart, memberName(snapshot, memberId))
    const isItsFailure = (each: TrackedIncident): boolean =>
      (each.record.untilMs ?? Infinity) >= restart.atMs - LIMITS.aftermathMs &&
      (each.record.head.cause === 'stepped-down' ||
        (disruptsQuorum(each) && involvesMembers(each, [memberId, ...abandoned.map(({ id }) => id)])))
    const { record } =
      this.incidents.findLast(isItsFailure) ?? this.openWithLoss(loss, memberId, loss.sentence, atMs) ?? {}
    if (record === undefined) return
    record.isDraft = false
    addUnique(record.keys, issueOfLoss(this.clusterId, loss).key)
    mergeLoss(record, loss)
  }

  private openWithLoss(
    loss: RecordedLoss,
    memberId: string,
    sentence: LocalizedMessage,
    atMs: number,
  ): TrackedIncident | undefined {
    const { key, code, advice } = issueOfLoss(this.clusterId, loss)
    const incident = this.openDraft(
      {
        key,
        family: 'other',
        cause: code,
        nodeIds: [memberId],
        sentence,
        advice,
        sinceMs: loss.atMs,
        isConfirmed: true,
        isPresent: true,
      },
      atMs,
    )
    if (incident !== undefined) incident.record.isDraft = false
    return incident
  }

  private attachEvent({ kind, atMs, nodeId, sentence }: ClusterEvent, { derivation }: IncidentSnapshot): void {
    const part = PART_KIND_BY_EVENT[kind]
    if (part === undefined) return
    const open = this.open().filter(disruptsQuorum)
    const incident =
      part === 'member'
        ? open.findLast((each) => involvesMembers(each, [nodeId ?? '']))
        : (open.find(({ symptoms }) => part === 'election' && symptoms.some(({ cause }) => cause === 'stepped-down')) ??
          open.findLast(({ record }) => !record.isDraft) ??
          open.at(-1))
    if (incident === undefined) return
    // A new primary may be reported before its new epoch, and again with it.
    const last = incident.record.parts.findLast((each) => each.kind === 'election')
    const isRepeated =
      part === 'election' && last && last.sentence.parameters['leader'] === sentence.parameters['leader']
    if (isRepeated && derivation.rule === 'primary') return
    addPart(incident.record, { atMs, kind: part, sentence })
  }

  /** Promotes a draft to an incident, or ends either. */
  private updateLifecycle(incident: TrackedIncident, snapshot: IncidentSnapshot, previousMs: number | null): void {
    const { record, symptoms } = incident
    const { atMs } = snapshot.derivation
    const isSettled = atMs >= this.settledAtMs
    countOccurrences(incident, atMs, isSettled ? previousMs : null)
    if (record.isDraft && record.head.family !== 'planned')
      record.isDraft =
        (record.times < LIMITS.flapsSure || record.head.family !== 'network') &&
        !symptoms.some((symptom) => symptom.isConfirmed && (symptom.isPresent || !symptom.alert))
    if (stallsWithoutElection(snapshot)) record.hasNoElections = true
    if (snapshot.derivation.rule === 'primary') record.hasPrimary = true
    if (record.hasPrimary) record.manager = managerOf(snapshot.moment.observations)?.name
    if (isStopped(snapshot)) record.recovery = undefined
    else this.recoveries.step(incident, snapshot)
    refreshHead(incident, Math.floor(atMs / LIMITS.refreshMs) !== Math.floor((previousMs ?? 0) / LIMITS.refreshMs))
    recordStoppedGroups(incident, snapshot)
    recordRefusal(incident, snapshot, this.leaderTerms.leaderlessPeriod?.filled === null)
    recordUnobservedTime(incident, snapshot, previousMs)
    const present = symptoms.filter(({ isPresent }) => isPresent)
    if (hasLimitedSight(snapshot)) this.sightedAtMs = atMs
    if (isStopOutOfSight(record, snapshot, this.sightedAtMs)) record.isOutOfSight = true
    else delete record.isOutOfSight
    const isMasked = !record.isDraft && (record.isOutOfSight ?? isRecoveryUnknown(record, snapshot))
    if (present.some(isFailure) || (isMasked && hasFailed(incident))) record.graveAtMs = atMs
    else if (!isMasked && !hasMemberDown(record)) record.calmAtMs = atMs
    if (isMasked || record.recovery?.areBack || present.some((symptom) => holdsOpen(record, symptom, atMs)))
      return void (record.wellSinceMs = null)
    if (record.wellSinceMs === null) record.isCutShort = isStopped(snapshot)
    record.wellSinceMs ??= atMs
    const isFlapping = record.times >= LIMITS.flapsSure || record.head.family === 'network'
    const quietPeriodMs = Math.min(LIMITS.flapMs, LIMITS.calmMs + (isFlapping ? 2 * record.pauseMs : 0))
    const healthyForMs = Math.abs(atMs - record.wellSinceMs)
    const isClear = symptoms.every((symptom) => !holdsOpen(record, symptom, atMs) && healthyForMs >= LIMITS.aftermathMs)
    const mayEnd = record.isDraft
      ? symptoms.every(({ alert }) => alert)
      : isClear && isSettled && healthyForMs >= quietPeriodMs
    if (!mayEnd) return
    endOutage(record, record.wellSinceMs)
    record.untilMs = Math.max(record.sinceMs, record.wellSinceMs)
  }

  /**
   * Marks the incidents that need attention. Of several, the newest is the one that used up the margin or lost the
   * quorum.
   */
  private updateAttention({ derivation: { atMs, need, margin, state }, isHandingOver }: IncidentSnapshot): void {
    const open = this.open().filter(({ record }) => !record.isDraft)
    for (const { record, symptoms } of open)
      record.needsYou ||= symptoms.some(
        (symptom) =>
          stopsWrites(symptom) ||
          (symptom.isPresent && symptom.alert?.phase === 'firing' && symptom.alert.severity === 'critical'),
      )
    const hasNoMargin = margin.canLose === 0
    const isClusterUnobserved = state === 'unknown' && this.open().some(({ symptoms }) => symptoms.some(isUnobserved))
    if (need !== 'needs-you' || isHandingOver || isClusterUnobserved || (margin.canLose ?? 0) > 0)
      this.attentionState = null
    else if (this.attentionState?.isAtEdge !== hasNoMargin)
      this.attentionState = { isAtEdge: hasNoMargin, sinceMs: atMs }
    if (this.attentionState === null || atMs - this.attentionState.sinceMs < LIMITS.needMs) return
    const ongoing = open.filter((each) => disruptsQuorum(each) && each.record.wellSinceMs === null)
    const newest = ongoing.findLast(hasActiveCause) ?? ongoing.at(-1)
    if (newest !== undefined && (!hasNoMargin || !ongoing.some(({ record }) => record.needsYou)))
      newest.record.needsYou = true
  }
}

/** A failover may fall between two polls. An election that changes nothing, and takes no time, is no stop. */
function recordFilledVacancy(
  record: IncidentRecord,
  { filled, formerLeaderId }: LeaderlessPeriod,
  sinceMs: number,
): void {
  const wasSeen = outageOf(record, 'no-leader') !== undefined
  const isFailover = formerLeaderId !== null && filled?.by.leaderId !== formerLeaderId
  if (filled === null || !(wasSeen || isFailover || filled.atMs > sinceMs)) return
  beginOutage(record, 'no-leader', sinceMs, { acceptedAtMs: filled.atMs }).sinceMs = sinceMs
  endOutage(record, filled.atMs, 'no-leader')
}

/** Marks the promotions since `sinceMs` as those of the operation in progress. */
function claimPlannedTerms({ leadership, moment, isHandingOver }: IncidentSnapshot, sinceMs: number): void {
  for (const { groupId, leaderId, epoch, promotion, isPlanned } of leadership.terms())
    if (promotion && !isPlanned && promotion.atMs >= sinceMs - LIMITS.newsMs)
      leadership.add({ groupId, leaderId, epoch, source: 'operation', isPlanned: true })
  const claim = isHandingOver && claimOfLockHolder(leadership.terms(), moment)
  if (claim) leadership.add(claim)
}

/** True while the fork point may still be reported, or the former primary still accepts writes. */
function isUnsettled({ former, atMs }: Failover, nowMs: number): boolean {
  const ledUntilMs = former?.tenure?.failure?.atMs ?? former?.tenure?.atMs ?? 0
  return nowMs - Math.max(atMs, ledUntilMs) < LIMITS.forkWaitMs
}

/** How long an ended incident or draft can be reopened. */
const keptForMs = ({ isDraft, head }: IncidentRecord, isPlanned: boolean): number => {
  if (!isDraft) return LIMITS.recurrenceMs
  if (isPlanned) return 0
  return head.family === 'network' ? LIMITS.flapMs : LIMITS.aftermathMs
}

/** The warnings that trail a failure hold its incident open, until they have become standing ones. */
function holdsOpen({ isDraft, graveAtMs, head }: IncidentRecord, symptom: Symptom, atMs: number): boolean {
  if (isDraft || isFailure(symptom) || symptom.cause === head.cause) return true
  const counts = symptom.isConfirmed || explainsEffect(head, symptom)
  return symptom.isPresent && counts && atMs - (graveAtMs ?? atMs) < LIMITS.standingMs
}

/** True if the cluster has no elections, or its writes have stopped while the primary remains. */
const stallsWithoutElection = ({ moment, derivation }: IncidentSnapshot): boolean =>
  (derivation.configuration ?? derivation.store) !== undefined ||
  moment.observations.some(({ groups }) => groups[0]?.rule === 'last-view') ||
  (derivation.state === 'no-quorum' && leaderOf(derivation) !== null)

/**
 * `LeaderTermTracker` tracks a single group. With several, the alert identifies the groups in which writes have
 * stopped.
 */
function recordStoppedGroups({ record, symptoms }: TrackedIncident, { derivation }: IncidentSnapshot): void {
  if (countWritableGroups(derivation) < 2 || !isCause(record.head)) return
  const outage = findOutageSymptom(
    symptoms.filter(({ key, isConfirmed }) => isConfirmed && key.endsWith(WRITABLE_GROUPS_SUFFIX)),
  )
  const groups = derivation.issues.find(({ key }) => key === outage?.key)?.groups
  if (groups !== undefined && groups.count > (record.stoppedGroups ?? 0)) {
    record.stoppedGroups = groups.count
    record.outcome = incidentMessage('incident.outage.groups', { groups: formatGroupNames(groups.worst, groups.count) })
  } else if (record.outcome?.key.startsWith('incident.outage.groups') && (groups || derivation.writes === 'accepted'))
    record.outcome = { ...record.outcome, key: groups ? 'incident.outage.groups' : 'incident.outage.groups.over' }
}

/** Missing data is not a recovery: an unreachable member or a partition hides whether the cause has ended. */
function isRecoveryUnknown({ head, faultIds }: IncidentRecord, snapshot: IncidentSnapshot): boolean {
  const { state, topology, issues } = snapshot.derivation
  if (isStopped(snapshot) || isUnobserved(head)) return false
  const members = topology.nodes.filter(({ id }) => head.nodeIds.includes(id))
  if (
    (state === 'unknown' && !snapshot.derivation.isOpaque) ||
    members.some(({ id, stale }) => stale || unobservedMemberIds(snapshot).includes(id))
  )
    return true
  if (faultIds.length > 0 || !['network', 'disk', 'clock'].includes(head.family)) return false
  return (
    members.some(({ reachability }) => reachability !== 'ok') ||
    (head.family === 'network' && issues.some(({ key }) => key.startsWith(PARTITION_KEY_PREFIX)))
  )
}
