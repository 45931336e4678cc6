import { isRinging, type AlertState } from '../../contract/health'
import type { ClusterDerivation } from '../../core/observe'
import type { Badge } from './options'

const WORST_FIRST = ['no-quorum', 'unknown', 'at-risk', 'quorate'] as const

/** What the tray shows of all clusters. A cluster that was stopped on purpose worries nobody; one that is starting is not known to work yet, and of a console that is behind nothing is known. */
export function badgeOf(alerts: readonly AlertState[], clusters: readonly (ClusterDerivation | null)[]): Badge {
  const ringing = new Set(alerts.filter(isRinging).map(({ clusterId }) => clusterId))
  const firing = clusters.filter((each) => each?.need === 'needs-you' && ringing.has(each.clusterId)).length
  const states = clusters.map((each) => each?.state ?? 'unknown')
  const worst = WORST_FIRST.find((each) => states.some((state) => state === each || (each === 'unknown' && (state === 'starting' || state === 'behind'))))
  return { firing, worst: worst ?? 'unknown' }
}
