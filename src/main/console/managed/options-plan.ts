/** Plans a change of cluster options: its effects, and whether it is allowed now. Has no side effects. */
import { listed, t, type Failure, type Result, type Text } from '#core/base'
import { fail, ok } from '#core/base'
import { derive, leaderOf, messageText, type ClusterDerivation } from '#core/observe'
import {
  changedOptions,
  checkShape,
  optionChanges,
  optionNames,
  OPTIONS,
  PROTOCOLS,
  type OptionChange,
  type ProtocolOptions,
} from '#managed/core/protocols'
import { protocolHasOptions, type OptionsPlan, type OptionsErrorCode } from '#contract/managed'
import { checkShardOptions } from '#contract/shards'
import type { Cluster } from './cluster'
import type { LifecycleCode } from './node'
import { leaderLast, isVoter } from './rollout-rules'
import { groupsIn } from './shards/groups'
import { stableMoment } from './stable-moment'
import { STATE_NAMES } from './process-texts'

export type PlanCode = 'protocol-unsupported' | 'invalid-input'
export type OptionsCode = PlanCode | OptionsErrorCode | LifecycleCode

export interface PlannedOptions {
  readonly plan: OptionsPlan
  /** The options to store. */
  readonly options: ProtocolOptions
}

export async function planOptions(
  cluster: Cluster,
  requested: ProtocolOptions,
): Promise<Result<PlannedOptions, PlanCode>> {
  const { protocol } = cluster
  if (!protocolHasOptions(protocol, requested)) {
    const name = PROTOCOLS[protocol].title
    return fail(
      'protocol-unsupported',
      t`${name} does not support all of these options.`,
      t`Options for ${name}: ${optionNames(protocol)
        .map((option) => OPTIONS[option].notation)
        .join(', ')}.`,
    )
  }
  const possible = checkShape({ protocol, nodes: cluster.file.nodes.length, options: requested })
  if (!possible.ok) return possible
  const sharded = cluster.file.shards === undefined ? ok() : checkShardOptions(requested)
  if (!sharded.ok) return sharded
  const before = cluster.file.options ?? {}
  // Options at their default value are not stored.
  const options = changedOptions(protocol, {}, { ...before, ...requested })
  const changes = optionChanges(protocol, before, options)
  const outdated = cluster.outdated(options)
  const isRunning = cluster.phase === 'running'
  const derivation = isRunning && outdated.length > 0 ? await deriveStable(cluster) : null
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
    refused: unknownMembersRefusal(cluster, requested) ?? refusalOf(cluster, changes, outdated, derivation),
  }
  return ok({ plan, options })
}

/** Returns the leader of each group. The first is restarted last. */
const leadersIn = (cluster: Cluster, derivation: ClusterDerivation): readonly (string | null)[] =>
  cluster.file.shards === undefined
    ? [leaderOf(derivation)]
    : groupsIn(cluster.moment().observations).map(({ leaderId }) => leaderId)

export async function deriveStable(cluster: Cluster): Promise<ClusterDerivation> {
  const moment = await stableMoment(cluster)
  return derive(moment, moment.atMs)
}

const refused = (code: OptionsErrorCode, message: Text, hint: Text): Failure<OptionsErrorCode> =>
  fail(code, message, hint).error
const STOP_FIRST_HINT = t`Stop the cluster, change the options, and start it again.`

/**
 * Rejects a member list with no current member, which would restart all members to no effect. A list may otherwise name
 * former or future members.
 */
function unknownMembersRefusal({ file }: Cluster, requested: ProtocolOptions): Failure<OptionsErrorCode> | null {
  const members = file.nodes.map(({ nodeId }) => nodeId)
  const unknownMembers = Object.values(requested).find(
    (value): value is string[] =>
      Array.isArray(value) && value.length > 0 && !value.some((each) => members.includes(each as string)),
  )
  return unknownMembers === undefined
    ? null
    : refused(
        'wrong-state',
        unknownMembers.length === 1
          ? t`${unknownMembers.join()} is not a member of this cluster.`
          : t`${unknownMembers.join(' and ')} are not members of this cluster.`,
        t`The cluster’s members are: ${listed(members)}.`,
      )
}

function refusalOf(
  cluster: Cluster,
  changes: readonly OptionChange[],
  outdated: readonly string[],
  derivation: ClusterDerivation | null,
): Failure<OptionsErrorCode> | null {
  if (cluster.operations.busyError !== null) return cluster.operations.busyError
  if (changes.length === 0 && outdated.length === 0)
    return refused('nothing-to-do', t`The options already have these values.`, t`Choose other values.`)
  if (cluster.phase === 'stopped') return null
  if (cluster.phase !== 'running')
    return (
      cluster.unknownStateError()?.error ??
      refused(
        'wrong-state',
        t`The cluster is ${STATE_NAMES[cluster.phase]}.`,
        t`Try again once the cluster is running or has stopped.`,
      )
    )
  const together = changes.find(({ option }) => OPTIONS[option].changes === 'stopped')?.option
  if (together === 'reads') {
    return refused(
      'needs-stop',
      t`The read mode must be changed on all members together, while all are stopped: a leader may rely on its lease only if every voter honours it.`,
      STOP_FIRST_HINT,
    )
  }
  if (cluster.file.options?.reads === 'lease' && changes.some(({ option }) => option === 'electionTimeoutMs'))
    return refused(
      'needs-stop',
      t`When lease reads are enabled, the election timeout must be changed on all members together, while all are stopped: a lease must not outlast the timeout of any voter.`,
      STOP_FIRST_HINT,
    )
  if (together !== undefined)
    return refused(
      'needs-stop',
      t`The option ${OPTIONS[together].notation} must be changed on all members together, while all are stopped.`,
      STOP_FIRST_HINT,
    )
  return derivation === null ? null : quorumRefusal(outdated, derivation)
}

/** Returns why no member can be restarted now, or null if one can. */
export function quorumRefusal(
  outdated: readonly string[],
  derivation: ClusterDerivation,
): Failure<OptionsErrorCode> | null {
  const { voters, needed, canLose } = derivation.margin
  if (canLose !== null && canLose >= 1) return null
  if (canLose === 0 && !outdated.some((nodeId) => isVoter(derivation, nodeId))) return null
  if ((derivation.configuration?.canLoseAsBuilt ?? voters - needed) < 1) {
    return refused(
      'would-lose-quorum',
      voters === 1
        ? t`The cluster has only one voter, so there will be no quorum while that voter restarts.`
        : t`With ${voters} voters there is no quorum while one of them restarts.`,
      STOP_FIRST_HINT,
    )
  }
  return refused(
    'would-lose-quorum',
    t`The cluster cannot afford to lose a member right now. ${messageText(derivation.sentence)}`,
    t`Bring back the members that are not responding, and try again.`,
  )
}

function formatValue(value: OptionChange['from']): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return typeof value === 'object' && value.length === 0 ? '–' : String(value)
}
export const describeChanges = (changes: readonly OptionChange[]): string =>
  changes
    .map(({ option, from, to }) => `${OPTIONS[option].notation} ${formatValue(from)} → ${formatValue(to)}`)
    .join(', ')
