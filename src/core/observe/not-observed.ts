/** One issue for all members that the console cannot see, which names the cause. */
import { about, CONSOLE } from './sentence'
import type { Survey, Voice } from './survey'
import type { ClusterState, HealthIssue } from './types'

/** The first that holds for some member names the issue. */
const CAUSES = [
  { kind: 'no-secret', cause: 'cause.no-secret', advice: 'advice.check-credentials' },
  { kind: 'host', cause: 'cause.route', advice: 'advice.check-route' },
  { kind: 'tunnel-down', cause: 'cause.tunnel', advice: 'advice.check-tunnel' },
  { kind: 'auth-failed', cause: 'cause.credentials', advice: 'advice.check-credentials' },
  { kind: 'unidentified', cause: 'cause.unidentified', advice: 'advice.other-address' },
  { kind: 'unread', cause: 'cause.unread', advice: 'advice.check-route' },
  { kind: 'unreachable', cause: 'cause.route', advice: 'advice.check-route' },
] as const

/**
 * The others take up to this long to report a frozen member. Until then it looks like one that only the console misses.
 */
const DETECTED_WITHIN_MS = 15_000

function kindOf({ observation }: Voice): (typeof CAUSES)[number]['kind'] {
  if (observation?.lacksSecret) return 'no-secret'
  if (observation?.reachability === 'tunnel-down')
    return observation.unreachedHost === undefined ? 'tunnel-down' : 'host'
  if (observation?.reachability === 'auth-failed') return 'auth-failed'
  if (observation?.reachability === 'unknown') return 'unread'
  return observation?.isUnidentified ? 'unidentified' : 'unreachable'
}

export function notObserved({
  survey,
  state,
}: {
  readonly survey: Survey
  readonly state?: ClusterState
}): HealthIssue[] {
  const unseen = survey.voices.filter(({ id }) => survey.unobserved.has(id))
  const found = CAUSES.find(({ kind }) => unseen.some((voice) => kindOf(voice) === kind))
  if (found === undefined) return []
  const { kind, cause, advice } = found
  const named = unseen.filter((voice) => kindOf(voice) === kind)
  const hosts = [...new Set(named.flatMap(({ observation }) => observation?.unreachedHost ?? []))].join(', ')
  const isWhole = state !== 'no-quorum' && !survey.voices.some(({ answering }) => answering)
  return [
    {
      key: 'not-observed',
      code: 'not-observed',
      severity: isWhole ? 'critical' : 'warning',
      clusterId: survey.moment.clusterId,
      nodeIds: unseen.map(({ id }) => id),
      by: [CONSOLE],
      sentence: about(
        `issue.not-observed.${kind}`,
        named,
        kind === 'host' ? { hosts } : kind === 'unread' ? { reason: named[0]?.observation?.reason ?? '' } : {},
      ),
      cause,
      advice,
      ...((kind === 'unreachable' || kind === 'unread') && !isWhole && { pendingForMsMin: DETECTED_WITHIN_MS }),
    },
  ]
}
