/** The verb `switchover`. Each of the three ways to run Redis has its own procedure. */
import type { Refusal } from '#contract/operations'
import { present } from '#core/base'
import {
  OperationError,
  text,
  type ClusterSnapshot,
  type Condition,
  type Procedure,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
import { inspectRoles, type Roles } from './candidate'
import { clusterSwitchover } from './cluster-switchover'
import type { RedisControl } from './control'
import { groupsOf, namesOf, noCandidate, selectGroup, type Group, type Member } from './group'
import { plainSwitchover } from './plain-switchover'
import { sentinelSwitchover } from './sentinel-switchover'
import { inspectSentinels, type Sentinels } from './sentinels'
import { argumentWarnings } from './startup'
import { testingPermissions } from './members'

/** It throws, because only a condition that is not plainly refused can be waived. */
const noEviction = ({ name }: Member): Condition<RedisControl> => ({
  code: 'maxmemory-evicts',
  text: text(`${name} keeps all keys`, `${name} 会保留所有键`),
  canWaive: true,
  check() {
    throw new OperationError({
      message: text(
        `${name} is above its maxmemory. As the primary it will evict keys, on all members.`,
        `${name} 已超出其 maxmemory，成为主节点后会在所有成员上淘汰键。`,
      ),
      advice: text(
        'Raise its maxmemory, or choose another replica with --to.',
        '请提高其 maxmemory，或用 --to 选择其他副本。',
      ),
    })
  },
})

interface Facts {
  readonly roles: Roles
  readonly sentinels: Sentinels | null
}

function select(
  cluster: ClusterSnapshot,
  request: VerbRequest,
): { readonly group: Group; readonly primary: Member } | Refusal {
  const group = selectGroup(cluster, request)
  if ('code' in group) return group
  const [primary, another] = group.primaries
  if (primary === undefined)
    return noCandidate(
      text('No primary responds, and a switchover needs one.', '没有主节点响应，而切换需要主节点在线。'),
      group.mode === 'cluster'
        ? text('Start the primary, or plan a failover.', '请启动主节点，或生成故障转移计划。')
        : text(
            'Start the primary, or let the sentinels replace it if there are any.',
            '请启动主节点；如有哨兵，也可等待哨兵替换它。',
          ),
    )
  if (another !== undefined)
    return noCandidate(
      text(
        `There are several primaries: ${namesOf(group.primaries)}.`,
        `存在多个主节点：${namesOf(group.primaries)}。`,
      ),
      text(
        'Decide whose data to keep, and make the others its replicas.',
        '请确定保留哪一个的数据，并让其余的成为它的副本。',
      ),
    )
  if (request.to === primary.id)
    return noCandidate(
      text(`${primary.name} is already the primary.`, `${primary.name} 已经是主节点。`),
      text('Choose a replica with --to, or leave it out.', '请用 --to 选择一个副本，或省略该选项。'),
    )
  if (group.servers.length < 2)
    return noCandidate(
      text(`${primary.name} has no replica.`, `${primary.name} 没有副本。`),
      text('Add one first.', '请先添加副本。'),
    )
  return { group, primary }
}

export const SWITCHOVER: Verb<RedisControl, Facts | null> = {
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: text('Makes a replica the primary, without losing a write.', '让一个副本成为主节点，且不丢失任何写入。'),
  risk: 'pauses-writes',
  inputs: { to: 'optional', group: 'optional', maxPauseMs: 'optional' },
  whyNot: (cluster) =>
    groupsOf(cluster).some(({ servers }) => servers.length > 1)
      ? null
      : { message: text('There is no replica.', '没有副本。'), advice: text('Add one first.', '请先添加副本。') },
  async inspect(context, cluster, request) {
    const selected = select(cluster, request)
    if ('code' in selected) return null
    const shunned = cluster.moment.observations.flatMap(({ groups }) =>
      groups.flatMap(({ ineligible = [] }) => ineligible.map(({ memberId }) => memberId)),
    )
    const [roles, sentinels] = await Promise.all([
      inspectRoles(context, cluster, { ...selected, shunned }, request),
      selected.group.mode === 'sentinel' ? inspectSentinels(context, selected.group) : null,
    ])
    return { roles, sentinels }
  },
  plan(cluster, request, facts): Procedure<RedisControl> | Refusal {
    const selected = select(cluster, request)
    if ('code' in selected) return selected
    const { roles, sentinels } = present(facts, 'inspect has selected the same group')
    const { primary, candidate, why, warnings } = roles
    const { group } = selected
    const procedure =
      sentinels !== null
        ? sentinelSwitchover(roles, sentinels, request)
        : group.mode === 'cluster'
          ? clusterSwitchover(cluster, roles, group, request)
          : plainSwitchover(roles, request)
    const { canLose } = cluster.derivation.margin
    return testingPermissions(['prefer', 'catch-up'], {
      ...procedure,
      ...(candidate.evicts && {
        risk: 'can-lose-data',
        loss: text(`The keys beyond the maxmemory of ${candidate.name}.`, `超出 ${candidate.name} 的 maxmemory 的键。`),
        conditions: [...procedure.conditions, noEviction(candidate)],
      }),
      summary: text(
        `${candidate.name} becomes the primary, and ${primary.name} its replica.`,
        `${candidate.name} 将成为主节点，${primary.name} 将成为其副本。`,
      ),
      candidate: { memberId: candidate.id, why },
      // The candidate cannot be spared while it takes over.
      tolerates: { during: 0, after: canLose },
      undo: text(`Switch over to ${primary.name} again.`, `再切换回 ${primary.name} 即可。`),
      warnings: [...warnings, ...argumentWarnings(cluster, roles), ...(procedure.warnings ?? [])],
    })
  },
}
