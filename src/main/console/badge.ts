import { isRinging, type AlertState } from '../../contract/health'
import { hasOutage } from '../../contract/incidents'
import type { ClusterDerivation } from '../../core/observe'
import type { Badge } from './options'

const WORST_FIRST = ['no-quorum', 'unknown', 'at-risk', 'quorate'] as const

const stateOf = (derivation: ClusterDerivation | null) =>
  derivation === null ? 'unknown' : hasOutage(derivation) ? 'no-quorum' : derivation.state

/**
 * What the tray shows of all clusters. A cluster that was stopped on purpose worries nobody; one that is starting is
 * not known to work yet, and of a console that is behind nothing is known.
 */
export function badgeOf(alerts: readonly AlertState[], clusters: readonly (ClusterDerivation | null)[]): Badge {
  const ringing = new Set(alerts.filter(isRinging).map(({ clusterId }) => clusterId))
  const firing = clusters.filter((each) => each?.need === 'needs-you' && ringing.has(each.clusterId)).length
  const states = clusters.map(stateOf)
  const worst = WORST_FIRST.find((each) =>
    states.some((state) => state === each || (each === 'unknown' && (state === 'starting' || state === 'behind'))),
  )
  return { firing, worst: worst ?? 'unknown' }
}

/**
 * Tells the badge when it changes. Computing it walks all clusters, so a cluster that settles as it was before does not
 * cause that.
 */
export class BadgeKeeper {
  private readonly compute: () => Badge
  private readonly tell: (badge: Badge) => void
  /** By cluster: what the badge takes of its last derivation. */
  private readonly standings = new Map<string, string>()
  private told: Badge | null = null

  constructor(compute: () => Badge, tell: (badge: Badge) => void) {
    this.compute = compute
    this.tell = tell
  }

  settled(derivation: ClusterDerivation): void {
    const [{ clusterId, need }, state] = [derivation, stateOf(derivation)]
    if (this.standings.get(clusterId) === `${state} ${need}`) return
    this.standings.set(clusterId, `${state} ${need}`)
    this.renew()
  }

  /** A cluster came, went or was paused. The next one that settles renews the badge. */
  listChanged(): void {
    this.standings.clear()
  }

  renew(): void {
    const badge = this.compute()
    if (this.told?.firing !== badge.firing || this.told.worst !== badge.worst) this.tell((this.told = badge))
  }
}
