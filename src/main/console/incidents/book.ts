/**
 * The incidents of one cluster. Time comes with each step, so a recording plays as it did live.
 *
 * Each sign goes to the incident that it belongs to, or opens a draft. A draft becomes an incident once one of its
 * signs is sure; until then it gathers what shows with it, so that the cause stands first although an effect may be
 * noticed earlier. An incident ends when it has no sign left that holds it open.
 */
import type { IncidentPartKind } from '../../../contract/incidents'
import type { LoadSample } from '../../../contract/load'
import { isUnderWay } from '../../../contract/operations'
import { groupsListed, leaderOf, OF_WRITERS, type ClusterEvent } from '../../../core/observe'
import { disturbs, hasCause, holderOf, isAbout, isBlind, SHARED, type Holder } from './belonging'
import { addOutcome, addPart, draftOf, note, words, type Case } from './case'
import { Failovers, lossOf, type Failover } from './failovers'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { outcomeOf, Reigns, writersIn } from './reigns'
import { endOutage, endVacancy, noteBlindness, noteRefusal } from './outages'
import {
  headOf,
  isCause,
  isWarning,
  PARTITION,
  rankOf,
  signsOf,
  startingIn,
  stopsWrites,
  unobservedIn,
  widened,
  type Scene,
  type Sign,
} from './signs'

const PART_OF: Partial<Record<ClusterEvent['kind'], IncidentPartKind>> = {
  'node-down': 'member',
  'node-up': 'member',
  'leader-elected': 'election',
  'link-down': 'link',
  'link-up': 'link',
}

const isStopped = ({ lab }: Scene): boolean => lab?.phase === 'stopped' || lab?.phase === 'stopping'

/** Quorate itself starts, stops or changes something. */
const isBeingChanged = ({ lab, derivation }: Scene): boolean =>
  lab !== null &&
  (lab.phase !== 'running' ||
    isUnderWay(lab.operation) ||
    startingIn(lab).length > 0 ||
    lab.faults.some(({ fault, sinceMs }) => fault.kind === 'stopped' && derivation.atMs - sinceMs < LIMITS.togetherMs))

export class Book {
  /** Oldest first: drafts, open incidents, and those that ended so lately that their cause may come again. */
  holders: Holder[]
  private readonly clusterId: string
  private readonly reigns = new Reigns()
  private readonly failovers = new Failovers()
  /** The incident in which another leader last took over. */
  private takeover: { readonly kept: Case; readonly leaderId: string | null; readonly atMs: number } | null = null
  private lastStepMs: number | null
  private isResumed: boolean
  private settledAtMs = 0
  private plannedAtMs: number | null = null
  /** How the cluster needs somebody, and since when; null if it does not. */
  private needy: { readonly isAtEdge: boolean; readonly sinceMs: number } | null = null
  private drafts = 0

  /** `open` are the incidents that an earlier console left, which watched until `seenUntilMs`. */
  constructor(clusterId: string, open: readonly Case[] = [], seenUntilMs: number | null = null) {
    this.clusterId = clusterId
    this.holders = open.map((kept) => ({ kept, signs: [] }))
    this.isResumed = open.length > 0
    this.lastStepMs = this.isResumed ? Math.max(seenUntilMs ?? 0, ...open.map(({ causeAtMs }) => causeAtMs)) : null
  }

  /** The user has changed the cluster through Quorate. */
  planned(atMs: number): void {
    this.plannedAtMs = atMs
  }

  /**
   * Charges the newest disturbance with what the load has met, and each draft: any of them may turn out to be the
   * cause.
   */
  counted({ waited, writesWaited, writesFailed, errors, unknownOutcomes }: LoadSample): void {
    const open = this.open().filter((each) => disturbs(each) || each.kept.head.family === 'disk')
    const newest = open.findLast(({ kept }) => !kept.isDraft)
    for (const {
      kept: { cost },
    } of open.filter((each) => each === newest || each.kept.isDraft)) {
      const sum = (cost.requests ??= { waited: 0, failed: 0, writesWaited: 0, writesFailed: 0 })
      sum.waited += waited
      sum.failed += errors + unknownOutcomes
      sum.writesWaited += writesWaited
      sum.writesFailed += writesFailed
    }
  }

