/** Remembers from the polls when each member last responded and led, and when each cluster had no quorum. */
import type { NodeObservation } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'
import type { Downtime } from './capture'

interface Sighting {
  upAtMs: number | null
  /** Its latest period as a leader. */
  led: [fromMs: number, untilMs: number] | null
  /** The latest. */
  downtime: Downtime | null
}

export class Sightings {
  readonly members = new Map<string, Sighting>()
  /** The latest period without a quorum. */
  quorumless: { readonly atMs: number; untilMs: number } | null = null

  observe(observations: readonly NodeObservation[], { state, atMs }: ClusterDerivation): void {
    for (const observation of observations) this.#see(observation)
    const isOpen = this.quorumless?.untilMs === Infinity
    if (state === 'no-quorum' && !isOpen) this.quorumless = { atMs, untilMs: Infinity }
    else if (state !== 'no-quorum' && isOpen && this.quorumless) this.quorumless.untilMs = atMs
  }

  #see({ nodeId, atMs, reachability, groups, isUnpolled }: NodeObservation): void {
    if (isUnpolled || reachability === 'auth-failed') return
    const seen = this.members.get(nodeId) ?? { upAtMs: null, led: null, downtime: null }
    this.members.set(nodeId, seen)
    const { upAtMs, downtime, led } = seen
    if (reachability === 'ok') {
      const role = groups[0]?.role
      if (role === 'leader' || role === 'primary') seen.led = [led?.[1] === upAtMs ? led[0] : atMs, atMs]
      if (downtime?.isOver === false) seen.downtime = { ...downtime, isOver: true }
      seen.upAtMs = atMs
      return
    }
    const open = downtime?.isOver === false ? downtime : { upAtMs, downAtMs: atMs, refusedAtMs: null, isOver: false }
    seen.downtime = {
      ...open,
      untilMs: atMs,
      refusedAtMs: open.refusedAtMs ?? (reachability === 'refused' ? atMs : null),
    }
  }
}
