/**
 * What the routes to its primary add to a cluster's state. Their clients cannot write, however well the members are.
 */
import type { ClusterMoment, RouteFault } from '../observation'
import { message } from './message-builders'
import type { ClusterDerivation, HealthIssue } from './types'

const issueOf = ({ kind, ...parameters }: RouteFault, clusterId: string): HealthIssue => ({
  key: `route-down:${parameters.name}`,
  code: 'route-down',
  severity: 'critical',
  clusterId,
  by: [],
  sentence: message(`issue.route.${kind}`, parameters),
  cause: `cause.route-down.${kind}`,
  advice: `advice.route.${kind}`,
  isEffect: true,
})

export function withRouteFaults(derived: ClusterDerivation, { observations }: ClusterMoment): ClusterDerivation {
  if (derived.state === 'stopped' || !observations.some(({ routeFaults }) => routeFaults)) return derived
  const { routeFaults = [] } = observations.reduce((latest, each) => (each.atMs > latest.atMs ? each : latest))
  const issues = routeFaults.flatMap((each) => (each.kind === 'unknown' ? [] : issueOf(each, derived.clusterId)))
  const notes = routeFaults.flatMap(({ kind, name }) => (kind === 'unknown' ? message('route.unknown', { name }) : []))
  const [faults, { rest = [], ...headline }] = [issues.map(({ sentence }) => sentence), derived.sentence]
  const isPartial = issues.length > 0 && derived.writes === 'accepted'
  return {
    ...derived,
    ...(issues.length > 0 && { need: 'needs-you', issues: [...derived.issues, ...issues] }),
    ...(isPartial && { writes: 'partial' }),
    sentence:
      isPartial && headline.key !== 'writes.split'
        ? { ...message('writes.route-down'), rest: [...faults, ...rest, ...notes] }
        : { ...headline, rest: [...rest, ...faults, ...notes] },
  }
}
