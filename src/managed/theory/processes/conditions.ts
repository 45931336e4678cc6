/**
 * Evaluates the conditions that a theory scenario on real processes waits for. plan.ts describes each.
 *
 * A snapshot is the console's view of the cluster: `moment` holds the members' raw responses to a poll, and
 * `derivation` what the console computed from them. An issue is a health problem that the console found; it raises an
 * alert unless its rule is off.
 */
import { withoutHostIssues } from './console'
import { measurementsOf, REPLICATION } from './links'
import type { WaitCondition } from './plan'
import { responseOf, responsesIn, leaderIn, frameCountsOf, linkIn, pairsOf, rttOf } from './record-queries'
import type { ConsoleSnapshot } from './record'

/** Exactly these members respond, and they are connected to each other and to no other member. */
function areLinked(snapshot: ConsoleSnapshot, ids: readonly string[]): boolean {
  const responses = responsesIn(snapshot)
  return (
    responses.length === ids.length &&
    pairsOf(ids).every((ends) => rttOf(snapshot, ends) !== null) &&
    responses.every(({ links }) => links.every(({ peerId, connected }) => connected === ids.includes(peerId)))
  )
}

/** The cluster has a quorum, perhaps with no member to spare (`at-risk`), and its leader responds. */
const hasLeader = (snapshot: ConsoleSnapshot): boolean =>
  ['quorate', 'at-risk'].includes(snapshot.derivation.state) &&
  responseOf(snapshot, leaderIn(snapshot) ?? '') !== undefined

/** The leader commits writes (it reports a commit latency), and this member's lag is positive or unknown. */
function isLagging(snapshot: ConsoleSnapshot, id: string): boolean {
  const leader = responseOf(snapshot, leaderIn(snapshot) ?? '')
  const lag = leader?.groups[0]?.peers.find((peer) => peer.id === id)?.lag.entries
  return typeof leader?.vitals?.['commit-p50-ms'] === 'number' && lag !== undefined && lag !== 0n
}

function isReplicating(snapshot: ConsoleSnapshot): boolean {
  const links = responseOf(snapshot, leaderIn(snapshot) ?? '')?.links ?? []
  return (
    links.length > 0 &&
    links.every(({ messagesPerSecond }) =>
      Object.entries(messagesPerSecond).some(([kind, rate]) => REPLICATION.test(kind) && rate > 0),
    )
  )
}

/** Exactly these issues exist, and the alerts match them. Issues that a busy host causes are ignored. */
function hasOnlyIssues(
  { derivation, alerts, thresholds: { rulesOff = [] } }: ConsoleSnapshot,
  keys: readonly string[],
): boolean {
  const issues = withoutHostIssues(derivation.issues.map(({ key }) => key))
  return (
    issues.join() === keys.toSorted().join() &&
    withoutHostIssues(alerts).join() === issues.filter((key) => !rulesOff.some((code) => key.startsWith(code))).join()
  )
}

/** `first` is the snapshot before the first step. The condition must name members by id, not as `new`. */
export function conditionHolds(condition: WaitCondition, snapshot: ConsoleSnapshot, first: ConsoleSnapshot): boolean {
  const ids = snapshot.processes.map(({ nodeId }) => nodeId)
  const { derivation } = snapshot
  switch (condition.is) {
    // Every member responds and votes, and every link is up.
    case 'whole':
      return (
        derivation.state === 'quorate' &&
        derivation.margin.voters === ids.length &&
        areLinked(snapshot, ids) &&
        pairsOf(ids).every((ends) => linkIn(snapshot, ends)?.connected === true)
      )
    // Only this member is unreachable.
    case 'silent':
      return areLinked(
        snapshot,
        ids.filter((id) => id !== condition.node),
      )
    case 'led':
      return hasLeader(snapshot)
    case 'served':
      return responsesIn(snapshot).some(({ extras }) => Number(extras['clients']) > 0)
    case 'replicating':
      return isReplicating(snapshot)
    case 'lagging':
      return hasLeader(snapshot) && isLagging(snapshot, condition.node)
    // All members have applied the same data.
    case 'level':
      return (
        responsesIn(snapshot).length === ids.length &&
        new Set(responsesIn(snapshot).map(({ extras }) => extras['appliedHash'])).size === 1
      )
    case 'slow':
      return (rttOf(snapshot, condition) ?? 0) >= condition.atLeastMs
    // The measured delay and loss match the injected faults.
    case 'measured':
      return measurementsOf(first, snapshot).every(({ isClose }) => isClose)
    // The link has lost or duplicated a frame, and every link reports its counts.
    case 'counted':
      return (
        (frameCountsOf(first, snapshot, condition)?.[condition.what] ?? 0) > 0 &&
        pairsOf(ids).every((ends) => frameCountsOf(first, snapshot, ends) !== null)
      )
    case 'issue':
      return derivation.issues.some(({ key }) => key === condition.key)
    case 'only':
      return hasOnlyIssues(snapshot, condition.keys)
  }
}
