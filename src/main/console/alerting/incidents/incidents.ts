/** The incidents of all clusters: a tracker for each, the contract handlers, persistence and notifications. */
import type { InputOf } from '#contract/define'
import {
  affectedClusterIds,
  INCIDENTS_LISTED_MAX,
  isNoLongerObserved,
  NOTE_LIMITS,
  type Comparison,
  type Incident,
  type IncidentNote,
  type incidentsContract,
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
import { issueOfLoss, needsSettling } from './failovers'
import type { RecordedLoss } from './account'
import { addAcknowledgement, addPart, addUnique, type IncidentRecord } from './incident-record'
import { ClusterContexts } from './judge/contexts'
import { actionOf, gatherFacts } from './judge/gather'
import { notePaging } from './judge/paging'
import { INCIDENT_LIMITS } from './limits'
import { accountFor } from './paged-apart'
import { isCause, stopsWrites, type IncidentSnapshot } from './symptoms'
import { DependencyCorrelator } from './dependency-correlator'
import { HostCorrelator } from './host-correlator'
import { upgradeIncident } from './upgrade'
import { isOutage, outageOf } from './write-stops'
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
  /** Called when an incident needs attention, and when such an incident ends. */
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

/** For a record whose parent was deleted with the history of its coordination store. */
const withoutParent = ({ partOf: _partOf, ...record }: IncidentRecord): IncidentRecord => record

/** Drops the details of the older incidents in a long list, so that it fits into one message. */
function fitIntoMessage(newestFirst: readonly Incident[]): Incident[] {
  let bytes = 0
  return newestFirst.map((incident) => {
    bytes += Buffer.byteLength(JSON.stringify(incident))
    return bytes <= INCIDENT_LIMITS.detailedBytesMax
      ? incident
      : {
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
          alertIds: [],
          faultIds: incident.faultIds.slice(0, 1),
        }
  })
}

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
  private readonly dependencies = new DependencyCorrelator()
  private readonly hosts = new HostCorrelator()
  /** The parent of each incident that is part of another. */
  private readonly parents = new WeakMap<IncidentRecord, IncidentRecord>()
  /** The headline of each cluster's latest summary. */
  private readonly summaries = new Map<string, LocalizedMessage>()
  /** The ids of each cluster's alerts that await an acknowledgement, joined. */
  private readonly unacknowledged = new Map<string, string>()
  /** Only these listeners hear of notes: to functions, a note on an old incident would look like a new incident. */
  private readonly viewers = new Set<(incident: Incident) => void>()
  private readonly listeners = new Set<(incident: Incident) => void>()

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
    for (const record of open) {
      const parent =
        this.recordsInMemory().find(({ id }) => id === record.partOf) ?? this.loadRecord(record.partOf ?? '')
      const entry = parent?.dependents?.find((each) => each.kept.id === record.id)
      if (parent === undefined || entry === undefined) delete record.partOf
      else this.parents.set((entry.kept = record), parent)
    }
  }

  readonly handlers = {
    'incidents.list': (query) => ok(fitIntoMessage(this.list(query))),
    'incidents.get': ({ incidentId }) => this.find(incidentId),
    'incidents.note': ({ incidentId, text }, { caller }) =>
      this.addNote(incidentId, { atMs: Date.now(), by: caller.name, text }),
    'incidents.watch': (_input, sink) => {
      const viewer = (incident: Incident): void => void sink.push(incident, incident.id)
      this.viewers.add(viewer)
      return ok(this.watch(viewer))
    },
  } satisfies Partial<Handlers<typeof incidentsContract>>

  /** Sends the listener each open incident, then each change. Returns the unsubscribe function. */
  watch(listener: (incident: Incident) => void): () => void {
    const open = [...this.open(), ...this.ended.filter(({ staysOpen }) => staysOpen)]
    for (const record of new Set(open.map((each) => this.parents.get(each) ?? this.recordOf(each.partOf) ?? each)))
      listener(cardOf(record))
    this.listeners.add(listener)
    return () => {
      this.listeners.delete(listener)
      this.viewers.delete(listener)
    }
  }

  /** An incident that is part of another is listed as its parent. */
  list(query: Query): Incident[] {
    const { clusterId, fromMs, toMs, limit } = query
    const latest = this.latestRecords(query)
    const parentRecords = [...latest.values()].map((record) =>
      record.partOf === undefined
        ? record
        : (latest.get(record.partOf) ?? this.loadRecord(record.partOf) ?? withoutParent(record)),
    )
    return [...new Map(parentRecords.map((record) => [record.id, record])).values()]
      .filter((record) => clusterId === null || record.clusterId === clusterId || record.dependents !== undefined)
      .map(cardOf)
      .filter(
        (card) =>
          (clusterId === null || affectedClusterIds(card).includes(clusterId)) &&
          (card.untilMs ?? Infinity) >= fromMs &&
          card.sinceMs <= (toMs ?? Infinity),
      )
      .sort((one, other) => other.sinceMs - one.sinceMs)
      .slice(0, limit)
  }

  find(id: string): Result<Incident, 'not-found'> {
    const record = this.recordOf(id)
    return record ? ok(cardOf(this.recordOf(record.partOf) ?? withoutParent(record))) : NO_INCIDENT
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
    const parent = this.recordOf(record.partOf)
    for (const { kept } of parent?.dependents ?? []) if (kept.id === id) kept.notes = notes
    if (parent) this.ports.store?.save(parent)
    this.show(parent ?? withoutParent(record))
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
    if (this.recordOf(record.id) !== undefined) this.saveAmended(record)
  }

  setDiagnosis(id: string, diagnosis: Diagnosis): void {
    const record = this.recordOf(id)
    if (record === undefined || JSON.stringify(record.diagnosis) === JSON.stringify(diagnosis)) return
    record.diagnosis = diagnosis
    const incident = cardOf(record)
    if (incident.untilMs === null) return this.saveAndPublish(record)
    this.ports.store?.save(record)
    for (const viewer of this.viewers) viewer(incident)
  }

  /** Returns a cluster's records that were open at or after a time, with its drafts. */
  recordsSince(clusterId: string, fromMs: number, limit: number = INCIDENT_LIMITS.rememberedMax): IncidentRecord[] {
    const records = this.latestRecords({ clusterId, fromMs, toMs: null, limit })
    for (const { record } of this.trackers.get(clusterId)?.incidents ?? []) records.set(record.id, record)
    const isMerged = ({ partOf = '' }: IncidentRecord): boolean => records.get(partOf)?.clusterId === clusterId
    return [...records.values()].filter((each) => each.clusterId === clusterId && !isMerged(each))
  }

  /** Saves what catching up has found. An incident that is over reaches neither receivers nor functions. */
  saveReconstructed(record: IncidentRecord): void {
    this.reportLosses(record)
    if (record.untilMs === null && this.lastPublished.has(record))
      this.saveAndPublish(this.parents.get(record) ?? record)
    if (record.untilMs === null) return
    this.saveAmended(record)
    // The window drops the card of an incident that has become part of another.
    if (record.partOf !== undefined) this.show(record)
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
    const ids = [id, ...(this.recordOf(id)?.dependents ?? []).map(({ kept }) => kept.id)]
    for (const record of ids.flatMap((each) => this.recordOf(each) ?? [])) {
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
    // A merge hands dependents on.
    for (const { record } of tracker.incidents)
      for (const { kept } of record.dependents ?? []) if (kept.partOf === record.id) this.parents.set(kept, record)
    const open = tracker.incidents.filter(({ record }) => record.untilMs === null)
    const context = this.contexts.step(
      snapshot,
      open.some(({ record }) => !record.isDraft || record.head.family === 'member'),
    )
    for (const each of open) each.record.facts = gatherFacts(each, snapshot, context)
    this.hosts.step(snapshot)
    this.dependencies.step(snapshot, tracker.incidents)
    for (const id of [clusterId, ...this.dependencies.dependentsOf(clusterId)])
      for (const { record } of this.trackers.get(id)?.incidents ?? []) this.link(record, atMs)
    for (const tracked of tracker.incidents) {
      const { record } = tracked
      this.reportLosses(record, atMs)
      if (
        !record.isDraft &&
        (this.lastPublished.has(record) || this.parents.has(record) || !this.dependencies.awaitsCause(record, atMs))
      )
        this.publish(tracked, snapshot)
    }
  }

  /** Call it with each round of a quiet cluster that is not observed. */
  onSkipped(round: Pick<IncidentSnapshot, 'moment' | 'derivation'>): void {
    this.trackers.get(round.moment.clusterId)?.onSkipped(round)
  }

  /** True if the cluster has open incidents, and none waits to be confirmed, to page, to leave its parent or to end. */
  isSettled(clusterId: string, atMs: number): boolean {
    const open = this.trackers.get(clusterId)?.incidents.filter(({ record }) => record.untilMs === null) ?? []
    const isSettled = ({ record, symptoms }: TrackedIncident): boolean => {
      if (record.isDraft || record.isOutOfSight || record.wellSinceMs !== null || this.parents.has(record)) return false
      // A fault that recurs pages again only once it has lasted.
      const settleMs = record.times > 1 ? INCIDENT_LIMITS.flapMs : INCIDENT_LIMITS.aftermathMs
      return [record, ...symptoms].every(({ sinceMs }) => atMs - sinceMs >= settleMs)
    }
    return open.length > 0 && open.every(isSettled)
  }

  /** Also counts drafts. */
  hasOpen(clusterId: string): boolean {
    return this.trackers.get(clusterId)?.incidents.some(({ record }) => record.untilMs === null) === true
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
      const parent = this.parents.get(record)
      if (parent !== undefined) this.saveAndPublish(parent)
    }
    this.trackers.delete(clusterId)
    this.summaries.delete(clusterId)
    this.noteAcknowledgements(clusterId, [])
    this.unacknowledged.delete(clusterId)
    this.contexts.forget(clusterId)
    this.dependencies.forget(clusterId)
    this.hosts.forget(clusterId)
  }

  /** Call it before the history of the cluster is deleted. */
  forget(clusterId: string, nowMs: number): void {
    this.detach(clusterId, nowMs)
    for (const record of this.open()) if (this.parents.get(record)?.clusterId === clusterId) this.unlink(record, nowMs)
    this.ended = this.ended.filter((record) => record.clusterId !== clusterId)
  }

  private withdraw(record: IncidentRecord, atMs: number): void {
    if (!this.lastPublished.has(record)) return
    this.ports.store?.delete(record)
    const incident = { ...cardOf(record), untilMs: atMs, partOf: record.id }
    for (const listener of this.listeners) listener(incident)
  }

  /** Saves a change that may come after the end of an incident, and shows it only to those who view that. */
  private saveAmended(record: IncidentRecord): void {
    const parent = this.recordOf(record.partOf)
    for (const each of parent?.dependents ?? []) if (each.kept.id === record.id) each.kept = record
    for (const each of parent ? [record, parent] : [record]) this.ports.store?.save(each)
    this.show(parent ?? withoutParent(record))
  }

  private show(record: IncidentRecord): void {
    if (this.viewers.size === 0) return
    const incident = cardOf(record)
    for (const viewer of this.viewers) viewer(incident)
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
      if (hasEnded) this.saveAndPublish(this.recordOf(record.partOf) ?? record)
    }
  }

  /** By id: the stored records that match, and those in memory that may concern the cluster. */
  private latestRecords(query: Query): Map<string, IncidentRecord> {
    const inMemory = this.recordsInMemory().filter(
      ({ clusterId, dependents, partOf }) =>
        clusterId === (query.clusterId ?? clusterId) || (dependents ?? partOf) !== undefined,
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
    if (record.untilMs !== null && !this.ended.includes(record)) this.ended.push(record)
  }

  private open(): IncidentRecord[] {
    const open: IncidentRecord[] = []
    for (const { incidents } of this.trackers.values())
      for (const { record } of incidents)
        if (record.untilMs === null && this.lastPublished.has(record)) open.push(record)
    return open
  }

  /** Of two records with the same id, the later in the list is the newer. */
  private recordsInMemory(): IncidentRecord[] {
    const records = [...this.ended]
    for (const record of this.open()) records.push(record, this.parents.get(record) ?? record)
    return records
  }

  private recordOf(id = ''): IncidentRecord | undefined {
    return this.recordsInMemory().findLast((each) => each.id === id) ?? this.loadRecord(id)
  }

  private loadRecord(id: string): IncidentRecord | undefined {
    return parseRecords([this.ports.store?.get?.(id)])[0]
  }

  /** Links an incident to that of its coordination store or its host, for as long as it results from that one. */
  private link(record: IncidentRecord, atMs: number): void {
    if (record.isDraft || record.untilMs !== null || record.dependents !== undefined) return
    const linked = this.parents.get(record)
    if (linked !== undefined) {
      const host = linked.dependents?.find(({ kept }) => kept === record)?.host
      if (host !== undefined) this.describeHost(linked, host)
      const outlasts =
        host === undefined ? this.dependencies.outlasts(record, linked, atMs) : this.hosts.outlasts(record, host, atMs)
      return outlasts ? this.unlink(record, atMs) : undefined
    }
    const cause = this.dependencies.causeOf(record)
    if (cause !== null)
      return this.join(record, this.parents.get(cause.record) ?? cause.record, { storeName: cause.storeName })
    const openIn = (clusterId: string): IncidentRecord[] =>
      (this.trackers.get(clusterId)?.incidents ?? [])
        .map((each) => each.record)
        .filter((each) => !each.isDraft && each.untilMs === null && !this.parents.has(each))
    const { host = '', records: [parent, ...others] = [] } = this.hosts.groupOf(record, openIn, atMs) ?? {}
    if (parent === undefined) return
    this.describeHost(parent, host)
    for (const each of others) this.join(each, parent, { storeName: host, host })
  }

  private describeHost(parent: IncidentRecord, host: string): void {
    const sentence = this.hosts.describe(host)
    // On a host that is only busy, one round of polls can time out.
    if (sentence !== null && parent.graveAtMs !== undefined) parent.hostFailure = sentence
  }

  join(record: IncidentRecord, parent: IncidentRecord, relation: { storeName: string; host?: string }): void {
    const { dependents = [] } = parent
    if (
      parent.clusterId === record.clusterId ||
      record.dependents !== undefined ||
      dependents.length >= INCIDENT_LIMITS.dependentsMax ||
      dependents.some((each) => each.kept.id === record.id)
    )
      return
    parent.dependents = [
      ...dependents,
      { name: this.ports.nameOf?.(record.clusterId) ?? record.clusterId, ...relation, kept: record },
    ]
    record.partOf = parent.id
    // A notification about one cluster tells nothing of another's stopped writes.
    if (record.isNotified && !isOutage(record)) {
      if (!parent.isNotified) Object.assign(parent, { isNotified: true, hasReassured: true })
      record.isNotified = false
    }
    this.parents.set(record, parent)
    this.saveAndPublish(record)
    this.saveAndPublish(parent)
  }

  /** The parent's card retains a copy of what it has shown so far. */
  private unlink(record: IncidentRecord, atMs: number): void {
    const parent = this.parents.get(record)
    for (const each of parent?.dependents ?? [])
      if (each.kept === record) each.kept = { ...structuredClone(record), untilMs: atMs }
    this.parents.delete(record)
    delete record.partOf
    if (parent !== undefined) this.saveAndPublish(parent)
  }

  private publish(tracked: TrackedIncident, { derivation }: IncidentSnapshot): void {
    const { record, symptoms } = tracked
    const parent = this.parents.get(record) ?? record
    const notifying = isOutage(record) || record.isNotified ? record : parent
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
      (!notifying.isNotified || hasWorsened || hasEscalated) &&
      !record.isSilenced &&
      symptoms.some(
        ({ alert, isPresent }) =>
          isPresent && alert?.phase === 'firing' && this.ports.notifies(record.clusterId, alert.code),
      )
    const hasStopped =
      derivation.state === 'no-quorum' || symptoms.some((symptom) => symptom.isPresent && symptom.stopsWrites)
    if (shouldNotify) Object.assign(notifying, { isNotified: true, hasReassured: !hasWorsened && !hasStopped })
    for (const each of new Set([record, parent])) this.saveAndPublish(each, shouldNotify && each === notifying)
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
    ])
    if (text === this.lastPublished.get(record)) return
    this.lastPublished.set(record, text)
    if (state !== this.lastSaved.get(record)) this.ports.store?.save(record)
    this.lastSaved.set(record, state)
    if (record.untilMs !== null)
      this.ended = [...this.ended.filter((each) => each !== record), record].filter(
        (each, at, all) => each.staysOpen ?? at >= all.length - INCIDENT_LIMITS.rememberedMax,
      )
    for (const listener of this.listeners) listener(incident)
    if (!shouldNotify && (!isOver || incident.isSilenced || isNoLongerObserved(incident))) return
    const account = accountFor(cardOf(this.parents.get(record) ?? record), record.clusterId)
    const { judgement } = account
    this.ports.notify(incident, notificationMessages({ ...incident, judgement }, this.summaries.get(record.clusterId)))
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
