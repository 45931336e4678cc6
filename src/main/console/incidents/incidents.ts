/** Incidents of all clusters: the book of each, the calls of a window, what is kept and what is notified. */
import * as v from 'valibot'
import type { InputOf } from '../../../contract/define'
import { clustersOf, type Incident, type incidentsContract } from '../../../contract/incidents'
import type { LoadSample } from '../../../contract/load'
import { fail, ok, type Result } from '../../../core/base'
import type { Sentence } from '../../../core/observe'
import type { Handlers } from '../../../wire/handlers'
import type { Holder } from './belonging'
import { Book } from './book'
import { cardOf } from './card'
import { caseSchema, words, type Case } from './case'
import { INCIDENT_LIMITS } from './limits'
import { isCause, stopsWrites, type Scene } from './signs'
import { Stacks } from './stacks'

type Query = InputOf<(typeof incidentsContract)['incidents.list']>

export interface IncidentPorts {
  /** Null if there is no history. */
  readonly store: {
    open(): readonly unknown[]
    list(query: Query): readonly unknown[]
    get?(id: string): unknown
    save(kept: Case): unknown
  } | null
  /** When an earlier console last recorded anything of the cluster. */
  readonly seenUntilMs: (clusterId: string) => number | null
  readonly nameOf?: (clusterId: string) => string | undefined
  readonly isSilenced: (clusterId: string, nodeId: string | null) => boolean
  /** Whether the rule of this code asks for notifications. */
  readonly notifies: (clusterId: string, code: string) => boolean
  /** An incident needs somebody, or one that did is over. */
  readonly notify: (incident: Incident, sentences: readonly Sentence[]) => void
}

/** A row that was damaged is left out. */
const casesIn = (rows: readonly unknown[] = []): Case[] => rows.filter((row) => v.is(caseSchema, row))

/** The history of its store was deleted. */
const alone = ({ partOf: _partOf, ...kept }: Case): Case => kept

/** In a long list the older incidents come without their details. */
function inOneMessage(newestFirst: readonly Incident[]): Incident[] {
  let bytes = 0
  return newestFirst.map((incident) => {
    bytes += Buffer.byteLength(JSON.stringify(incident))
    return bytes <= INCIDENT_LIMITS.detailedBytesMax
      ? incident
      : { ...incident, parts: [], alertIds: [], faultIds: incident.faultIds.slice(0, 1) }
  })
}

export class Incidents {
  private readonly ports: IncidentPorts
  private readonly books = new Map<string, Book>()
  /** What was last told of each incident, as text. */
  private readonly told = new WeakMap<Case, string>()
  private ended: Case[] = []
  private readonly stacks = new Stacks()
  /** The incident that one is part of. */
  private readonly owners = new WeakMap<Case, Case>()
  /** The latest of each cluster. */
  private readonly summaries = new Map<string, Sentence>()
  private readonly listeners = new Set<(incident: Incident) => void>()

  /** Takes up the incidents that were open when a console last ran. */
  constructor(ports: IncidentPorts) {
    this.ports = ports
    const open = casesIn(ports.store?.open())
    for (const id of new Set(open.map(({ clusterId }) => clusterId)))
      this.books.set(
        id,
        new Book(
          id,
          open.filter(({ clusterId }) => clusterId === id),
          ports.seenUntilMs(id),
        ),
      )
    for (const kept of open) this.told.set(kept, '')
    for (const kept of open) {
      const owner = this.remembered().find(({ id }) => id === kept.partOf) ?? this.stored(kept.partOf ?? '')
      const entry = owner?.dependents?.find((each) => each.kept.id === kept.id)
      if (owner === undefined || entry === undefined) delete kept.partOf
      else this.owners.set((entry.kept = kept), owner)
    }
  }

  readonly handlers = {
    'incidents.list': (query) => ok(inOneMessage(this.list(query))),
    'incidents.get': ({ incidentId }) => this.find(incidentId),
    'incidents.watch': (_input, sink) => {
      const push = (incident: Incident): void => sink.push(incident, incident.id)
      for (const kept of new Set(this.open().map((each) => this.owners.get(each) ?? each))) push(cardOf(kept))
      this.listeners.add(push)
      return ok(() => void this.listeners.delete(push))
    },
  } satisfies Partial<Handlers<typeof incidentsContract>>

