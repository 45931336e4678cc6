/**
 * What the errors of clients add to a cluster's state. The members are well and no failover would help, so this is
 * laid over the finished derivation, and whatever moves traffic or members goes by `ownWritesOf`.
 */
import type { ClientFailure, ClientWrites, ClusterMoment, NodeObservation, Writes } from '../observation'
import { soleLeaderOf } from './groups'
import { formatNames, message } from './message-builders'
import { DEFAULT_LIMITS } from './rules'
import { isSlowness, slowIssuesOf } from './slow-writes'
import { joinMessages } from './summary'
import type { ClusterDerivation, HealthIssue, LocalizedMessage, Thresholds } from './types'

export const CLIENT_WRITES_FAILING = 'client-writes-failing'
export const ERRORS_ROSE = 'client-errors-rose'

type WriteStatus = Pick<ClusterDerivation, 'writes' | 'ownWrites'>
type Failing = NodeObservation & { readonly failure: ClientFailure }

/** Returns whether the cluster takes writes, regardless of the errors that it gives to clients. */
export const ownWritesOf = ({ writes, ownWrites }: WriteStatus): Writes => ownWrites ?? writes

/** True if another fault stops writes, and so explains the errors of clients. */
export const isStoppedByCluster = (status: WriteStatus): boolean => ['refused', 'partial'].includes(ownWritesOf(status))

function isCritical({ writesPerSecond, earlierPerSecond, ...failure }: ClientFailure, dropShare: number): boolean {
  // With no known fall of the total, the client is one of several, or writes to a follower.
  if (earlierPerSecond === undefined) return (failure.isOfWriter ?? failure.hadCommits) === true
  return (
    writesPerSecond <= (1 - dropShare) * earlierPerSecond ||
    (failure.isOfWriter === true && dropShare <= DEFAULT_LIMITS.writeDropShare)
  )
}

const errorsOf = (code: string | undefined, errors: number): LocalizedMessage['parameters'] => ({
  errorsKey: `client-errors.${code === undefined ? 'uncoded' : 'coded'}`,
  errors: Number(errors.toPrecision(2)),
  ...(code !== undefined && { code }),
})

function coincidenceOf({ clusterId, nodeId, name, clientWrites }: NodeObservation): HealthIssue[] {
  if (clientWrites?.coincidence === undefined) return []
  const {
    code,
    errorsPerSecond,
    writesPerSecond: writes,
    earlierPerSecond: earlier,
    isOfLogins,
  } = clientWrites.coincidence
  const rates = { name, ...errorsOf(code, errorsPerSecond), writes }
  return [
    {
      key: `${ERRORS_ROSE}:${nodeId}`,
      code: ERRORS_ROSE,
      severity: 'warning',
      clusterId,
      nodeId,
      by: [nodeId],
      sentence:
        isOfLogins && earlier === undefined
          ? message('issue.logins-failing', rates)
          : earlier === undefined
            ? message('issue.failed-writes-logged', rates)
            : message('issue.client-errors-rose', { ...rates, earlier }),
      isStated: true,
      cause: 'cause.client-errors-rose',
      advice: earlier === undefined ? 'advice.logged-failures' : 'advice.client-errors-rose',
    },
  ]
}

function issueOf(first: Failing, all: readonly Failing[], { writeDropShare }: Thresholds): HealthIssue {
  const total = (name: keyof ClientFailure & `${string}PerSecond`): number =>
    Number(all.reduce((sum, { failure }) => sum + (failure[name] ?? 0), 0).toPrecision(2))
  const { code, isMisdirected } = first.failure
  const nodeIds = all.map(({ nodeId }) => nodeId)
  const earlier = total('earlierPerSecond')
  const hasFallen = !isMisdirected && earlier > total('writesPerSecond')
  const topic = isMisdirected ? 'misdirected-writes' : 'client-writes'
  return {
    key: CLIENT_WRITES_FAILING,
    code: CLIENT_WRITES_FAILING,
    severity: all.some(({ failure }) => isCritical(failure, writeDropShare)) ? 'critical' : 'warning',
    clusterId: first.clusterId,
    nodeId: first.nodeId,
    nodeIds,
    by: nodeIds,
    sentence: message(`issue.client-writes.${isMisdirected ? 'misdirected' : hasFallen ? 'fallen' : 'failing'}`, {
      name: formatNames(all),
      ...errorsOf(code, total('errorsPerSecond')),
      writes: total('writesPerSecond'),
      ...(hasFallen && { earlier }),
    }),
    isStated: true,
    cause: `cause.${topic}`,
    advice: `advice.${topic}`,
    clientsFailSinceMs: Math.min(...all.map(({ failure }) => failure.sinceMs)),
  }
}

/** Without earlier writes, a rotated password looks like a stale client of an idle cluster. */
function loginNotes(members: readonly NodeObservation[]): LocalizedMessage[] {
  const rejecting = members.flatMap(({ name, clientWrites }) =>
    clientWrites?.failingLogins && !clientWrites.coincidence ? { name, ...clientWrites.failingLogins } : [],
  )
  if (rejecting[0] === undefined) return []
  const errors = rejecting.reduce((sum, each) => sum + each.errorsPerSecond, 0)
  return [message('clients.logins-failing', { names: formatNames(rejecting), ...errorsOf(rejecting[0].code, errors) })]
}

/** Clients whose writes wait have not left. */
const silenceOf = ({ clientWrites, progress }: NodeObservation): ClientWrites['silence'] =>
  progress?.hasObstacle ? undefined : clientWrites?.silence

