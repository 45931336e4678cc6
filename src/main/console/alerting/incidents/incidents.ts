/** The incidents of all clusters: a tracker for each, the contract handlers, persistence and notifications. */
import type { InputOf } from '#contract/define'
import type { incidentsContract } from '#contract/incident-calls'
import { clusterOfIncidentId } from '#contract/incident-groups'
import {
  accountsOf,
  affectedClusterIds,
  INCIDENTS_LISTED_MAX,
  isNoLongerObserved,
  NOTE_LIMITS,
  type Comparison,
  type Incident,
  type IncidentNote,
} from '#contract/incidents'
import { awaitsAcknowledgement, isFiringUnsilenced, type AlertState } from '#contract/health'
import type { Diagnosis } from '#contract/diagnosis'
import { notificationMessages } from '#contract/judgement-fields'
import type { Run } from '#contract/plans'
import type { WritesOnHost } from '#contract/lost-writes'
import type { LoadSample } from '#contract/load'
import { bySurface, fail, joined, ok, t, type Result } from '#core/base'
import type { HealthIssue, LocalizedMessage } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { createTopic } from '#wire/topic'
import type { TrackedIncident } from './correlation'
import { IncidentTracker } from './incident-tracker'
import { cachedCardOf, cardOf, type CachedCard } from './card-cache'
import { shiftTimes } from './clock-jump'
import { issueOfLoss, needsSettling } from './failovers'
import type { RecordedLoss } from './account'
import { addAcknowledgement, addPart, addUnique, type IncidentRecord } from './incident-record'
import { ClusterContexts } from './judge/contexts'
import { actionOf, gatherFacts } from './judge/gather'
import { notePaging } from './judge/paging'
import { INCIDENT_LIMITS } from './limits'
import { isCause, stopsWrites, type IncidentSnapshot } from './symptoms'
import { Groups } from './groups'
import { upgradeIncident } from './upgrade'
import { outageOf } from './write-stops'
import { mergeWrites } from './writes-on-host'

type Query = InputOf<(typeof incidentsContract)['incidents.list']>

export interface IncidentPorts {
  /** Null if there is no history. */
  readonly store: {
    open(): readonly unknown[]
    /** May return the entries of `known` in place of their rows. */
    list(query: Query, known: ReadonlyMap<string, IncidentRecord>): readonly unknown[]
    get?(id: string): unknown
    save(record: IncidentRecord): unknown
    delete(record: IncidentRecord): unknown
  } | null
  /** Returns when the previous console run last recorded anything for the cluster. */
  readonly seenUntilMs: (clusterId: string) => number | null
  readonly nameOf?: (clusterId: string) => string | undefined
  readonly isSilenced: (clusterId: string, nodeId: string | null) => boolean
  /** Whether the rule with this code has notifications enabled. */
  readonly notifies: (clusterId: string, code: string) => boolean
  readonly losses?: {
    /** Called once for each loss. Returns its alert, or null if the rule is disabled. */
    report(issue: HealthIssue, loss: RecordedLoss): AlertState | null
    amend(alertId: string, issue: HealthIssue): void
  }
  /** Called when a cluster's account needs attention, and when such an account ends. */
  readonly notify: (incident: Incident, sentences: readonly LocalizedMessage[]) => void
}

export const NO_INCIDENT = fail(
  'not-found',
  t`There is no incident with this id.`,
  joined(
    bySurface('`quorate incidents` lists them.', ''),
    t`Old incidents are deleted when the history’s retention period ends.`,
  ),
)

/** Differs from any list of alerts, so that the next one is compared with the records. */
const UNCHECKED = '?'

/** Skips corrupt rows. */
const parseRecords = (rows: readonly unknown[] = []): IncidentRecord[] =>
  rows.flatMap((row) => upgradeIncident(row) ?? [])

