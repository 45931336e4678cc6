import { isFiringUnsilenced, type AlertState } from '../../../contract/health'
import { hasOutage } from '../../../contract/incidents'
import type { ClusterDerivation } from '../../../core/observe'
import type { Badge } from '../options'

const WORST_FIRST = ['no-quorum', 'unknown', 'at-risk', 'quorate'] as const

type BadgeStatus = Pick<ClusterDerivation, 'clusterId' | 'need' | 'state' | 'writes' | 'isReadOnly'>

const stateOf = (derivation: BadgeStatus | null) =>
  derivation === null ? 'unknown' : hasOutage(derivation) ? 'no-quorum' : derivation.state

/**
 * Computes the tray badge for all clusters. A deliberately stopped cluster is ignored. A cluster that is starting
 * counts as unknown, as does any cluster while the console lags behind.
 */
export function badgeOf(alerts: readonly AlertState[], clusters: readonly (BadgeStatus | null)[]): Badge {
  const alerting = new Set(alerts.filter(isFiringUnsilenced).map(({ clusterId }) => clusterId))
  const firing = clusters.filter((each) => each?.need === 'needs-you' && alerting.has(each.clusterId)).length
  const states = clusters.map(stateOf)
  const worst = WORST_FIRST.find((each) =>
    states.some((state) => state === each || (each === 'unknown' && (state === 'starting' || state === 'behind'))),
  )
  return { firing, worst: worst ?? 'unknown' }
}

/**
 * Publishes the badge when it changes. Computing it visits all clusters, so updates that leave a cluster's state
 * unchanged are skipped, and those of one batch share a computation.
 */
export class BadgePublisher {
  private readonly compute: () => Badge
  private readonly publish: (badge: Badge) => void
  /** The badge-relevant part of the last derivation, by cluster ID. */
  private readonly lastStates = new Map<string, string>()
  private lastPublished: Badge | null = null
  private isDue = false

  constructor(compute: () => Badge, publish: (badge: Badge) => void) {
    this.compute = compute
    this.publish = publish
  }

  onDerivation(derivation: ClusterDerivation): void {
    const [{ clusterId, need }, state] = [derivation, stateOf(derivation)]
    if (this.lastStates.get(clusterId) === `${state} ${need}`) return
    this.lastStates.set(clusterId, `${state} ${need}`)
    this.refresh()
  }

  /** Call when a cluster is added, removed or paused. The next cluster update refreshes the badge. */
  listChanged(): void {
    this.lastStates.clear()
  }

  refresh(): void {
    if (!this.isDue) queueMicrotask(() => this.publishIfChanged())
    this.isDue = true
  }

  private publishIfChanged(): void {
    this.isDue = false
    const badge = this.compute()
    if (this.lastPublished?.firing !== badge.firing || this.lastPublished.worst !== badge.worst)
      this.publish((this.lastPublished = badge))
  }
}
