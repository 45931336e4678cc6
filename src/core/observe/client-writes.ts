/**
 * What the errors of clients add to a cluster's state. The members are well and no failover would help, so this is
 * laid over the finished derivation, and whatever moves traffic or members goes by `ownWritesOf`.
 */
import type { ClientFailure, ClusterMoment, NodeObservation, Writes } from '../observation'
import { formatNames, message } from './message-builders'
import type { ClusterDerivation, HealthIssue, LocalizedMessage, Thresholds } from './types'

export const CLIENT_WRITES_FAILING = 'client-writes-failing'

type WriteStatus = Pick<ClusterDerivation, 'writes' | 'ownWrites'>
type Failing = NodeObservation & { readonly failure: ClientFailure }

/** Returns whether the cluster takes writes, regardless of the errors that it gives to clients. */
export const ownWritesOf = ({ writes, ownWrites }: WriteStatus): Writes => ownWrites ?? writes

/** True if another fault stops writes, and so explains the errors of clients. */
export const isStoppedByCluster = (status: WriteStatus): boolean => ['refused', 'partial'].includes(ownWritesOf(status))

const haveAllButStopped = (
  { writesPerSecond, earlierPerSecond, hadCommits }: ClientFailure,
  dropShare: number,
): boolean =>
  earlierPerSecond === undefined ? hadCommits === true : writesPerSecond <= (1 - dropShare) * earlierPerSecond

function issueOf(first: Failing, all: readonly Failing[], { writeDropShare }: Thresholds): HealthIssue {
  const total = (name: keyof ClientFailure & `${string}PerSecond`): number =>
    Number(all.reduce((sum, { failure }) => sum + (failure[name] ?? 0), 0).toPrecision(2))
  const { code } = first.failure
  const nodeIds = all.map(({ nodeId }) => nodeId)
  const earlier = total('earlierPerSecond')
  const hasFallen = earlier > total('writesPerSecond')
  return {
    key: CLIENT_WRITES_FAILING,
    code: CLIENT_WRITES_FAILING,
    severity: all.some(({ failure }) => haveAllButStopped(failure, writeDropShare)) ? 'critical' : 'warning',
    clusterId: first.clusterId,
    nodeId: first.nodeId,
    nodeIds,
    by: nodeIds,
    sentence: message(`issue.client-writes.${hasFallen ? 'fallen' : 'failing'}`, {
      name: formatNames(all),
      errorsKey: `client-errors.${code === undefined ? 'uncoded' : 'coded'}`,
      errors: total('errorsPerSecond'),
      writes: total('writesPerSecond'),
      ...(hasFallen && { earlier }),
      ...(code !== undefined && { code }),
    }),
    cause: 'cause.client-writes',
    advice: 'advice.client-writes',
    clientsFailSinceMs: Math.min(...all.map(({ failure }) => failure.sinceMs)),
  }
}

/** Without earlier writes, a rotated password looks like a stale client of an idle cluster. */
function loginNotes(members: readonly NodeObservation[]): LocalizedMessage[] {
  const rejecting = members.flatMap(({ name, clientWrites }) =>
    clientWrites?.failingLogins ? { name, ...clientWrites.failingLogins } : [],
  )
  if (rejecting[0] === undefined) return []
  const { code } = rejecting[0]
  return [
    message('clients.logins-failing', {
      names: formatNames(rejecting),
      errorsKey: `client-errors.${code === undefined ? 'uncoded' : 'coded'}`,
      errors: Number(rejecting.reduce((sum, each) => sum + each.errorsPerSecond, 0).toPrecision(2)),
      ...(code !== undefined && { code }),
    }),
  ]
}

function idleNotes(members: readonly NodeObservation[]): LocalizedMessage[] {
  const silent = members.flatMap(({ name, clientWrites }) =>
    clientWrites?.silence ? { name, ...clientWrites.silence } : [],
  )
  const silence = {
    names: formatNames(silent),
    sinceAtMs: Math.max(...silent.map(({ sinceMs }) => sinceMs)),
    earlier: Number(silent.reduce((sum, each) => sum + each.earlierPerSecond, 0).toPrecision(2)),
  }
  return [...(silent.length > 0 ? [message('clients.silent', silence)] : []), ...loginNotes(members)]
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

export function withClientWrites(
  derived: ClusterDerivation,
  { observations }: ClusterMoment,
  thresholds: Thresholds,
): ClusterDerivation {
  const { state, topology, writes, need } = derived
  const members = observations.filter(
    ({ nodeId, clientWrites }) => clientWrites && topology.nodes.some(({ id, stale }) => id === nodeId && !stale),
  )
  if (members.length === 0 || isStoppedByCluster(derived) || (state !== 'quorate' && state !== 'at-risk'))
    return derived
  const { rest = [], ...headline } = derived.sentence
  const failing = members.flatMap((each) =>
    each.clientWrites?.failure ? { ...each, failure: each.clientWrites.failure } : [],
  )
  const doubted = members.filter(({ clientWrites }) => clientWrites?.isInDoubt)
  const isOff = thresholds.rulesOff?.includes(CLIENT_WRITES_FAILING)
  if (failing.length === 0 && doubted.length > 0 && !isOff) return withDoubt(derived, doubted)
  if (failing[0] === undefined || isOff)
    return { ...derived, sentence: { ...headline, rest: [...rest, ...idleNotes(members)] } }
  const issue = issueOf(failing[0], failing, thresholds)
  const others = rest.filter(({ key }) => key !== 'writes.confirmed')
  return {
    ...derived,
    writes: 'partial',
    ownWrites: writes,
    need: issue.severity === 'critical' || need === 'needs-you' ? 'needs-you' : 'watch',
    issues: issue.severity === 'critical' ? [issue, ...derived.issues] : [...derived.issues, issue],
    sentence:
      headline.key === 'writes.split'
        ? { ...headline, rest: [...others, issue.sentence] }
        : { ...message('writes.clients-failing'), rest: [issue.sentence, ...others] },
  }
}