  step(scene: Scene): void {
    const { atMs } = scene.derivation
    const previousMs = this.watchedUntil(atMs)
    const isPlanned = this.isPlanned(scene)
    this.holders = this.holders.flatMap(({ kept }) =>
      kept.untilMs === null ||
      (atMs - kept.untilMs < LIMITS.flapMs && (!kept.isDraft || (kept.head.family === 'network' && !isPlanned)))
        ? [{ kept, signs: [] }]
        : [],
    )
    if (isStopped(scene)) this.reigns.forget()
    else {
      // What follows from a planned change is expected. A member that fails meanwhile is not.
      for (const sign of signsOf(scene))
        this.place(
          isPlanned && sign.alert && ['effect', 'network'].includes(sign.family) ? { ...sign, isSure: false } : sign,
          scene,
        )
      this.followLeader(scene, isPlanned || scene.switchover === 'on-time')
      for (const event of scene.events) this.fold(event)
    }
    for (const holder of this.open()) this.weigh(holder, scene, previousMs)
    this.failovers.step(scene)
    for (const failover of this.failovers.recent) this.noteLoss(failover, scene)
    this.judgeNeed(scene)
  }

  /** Ends the open incidents, and returns them. */
  detach(atMs: number): Case[] {
    const open = this.open().flatMap(({ kept }) => (kept.isDraft ? [] : [kept]))
    for (const kept of open) {
      endOutage(kept, atMs)
      if (kept.wellSinceMs === null) kept.isDetached = true
      kept.untilMs = Math.max(kept.sinceMs, kept.wellSinceMs ?? atMs)
    }
    return open
  }

  private open(): Holder[] {
    return this.holders.filter(({ kept }) => kept.untilMs === null)
  }

  /** Returns the time of the last step, or null if nobody watched since then; the open incidents say so. */
  private watchedUntil(atMs: number): number | null {
    const { lastStepMs, isResumed } = this
    this.lastStepMs = atMs
    this.isResumed = false
    if (lastStepMs === null || (!isResumed && Math.abs(atMs - lastStepMs) <= LIMITS.gapMs)) return lastStepMs
    const forMs = Math.max(0, atMs - lastStepMs)
    this.reigns.forget()
    this.needy = null
    this.settledAtMs = atMs + LIMITS.settleMs
    for (const { kept } of this.open()) {
      endOutage(kept, lastStepMs)
      if (kept.graveAtMs !== undefined) kept.graveAtMs += forMs
      else kept.graveAtMs = atMs
      kept.unseenMs += forMs
      addPart(kept, { atMs: lastStepMs, kind: 'unseen', sentence: words('incident.unseen', { forMs }) })
    }
    return null
  }

  private isPlanned(scene: Scene): boolean {
    const { atMs, state } = scene.derivation
    if (isBeingChanged(scene)) this.plannedAtMs = atMs
    else if (
      this.plannedAtMs !== null &&
      Math.abs(atMs - this.plannedAtMs) > (state === 'quorate' ? LIMITS.plannedMinMs : LIMITS.plannedMaxMs)
    )
      this.plannedAtMs = null
    return this.plannedAtMs !== null
  }

  private place(sign: Sign, scene: Scene): Holder | undefined {
    const holder = holderOf(this.holders, sign) ?? this.begin(sign, scene.derivation.atMs)
    if (holder === undefined) return undefined
    const { kept, signs } = holder
    const { alert, faultId, sinceMs, sentence } = sign
    signs.push(sign)
    kept.untilMs = null
    if (note(kept.keys, sign.key) && sign.cause === kept.head.cause)
      kept.struckAtMs = Math.max(kept.struckAtMs, sinceMs)
    if (faultId !== undefined && note(kept.faultIds, faultId)) addPart(kept, { atMs: sinceMs, kind: 'fault', sentence })
    if (alert?.phase === 'firing' && note(kept.alertIds, alert.id))
      addPart(kept, { atMs: alert.firedAtMs ?? sinceMs, kind: 'alert', sentence: alert.sentence, alertId: alert.id })
    if (!sign.isPresent || kept.head.family === 'planned') return holder
    // A member that was only out of sight has failed after all. What follows belongs to that failure.
    if (isBlind(kept.head) && sign.family === 'member') Object.assign(kept, { head: headOf(sign), struckAtMs: sinceMs })
    else if (rankOf(sign) < kept.head.rank) kept.head = headOf(sign)
    else if (rankOf(sign) === kept.head.rank && (sign.cause === kept.head.cause || sign.family === 'member'))
      kept.head = widened(scene, kept.head, sign)
    return holder
  }

