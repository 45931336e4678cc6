/** The verb `add`: it makes an installed, empty server a replica. The engine's hook proves that, and makes the copy. */
import type { CommandSyntax } from '#contract/member-facts'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { joined, t } from '#core/base'
import { addressOf } from '../repair/address'
import type { Named } from '../repair/hook'
import { assertNotContained, isContained } from '../repair/host'
import { leaderFor } from '../repair/leader'
import { repairOf } from '../repair/request'
import { HOST_TIMEOUT_MS } from '../repair/steps'
import { OperationError, type ClusterSnapshot, type Verb, type VerbRequest } from '../verb'
import type { AddHook, Join, Registrar } from './hook'
import { identifyHost } from './host'
import { foundIn, newcomerOf, usualFiles, withNewcomer } from './newcomer'
import { catchUpStep, declareByHand, enlistStep } from './steps'

interface Facts {
  readonly addresses: readonly string[]
  readonly own: unknown
}

const NO_LEADER: Refusal = {
  code: 'conditions-not-met',
  message: t`A new replica needs one primary to copy, and the cluster has either none or several.`,
  advice: t`Start the leader or fail over first. If there are two leaders, confirm one as the primary.`,
}

/** Sentinels form a group of their own, so the newcomer is taken for a member of the one with data. */
function primaryOf(cluster: ClusterSnapshot): Named | null {
  const groupId = cluster.moment.observations
    .flatMap(({ groups }) => groups)
    .find(({ kind = 'data' }) => kind === 'data')?.groupId
  const groups = cluster.derivation.groups.filter((each) => each.groupId === groupId)
  return leaderFor({ ...cluster, derivation: { ...cluster.derivation, groups } }, '')
}

/** Quorate creates no container, and a new one would lose the role at its next start. */
function whyContained(cluster: ClusterSnapshot, hook: AddHook<unknown>): Explanation | null {
  if (cluster.moment.observations.some(({ source }) => source.path === 'port-forward'))
    return {
      message: t`The members run in Kubernetes, where Quorate creates no pods.`,
      advice: t`Raise the number of instances in the operator’s resource, or in the StatefulSet.`,
    }
  const repairs = Object.keys(cluster.services).map((member) => repairOf(cluster, { member, waive: [] }))
  if (!repairs.some((each) => !('code' in each) && (each.service.daemon !== undefined || isContained(each))))
    return null
  const leaderId = primaryOf(cluster)?.id ?? ''
  const leaderHost = cluster.services[leaderId]?.deployment?.peerName || addressOf(cluster, leaderId).host || 'PRIMARY'
  return {
    message: t`The members run in containers, whose definitions decide their roles. Quorate creates no containers.`,
    advice: joined(
      t`In the Compose file, copy a replica’s service under a new name, with a new, empty volume.`,
      hook.inContainer(leaderHost),
      t`Then run \`compose up -d SERVICE\`. Quorate finds the new member by itself.`,
    ),
  }
}

function whyForeign({ cluster, member, addresses, registrar }: Join): Explanation | null {
  const { port } = addressOf(cluster, member.id)
  const other = registrar.otherClusterAt([member.name, ...addresses.map((each) => `${each}:${port}`)])
  if (other === undefined) return null
  return {
    message: t`${member.name} is a member of the cluster ${other}.`,
    advice: t`Check the address, or remove the member from that cluster first.`,
  }
}

export function addVerb(
  hook: AddHook<unknown>,
  registrar: Registrar,
  syntax?: CommandSyntax,
): Verb<unknown, Facts | null> {
  function joinOf(planned: ClusterSnapshot, request: VerbRequest, addresses: Join['addresses'] = []): Join | Refusal {
    const repair = repairOf(withNewcomer(planned), { ...request, member: planned.newcomer?.id ?? '' })
    if ('code' in repair) return repair
    const leader = primaryOf(planned)
    return leader ? { ...repair, leader, usual: usualFiles(planned, syntax), addresses, registrar } : NO_LEADER
  }
  return {
    id: 'add',
    title: t`Add replica`,
    description: t`Makes an installed, empty server a replica. It installs nothing, and deletes no data.`,
    risk: 'none',
    inputs: {
      address: 'required',
      host: 'optional',
      start: 'optional',
      stop: 'optional',
      configFile: 'optional',
      ...hook.inputs,
    },
    needsResolver: true,
    sendsPassword: true,
    inspectTimeoutMs: 2 * HOST_TIMEOUT_MS,
    whyNot: (cluster) => hook.whyNot?.(cluster) ?? whyContained(cluster, hook),
    newcomerOf(cluster, input) {
      const leader = primaryOf(cluster)
      return leader ? newcomerOf(cluster, input, leader.id) : NO_LEADER
    },
    async inspect(context, cluster, request) {
      const join = joinOf(cluster, request)
      if ('code' in join) return null
      assertNotContained(join)
      const addresses = await identifyHost(context, join)
      // Planning would send the logins there.
      const foreign = whyForeign({ ...join, addresses })
      if (foreign !== null) throw new OperationError(foreign)
      return { addresses, own: await hook.inspect(context, { ...join, addresses }) }
    },
    plan(cluster, request, facts) {
      const join = joinOf(cluster, request, facts?.addresses)
      if ('code' in join) return join
      const part = hook.plan(join, facts?.own)
      if ('code' in part) return part
      const { member, service } = join
      const byHand = cluster.info.isDeclared ? [declareByHand(member.name, { ...service, ...part.files })] : []
      return {
        summary: part.summary,
        tolerates: { during: cluster.derivation.margin.canLose, after: null },
        undo: joined(part.undo, t`Afterwards, retire the member with the remove operation.`),
        warnings: [...part.warnings, ...byHand],
        outcome: {
          joiner: {
            member: { id: member.id, name: member.name, endpoint: member.name },
            leaderId: join.leader.id,
            idIn: (moment) => foundIn(moment, join)?.id,
            foresee: (context, members) => part.foresee(context, members),
          },
        },
        conditions: [
          {
            code: 'in-no-other-cluster',
            text: t`${member.name} is in no other cluster`,
            check: () => whyForeign(join),
          },
          ...part.conditions,
        ],
        steps: [...part.steps, catchUpStep(join, part), enlistStep(join, part)],
      }
    },
  }
}
