/** Runs the resolver on every update of a cluster, and keeps each result as the memory for the next. */
import type { ClusterQuery } from '../../../contract/discovery'
import { fail, filterByName, ok, type Result } from '../../../core/base'
import type { ClusterMoment } from '../../../core/observation'
import {
  answerOf,
  emptyAnswer,
  needsGroup,
  resolvableGroupIds,
  resolveCluster,
  type Answer,
  type ClusterDerivation,
  type Resolution,
  type ResolverInput,
} from '../../../core/observe'
import { recall, type Past } from './recall'

/** Until every member has been polled, a deposed primary may look like the only one. This bounds the wait. */
export const FIRST_POLLS_MS = 8_000
/** Per cluster. The group that was queried longest ago is forgotten, and recalled from history if it is needed. */
const GROUPS_TRACKED_MAX = 256
const GROUPS_HINTED_MAX = 5

export interface ClusterPorts {
  readonly nowMs: () => number
  /** Null if there is no such cluster. */
  readonly inputOf: (clusterId: string) => ResolverInput | null
  readonly past: Past
  readonly viaOf: (clusterId: string) => string | undefined
}

export interface Update {
  readonly moment: ClusterMoment
  readonly changed: boolean
  readonly derivation: Pick<ClusterDerivation, 'state'>
}

interface Entry {
  readonly sinceMs: number
  /** Null until the first polls are complete. */
  input: ResolverInput | null
  state: ClusterDerivation['state']
  /** By group id, least recently queried first. Null stands for the cluster, and is never forgotten. */
  readonly resolutions: Map<string | null, Resolution>
}

export type ResolveResult = Result<Answer, 'not-found' | 'group-needed'>

const NO_CLUSTER = fail('not-found', 'There is no such cluster.')

const isPolled = ({ expected, observations }: ClusterMoment): boolean =>
  expected.length > 0 && expected.every(({ id }) => observations.some(({ nodeId }) => nodeId === id))

/** Returns the id of the group that a query means; null for the cluster. */
function groupOf(
  input: ResolverInput,
  { group, role }: ClusterQuery,
): Result<string | null, 'not-found' | 'group-needed'> {
  if (group === undefined && (role === 'any' || !needsGroup(input))) return ok(null)
  const ids = resolvableGroupIds(input)
  const hint = (): string => `Its groups include ${ids.slice(0, GROUPS_HINTED_MAX).join(', ')}.`
  if (group === undefined) return fail('group-needed', 'The cluster has several groups. Name one.', hint())
  // A cluster whose members have never responded may have any group.
  if (ids.length === 0 || ids.includes(group)) return ok(group)
  const [only, ...others] = filterByName(ids, group, (id) => [id, id.slice(id.lastIndexOf('/') + 1)])
  return only !== undefined && others.length === 0
    ? ok(only)
    : fail('not-found', `The cluster has no group called ${group}.`, hint())
}

export class ClusterResolutions {
  readonly #ports: ClusterPorts
  readonly #entries = new Map<string, Entry>()

  constructor(ports: ClusterPorts) {
    this.#ports = ports
  }

  /** Returns false if no answer can have changed. */
  observe({ moment, changed, derivation: { state } }: Update): boolean {
    const { clusterId } = moment
    const entry: Entry = this.#entries.get(clusterId) ?? {
      sinceMs: moment.atMs,
      input: null,
      state,
      resolutions: new Map(),
    }
    this.#entries.set(clusterId, entry)
    if (!changed && state === 'quorate' && entry.state === state && entry.input !== null) return false
    entry.state = state
    const whole = this.#ports.inputOf(clusterId)
    const isDue = entry.input !== null || isPolled(moment) || Math.abs(moment.atMs - entry.sinceMs) >= FIRST_POLLS_MS
    if (whole === null || !isDue) return false
    // The update's own moment is the one whose group state is cached.
    const input = (entry.input = { ...whole, moment })
    for (const group of new Set([null, ...entry.resolutions.keys()])) this.#advance(entry, input, group)
    return true
  }

  isSettled(clusterId: string): boolean {
    return (this.#entries.get(clusterId)?.input ?? null) !== null
  }

  /** False for a deposed primary, and for every member until the first polls are complete. */
  mayLead(clusterId: string, memberId: string): boolean {
    return this.#entries.get(clusterId)?.resolutions.get(null)?.deposedIds.includes(memberId) === false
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
    const group =
      query.group !== undefined && resolutions.has(query.group) ? ok(query.group) : groupOf(entry.input, query)
    if (!group.ok) return group
    const resolution = resolutions.get(group.value) ?? this.#advance(entry, entry.input, group.value)
    if (resolution !== null && resolutions.delete(group.value)) resolutions.set(group.value, resolution)
    if (resolutions.size > GROUPS_TRACKED_MAX) resolutions.delete(this.trackedGroups(query.clusterId)[0] ?? '')
    const answer = this.#answer(query, resolution)
    return ok(entry.state === 'behind' ? { ...answer, isStale: true } : answer)
  }

  resolveAt(query: ClusterQuery, atMs: number): Result<Answer, 'not-found' | 'group-needed' | 'unavailable'> {
    const now = this.#ports.inputOf(query.clusterId)
    if (now === null) return NO_CLUSTER
    const then = this.#ports.past(query.clusterId, atMs)
    if (!then.ok) return then
    const input = { ...then.value, isManaged: now.isManaged }
    const group = groupOf(input, query)
    return group.ok ? ok(this.#answer(query, recall(input, group.value, this.#ports.past))) : group
  }

  forget(clusterId: string): void {
    this.#entries.delete(clusterId)
  }

  #answer({ clusterId, role, maxLag }: ClusterQuery, resolution: Resolution | null): Answer {
    return resolution === null
      ? emptyAnswer('resolve.none.unknown')
      : { ...answerOf(resolution, role, maxLag), via: this.#ports.viaOf(clusterId) ?? null }
  }

  #advance({ resolutions }: Entry, input: ResolverInput, group: string | null): Resolution | null {
    const previous = resolutions.get(group)
    const next = previous ? resolveCluster(input, group, previous) : recall(input, group, this.#ports.past)
    if (next === null) resolutions.delete(group)
    else resolutions.set(group, next)
    return next
  }
}