  /** An incident that is part of another is listed as that one. */
  list(query: Query): Incident[] {
    const { clusterId, fromMs, toMs, limit } = query
    const latest = new Map(
      [...casesIn(this.ports.store?.list(query)), ...this.remembered()].map((kept) => [kept.id, kept]),
    )
    const owners = [...latest.values()].map((kept) =>
      kept.partOf === undefined ? kept : (latest.get(kept.partOf) ?? this.stored(kept.partOf) ?? alone(kept)),
    )
    return [...new Map(owners.map((kept) => [kept.id, kept])).values()]
      .map(cardOf)
      .filter(
        (card) =>
          (clusterId === null || clustersOf(card).includes(clusterId)) &&
          (card.untilMs ?? Infinity) >= fromMs &&
          card.sinceMs <= (toMs ?? Infinity),
      )
      .sort((one, other) => other.sinceMs - one.sinceMs)
      .slice(0, limit)
  }

  find(id: string): Result<Incident, 'not-found'> {
    const byId = (wanted?: string): Case | undefined =>
      this.remembered().findLast((each) => each.id === wanted) ?? this.stored(wanted ?? '')
    const kept = byId(id)
    if (kept === undefined)
      return fail(
        'not-found',
        'There is no incident with this id.',
        '`quorate incidents` lists them. Old ones leave with the history.',
      )
    return ok(cardOf(byId(kept.partOf) ?? alone(kept)))
  }

  observe(scene: Scene): void {
    const { clusterId, atMs } = scene.derivation
    const book = this.books.get(clusterId) ?? new Book(clusterId)
    this.books.set(clusterId, book)
    this.summaries.set(clusterId, scene.derivation.sentence)
    book.step(scene)
    this.stacks.step(scene, book.holders)
    for (const id of [clusterId, ...this.stacks.dependentsOf(clusterId)])
      for (const { kept } of this.books.get(id)?.holders ?? []) this.link(kept, atMs)
    for (const holder of book.holders) {
      const { kept } = holder
      if (!kept.isDraft && (this.told.has(kept) || this.owners.has(kept) || !this.stacks.awaitsCause(kept, atMs)))
        this.publish(holder, scene)
    }
  }

  /** The user has changed the cluster through Quorate: the election that goes with that is no incident. */
  planned(clusterId: string, atMs: number): void {
    this.books.get(clusterId)?.planned(atMs)
  }

  counted(clusterId: string, sample: LoadSample): void {
    this.books.get(clusterId)?.counted(sample)
  }

  /** Ends the incidents of every cluster that is not named. */
  keepOnly(clusterIds: readonly string[], nowMs: number): void {
    for (const clusterId of [...this.books.keys()]) if (!clusterIds.includes(clusterId)) this.detach(clusterId, nowMs)
  }

  /** Ends the open incidents of a cluster, and notifies nobody of that. */
  detach(clusterId: string, nowMs: number): void {
    for (const kept of this.books.get(clusterId)?.detach(nowMs) ?? []) {
      kept.isNotified = false
      this.tell(kept)
      const owner = this.owners.get(kept)
      if (owner !== undefined) this.tell(owner)
    }
    this.books.delete(clusterId)
    this.summaries.delete(clusterId)
    this.stacks.forget(clusterId)
  }

  /** Call it before the history of the cluster is deleted. */
  forget(clusterId: string, nowMs: number): void {
    this.detach(clusterId, nowMs)
    for (const kept of this.open()) if (this.owners.get(kept)?.clusterId === clusterId) this.unlink(kept, nowMs)
    this.ended = this.ended.filter((kept) => kept.clusterId !== clusterId)
  }

  private open(): Case[] {
    return [...this.books.values()].flatMap(({ holders }) =>
      holders.flatMap(({ kept }) => (kept.untilMs === null && this.told.has(kept) ? [kept] : [])),
    )
  }

  /** The later of two with one id is the newer. */
  private remembered(): Case[] {
    return [...this.ended, ...this.open().flatMap((kept) => [kept, this.owners.get(kept) ?? kept])]
  }

  private stored(id: string): Case | undefined {
    return casesIn([this.ports.store?.get?.(id)])[0]
  }