function idleNotes(members: readonly NodeObservation[]): LocalizedMessage[] {
  const silent = members.flatMap((each) => {
    const silence = silenceOf(each)
    return silence ? { name: each.name, ...silence } : []
  })
  const silence = {
    names: formatNames(silent),
    sinceAtMs: Math.max(...silent.map(({ sinceMs }) => sinceMs)),
    earlier: Number(silent.reduce((sum, each) => sum + each.earlierPerSecond, 0).toPrecision(2)),
  }
  return [...(silent.length > 0 ? [message('clients.silent', silence)] : []), ...loginNotes(members)]
}

/** A symptom takes the place of the claim that writes go on. */
const headed = (sentence: LocalizedMessage, key: string | undefined): LocalizedMessage =>
  key && sentence.key === 'writes.go-on' ? { ...sentence, key } : sentence

/** Writes do not go on if no client makes any, and either the leader's writers have left or logins fail. */
function withIdleClients(derived: ClusterDerivation, members: readonly NodeObservation[]): ClusterDerivation {
  const sentence = joinMessages(derived.sentence, ...idleNotes(members))
  const leader = members.find(({ nodeId }) => nodeId === soleLeaderOf(derived))
  const [{ failingLogins, coincidence } = {}, silence] = [leader?.clientWrites, leader && silenceOf(leader)]
  const mayBeLockedOut = coincidence && failingLogins && derived.writes === 'accepted'
  return {
    ...derived,
    ...(mayBeLockedOut && { writes: 'unknown', ownWrites: derived.writes }),
    sentence: headed(sentence, failingLogins ? 'writes.logins-failing' : silence && 'writes.silent'),
  }
}

/** It raises no issue, since a single failed write suffices. */
function withDoubt(derived: ClusterDerivation, members: readonly NodeObservation[]): ClusterDerivation {
  const { writes, need, sentence } = derived
  if (writes !== 'accepted' || sentence.key === 'writes.split') return derived
  const doubt = message('clients.in-doubt', { names: formatNames(members) })
  return {
    ...derived,
    writes: 'unknown',
    ownWrites: writes,
    need: need === 'well' ? 'watch' : need,
    sentence: { ...message('writes.unknown'), rest: [doubt, ...(sentence.rest ?? [])] },
  }
}

function withFailure(
  derived: ClusterDerivation,
  first: Failing,
  all: readonly Failing[],
  thresholds: Thresholds,
): ClusterDerivation {
  const { rest = [], ...headline } = derived.sentence
  const alike = all.filter(({ failure }) => failure.isMisdirected === first.failure.isMisdirected)
  const issue = issueOf(first, alike, thresholds)
  const others = rest.filter(({ key }) => key !== 'writes.confirmed')
  return {
    ...derived,
    writes: 'partial',
    ownWrites: derived.writes,
    need: issue.severity === 'critical' || derived.need === 'needs-you' ? 'needs-you' : 'watch',
    issues: issue.severity === 'critical' ? [issue, ...derived.issues] : [...derived.issues, issue],
    sentence:
      headline.key === 'writes.split'
        ? { ...headline, rest: [...others, issue.sentence] }
        : { ...message('writes.clients-failing'), rest: [issue.sentence, ...others] },
  }
}

/** Adds issues that leave the state of writes as it is. */
function withSideIssues(
  derived: ClusterDerivation,
  issues: readonly HealthIssue[],
  { rulesOff }: Thresholds,
): ClusterDerivation {
  const active = issues.filter(({ code }) => !rulesOff?.includes(code))
  const warnings = active.filter(({ severity }) => severity !== 'info')
  if (active.length === 0) return derived
  const headline = active.every(({ code }) => isSlowness(code)) ? 'writes.slow' : 'writes.clients-failing'
  const needsWatching = derived.need === 'well' && warnings.length > 0
  return {
    ...derived,
    ...(needsWatching && { need: 'watch' }),
    ...(needsWatching && warnings.every(({ code }) => isSlowness(code)) && { isOnlySlow: true }),
    issues: [...derived.issues, ...active],
    sentence: joinMessages(headed(derived.sentence, headline), ...active.map(({ sentence }) => sentence)),
  }
}

export function withClientWrites(
  derived: ClusterDerivation,
  { observations }: ClusterMoment,
  thresholds: Thresholds,
): ClusterDerivation {
  const { state, topology } = derived
  const members = observations.filter(
    ({ nodeId, clientWrites }) => clientWrites && topology.nodes.some(({ id, stale }) => id === nodeId && !stale),
  )
  if (members.length === 0 || isStoppedByCluster(derived) || (state !== 'quorate' && state !== 'at-risk'))
    return derived
  const watched = thresholds.rulesOff?.includes(CLIENT_WRITES_FAILING) ? [] : members
  const failing = watched.flatMap((each) =>
    each.clientWrites?.failure ? { ...each, failure: each.clientWrites.failure } : [],
  )
  const first = failing.find(({ failure }) => isCritical(failure, thresholds.writeDropShare)) ?? failing[0]
  const sideIssues = [
    ...members.flatMap((each) => slowIssuesOf(each, derived, thresholds)),
    ...watched.flatMap(coincidenceOf),
  ]
  if (first) return withSideIssues(withFailure(derived, first, failing, thresholds), sideIssues, thresholds)
  const doubted = watched.filter(({ clientWrites }) => clientWrites?.isInDoubt)
  const judged = doubted.length > 0 ? withDoubt(derived, doubted) : withIdleClients(derived, members)
  return withSideIssues(judged, sideIssues, thresholds)
}