  private begin(sign: Sign, atMs: number): Holder | undefined {
    if (!sign.isPresent || this.open().length >= LIMITS.openMax) return undefined
    // An alert that another incident has had is older than this disturbance.
    const sinceMs = Math.round(sign.alert ? atMs : sign.sinceMs)
    const holder = {
      kept: draftOf(
        `${this.clusterId}-${sinceMs.toString(36)}-${++this.drafts}`,
        this.clusterId,
        sinceMs,
        headOf(sign),
      ),
      signs: [],
    }
    this.holders.push(holder)
    return holder
  }

  private followLeader(scene: Scene, isPlanned: boolean): void {
    const { atMs } = scene.derivation
    const sign = this.reigns.step(scene, isPlanned)
    const { vacancy } = this.reigns
    if (scene.derivation.state === 'unknown') for (const { kept } of this.open()) endVacancy(kept, atMs)
    if (sign === null || vacancy === null) return
    const holder = this.place(sign, scene)
    if (holder === undefined) return this.reigns.forget()
    const { kept } = holder
    for (const other of this.holders) other.kept.cost.leaderlessSinceMs = null
    // Of a fault of the Lab the very moment is known, unless the next leader was heard of first.
    const isStruck =
      kept.outcome === null &&
      kept.cost.leaderlessMs === 0 &&
      !vacancy.isPartlySeen &&
      kept.faultIds.length > 0 &&
      isAbout(holder, [vacancy.from?.leaderId ?? '']) &&
      vacancy.sinceMs - kept.struckAtMs <= LIMITS.aftermathMs
    const sinceMs =
      isStruck && kept.struckAtMs < (vacancy.filled?.atMs ?? Infinity)
        ? Math.min(kept.struckAtMs, vacancy.sinceMs)
        : vacancy.missedSinceMs
    if (scene.switchover === 'overdue') kept.isOverdue = true
    if (vacancy.filled === null) return void (kept.cost.leaderlessSinceMs = sinceMs)
    if (note(kept.keys, `${sign.key}:filled`)) {
      kept.cost.leaderlessSinceMs = sinceMs
      endVacancy(kept, vacancy.filled.atMs)
      const [{ by }, afterMs] = [
        vacancy.filled,
        vacancy.isPartlySeen ? 0 : Math.round(vacancy.countedMs + vacancy.filled.atMs - sinceMs),
      ]
      // A member that returns may force an election that changes nothing.
      if (kept.outcome === null || by.leaderId !== vacancy.from?.leaderId || afterMs >= LIMITS.needMs)
        addOutcome(kept, outcomeOf(scene, vacancy, by, afterMs))
      if (by.leaderId !== vacancy.from?.leaderId) this.takeover = { kept, leaderId: by.leaderId, atMs }
    }
    // It is over, and stays only to wait for its cause.
    holder.signs.splice(-1, 1, {
      ...sign,
      isPresent: false,
      isSure: sign.isSure || (!vacancy.isPlanned && kept.counts.election > 1),
    })
    if (!kept.isDraft || vacancy.isPlanned || atMs - vacancy.sinceMs >= LIMITS.causeWaitMs) this.reigns.vacancy = null
  }

  /** A finding only ever grows. While two primaries take writes it is renewed each time that it doubles. */
  private noteLoss(failover: Failover, scene: Scene): void {
    const { groupId, from, toId, atMs } = failover
    const isIt = (loss: NonNullable<Case['losses']>[number]): boolean =>
      loss.atMs === atMs && loss.finding.groupId === groupId
    const incidents = this.holders.filter(
      ({ kept }) => !kept.isDraft && (kept.untilMs ?? Infinity) >= atMs - LIMITS.togetherMs,
    )
    const takeover =
      this.takeover?.leaderId === toId && this.takeover.atMs >= atMs - LIMITS.togetherMs ? this.takeover.kept : null
    // Of several groups no vacancy is followed: the failover belongs to the failure of the former primary.
    const isOfFormer = (each: Holder): boolean =>
      writersIn(scene.derivation) > 1 &&
      each.kept.sinceMs <= atMs + LIMITS.causeWaitMs &&
      ['member', 'network'].includes(each.kept.head.family) &&
      isAbout(each, [from?.nodeId ?? ''])
    const isSplit = (each: Holder): boolean =>
      each.kept.head.cause === 'two-primaries' && isAbout(each, [from?.nodeId ?? ''])
    const isLatest = this.failovers.recent.findLast((each) => each.groupId === groupId) === failover
    const { kept } =
      incidents.findLast(
        (each) =>
          each.kept.losses?.some(isIt) === true ||
          (isLatest && (each.kept === takeover || isOfFormer(each) || isSplit(each))),
      ) ?? {}
    const loss = kept && lossOf(scene, failover)
    if (!kept || !loss) return
    const known = kept.losses?.find(isIt)
    if (known === undefined) kept.losses = [...(kept.losses ?? []), { atMs, ...loss }].slice(0, LIMITS.lossesMax)
    else if ((loss.finding.atLeast ?? -1) > (known.finding.atLeast ?? -1) * (from?.failedAtMs === null ? 2 : 1))
      Object.assign(known, loss)
  }

