/** Remembers from the polls when each member last responded, and when each cluster accepted no writes. */
import { isUnknown, type NodeObservation } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'
import type { CounterSource } from '../../engines/cause-table'
import { TIMING, type Downtime } from './capture'

export interface Sighting {
  upAtMs: number | null
  /** It has reported a role in a group that has a leader, or needs none. */
  hasServed?: boolean
  /** The latest. */
  downtime: Downtime | null
  /** Null while it is down. */
  observation: NodeObservation | null
  /** From before the latest downtime. */
  beforeSilence: CounterSource['beforeSilence']
}

const isServing = ({ role, leaderId, rule }: NodeObservation['groups'][number]): boolean =>
  !isUnknown(role) && (typeof leaderId === 'string' || rule === 'last-view')

export class Sightings {
  readonly members = new Map<string, Sighting>()
  /** The latest period without writes. */
  outage: { readonly atMs: number; readonly untilMs: number } | null = null

  /** How often a member has failed or returned, or writes have stopped or resumed. */
  changeCount = 0
  /** The latest period of polls without a long gap. */
  #watched = { sinceMs: Infinity, untilMs: -Infinity }

  /** False if the fault that showed at `atMs` may have been there at the first poll. */
  sawHealthyBefore(atMs: number): boolean {
    const sawFailure = [...this.members.values()].some(
      ({ downtime }) => (downtime?.upAtMs ?? 0) >= this.#watched.sinceMs,
    )
    return sawFailure || this.#watched.sinceMs < atMs - TIMING.shutdownMs
  }

  observe(observations: readonly NodeObservation[], { state, writes, atMs }: ClusterDerivation): void {
    const isContinued = atMs - this.#watched.untilMs <= TIMING.faultMs
    this.#watched = { sinceMs: isContinued ? this.#watched.sinceMs : atMs, untilMs: atMs }
    for (const observation of observations) this.#see(observation)
    const [isOpen, isDown] = [this.outage?.untilMs === Infinity, state === 'no-quorum' || writes === 'refused']
    if (isOpen === isDown || (isOpen && writes === 'unknown')) return
    this.changeCount += 1
    this.outage = this.outage && isOpen ? { ...this.outage, untilMs: atMs } : { atMs, untilMs: Infinity }
  }

  #see(observation: NodeObservation): void {
    const { nodeId, atMs, reachability, isUnpolled } = observation
    if (isUnpolled || reachability === 'auth-failed') return
    const seen = this.members.get(nodeId) ?? { upAtMs: null, downtime: null, observation: null, beforeSilence: null }
    this.members.set(nodeId, seen)
    const { upAtMs, downtime, observation: last } = seen
    seen.observation = reachability === 'ok' ? observation : null
    if ((last === null) !== (seen.observation === null)) this.changeCount += 1
    if (reachability === 'ok') {
      if (downtime?.isOver === false) seen.downtime = { ...downtime, isOver: true }
      seen.upAtMs = atMs
      seen.hasServed ||= !observation.joining && observation.groups.some(isServing)
      return
    }
    if (last) seen.beforeSilence = { atMs: last.atMs, extras: last.extras }
    const open = downtime?.isOver === false ? downtime : { upAtMs, downAtMs: atMs, refusedAtMs: null, isOver: false }
    seen.downtime = {
      ...open,
      untilMs: atMs,
      refusedAtMs: open.refusedAtMs ?? (reachability === 'refused' ? atMs : null),
    }
  }
}
