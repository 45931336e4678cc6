/**
 * Recovers a cluster whose terms or ballots are exhausted, so that no leader can be elected. Terms restart above the
 * highest in any log, which voids all votes and promises. Every member must therefore take part, and none may run
 * meanwhile.
 */
import { fail, ok, t, type Result } from '#core/base'
import { EPOCH_END } from '#managed/core/machine'
import { isUnknown, type NodeObservation } from '#core/observation'
import { supported } from '#managed/core/protocols'
import type { Cluster } from './cluster'
import type { LifecycleCode } from './node'

export type RestartTermsCode = LifecycleCode | 'protocol-unsupported' | 'wrong-state' | 'nothing-to-do'

/** Margin above any term that had votes but left no log entry. */
const TERM_STEP = 1_000_000

interface Terms {
  readonly nodeId: string
  readonly current: number
  readonly highestInLog: number
}

/** Polls the members, and returns those to restart and their new term. Changes nothing. */
export async function planTerms(
  cluster: Cluster,
): Promise<Result<{ readonly exhausted: readonly Terms[]; readonly term: number }, RestartTermsCode>> {
  const restartable = supported(cluster.protocol, 'restart-terms')
  if (!restartable.ok) return restartable
  if (cluster.file.shards !== undefined)
    return fail(
      'protocol-unsupported',
      t`The election terms of a sharded cluster cannot be reset.`,
      t`If a group has exhausted its terms, create a new cluster and copy the data.`,
    )
  if (cluster.phase !== 'running')
    return cluster.notRunningError(t`Start the cluster first: every member must report its log position.`)
  const moment = await cluster.refresh()
  const members = cluster.file.nodes.map(({ nodeId }) => termsOf(nodeId, moment.observations))
  const unresponsive = cluster.file.nodes.filter((_, i) => members[i] === null).map(({ nodeId }) => nodeId)
  if (unresponsive.length > 0) {
    return fail(
      'wrong-state',
      t`${unresponsive.join(' and ')} did not report a log position. Every member must take part, or two leaders could be elected in one term.`,
      t`Start each missing member, then try again.`,
    )
  }
  const all = members.filter((each) => each !== null)
  const exhausted = all.filter(({ current }) => current > EPOCH_END)
  if (exhausted.length === 0)
    return fail('nothing-to-do', t`This cluster’s election terms are not exhausted.`, t`Nothing was changed.`)
  const term =
    TERM_STEP +
    Math.max(
      ...all.map(({ current, highestInLog }) => (current > EPOCH_END ? highestInLog : Math.max(current, highestInLog))),
    )
  if (term > EPOCH_END)
    return fail(
      'wrong-state',
      t`The logs already contain entries from the highest possible terms, so no later term is available.`,
      t`Create a new cluster and copy the data.`,
    )
  return ok({ exhausted, term })
}

export async function restartTerms(cluster: Cluster): Promise<Result<null, RestartTermsCode>> {
  const planned = await planTerms(cluster)
  if (!planned.ok) return planned
  const { exhausted, term } = planned.value
  const nodes = exhausted.flatMap(({ nodeId }) => cluster.node(nodeId) ?? [])
  await Promise.all(nodes.map((node) => node.stop()))
  const started = await Promise.all(nodes.map((node) => node.startAfter(term)))
  return started.find((each) => !each.ok) ?? ok(null)
}

function termsOf(nodeId: string, observations: readonly NodeObservation[]): Terms | null {
  const observation = observations.find((each) => each.nodeId === nodeId && each.reachability === 'ok')
  const epoch = observation?.groups[0]?.fence
  const highestInLog = observation?.extras['highestTerm']
  return epoch === undefined || isUnknown(epoch) || typeof highestInLog !== 'number'
    ? null
    : { nodeId, current: Number(epoch.value), highestInLog }
}
