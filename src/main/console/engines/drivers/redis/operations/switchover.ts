/** The verb `switchover`. Each of the three ways to run Redis has its own procedure. */
import type { Refusal } from '#contract/operations'
import { bySurface, listedNames, present, remedy, t } from '#core/base'
import { namesOf } from '#console/operations/members'
import {
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Procedure,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
import { inspectRoles, type Roles } from './candidate'
import { clusterSwitchover } from './cluster-switchover'
import type { RedisControl } from './control'
import { groupsOf, noCandidate, selectGroup, type Group, type Member } from './group'
import { plainSwitchover } from './plain-switchover'
import { sentinelSwitchover } from './sentinel-switchover'
import { inspectSentinels, type Sentinels } from './sentinels'
import { argumentWarnings } from './startup'
import { testingPermissions } from './members'

/** It throws, because only a condition that is not plainly refused can be waived. */
const noEviction = ({ name }: Member): Condition<RedisControl> => ({
  code: 'maxmemory-evicts',
  text: t`${name} will not evict any keys`,
  canWaive: true,
  check() {
    throw new OperationError({
      message: t`${name} is above its maxmemory. Once promoted, it will evict keys, and those keys will be deleted on all members.`,
      advice: t`Raise the replica’s maxmemory, or choose another replica with ${remedy.flag('--to')}.`,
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
      t`No primary is responding, and a switchover needs one.`,
      group.mode === 'cluster'
        ? t`Start the primary, or plan a failover.`
        : t`Start the primary, or let the sentinels replace it if there are any.`,
    )
  if (another !== undefined)
    return noCandidate(
      t`There are several primaries: ${listedNames(namesOf(group.primaries))}.`,
      t`Decide which primary’s data to keep, and make the others its replicas.`,
    )
  if (request.to === primary.id)
    return noCandidate(
      t`${primary.name} is already the primary.`,
      bySurface(
        t`Choose a replica with ${remedy.flag('--to')}, or omit that option.`,
        t`Under “Hand over to”, choose a replica or “Best candidate”.`,
      ),
    )
  if (group.servers.length < 2) return noCandidate(t`${primary.name} has no replica.`, t`Add a replica first.`)
  return { group, primary }
}

export const SWITCHOVER: Verb<RedisControl, Facts | null> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Promotes a replica to primary, without losing any writes.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', group: 'optional', maxPauseMs: 'optional' },
  whyNot: (cluster) =>
    groupsOf(cluster).some(({ servers }) => servers.length > 1)
      ? null
      : { message: t`There is no replica.`, advice: t`Add a replica first.` },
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
        ? sentinelSwitchover(cluster, roles, sentinels, request)
        : group.mode === 'cluster'
          ? clusterSwitchover(cluster, roles, group, request)
          : plainSwitchover(cluster, roles, request)
    const { canLose } = cluster.derivation.margin
    return testingPermissions(['prefer', 'catch-up'], {
      ...procedure,
      ...(candidate.evicts && {
        risk: 'can-lose-data',
        loss: t`Keys that do not fit within ${candidate.name}’s maxmemory.`,
        conditions: [...procedure.conditions, noEviction(candidate)],
      }),
      summary: t`${candidate.name} becomes the primary, and ${primary.name} its replica.`,
      candidate: { memberId: candidate.id, why },
      // The candidate cannot be spared while it takes over.
      tolerates: { during: 0, after: canLose },
      undo: t`Switch back to ${primary.name}.`,
      warnings: [...warnings, ...argumentWarnings(cluster, roles), ...(procedure.warnings ?? [])],
    })
  },
}
