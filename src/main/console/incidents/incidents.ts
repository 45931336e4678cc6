/** Incidents of all clusters: the book of each, the calls of a window, what is kept and what is notified. */
import * as v from 'valibot'
import type { InputOf } from '../../../contract/define'
import type { Incident, incidentsContract } from '../../../contract/incidents'
import type { LoadSample } from '../../../contract/load'
import { ok } from '../../../core/base'
import type { Sentence } from '../../../core/observe'
import type { Handlers } from '../../../wire/handlers'
import type { Holder } from './belonging'
import { Book } from './book'
import { cardOf, caseSchema, words, type Case } from './case'
import { INCIDENT_LIMITS } from './limits'
import { isCause, type Scene } from './signs'

type Query = InputOf<(typeof incidentsContract)['incidents.list']>

export interface IncidentPorts {
  /** Null if there is no history. */
  readonly store: { open(): readonly unknown[]; list(query: Query): readonly unknown[]; save(kept: Case): unknown } | null
  /** When an earlier console last recorded anything of the cluster. */
  readonly seenUntilMs: (clusterId: string) => number | null
  readonly isSilenced: (clusterId: string, nodeId: string | null) => boolean
  /** Whether the rule of this code asks for notifications. */
  readonly notifies: (clusterId: string, code: string) => boolean
  /** An incident needs somebody, or one that did is over. */
  readonly notify: (incident: Incident, sentences: readonly Sentence[]) => void
}

/** A row that was damaged is left out. */
const casesIn = (rows: readonly unknown[] = []): Case[] => rows.filter((row) => v.is(caseSchema, row))

/** In a long list the older incidents come without their details. */
function inOneMessage(newestFirst: readonly Incident[]): Incident[] {
  let bytes = 0
  return newestFirst.map((incident) => {
    bytes += Buffer.byteLength(JSON.stringify(incident))
    return bytes <= INCIDENT_LIMITS.detailedBytesMax ? incident : { ...incident, parts: [], alertIds: [], faultIds: incident.faultIds.slice(0, 1) }
  })
}

export class Incidents {
  private readonly ports: IncidentPorts
  private readonly books = new Map<string, Book>()
  /** What was last told of each incident, as text. */
  private readonly told = new WeakMap<Case, string>()
  private ended: Case[] = []
  private readonly listeners = new Set<(incident: Incident) => void>()

  /** Takes up the incidents that were open when a console last ran. */
  constructor(ports: IncidentPorts) {
    this.ports = ports
    const open = casesIn(ports.store?.open())
    for (const id of new Set(open.map(({ clusterId }) => clusterId))) this.books.set(id, new Book(id, open.filter(({ clusterId }) => clusterId === id), ports.seenUntilMs(id)))
  }

  readonly handlers = {
    'incidents.list': (query) => ok(inOneMessage(this.list(query))),
    'incidents.watch': (_input, sink) => {
      const push = (incident: Incident): void => sink.push(incident, incident.id)
      for (const kept of this.open()) push(cardOf(kept))
      this.listeners.add(push)
      return ok(() => void this.listeners.delete(push))
    },
  } satisfies Partial<Handlers<typeof incidentsContract>>

  list(query: Query): Incident[] {
    const { clusterId, fromMs, toMs, limit } = query
    const latest = new Map([...casesIn(this.ports.store?.list(query)), ...this.ended, ...this.open()].map((kept) => [kept.id, kept]))
    return [...latest.values()]
      .filter((kept) => kept.clusterId === (clusterId ?? kept.clusterId) && (kept.untilMs ?? Infinity) >= fromMs && kept.sinceMs <= (toMs ?? Infinity))
      .sort((one, other) => other.sinceMs - one.sinceMs).slice(0, limit).map(cardOf)
  }

  observe(scene: Scene): void {
    const { clusterId } = scene.derivation
    const book = this.books.get(clusterId) ?? new Book(clusterId)
    this.books.set(clusterId, book)
    book.step(scene)
    for (const holder of book.holders) if (!holder.kept.isDraft) this.publish(holder, scene)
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
    for (const kept of this.open().filter(({ clusterId }) => !clusterIds.includes(clusterId))) {
      this.ports.store?.save({ ...kept, untilMs: nowMs })
      this.forget(kept.clusterId)
    }
  }

  detach(clusterId: string, nowMs: number): void {
    for (const kept of this.books.get(clusterId)?.detach(nowMs) ?? []) {
      this.ports.store?.save(kept)
      for (const listener of this.listeners) listener(cardOf(kept))
    }
    this.books.delete(clusterId)
  }

  forget(clusterId: string): void {
    this.books.delete(clusterId)
    this.ended = this.ended.filter((kept) => kept.clusterId !== clusterId)
  }

  private open(): Case[] {
    return [...this.books.values()].flatMap(({ holders }) => holders.flatMap(({ kept }) => (kept.isDraft || kept.untilMs !== null ? [] : [kept])))
  }

  private publish(holder: Holder, { derivation }: Scene): void {
    const { kept, signs } = holder
    const { clusterId, sinceMs, untilMs, head } = kept
    if (signs.length > 0) kept.isSilenced = this.isSilenced(holder, derivation.atMs)
    // Who was told that writes go on has to hear that they no longer do.
    const hasWorsened = kept.hasReassured && derivation.atMs - (kept.cost.leaderlessSinceMs ?? Infinity) >= INCIDENT_LIMITS.aftermathMs
    const rings = untilMs === null && kept.needsYou && (!kept.isNotified || hasWorsened) && !kept.isSilenced
      && signs.some(({ alert, isPresent }) => isPresent && alert?.phase === 'firing' && this.ports.notifies(clusterId, alert.code))
    const isOver = untilMs !== null && kept.isNotified
    if (rings || isOver) kept.isNotified = rings
    if (rings) kept.hasReassured = !hasWorsened && derivation.state !== 'no-quorum'
    const incident = cardOf(kept)
    const text = JSON.stringify([incident, kept.isNotified, kept.hasReassured, kept.keys.length])
    if (text === this.told.get(kept)) return
    this.told.set(kept, text)
    this.ports.store?.save(kept)
    if (untilMs !== null) this.ended = [...this.ended.slice(1 - INCIDENT_LIMITS.rememberedMax), kept]
    for (const listener of this.listeners) listener(incident)
    if (rings) this.ports.notify(incident, [head.sentence, derivation.sentence])
    if (isOver && !kept.isSilenced) this.ports.notify(incident, [words('incident.over', { forMs: untilMs - sinceMs }), head.sentence, derivation.sentence])
  }

  /** An effect that is still pending does not count: it would break the silence for the length of each election. */
  private isSilenced({ kept: { clusterId, head }, signs }: Holder, atMs: number): boolean {
    const alerts = signs.flatMap((sign) => (sign.alert && (sign.alert.phase === 'firing' || (isCause(sign) && sign.family === head.family)) ? [sign.alert] : []))
    if (alerts.length > 0) return alerts.every(({ silencedUntilMs }) => (silencedUntilMs ?? 0) > atMs)
    return (head.nodeIds.length > 0 ? head.nodeIds : [null]).every((nodeId) => this.ports.isSilenced(clusterId, nodeId))
  }
}
