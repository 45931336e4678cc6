/**
 * The way on for a cluster whose terms or ballots are used up, so that nobody can be elected: they begin again, above
 * those of all logs. What members have voted and promised is void then. So every member must be there, and none may run
 * while it is done.
 */
import { fail, ok, type Result } from '../../../core/base'
import { EPOCH_END } from '../../../core/machine'
import { isUnknown, type NodeObservation } from '../../../core/observation'
import { supported } from '../../../core/protocols'
import type { Cluster } from './cluster'
import type { LifeCode } from './node'

export type RestartTermsCode = LifeCode | 'protocol-unsupported' | 'wrong-state' | 'nothing-to-do'

/** Above all that was ever voted in but left no entry. */
const TERM_STEP = 1_000_000

interface Terms {
  readonly nodeId: string
  readonly current: number
  readonly highestInLog: number
}

export async function restartTerms(cluster: Cluster): Promise<Result<null, RestartTermsCode>> {
  const restartable = supported(cluster.protocol, 'restart-terms')
  if (!restartable.ok) return restartable
  if (cluster.file.shards !== undefined)
    return fail(
      'protocol-unsupported',
      'The terms of a sharded cluster cannot be restarted.',
      'If a group has used up its terms, create a new cluster and copy the data.',
    )
  if (cluster.phase !== 'running')
    return cluster.notRunning('Start it first: every member must say where its log stands.')
  const moment = await cluster.observeAnew()
  const members = cluster.file.nodes.map(({ nodeId }) => termsOf(nodeId, moment.observations))
  const silent = cluster.file.nodes.filter((_, i) => members[i] === null).map(({ nodeId }) => nodeId)
  if (silent.length > 0) {
    return fail(
      'wrong-state',
      `${silent.join(' and ')} did not say where its log stands. Every member must take part, or two could lead in one term.`,
      'Start it, then try again.',
    )
  }
  const all = members.filter((each) => each !== null)
  const usedUp = all.filter(({ current }) => current > EPOCH_END)
  if (usedUp.length === 0)
    return fail('nothing-to-do', 'The terms of this cluster are not used up.', 'Nothing was changed.')
  const term =
    TERM_STEP +
    Math.max(
      ...all.map(({ current, highestInLog }) => (current > EPOCH_END ? highestInLog : Math.max(current, highestInLog))),
    )
  if (term > EPOCH_END)
    return fail(
      'wrong-state',
      'The logs themselves hold entries of the last terms, so there is no term after them.',
      'Create a new cluster and copy the data.',
    )
  const nodes = usedUp.flatMap(({ nodeId }) => cluster.node(nodeId) ?? [])
  await Promise.all(nodes.map((node) => node.stop()))
  const started = await Promise.all(nodes.map((node) => node.startAfter(term)))
  return started.find((each) => !each.ok) ?? ok(null)
}

function termsOf(nodeId: string, observations: readonly NodeObservation[]): Terms | null {
  const observation = observations.find((each) => each.nodeId === nodeId && each.reachability === 'ok')
  const fence = observation?.groups[0]?.fence
  const highestInLog = observation?.extras['highestTerm']
  return fence === undefined || isUnknown(fence) || typeof highestInLog !== 'number'
    ? null
    : { nodeId, current: Number(fence.value), highestInLog }
}