  /** Makes an incident part of that of its store, for as long as it follows from that. */
  private link(kept: Case, atMs: number): void {
    if (kept.isDraft || kept.untilMs !== null || kept.dependents !== undefined) return
    const linked = this.owners.get(kept)
    if (linked !== undefined) return this.stacks.outlasts(kept, linked, atMs) ? this.unlink(kept, atMs) : undefined
    const cause = this.stacks.causeOf(kept)
    if (cause === null) return
    const owner = this.owners.get(cause.kept) ?? cause.kept
    const { dependents = [] } = owner
    if (
      owner.clusterId === kept.clusterId ||
      dependents.length >= INCIDENT_LIMITS.dependentsMax ||
      dependents.some((each) => each.kept.id === kept.id)
    )
      return
    owner.dependents = [
      ...dependents,
      { name: this.ports.nameOf?.(kept.clusterId) ?? kept.clusterId, storeName: cause.storeName, kept },
    ]
    owner.isNotified ||= kept.isNotified
    Object.assign(kept, { partOf: owner.id, isNotified: false })
    this.owners.set(kept, owner)
    this.tell(kept)
    this.tell(owner)
  }

  /** The store's card keeps what it has shown so far. */
  private unlink(kept: Case, atMs: number): void {
    const owner = this.owners.get(kept)
    for (const each of owner?.dependents ?? [])
      if (each.kept === kept) each.kept = { ...structuredClone(kept), untilMs: atMs }
    this.owners.delete(kept)
    delete kept.partOf
    if (owner !== undefined) this.tell(owner)
  }

  private publish(holder: Holder, { derivation }: Scene): void {
    const { kept, signs } = holder
    const owner = this.owners.get(kept) ?? kept
    if (signs.length > 0) kept.isSilenced = this.isSilenced(holder, derivation.atMs)
    // Who was told that writes go on has to hear that they no longer do.
    const hasWorsened =
      kept.hasReassured &&
      (derivation.atMs - (kept.cost.leaderlessSinceMs ?? Infinity) >= INCIDENT_LIMITS.aftermathMs ||
        signs.some((sign) => sign.stopsWrites && stopsWrites(sign)))
    const rings =
      kept.untilMs === null &&
      kept.needsYou &&
      (!owner.isNotified || hasWorsened) &&
      !kept.isSilenced &&
      signs.some(
        ({ alert, isPresent }) =>
          isPresent && alert?.phase === 'firing' && this.ports.notifies(kept.clusterId, alert.code),
      )
    const hasStopped = derivation.state === 'no-quorum' || signs.some((sign) => sign.isPresent && sign.stopsWrites)
    if (rings) Object.assign(owner, { isNotified: true, hasReassured: !hasWorsened && !hasStopped })
    if (owner !== kept) this.tell(kept)
    this.tell(owner, rings)
  }

  /** Saves and sends what has changed, and notifies of an incident that `rings`, or that rang and is over. */
  private tell(kept: Case, rings = false): void {
    const incident = cardOf(kept)
    const { sinceMs, untilMs } = incident
    const isOver = untilMs !== null && kept.isNotified
    if (isOver) kept.isNotified = false
    const text = JSON.stringify([incident, kept.isNotified, kept.hasReassured, kept.keys.length, kept.untilMs])
    if (text === this.told.get(kept)) return
    this.told.set(kept, text)
    this.ports.store?.save(kept)
    if (kept.untilMs !== null)
      this.ended = [...this.ended.filter((each) => each !== kept).slice(1 - INCIDENT_LIMITS.rememberedMax), kept]
    for (const listener of this.listeners) listener(incident)
    const sentences = [kept.head.sentence, this.summaries.get(kept.clusterId)].filter((each) => each !== undefined)
    if (rings) this.ports.notify(incident, sentences)
    if (isOver && !incident.isSilenced)
      this.ports.notify(incident, [words('incident.over', { forMs: untilMs - sinceMs }), ...sentences])
  }

  /** An effect that is still pending does not count: it would break the silence for the length of each election. */
  private isSilenced({ kept: { clusterId, head }, signs }: Holder, atMs: number): boolean {
    const alerts = signs.flatMap((sign) =>
      sign.alert && (sign.alert.phase === 'firing' || (isCause(sign) && sign.family === head.family))
        ? [sign.alert]
        : [],
    )
    if (alerts.length > 0) return alerts.every(({ silencedUntilMs }) => (silencedUntilMs ?? 0) > atMs)
    return (head.nodeIds.length > 0 ? head.nodeIds : [null]).every((nodeId) => this.ports.isSilenced(clusterId, nodeId))
  }
}
