/** Runs the resolver on every update of a cluster, and keeps each result as the memory for the next. */
import type { ClusterQuery } from '#contract/discovery'
import type { Run } from '#contract/plans'
import { fail, ok, t, textOf, type Result, type Text } from '#core/base'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import {
  answerOf,
  emptyAnswer,
  needsGroup,
  resolveCluster,
  type Answer,
  type ClusterDerivation,
  type Designation,
  type Resolution,
  type ResolverInput,
} from '#core/observe'
import { createTopic } from '#wire/topic'
import { Incumbents, type IncumbentPorts } from './incumbents'
import type { PastQuery, PastResolution } from './past-answer'
import { promotionBy } from './promotions'
import { groupOf, meansCluster, type ClusterMemory } from './query-group'
import { recall, withMemory, type Past } from './recall'
import { claimsPromotion, withRivalMark } from './rival-mark'
import { Witnesses, type ProxyStatus } from './witnesses'

/** Until every member has been polled, a deposed primary may look like the only one. This bounds the wait. */
export const FIRST_POLLS_MS = 8_000
/** Per cluster. The group that was queried longest ago is forgotten, and recalled from history if it is needed. */
const GROUPS_TRACKED_MAX = 256

export interface ClusterPorts extends IncumbentPorts {
  readonly nowMs: () => number
  /** Null if there is no such cluster. */
  readonly inputOf: (clusterId: string) => ResolverInput | null
  readonly past: Past
  readonly resolvePast: (query: PastQuery) => Promise<PastResolution>
  readonly viaOf: (clusterId: string) => string | undefined
  readonly latestRun: (clusterId: string) => Run | null
  /** True while this server may yet receive what the others remember. */
  readonly isJoining: () => boolean
  /** Called with the reason when the memory cannot be stored, and with null once it can. */
  readonly onUnsaved: (clusterId: string, reason: Text | null) => void
}

export interface Update {
  readonly moment: ClusterMoment
  readonly changed: boolean
  readonly derivation: Pick<ClusterDerivation, 'state'>
}

export interface Succession {
  /** Those that current evidence confirms. */
  readonly primaryIds: readonly string[]
  /** The last primary, unless the engine's own election would replace it. */
  readonly incumbentId: string | null
  /** The members whose history the answer has left. */
  readonly abandonedIds: readonly string[]
}

interface Entry {
  readonly sinceMs: number
  /** Null until the first polls are complete. */
  input: ResolverInput | null
  state: ClusterDerivation['state']
  /** By group id, least recently queried first. Null stands for the cluster, and is never forgotten. */
  readonly resolutions: Map<string | null, Resolution>
  readonly witnesses: Witnesses
  /** When this server learnt of another's move that it has not taken over yet. */
  adoptingSinceMs?: number | undefined
  isUnsaved?: boolean
}

export type ResolveResult = Result<Answer, 'not-found' | 'group-needed'>

const NO_CLUSTER = fail('not-found', t`There is no such cluster.`)

const isPolled = ({ expected, observations }: ClusterMoment): boolean =>
  expected.length > 0 && expected.every(({ id }) => observations.some(({ nodeId }) => nodeId === id))

export class ClusterResolutions {
  /** The ids of the clusters whose answers may have changed. */
  readonly changes = createTopic<string>()
  readonly #ports: ClusterPorts
  readonly #entries = new Map<string, Entry>()
  readonly #incumbents: Incumbents

  constructor(ports: ClusterPorts) {
    this.#incumbents = new Incumbents(ports)
    this.#ports = ports
  }

