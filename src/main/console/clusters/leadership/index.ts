/** Keeps the leadership history of each cluster, across restarts. Every module asks it who has led. */
import { recordOf, withEvidence, type Evidence, type LeadershipHistory } from '#core/leadership'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import type { History } from '../history'
import { outlineOf, parseHistory, storedFormOf } from './stored'

/** A member is declared down some polls after its last response. */
const BEFORE_EVENT_MS = [1_000, 10_000, 120_000]

export interface LeadershipPorts {
  /** Null if it is unavailable. */
  readonly history: History | null
  readonly mayWrite: boolean
  readonly startedAtMs: number
}

interface Entry {
  history: LeadershipHistory
  /** Of the history as it was last stored. */
  outline: string
  /** The members whose last report has been looked up in the recorded observations. */
  readonly recalledIds: Set<string>
  hasBaselines?: true
}

export class Leadership {
  readonly #ports: LeadershipPorts
  readonly #entries = new Map<string, Entry>()

  constructor(ports: LeadershipPorts) {
    this.#ports = ports
  }

  readonly of = (clusterId: string): LeadershipHistory => this.#entryOf(clusterId).history

  /** Returns each member's last successful observation, however old. */
  readonly lastReports = (clusterId: string): NodeObservation[] =>
    Object.values(this.of(clusterId).members).flatMap(({ lastReport }) => lastReport ?? [])

  readonly add = (clusterId: string, evidence: Evidence): void => {
    const entry = this.#entryOf(clusterId)
    entry.history = withEvidence(entry.history, evidence)
    const outline = outlineOf(entry.history)
    if (evidence.kind !== 'poll' || outline !== entry.outline)
      this.#documents(true)?.put(clusterId, storedFormOf(entry.history))
    entry.outline = outline
  }

  observe(moment: ClusterMoment): void {
    const { clusterId, observations } = moment
    this.#recallBaselines(clusterId)
    const { history, recalledIds } = this.#entryOf(clusterId)
    for (const { nodeId, reachability } of observations) {
      if (reachability === 'ok' || reachability === 'stopped' || recalledIds.has(nodeId)) continue
      recalledIds.add(nodeId)
      const report = recordOf(history.members, nodeId).lastReport ? undefined : this.#lastRecorded(clusterId, nodeId)
      if (report) this.add(clusterId, { kind: 'recorded', report })
    }
    this.add(clusterId, { kind: 'poll', moment })
  }

  /** Call it after a time in which the console did not run. */
  onWake(): void {
    for (const entry of this.#entries.values()) entry.history = withEvidence(entry.history, { kind: 'gap' })
  }

  forget(clusterId: string): void {
    this.#entries.delete(clusterId)
    this.#documents(true)?.remove(clusterId)
  }

  #documents(isWriting: boolean) {
    return isWriting && !this.#ports.mayWrite ? undefined : this.#ports.history?.documents('leadership')
  }

  #entryOf(clusterId: string): Entry {
    const known = this.#entries.get(clusterId)
    if (known !== undefined) return known
    const history = withEvidence(parseHistory(this.#documents(false)?.get(clusterId)), { kind: 'gap' })
    const entry = { history, outline: outlineOf(history), recalledIds: new Set<string>() }
    this.#entries.set(clusterId, entry)
    return entry
  }

  /** Takes what the members held from the last polls of an earlier console. Those stay stored, so it writes nothing. */
  #recallBaselines(clusterId: string): void {
    const entry = this.#entryOf(clusterId)
    if (entry.hasBaselines) return
    entry.hasBaselines = true
    const moment = this.#ports.history?.moment(clusterId, Math.round(this.#ports.startedAtMs))
    for (const report of moment?.ok ? moment.value.observations : [])
      entry.history = withEvidence(entry.history, { kind: 'baseline', report })
  }

  /** Finds a member's last response to an earlier console, also to one of a release without this history. */
  #lastRecorded(clusterId: string, nodeId: string): NodeObservation | undefined {
    const { history, startedAtMs } = this.#ports
    const observationAt = (atMs: number): NodeObservation | undefined => {
      const moment = history?.moment(clusterId, Math.round(atMs))
      return moment?.ok ? moment.value.observations.find((each) => each.nodeId === nodeId) : undefined
    }
    const last = observationAt(startedAtMs)
    if (last === undefined || last.reachability === 'ok') return last
    const filter = { clusterId, nodeIds: [nodeId], kinds: ['node-down'], severities: [], text: '', fromMs: null }
    const found = history?.events({ ...filter, toMs: Math.round(startedAtMs) }, null, 1)
    const downAtMs = found?.ok ? found.value.events[0]?.atMs : undefined
    if (downAtMs === undefined) return undefined
    const earlier = BEFORE_EVENT_MS.map((beforeMs) => observationAt(downAtMs - beforeMs))
    return earlier.find((each) => each?.reachability === 'ok')
  }
}
