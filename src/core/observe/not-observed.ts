/** A single issue, with its cause, for all members that the console cannot observe. */
import { isContainerAddress, textOf } from '../base'
import { isUntrusted } from '../observation'
import { membersMessage, CONSOLE } from './message-builders'
import type { GroupState, MemberState } from './group-state'
import type { DerivationState } from './derivation-state'
import type { ClusterDerivation, ClusterState, HealthIssue } from './types'

/** The first cause that applies to any member names the issue. */
const CAUSES = [
  { kind: 'unsupported', cause: 'cause.unsupported', advice: 'advice.unsupported' },
  { kind: 'locked', cause: 'cause.locked', advice: 'advice.unlock' },
  { kind: 'no-secret', cause: 'cause.no-secret', advice: 'advice.check-credentials' },
  { kind: 'host', cause: 'cause.route', advice: 'advice.check-route' },
  { kind: 'tunnel-down', cause: 'cause.tunnel', advice: 'advice.check-tunnel' },
  { kind: 'login', cause: 'cause.login', advice: 'advice.fix-login' },
  { kind: 'auth-failed', cause: 'cause.credentials', advice: 'advice.check-credentials' },
  { kind: 'unjoined', cause: 'cause.unjoined', advice: 'advice.unjoined' },
  { kind: 'unidentified', cause: 'cause.unidentified', advice: 'advice.other-address' },
  { kind: 'unread', cause: 'cause.unread', advice: 'advice.check-route' },
  { kind: 'unreachable', cause: 'cause.route', advice: 'advice.check-route' },
] as const
const CLOSED_PATH = { cause: 'cause.closed-path', advice: 'advice.open-path' } as const

/**
 * The other members take up to this long to report a hung member. Until then it looks like one that only the console
 * cannot reach.
 */
const DETECTED_WITHIN_MS = 15_000
const SHORT_GAP_MS = 20_000

function kindOf({ observation }: MemberState): (typeof CAUSES)[number]['kind'] {
  if (observation?.relative !== undefined) return 'unsupported'
  if (observation?.lacksSecret === 'locked') return 'locked'
  if (observation?.lacksSecret) return 'no-secret'
  // Only the reason tells an expired token from a missing privilege or an unreachable API server.
  if (observation?.reachability === 'tunnel-down' && observation.source.path === 'port-forward') return 'unread'
  // The reason names the port to publish, or says that the daemon is down.
  if (isContainerAddress(observation?.unreachedHost)) return 'unread'
  if (observation?.reachability === 'tunnel-down')
    return observation.unreachedHost === undefined ? 'tunnel-down' : 'host'
  // Only the reason tells a wrong password from a locked user or a missing TLS setting.
  if (observation?.reachability === 'auth-failed') return observation.reason ? 'login' : 'auth-failed'
  if (observation?.isUnjoined) return 'unjoined'
  if (observation?.reachability === 'unknown' || observation?.isReportedReady) return 'unread'
  return observation?.isUnidentified ? 'unidentified' : 'unreachable'
}

/** Members that were never reached are a gap in the setup. That is only a notice while the cluster's state is known. */
function outOfReachIssues(groupState: GroupState, state?: ClusterState): HealthIssue[] {
  const { memberStates, unobserved, moment, quorum, isr, confirmedByLeader } = groupState
  const members = memberStates.filter(({ id, observation }) => unobserved.has(id) && !isUntrusted(observation))
  const addresses = memberStates.flatMap(({ observation }) => observation?.unreachedPeers ?? [])
  if (members.length + addresses.length === 0) return []
  const unconfirmed =
    quorum && !isr ? members.filter(({ id, voter, stale }) => voter && !stale && !confirmedByLeader.has(id)) : []
  return [
    {
      key: state === 'unknown' ? 'not-observed' : 'out-of-reach',
      code: 'not-observed',
      severity: state === 'unknown' ? 'warning' : 'info',
      clusterId: moment.clusterId,
      nodeIds: members.map(({ id }) => id),
      by: [CONSOLE],
      sentence: membersMessage('issue.not-observed.out-of-reach', [...addresses.map((name) => ({ name })), ...members]),
      cause: 'cause.out-of-reach',
      advice: 'advice.map-address',
      ...(unconfirmed.length > 0 && {
        key: 'not-observed',
        severity: 'warning',
        nodeIds: unconfirmed.map(({ id }) => id),
        sentence: membersMessage('issue.not-observed.unconfirmed', unconfirmed),
        pendingForMsMin: DETECTED_WITHIN_MS,
      }),
    },
  ]
}

export function notObservedIssues({
  groupState,
  state,
}: {
  readonly groupState: GroupState
  readonly state?: ClusterState
}): HealthIssue[] {
  const unseen = groupState.memberStates.filter(
    ({ id, observation }) => groupState.unobserved.has(id) && !observation?.isOutOfReach && !isUntrusted(observation),
  )
  const found = CAUSES.find(({ kind }) => unseen.some((member) => kindOf(member) === kind))
  if (found === undefined) return outOfReachIssues(groupState, state)
  const { kind, cause, advice } = found
  const named = unseen.filter((member) => kindOf(member) === kind)
  const hosts = [...new Set(named.flatMap(({ observation }) => observation?.unreachedHost ?? []))].join(', ')
  const areNamedAfterHosts =
    kind === 'host' && named.every(({ name, observation }) => name === observation?.unreachedHost)
  const isWholeCluster = state !== 'no-quorum' && !groupState.memberStates.some(({ answering }) => answering)
  return [
    {
      key: 'not-observed',
      code: 'not-observed',
      severity: isWholeCluster ? 'critical' : 'warning',
      clusterId: groupState.moment.clusterId,
      nodeIds: unseen.map(({ id }) => id),
      by: [CONSOLE],
      sentence: membersMessage(
        `issue.not-observed.${areNamedAfterHosts ? 'own-host' : kind}`,
        named,
        kind === 'host'
          ? { hosts }
          : ['unread', 'login', 'unsupported', 'unjoined'].includes(kind)
            ? { reason: (named[0]?.observation && textOf(named[0].observation, 'reason')) ?? '' }
            : {},
      ),
      cause,
      advice: named.every(({ observation }) => observation?.isOwnLimit) ? 'advice.raise-own-limit' : advice,
      ...(named.every(({ observation }) => observation?.isReportedReady) && CLOSED_PATH),
      ...(['unreachable', 'unread', 'unjoined'].includes(kind) &&
        !isWholeCluster && { pendingForMsMin: DETECTED_WITHIN_MS }),
    },
  ]
}

/** A cluster that is out of sight may have lost power, but most gaps end within seconds. */
export function withShortGapAsWarning(
  { issues, atMs }: Pick<ClusterDerivation, 'issues' | 'atMs'>,
  { respondedAtMs }: DerivationState,
): HealthIssue[] {
  const isShort = (): boolean => atMs - Math.max(...respondedAtMs.values()) < SHORT_GAP_MS
  return issues.map((issue) =>
    issue.code === 'not-observed' && issue.severity === 'critical' && isShort()
      ? { ...issue, severity: 'warning' }
      : issue,
  )
}