  /** Call it with each update, before anything slow. */
  observe(update: Update): void {
    if (this.#step(update)) this.changes.publish(update.moment.clusterId)
  }

  /** Returns false if no answer can have changed. */
  #step({ moment, changed, derivation: { state } }: Update): boolean {
    const { clusterId } = moment
    const entry: Entry = this.#entries.get(clusterId) ?? {
      sinceMs: moment.atMs,
      input: null,
      state,
      resolutions: new Map(),
      witnesses: new Witnesses(),
    }
    this.#entries.set(clusterId, entry)
    if (!changed && state === 'quorate' && entry.state === state && entry.input !== null) return false
    entry.state = state
    const whole = this.#ports.inputOf(clusterId)
    const isDue =
      entry.input !== null ||
      (isPolled(moment) && !this.#ports.isJoining()) ||
      Math.abs(moment.atMs - entry.sinceMs) >= FIRST_POLLS_MS
    if (whole === null || !isDue || this.#isAdopting(entry, { ...whole, moment })) return false
    // The update's own moment is the one whose group state is cached.
    const input = (entry.input = { ...whole, moment })
    // Only history can answer before the first poll. Reading it unasked would delay the polls of a large fleet further.
    if (moment.observations.length === 0 && entry.resolutions.size === 0) return true
    for (const group of new Set([null, ...entry.resolutions.keys()])) this.#advance(entry, input, group)
    return true
  }

  /** The latest polls, whether or not they have been resolved. */
  observationsOf(clusterId: string): readonly NodeObservation[] {
    return this.#ports.inputOf(clusterId)?.moment.observations ?? []
  }

  isSettled(clusterId: string): boolean {
    return (this.#entries.get(clusterId)?.input ?? null) !== null
  }

  /** Null until the first polls are complete. */
  current(clusterId: string): Resolution | null {
    return this.#entries.get(clusterId)?.resolutions.get(null) ?? null
  }

  /** Marks a claimant that is not the incumbent. Before the first answer, the stored incumbent counts. */
  annotate(observation: NodeObservation): NodeObservation {
    const { clusterId, nodeId } = observation
    const resolution = this.current(clusterId)
    if (!claimsPromotion(observation) || resolution?.last?.id === nodeId) return observation
    const moment = this.#ports.inputOf(clusterId)?.moment
    const known = moment && (resolution ?? this.#incumbents.recall(moment))
    return known ? withRivalMark(observation, known, moment) : observation
  }

  /** Resolves the latest polls, which reach `current` only with the next update. Undefined before the first polls. */
  successionOf(clusterId: string): Succession | undefined {
    const entry = this.#entries.get(clusterId)
    const input = entry?.input && this.#ports.inputOf(clusterId)
    const resolution = entry && input ? this.#next(entry, input).resolution : null
    if (resolution === null) return undefined
    const confirmed = resolution.members.filter(({ roles, isStale }) => roles.includes('primary') && !isStale)
    const { authority, last, abandonedIds } = resolution
    const incumbentId = authority === 'election' ? null : (last?.id ?? null)
    return { primaryIds: confirmed.map(({ id }) => id), incumbentId, abandonedIds }
  }

  /** It counts from the next update on. */
  witness(clusterId: string, route: string, status: ProxyStatus): void {
    this.#entries.get(clusterId)?.witnesses.report(route, status, this.#ports.nowMs())
  }

  /** Returns what a confirmation would result in, and changes nothing. */
  ifConfirmed(clusterId: string, memberId: string): Resolution | null {
    const entry = this.#entries.get(clusterId)
    return entry?.input ? this.#next(entry, entry.input, { memberId, by: 'user' }).resolution : null
  }

  confirm(clusterId: string, memberId: string): Result<null> {
    const entry = this.#entries.get(clusterId)
    if (!entry?.input) return NO_CLUSTER
    const { resolution, settled } = this.#next(entry, entry.input, { memberId, by: 'user' })
    if (resolution === null) return NO_CLUSTER
    const saved = this.#incumbents.save(entry.input.moment, resolution, settled, false)
    if (!saved.ok) return saved
    entry.resolutions.set(null, resolution)
    this.changes.publish(clusterId)
    return saved
  }

  needsGroup(clusterId: string): boolean {
    const input = this.#entries.get(clusterId)?.input ?? null
    return input !== null && needsGroup(input)
  }

  /** The groups that have been queried. */
  trackedGroups(clusterId: string): string[] {
    return [...(this.#entries.get(clusterId)?.resolutions.keys() ?? [])].filter((group) => group !== null)
  }

  resolve(query: ClusterQuery): ResolveResult {
    const entry = this.#entries.get(query.clusterId)
    if (entry === undefined || entry.input === null)
      return this.#ports.inputOf(query.clusterId) === null
        ? NO_CLUSTER
        : ok(emptyAnswer('resolve.none.unobserved', true))
    const { resolutions } = entry
    if (resolutions.size === 0) this.#advance(entry, entry.input, null)
    const group = meansCluster(entry.input, query, this.#memoryOf(query.clusterId))
      ? ok(null)
      : query.group !== undefined && resolutions.has(query.group)
        ? ok(query.group)
        : groupOf(entry.input, query)
    if (!group.ok) return group
    const resolution = resolutions.get(group.value) ?? this.#advance(entry, entry.input, group.value)
    if (resolution !== null && resolutions.delete(group.value)) resolutions.set(group.value, resolution)
    if (resolutions.size > GROUPS_TRACKED_MAX) resolutions.delete(this.trackedGroups(query.clusterId)[0] ?? '')
    const answer = this.#answer(query, resolution)
    return ok(entry.state === 'behind' ? { ...answer, isStale: true } : answer)
  }

  async resolveAt(
    query: ClusterQuery,
    atMs: number,
  ): Promise<Result<Answer, 'not-found' | 'group-needed' | 'unavailable'>> {
    const { clusterId } = query
    const now = this.#ports.inputOf(clusterId)
    if (now === null) return NO_CLUSTER
    const [{ thresholds, isManaged }, memory] = [now, this.#memoryOf(clusterId)]
    const then = await this.#ports.resolvePast({ clusterId, atMs, thresholds, query, isManaged, memory })
    return then.ok ? ok(this.#answer(query, then.value)) : then
  }

  forget(clusterId: string): void {
    if (this.#entries.get(clusterId)?.isUnsaved) this.#ports.onUnsaved(clusterId, null)
    this.#entries.delete(clusterId)
    this.#incumbents.forget(clusterId)
  }

  #answer({ clusterId, role, maxLag }: ClusterQuery, resolution: Resolution | null): Answer {
    return resolution === null
      ? emptyAnswer('resolve.none.unknown')
      : { ...answerOf(resolution, role, maxLag), via: this.#ports.viaOf(clusterId) ?? null }
  }

  #memoryOf(clusterId: string): ClusterMemory {
    return {
      hasElections: this.current(clusterId)?.authority === 'election',
      incumbent: this.#incumbents.get(clusterId),
    }
  }

  /** Responses from before another server's move would take it back, so they are waited out. */
  #isAdopting(entry: Entry, { moment, thresholds }: ResolverInput): boolean {
    const [own, shared] = [entry.resolutions.get(null)?.last, this.#incumbents.recall(moment)?.last]
    const isOther = own && shared && own.id !== shared.id && moment.expected.some(({ id }) => id === own.id)
    const sinceMs = (entry.adoptingSinceMs = isOther ? (entry.adoptingSinceMs ?? moment.atMs) : undefined)
    return (
      sinceMs !== undefined &&
      Math.abs(moment.atMs - sinceMs) <= thresholds.staleAfterMs &&
      moment.observations.some(({ reachability, atMs }) => reachability === 'ok' && atMs < sinceMs)
    )
  }

  /** Resolves the cluster with its memory. `settled` is the promotion that must not count again. */
  #next({ resolutions, witnesses }: Entry, input: ResolverInput, confirmation?: Designation) {
    const { moment } = input
    const known = resolutions.get(null) ?? recall(input, null, this.#ports.past)
    const remembered = this.#incumbents.recall(moment)
    const previous = known && remembered ? withMemory(known, remembered) : known
    const run = known?.authority === 'election' || needsGroup(input) ? null : this.#ports.latestRun(moment.clusterId)
    const promotion = promotionBy(run, moment)
    const before = this.#incumbents.get(moment.clusterId)?.settledPromotion ?? null
    // Without a memory, a run that has ended may be years old. It then only decides between claimants.
    const isOld = remembered === null && run?.endedAtMs !== null
    const isOpen = promotion !== null && promotion.key !== before && !(isOld && known?.last)
    const designation = confirmation ?? (isOpen ? { ...promotion, ...(isOld && { isPromoted: false }) } : undefined)
    const proxyStatus = witnesses.statusAt(this.#ports.nowMs())
    const resolution = resolveCluster({ ...input, designation, proxyStatus }, null, previous)
    const id = resolution?.last?.id
    const isPending = isOpen && confirmation === undefined && id === previous?.last?.id && id !== promotion.memberId
    return { resolution, settled: isPending ? before : (promotion?.key ?? before) }
  }

  /** Stores a move before anybody learns of it. A full disk must not hold clients on a dead primary, though. */
  #advanceCluster(entry: Entry, input: ResolverInput): Resolution | null {
    const { resolution, settled } = this.#next(entry, input)
    if (resolution === null) return null
    const saved = this.#incumbents.save(input.moment, resolution, settled, true)
    if (saved.ok === (entry.isUnsaved === true))
      this.#ports.onUnsaved(input.moment.clusterId, saved.ok ? null : textOf(saved.error, 'message'))
    entry.isUnsaved = !saved.ok
    return resolution
  }

  #advance(entry: Entry, input: ResolverInput, group: string | null): Resolution | null {
    const { resolutions } = entry
    const previous = resolutions.get(group)
    const next =
      group === null
        ? this.#advanceCluster(entry, input)
        : previous
          ? resolveCluster(input, group, previous)
          : recall(input, group, this.#ports.past)
    if (next === null) resolutions.delete(group)
    else resolutions.set(group, next)
    return next
  }
}