const briefly = (incident: Incident): Incident => ({
  ...incident,
  parts: [],
  changedFirst: [],
  uncompared: [],
  ...(incident.diagnosis && {
    diagnosis: {
      ...incident.diagnosis,
      chain: incident.diagnosis.chain.filter(({ isCause }) => isCause).slice(0, 1),
      unread: [],
    },
  }),
  ...(incident.notes && { notes: incident.notes.slice(-1) }),
  ...(incident.acknowledgements && { acknowledgements: incident.acknowledgements.slice(-1) }),
  ...(incident.accounts && { accounts: incident.accounts.map((each) => ({ ...each, ...briefly(each) })) }),
  alertIds: [],
  faultIds: incident.faultIds.slice(0, 1),
})

/** Drops the details of the older incidents in a long list, so that it fits into one message. */
function fitIntoMessage(newestFirst: readonly Incident[]): Incident[] {
  let bytes = 0
  return newestFirst.map((incident) => {
    bytes += Buffer.byteLength(JSON.stringify(incident))
    return bytes <= INCIDENT_LIMITS.detailedBytesMax ? incident : briefly(incident)
  })
}

type Listener = (incident: Incident) => void

export class Incidents {
  readonly contexts = new ClusterContexts()
  /** The ended incidents that catching up has made or amended. */
  readonly reconstructed = createTopic<Incident>()
  private readonly ports: IncidentPorts
  private readonly trackers = new Map<string, IncidentTracker>()
  /** The last published state of each incident, serialized. */
  private readonly lastPublished = new WeakMap<IncidentRecord, string>()
  /** The card that was last compared with that, and the `state` of the one that was last saved. */
  private readonly lastCompared = new WeakMap<IncidentRecord, CachedCard>()
  private readonly lastSaved = new WeakMap<IncidentRecord, string>()
  private ended: IncidentRecord[] = []
  private readonly groups = new Groups({
    recordOf: (id) => this.recordOf(id),
    recordsIn: (clusterId) =>
      [...this.tracked(clusterId), ...this.ended].filter(
        (each) => each.clusterId === clusterId && each.partOf === undefined,
      ),
    nameOf: (clusterId) => this.ports.nameOf?.(clusterId),
  })
  /** The headline of each cluster's latest summary. */
  private readonly summaries = new Map<string, LocalizedMessage>()
  /** The ids of each cluster's alerts that await an acknowledgement, joined. */
  private readonly unacknowledged = new Map<string, string>()
  private readonly listeners = new Set<Listener>()
  /** These hear of no amendment: to a function, a note on an old incident would look like a new incident. */
  private readonly accountListeners = new Set<Listener>()

  /** Restores the incidents that were open when the console last ran. */
  constructor(ports: IncidentPorts) {
    this.ports = ports
    const stored = parseRecords(ports.store?.open())
    const open = stored.filter(({ untilMs }) => untilMs === null)
    this.ended = stored.filter((record) => !open.includes(record))
    for (const { clusterId } of this.ended) this.unacknowledged.set(clusterId, UNCHECKED)
    for (const id of new Set(stored.map(({ clusterId }) => clusterId)))
      this.trackers.set(
        id,
        new IncidentTracker(
          id,
          open.filter(({ clusterId }) => clusterId === id),
          ports.seenUntilMs(id),
        ),
      )
    for (const record of stored) this.lastPublished.set(record, '')
    for (const action of open.flatMap(({ actions = [] }) => actions))
      if (action.state === 'running' || action.state === 'rolling-back') action.state = 'interrupted'
    for (const record of stored) for (const each of this.groups.membersOf(record)) this.remember(each)
  }

  readonly handlers = {
    'incidents.list': (query) => ok(fitIntoMessage(this.list(query))),
    'incidents.get': ({ incidentId }) => this.find(incidentId),
    'incidents.note': ({ incidentId, text }, { caller }) =>
      this.addNote(incidentId, { atMs: Date.now(), by: caller.name, text }),
    'incidents.watch': (_input, sink) => ok(this.watch((incident) => void sink.push(incident, incident.id))),
  } satisfies Partial<Handlers<typeof incidentsContract>>