  private fold({ kind, atMs, nodeId, sentence }: ClusterEvent): void {
    const part = PART_OF[kind]
    if (part === undefined) return
    const open = this.open().filter(disturbs)
    const holder =
      part === 'member'
        ? open.findLast((each) => isAbout(each, [nodeId ?? '']))
        : (open.find(({ signs }) => part === 'election' && signs.some(({ cause }) => cause === 'stepped-down')) ??
          open.findLast(({ kept }) => !kept.isDraft) ??
          open.at(-1))
    if (holder !== undefined) addPart(holder.kept, { atMs, kind: part, sentence })
  }

  /** Makes an incident of a draft, or ends either. */
  private weigh(holder: Holder, scene: Scene, previousMs: number | null): void {
    const { kept, signs } = holder
    const { atMs } = scene.derivation
    const isSettled = atMs >= this.settledAtMs
    const isStruck = signs.some(
      (sign) =>
        sign.isPresent &&
        sign.family === kept.head.family &&
        isCause(sign) &&
        (kept.faultIds.length === 0 || sign.faultId !== undefined),
    )
    if (
      isStruck &&
      isSettled &&
      previousMs !== null &&
      kept.causeAtMs < previousMs &&
      kept.sinceMs < kept.causeAtMs &&
      (kept.wellSinceMs !== null || kept.faultIds.length > 0)
    ) {
      kept.times += 1
      kept.pauseMs = Math.max(kept.pauseMs, atMs - kept.causeAtMs)
    }
    if (isStruck) kept.causeAtMs = Math.max(atMs, kept.sinceMs + 1)
    if (kept.isDraft && kept.head.family !== 'planned')
      kept.isDraft =
        kept.times < LIMITS.flapsSure && !signs.some((sign) => sign.isSure && (sign.isPresent || !sign.alert))
    if (waitsWithoutElection(scene)) kept.cost.hasNoElections = true
    if (scene.derivation.rule === 'primary') kept.cost.hasPrimary = true
    keepTrue(holder)
    noteStoppedGroups(holder, scene)
    noteRefusal(holder, scene, this.reigns.vacancy?.filled === null)
    noteBlindness(holder, scene, previousMs)
    const present = signs.filter(({ isPresent }) => isPresent)
    const isUnseen = !kept.isDraft && isHidden(kept, scene)
    if (isUnseen || !present.every(isWarning)) kept.graveAtMs = atMs
    if (isUnseen || present.some((sign) => holdsOpen(kept, sign))) return void (kept.wellSinceMs = null)
    if (kept.wellSinceMs === null) kept.isCutShort = isStopped(scene)
    kept.wellSinceMs ??= atMs
    const calmMs = Math.min(LIMITS.flapMs, LIMITS.calmMs + 2 * kept.pauseMs)
    const wellForMs = Math.abs(atMs - kept.wellSinceMs)
    const isClear = signs.every((sign) => !holdsOpen(kept, sign) && wellForMs >= LIMITS.aftermathMs)
    const mayEnd = kept.isDraft ? signs.every(({ alert }) => alert) : isClear && isSettled && wellForMs >= calmMs
    if (!mayEnd) return
    endOutage(kept, kept.wellSinceMs)
    kept.untilMs = Math.max(kept.sinceMs, kept.wellSinceMs)
  }

