import { isFiringUnsilenced, type AlertState } from '#contract/health'
import type { Badge } from '#contract/host'
import { diff } from '#core/base'
import { conditionOf, CONDITIONS, type ClusterDerivation, type Status } from '#core/observe'

export interface BadgeCluster {
  readonly id: string
  readonly name: string
  readonly status: Status | null
}

/** Computes the tray badge for the clusters that are monitored. */
export function badgeOf(alerts: readonly AlertState[], clusters: readonly BadgeCluster[]): Badge {
  const alerting = new Set(alerts.filter(isFiringUnsilenced).map(({ clusterId }) => clusterId))
  const firing = clusters.filter(({ id, status }) => status?.need === 'needs-you' && alerting.has(id)).length
  const conditions = clusters.map(({ status }) => conditionOf(status))
  const worst = CONDITIONS.find((each) => conditions.includes(each)) ?? 'unknown'
  return { firing, worst, names: clusters.flatMap(({ name }, at) => (conditions[at] === worst ? name : [])) }
}

/**
 * Publishes the badge when it changes. Computing it visits all clusters, so updates that leave a cluster's state
 * unchanged are skipped, and those of one batch share a computation.
 */
export class BadgePublisher {
  private readonly compute: () => Badge
  private readonly publish: ((badge: Badge) => void) | undefined
  /** The badge-relevant part of the last derivation, by cluster ID. */
  private readonly lastStates = new Map<string, string>()
  private lastPublished: Badge | null = null
  private isDue = false

  /** Without `publish`, as in a server, nothing is computed. */
  constructor(compute: () => Badge, publish?: (badge: Badge) => void) {
    this.compute = compute
    this.publish = publish
  }

  onDerivation(derivation: ClusterDerivation): void {
    const [{ clusterId, need }, state] = [derivation, conditionOf(derivation)]
    if (this.lastStates.get(clusterId) === `${state} ${need}`) return
    this.lastStates.set(clusterId, `${state} ${need}`)
    this.refresh()
  }

  /** Call when a cluster is added, removed or paused. */
  listChanged(): void {
    this.lastStates.clear()
    this.refresh()
  }

  refresh(): void {
    if (!this.isDue) queueMicrotask(() => this.publishIfChanged())
    this.isDue = true
  }

  private publishIfChanged(): void {
    this.isDue = false
    if (this.publish === undefined) return
    const badge = this.compute()
    if (diff(this.lastPublished, badge) !== undefined) this.publish((this.lastPublished = badge))
  }
}