  /** Sends the listener each open incident, then each change. Returns the unsubscribe function. */
  watch(listener: Listener): () => void {
    for (const incident of this.groups.incidentsOf(this.unresolved())) listener(incident)
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  /** Like `watch`, but with the card of each cluster alone. */
  watchAccounts(listener: Listener): () => void {
    for (const record of this.unresolved()) listener(cardOf(record))
    this.accountListeners.add(listener)
    return () => void this.accountListeners.delete(listener)
  }

  list(query: Query): Incident[] {
    const { clusterId, fromMs, toMs, limit } = query
    return this.groups
      .incidentsOf(this.latestRecords(query).values())
      .filter(
        (card) =>
          (clusterId === null || affectedClusterIds(card).includes(clusterId)) &&
          (card.untilMs ?? Infinity) >= fromMs &&
          card.sinceMs <= (toMs ?? Infinity),
      )
      .sort((one, other) => other.sinceMs - one.sinceMs)
      .slice(0, limit)
  }

  /** The id of any of its accounts finds an incident. */
  find(id: string): Result<Incident, 'not-found'> {
    const record = this.recordOf(id)
    return record ? ok(this.groups.incidentOf(record)) : NO_INCIDENT
  }

  /** A note that the history cannot store is refused, so that its author knows. */
  addNote(
    id: string,
    given: Omit<IncidentNote, 'clusterId'>,
  ): Result<IncidentNote, 'not-found' | 'too-large' | 'unavailable'> {
    const record = this.recordOf(id)
    if (record === undefined) return NO_INCIDENT
    const note = { ...given, clusterId: record.clusterId }
    const notes = [...(record.notes ?? []), note]
    if (notes.length > NOTE_LIMITS.countMax)
      return fail('too-large', t`An incident can have at most ${NOTE_LIMITS.countMax} notes.`)
    this.ports.store?.save({ ...record, notes })
    if (this.loadRecord(id)?.notes?.length !== notes.length)
      return fail(
        'unavailable',
        t`The note was not saved: the history cannot be written.`,
        t`Check the data directory’s disk.`,
      )
    record.notes = notes
    this.show(record)
    return ok(note)
  }

  /** Keeps an alert's acknowledgement in its latest incident, which may have ended. */
  onAcknowledged(alert: AlertState): void {
    // The alert of a loss may be younger than the end of its incident.
    const fromMs = alert.needsAcknowledgement ? 0 : alert.sinceMs
    const record = this.recordsSince(alert.clusterId, fromMs, INCIDENTS_LISTED_MAX)
      .filter(({ alertIds }) => alertIds.includes(alert.id))
      .sort((one, other) => one.sinceMs - other.sinceMs)
      .at(-1)
    if (record === undefined || !addAcknowledgement(record, alert)) return
    // One that is not published yet is saved when it is.
    if (record.untilMs !== null || this.lastPublished.has(record)) this.saveAmended(record)
  }

  setDiagnosis(id: string, diagnosis: Diagnosis): void {
    const record = this.recordOf(id)
    if (record === undefined || JSON.stringify(record.diagnosis) === JSON.stringify(diagnosis)) return
    record.diagnosis = diagnosis
    if (cardOf(record).untilMs === null) this.saveAndPublish(record)
    else this.saveAmended(record)
  }

  /** Returns a cluster's records that were open at or after a time, with its drafts. */
  recordsSince(clusterId: string, fromMs: number, limit: number = INCIDENT_LIMITS.rememberedMax): IncidentRecord[] {
    const records = this.latestRecords({ clusterId, fromMs, toMs: null, limit })
    for (const record of this.tracked(clusterId)) records.set(record.id, record)
    return [...records.values()].filter((each) => each.clusterId === clusterId && each.partOf === undefined)
  }

  /** Saves what catching up has found. An incident that is over reaches no function. */
  saveReconstructed(record: IncidentRecord): void {
    this.reportLosses(record)
    if (record.untilMs === null) return this.lastPublished.has(record) ? this.saveAndPublish(record) : undefined
    if (record.source === 'gap') record.isSilenced = this.isSilenced({ record, symptoms: [] }, record.untilMs)
    this.remember(record)
    this.group(record)
    this.saveAmended(record)
    this.reconstructed.publish(cardOf(record))
  }

  /** Never shortens the list: after a restart of the console, the journal may no longer reach back to the incident. */
  setComparison(id: string, comparison: Comparison): void {
    const record = this.recordOf(id)
    const known = record?.comparison ?? { listed: [], omitted: 0, uncompared: [] }
    if (
      !record ||
      comparison.listed.length < known.listed.length ||
      JSON.stringify(known) === JSON.stringify(comparison)
    )
      return
    record.comparison = comparison
    this.saveAmended(record)
  }

  /** Adds what a former primary's host has shown, also to a resolved incident. */
  recordWrites(id: string, memberId: string, found: WritesOnHost): void {
    const record = this.recordOf(id)
    const loss = record?.losses?.findLast(({ finding }) => finding.formerPrimaryId === memberId)
    if (record?.losses === undefined || loss === undefined) return
    const merged = mergeWrites(loss.onHost, found)
    if (JSON.stringify(merged) === JSON.stringify(loss.onHost)) return
    loss.onHost = merged
    this.reportLosses(record)
    this.saveAmended(record)
  }

  /** Records that an operator has listed the lost commits, which leaves the acknowledgement as the next step. */
  noteLossListed(id: string): void {
    const found = this.find(id)
    for (const record of (found.ok ? accountsOf(found.value) : []).flatMap((each) => this.recordOf(each.id) ?? [])) {
      for (const loss of record.losses ?? []) loss.isListed = true
      this.saveAmended(record)
    }
  }

  /** Call it with each change of a run. It belongs to the incidents that were open when it began. */
  onRun(run: Run): void {
    const action = actionOf(run)
    for (const record of new Set(this.recordsInMemory().filter(({ clusterId }) => clusterId === action.clusterId))) {
      const { actions = [], sinceMs, untilMs } = record
      const known = actions.find(({ runId }) => runId === action.runId)
      if (known ? known.state === action.state : untilMs !== null || action.atMs < sinceMs) continue
      record.actions = [...actions.filter((each) => each !== known), action].slice(-INCIDENT_LIMITS.partsMax)
      this.saveAmended(record)
    }
  }

  observe(snapshot: IncidentSnapshot): void {
    const { clusterId, atMs } = snapshot.derivation
    const tracker = this.trackers.get(clusterId) ?? new IncidentTracker(clusterId)
    this.trackers.set(clusterId, tracker)
    const { rest: _rest, ...headline } = snapshot.derivation.sentence
    this.summaries.set(clusterId, headline)
    this.noteAcknowledgements(clusterId, snapshot.alerts)
    tracker.step(snapshot)
    for (const record of tracker.withdraw(snapshot)) this.withdraw(record, atMs)
    const open = tracker.incidents.filter(({ record }) => record.untilMs === null)
    const context = this.contexts.step(
      snapshot,
      open.some(({ record }) => !record.isDraft || record.head.family === 'member'),
    )
    for (const each of open) each.record.facts = gatherFacts(each, snapshot, context)
    this.groups.estate.step(snapshot)
    for (const tracked of tracker.incidents) {
      const { record } = tracked
      this.reportLosses(record, atMs)
      if (record.isDraft) continue
      if (record.untilMs === null) this.group(record)
      // While its store is unhealthy, the store's own incident may be about to open.
      const awaitsStore =
        (this.groups.estate.storeOf(clusterId)?.writes ?? 'accepted') !== 'accepted' &&
        Math.abs(atMs - record.sinceMs) < INCIDENT_LIMITS.storeWaitMs
      if (this.lastPublished.has(record) || !awaitsStore) this.publish(tracked, snapshot)
    }
  }

  /** What is open moves with the clock, so that it lasts no longer or shorter for that. */
  onClockJump(byMs: number): void {
    const endedParts = new Set(this.open().flatMap((each) => this.groups.membersOf(each)))
    for (const each of endedParts) if (each.untilMs !== null) this.saveAmended(shiftTimes(each, byMs))
    for (const [clusterId, tracker] of this.trackers) this.trackers.set(clusterId, tracker.afterClockJump(byMs))
  }

  /** Call it with each round of a quiet cluster that is not observed. */
  onSkipped(round: Pick<IncidentSnapshot, 'moment' | 'derivation'>): void {
    this.trackers.get(round.moment.clusterId)?.onSkipped(round)
  }

  /** True if the cluster has open incidents, and none waits to be confirmed, to page or to end. */
  isSettled(clusterId: string, atMs: number): boolean {
    const open = this.trackers.get(clusterId)?.incidents.filter(({ record }) => record.untilMs === null) ?? []
    const isSettled = ({ record, symptoms }: TrackedIncident): boolean => {
      if (record.isDraft || record.isOutOfSight || record.wellSinceMs !== null) return false
      // A fault that recurs pages again only once it has lasted.
      const settleMs = record.times > 1 ? INCIDENT_LIMITS.flapMs : INCIDENT_LIMITS.aftermathMs
      return [record, ...symptoms].every(({ sinceMs }) => atMs - sinceMs >= settleMs)
    }
    return open.length > 0 && open.every(isSettled)
  }

  /** Also counts drafts. */
  hasOpen(clusterId: string): boolean {
    return this.tracked(clusterId).some(({ untilMs }) => untilMs === null)
  }

  /**
   * Records that the user has changed the cluster through Quorate, so that the resulting election is not an incident.
   */
  recordPlannedChange(clusterId: string, atMs: number): void {
    this.trackers.get(clusterId)?.recordPlannedChange(atMs)
  }

  recordLoadSample(clusterId: string, sample: LoadSample): void {
    this.trackers.get(clusterId)?.recordLoadSample(sample)
  }

  /** Ends the incidents of all other clusters. */
  retainOnly(clusterIds: readonly string[], nowMs: number): void {
    for (const clusterId of [...this.trackers.keys()])
      if (!clusterIds.includes(clusterId)) this.detach(clusterId, nowMs)
  }

  /** Ends the open incidents of a cluster, without a notification. */
  detach(clusterId: string, nowMs: number): void {
    for (const record of this.trackers.get(clusterId)?.detach(nowMs) ?? []) {
      record.isNotified = false
      this.saveAndPublish(record)
    }
    this.trackers.delete(clusterId)
    this.summaries.delete(clusterId)
    this.noteAcknowledgements(clusterId, [])
    this.unacknowledged.delete(clusterId)
    this.contexts.forget(clusterId)
    this.groups.estate.forget(clusterId)
  }

  /** Call it before the history of the cluster is deleted. */
  forget(clusterId: string, nowMs: number): void {
    this.detach(clusterId, nowMs)
    this.ended = this.ended.filter((record) => record.clusterId !== clusterId)
    for (const record of this.open()) {
      if (record.groupId === undefined || clusterOfIncidentId(record.groupId) !== clusterId) continue
      const { groupId: id } = record
      delete record.groupId
      for (const listener of this.listeners) listener({ ...cardOf(record), id, untilMs: nowMs, partOf: id })
      this.saveAmended(record)
    }
  }

  private withdraw(record: IncidentRecord, atMs: number): void {
    if (!this.lastPublished.has(record)) return
    this.ports.store?.delete(record)
    const incident = { ...cardOf(record), untilMs: atMs, partOf: record.id }
    for (const listener of [...this.accountListeners, ...this.listeners]) listener(incident)
  }

  /** Saves a change that may come after the end of an incident. */
  private saveAmended(record: IncidentRecord): void {
    this.ports.store?.save(record)
    this.show(record)
  }

  private show(record: IncidentRecord): void {
    const incident = this.groups.incidentOf(record)
    // Those who have its own card drop that.
    const replaced = incident.id === record.id ? [] : [{ ...cardOf(record), partOf: incident.id }]
    for (const each of [...replaced, incident]) for (const listener of this.listeners) listener(each)
  }

  /** The alert of a loss outlasts its incident, so an acknowledgement may concern one that is only in the history. */
  private noteAcknowledgements(clusterId: string, alerts: readonly AlertState[]): void {
    const ids = alerts.filter(awaitsAcknowledgement).map(({ id }) => id)
    if (ids.join() === (this.unacknowledged.get(clusterId) ?? '')) return
    this.unacknowledged.set(clusterId, ids.join())
    const query = { clusterId, fromMs: 0, toMs: null, limit: INCIDENTS_LISTED_MAX }
    for (const record of this.latestRecords(query).values()) {
      const awaits = record.alertIds.some((id) => ids.includes(id))
      if (record.clusterId !== clusterId || awaits === (record.awaitsAcknowledgement ?? false)) continue
      record.awaitsAcknowledgement = awaits
      const hasEnded = record.staysOpen && !awaits && record.untilMs !== null
      if (!awaits) delete record.staysOpen
      this.saveAmended(record)
      if (hasEnded) this.saveAndPublish(record)
    }
  }

  /** By id: the stored records that match, and those in memory that may concern the cluster. */
  private latestRecords(query: Query): Map<string, IncidentRecord> {
    const inMemory = this.recordsInMemory().filter(
      ({ clusterId, groupId }) => clusterId === (query.clusterId ?? clusterId) || groupId !== undefined,
    )
    const rows = this.ports.store?.list(query, new Map(inMemory.map((record) => [record.id, record]))) ?? []
    const records = [
      ...rows.flatMap((row) => inMemory.find((each) => each === row) ?? parseRecords([row])),
      ...inMemory,
    ]
    return new Map(records.map((record) => [record.id, record]))
  }

  private reportLosses(record: IncidentRecord, atMs?: number): void {
    for (const loss of record.losses?.filter(needsSettling) ?? []) {
      const issue = issueOfLoss(record.clusterId, loss)
      if (loss.alertId) this.ports.losses?.amend(loss.alertId, issue)
      if (loss.alertId !== undefined) continue
      const alert = this.ports.losses?.report(issue, loss)
      loss.alertId = alert?.id ?? null
      record.needsYou = true
      if (!alert) continue
      this.keepOpen(record)
      addUnique(record.alertIds, alert.id)
      addPart(record, { atMs: atMs ?? alert.sinceMs, kind: 'alert', sentence: alert.sentence, alertId: alert.id })
      const incident = { ...cardOf(record), untilMs: null }
      if (isFiringUnsilenced(alert) && this.ports.notifies(record.clusterId, alert.code))
        this.ports.notify(incident, notificationMessages(incident))
    }
  }

  private keepOpen(record: IncidentRecord): void {
    Object.assign(record, { awaitsAcknowledgement: true, staysOpen: true })
    this.unacknowledged.set(record.clusterId, UNCHECKED)
    this.remember(record)
  }

  /** Those that await an acknowledgement stay, however many have ended since. */
  private remember(record: IncidentRecord): void {
    if (record.untilMs === null) return
    this.ended = [...this.ended.filter(({ id }) => id !== record.id), record].filter(
      (each, at, all) => each.staysOpen ?? at >= all.length - INCIDENT_LIMITS.rememberedMax,
    )
  }

  private unresolved(): IncidentRecord[] {
    return [...this.open(), ...this.ended.filter(({ staysOpen }) => staysOpen)]
  }

  private open(): IncidentRecord[] {
    const open: IncidentRecord[] = []
    for (const { incidents } of this.trackers.values())
      for (const { record } of incidents)
        if (record.untilMs === null && this.lastPublished.has(record)) open.push(record)
    return open
  }

  private recordsInMemory(): IncidentRecord[] {
    return [...this.ended, ...this.open()]
  }

  private tracked(clusterId: string): IncidentRecord[] {
    return this.trackers.get(clusterId)?.incidents.map(({ record }) => record) ?? []
  }

  private recordOf(id: string): IncidentRecord | undefined {
    const isIt = (each: IncidentRecord): boolean => each.id === id && !each.isDraft
    return this.tracked(clusterOfIncidentId(id)).find(isIt) ?? this.ended.find(isIt) ?? this.loadRecord(id)
  }

  private loadRecord(id: string): IncidentRecord | undefined {
    return parseRecords([this.ports.store?.get?.(id)])[0]
  }

  private group(record: IncidentRecord): void {
    for (const each of this.groups.join(record))
      if (each.untilMs === null) this.saveAndPublish(each)
      else this.saveAmended(each)
  }

  private publish(tracked: TrackedIncident, { derivation }: IncidentSnapshot): void {
    const { record, symptoms } = tracked
    if (symptoms.length > 0) record.isSilenced = this.isSilenced(tracked, derivation.atMs)
    // A user who was notified that writes continue must be notified when they stop.
    const hasWorsened =
      record.hasReassured &&
      (derivation.atMs - (outageOf(record, 'no-leader')?.sinceMs ?? Infinity) >= INCIDENT_LIMITS.aftermathMs ||
        symptoms.some((symptom) => symptom.stopsWrites && stopsWrites(symptom)))
    const hasEscalated = notePaging(tracked, derivation.atMs)
    const shouldNotify =
      record.untilMs === null &&
      record.needsYou &&
      (!record.isNotified || hasWorsened || hasEscalated) &&
      !record.isSilenced &&
      symptoms.some(
        ({ alert, isPresent }) =>
          isPresent && alert?.phase === 'firing' && this.ports.notifies(record.clusterId, alert.code),
      )
    const hasStopped =
      derivation.state === 'no-quorum' || symptoms.some((symptom) => symptom.isPresent && symptom.stopsWrites)
    if (shouldNotify) Object.assign(record, { isNotified: true, hasReassured: !hasWorsened && !hasStopped })
    this.saveAndPublish(record, shouldNotify)
  }

  /**
   * Saves and publishes a changed record. Notifies if `shouldNotify` is set, or if an incident that was notified has
   * ended.
   */
  private saveAndPublish(record: IncidentRecord, shouldNotify = false): void {
    const card = cachedCardOf(record)
    const { incident, state } = card
    const isOver = incident.untilMs !== null && record.isNotified
    if (isOver) record.isNotified = false
    if (card === this.lastCompared.get(record)) return
    this.lastCompared.set(record, card)
    const text = JSON.stringify([
      incident,
      record.isNotified,
      record.hasReassured,
      record.keys.length,
      record.untilMs,
      outageOf(record)?.provenMs,
      record.groupId,
      record.group,
    ])
    if (text === this.lastPublished.get(record)) return
    this.lastPublished.set(record, text)
    if (state !== this.lastSaved.get(record)) this.ports.store?.save(record)
    this.lastSaved.set(record, state)
    this.remember(record)
    for (const listener of this.accountListeners) listener(incident)
    if (shouldNotify || (isOver && !incident.isSilenced && !isNoLongerObserved(incident)))
      this.ports.notify(incident, notificationMessages(incident, this.summaries.get(record.clusterId)))
    this.show(record)
  }

  /** Pending effects are ignored, because they would interrupt the silence during each election. */
  private isSilenced({ record: { clusterId, head }, symptoms }: TrackedIncident, atMs: number): boolean {
    const alerts = symptoms.flatMap((symptom) =>
      symptom.alert && (symptom.alert.phase === 'firing' || (isCause(symptom) && symptom.family === head.family))
        ? [symptom.alert]
        : [],
    )
    if (alerts.length > 0) return alerts.every(({ silencedUntilMs }) => (silencedUntilMs ?? 0) > atMs)
    return (head.nodeIds.length > 0 ? head.nodeIds : [null]).every((nodeId) => this.ports.isSilenced(clusterId, nodeId))
  }
}