  /** Of several disturbances the newest is the one that took the cluster to the edge, or over it. */
  private judgeNeed({ derivation: { atMs, need, margin, state } }: Scene): void {
    const open = this.open().filter(({ kept }) => !kept.isDraft)
    for (const { kept, signs } of open)
      kept.needsYou ||= signs.some(
        (sign) =>
          stopsWrites(sign) || (sign.isPresent && sign.alert?.phase === 'firing' && sign.alert.severity === 'critical'),
      )
    const isAtEdge = margin.canLose === 0
    const isOutOfSight = state === 'unknown' && this.open().some(({ signs }) => signs.some(isBlind))
    if (need !== 'needs-you' || isOutOfSight || (margin.canLose ?? 0) > 0) this.needy = null
    else if (this.needy?.isAtEdge !== isAtEdge) this.needy = { isAtEdge, sinceMs: atMs }
    if (this.needy === null || atMs - this.needy.sinceMs < LIMITS.needMs) return
    const lasting = open.filter((each) => disturbs(each) && each.kept.wellSinceMs === null)
    const newest = lasting.findLast(hasCause) ?? lasting.at(-1)
    if (newest !== undefined && (!isAtEdge || !lasting.some(({ kept }) => kept.needsYou))) newest.kept.needsYou = true
  }
}

/**
 * A warning that outlasts an outage or its cause becomes an incident of its own. Only where writes never stopped do the
 * warnings about the failed member stay with its failure.
 */
function holdsOpen({ head, isDraft, outcome, refusal, cost }: Case, sign: Sign): boolean {
  if (isDraft || !isWarning(sign)) return true
  if (outcome !== null || refusal !== undefined || cost.leaderlessMs > 0) return false
  return isCause(head)
    ? sign.nodeIds.some((id) => head.nodeIds.includes(id))
    : head.cause !== 'quorum-lost' && head.cause !== 'no-leader'
}

/** Nobody is ever elected in the cluster, or its writes have stopped under a primary that stays. */
const waitsWithoutElection = ({ moment, derivation }: Scene): boolean =>
  (derivation.configuration ?? derivation.store) !== undefined ||
  moment.observations.some(({ groups }) => groups[0]?.rule === 'last-view') ||
  (derivation.state === 'no-quorum' && leaderOf(derivation) !== null)

const outageIn = (signs: readonly Sign[]): Sign | undefined =>
  signs.find(({ alert, isPresent }) => isPresent && (alert?.code === 'quorum-lost' || alert?.code === 'no-leader'))

/** `Reigns` follows one group. Of several, the alert tells in which writes have stopped. */
function noteStoppedGroups({ kept, signs }: Holder, { derivation }: Scene): void {
  if (writersIn(derivation) < 2 || !isCause(kept.head)) return
  const outage = outageIn(signs.filter(({ key, isSure }) => isSure && key.endsWith(OF_WRITERS)))
  const groups = derivation.issues.find(({ key }) => key === outage?.key)?.groups
  if (groups === undefined || groups.count <= (kept.stoppedGroups ?? 0)) return
  kept.stoppedGroups = groups.count
  kept.outcome = words('incident.outage.groups', { groups: groupsListed(groups.worst, groups.count) })
}

/** Silence is no recovery: a member that does not answer, or a partition, hides whether the cause is over. */
function isHidden({ head, faultIds }: Case, scene: Scene): boolean {
  const { state, topology, issues } = scene.derivation
  if (isStopped(scene) || isBlind(head)) return false
  const members = topology.nodes.filter(({ id }) => head.nodeIds.includes(id))
  if (state === 'unknown' || members.some(({ id, stale }) => stale || unobservedIn(scene).includes(id))) return true
  if (faultIds.length > 0 || !['network', 'disk', 'clock'].includes(head.family)) return false
  return (
    members.some(({ reachability }) => reachability !== 'ok') ||
    (head.family === 'network' && issues.some(({ key }) => key.startsWith(PARTITION)))
  )
}

/**
 * A card that is open for long speaks of what is wrong now: the certificate that is left, the proof that outlasts a
 * lie.
 */
function keepTrue({ kept, signs }: Holder): void {
  const { head } = kept
  const present = signs.filter(({ isPresent, isSure, family }) => isPresent && isSure && family === head.family)
  const worst =
    present.find(({ alert, faultId }) => faultId !== undefined || alert?.severity === 'critical') ?? present[0]
  if (worst === undefined) return
  if (head.family === 'lie') head.advice = worst.advice
  // Whether a member of such a cluster may simply be started again depends on who is primary by now.
  if (
    kept.cost.hasPrimary &&
    head.family === 'member' &&
    head.advice !== 'advice.check-shared' &&
    kept.faultIds.length === 0
  )
    head.advice = (outageIn(signs) ?? worst).advice
  const isSame =
    worst.sentence.key === head.sentence.key && worst.sentence.parameters['name'] === head.sentence.parameters['name']
  if (SHARED.includes(head.family) && worst.cause === head.cause && !isSame) head.sentence = worst.sentence
}
