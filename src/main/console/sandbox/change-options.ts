/** What a change of the options of a cluster would do, and whether it can be done now. Changes nothing. */
import type { Failure, Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { derive, leaderOf, say, type ClusterDerivation } from '../../../core/observe'
import {
  changedOptions,
  checkShape,
  optionChanges,
  optionNames,
  OPTIONS,
  PROTOCOLS,
  type OptionChange,
  type ProtocolOptions,
} from '../../../core/protocols'
import { areOptionsOf, type OptionsPlan, type OptionsRefusal } from '../../../contract/sandbox'
import { checkShardOptions } from '../../../contract/shards'
import type { Cluster } from './cluster'
import type { LifeCode } from './node'
import { leaderLast, votes } from './rollout-rules'
import { groupsIn } from './shards/groups'
import { steadyMoment } from './steady-moment'

export type PlanCode = 'protocol-unsupported' | 'invalid-input'
export type OptionsCode = PlanCode | OptionsRefusal | LifeCode

export interface PlannedOptions {
  readonly plan: OptionsPlan
  /** As they are to be remembered. */
  readonly options: ProtocolOptions
}

export async function planOptions(
  cluster: Cluster,
  wanted: ProtocolOptions,
): Promise<Result<PlannedOptions, PlanCode>> {
  const { protocol } = cluster
  if (!areOptionsOf(protocol, wanted)) {
    const name = PROTOCOLS[protocol].title
    return fail(
      'protocol-unsupported',
      `${name} does not support all of these options.`,
      `Options of ${name}: ${optionNames(protocol)
        .map((option) => OPTIONS[option].notation)
        .join(', ')}.`,
    )
  }
  const possible = checkShape({ protocol, nodes: cluster.file.nodes.length, options: wanted })
  if (!possible.ok) return possible
  const sharded = cluster.file.shards === undefined ? ok() : checkShardOptions(wanted)
  if (!sharded.ok) return sharded
  const before = cluster.file.options ?? {}
  // Options with their default value need no remembering.
  const options = changedOptions(protocol, {}, { ...before, ...wanted })
  const changes = optionChanges(protocol, before, options)
  const outdated = cluster.outdated(options)
  const isRunning = cluster.phase === 'running'
  const derivation = isRunning && outdated.length > 0 ? await look(cluster) : null
  const leaders = derivation === null ? [] : leadersIn(cluster, derivation)
  const plan: OptionsPlan = {
    changes,
    restarts:
      derivation === null
        ? []
        : leaderLast(outdated, leaders[0] ?? null).map((nodeId) => ({ nodeId, leads: leaders.includes(nodeId) })),
    later: isRunning
      ? cluster.file.nodes.flatMap(({ nodeId }) => (cluster.node(nodeId)?.runsWith === null ? [nodeId] : []))
      : [],
    canLose: derivation?.margin.canLose ?? null,
    refused: strangersIn(cluster, wanted) ?? refusalOf(cluster, changes, outdated, derivation),
  }
  return ok({ plan, options })
}

/** The leader of each group. The first one is restarted last. */
export const leadersIn = (cluster: Cluster, derivation: ClusterDerivation): readonly (string | null)[] =>
  cluster.file.shards === undefined
    ? [leaderOf(derivation)]
    : groupsIn(cluster.moment().observations).map(({ leaderId }) => leaderId)

export async function look(cluster: Cluster): Promise<ClusterDerivation> {
  const moment = await steadyMoment(cluster)
  return derive(moment, moment.atMs)
}

const refused = (code: OptionsRefusal, message: string, hint: string): Failure<OptionsRefusal> => ({
  code,
  message,
  hint,
})
const THEN_START = 'Stop the cluster, change the options, and start it again.'

/** A list may name members that went or are to come. One without any member would restart all of them for nothing. */
function strangersIn({ file }: Cluster, wanted: ProtocolOptions): Failure<OptionsRefusal> | null {
  const members = file.nodes.map(({ nodeId }) => nodeId)
  const strangers = Object.values(wanted).find(
    (value): value is string[] =>
      Array.isArray(value) && value.length > 0 && !value.some((each) => members.includes(each as string)),
  )
  return strangers === undefined
    ? null
    : refused(
        'wrong-state',
        `${strangers.join(' and ')} ${strangers.length === 1 ? 'is no member' : 'are no members'} of this cluster.`,
        `Its members are: ${members.join(', ')}.`,
      )
}

function refusalOf(
  cluster: Cluster,
  changes: readonly OptionChange[],
  outdated: readonly string[],
  derivation: ClusterDerivation | null,
): Failure<OptionsRefusal> | null {
  if (cluster.operations.refusal !== null) return cluster.operations.refusal
  if (changes.length === 0 && outdated.length === 0)
    return refused('nothing-to-do', 'The options are like that already.', 'Choose other values.')
  if (cluster.phase === 'stopped') return null
  if (cluster.phase !== 'running')
    return (
      cluster.unseen()?.error ??
      refused('wrong-state', `The cluster is ${cluster.phase}.`, 'Try again once it runs, or once it has stopped.')
    )
  const together = changes.find(({ option }) => OPTIONS[option].changes === 'stopped')?.option
  if (together === 'reads') {
    return refused(
      'needs-stop',
      'How reads are answered changes on all members together, while none runs: a leader may rely on its lease only where every voter keeps the promise behind it.',
      THEN_START,
    )
  }
  if (together !== undefined)
    return refused(
      'needs-stop',
      `The option ${OPTIONS[together].notation} changes on all members together, while none runs.`,
      THEN_START,
    )
  return derivation === null ? null : quorumRefusal(outdated, derivation)
}

/** Why no member can be restarted now; null if one can. */
export function quorumRefusal(
  outdated: readonly string[],
  derivation: ClusterDerivation,
): Failure<OptionsRefusal> | null {
  const { voters, needed, canLose } = derivation.margin
  if (canLose !== null && canLose >= 1) return null
  if (canLose === 0 && !outdated.some((nodeId) => votes(derivation, nodeId))) return null
  if ((derivation.configuration?.canLoseAsBuilt ?? voters - needed) < 1) {
    return refused(
      'would-lose-quorum',
      `With ${voters === 1 ? 'one voter' : `${String(voters)} voters`} there is no quorum while one is restarted.`,
      THEN_START,
    )
  }
  return refused(
    'would-lose-quorum',
    `The cluster cannot spare a member now. ${say(derivation.sentence)}`,
    'Bring back the members that do not answer, and try again.',
  )
}
