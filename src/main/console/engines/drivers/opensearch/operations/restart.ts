/** The documented rolling restart, and what `stop` and `start` share with it. */
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { listFirstNames, t } from '#core/base'
import { restartVerb } from '#console/operations/restart'
import type { RestartHook } from '#console/operations/restart/hook'
import { groupsLedBy, observationOf, responds } from '#console/operations/restart/readiness'
import { noSpareReason, SPARE_REPLICAS } from '#console/operations/spare-replicas'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Step,
} from '#console/operations/verb'
import type { Api } from '../api'
import { formerNodeOf, type Shard } from '../cluster-state'
import { HEAD, request } from '../responses'
import { allocationEnabled, allocationSteps, readAllocation, UNSET, type Allocation } from './allocation'
import { currentNode, currentState } from './current-node'

const FLUSH = request('/_flush', '_shards.failed', v.unknown())
const TIMEOUT_MS = { check: 15_000, flush: 20_000, join: 180_000, recovery: 3_600_000 }

const rolesOf = ({ moment }: ClusterSnapshot, id: string): string =>
  String(observationOf(moment, id)?.extras['roles'] ?? 'data')

/** Returns the shards that need the member, or any: those that never have a copy to spare, and those that lack one. */
async function shardsNeeding(context: Context<Api>, cluster: ClusterSnapshot, memberId: string | undefined) {
  const dataNodes = cluster.moment.expected.filter(({ id }) => rolesOf(cluster, id).includes('data')).length
  const needing = (await currentState(context, cluster)).shards.filter(
    ({ inSync, minimum }) => inSync.some((id) => id === (memberId ?? id)) && inSync.length <= minimum,
  )
  const isByDesign = ({ inSync, inactive, minimum }: Shard): boolean =>
    Math.min(inSync.length + inactive.length, dataNodes) <= minimum
  return { always: needing.filter(isByDesign), now: needing.filter((shard) => !isByDesign(shard)) }
}

const copiesInSync = (cluster: ClusterSnapshot, memberId: string): Condition<Api> => ({
  code: 'copies-in-sync',
  text: t`Each replicated shard has another copy in sync`,
  timeoutMs: TIMEOUT_MS.check,
  async check(context): Promise<Explanation | null> {
    const { now } = await shardsNeeding(context, cluster, memberId)
    if (now.length === 0) return null
    const [name, shards] = [memberName(cluster, memberId), listFirstNames(now.map(({ groupId }) => groupId))]
    return {
      message: t`Writes to ${shards} would stop without ${name}.`,
      advice: t`Wait until the replicas of those shards have recovered.`,
    }
  },
})

const spareReplicas = (cluster: ClusterSnapshot, memberId: string | undefined): Condition<Api> => ({
  ...SPARE_REPLICAS,
  timeoutMs: TIMEOUT_MS.check,
  async check(context) {
    const reason = noSpareReason((await shardsNeeding(context, cluster, memberId)).always.map(({ groupId }) => groupId))
    if (reason) throw new OperationError(reason)
    return null
  },
})

/** It only shortens the recovery, so its failure stops nothing. */
const flush = (cluster: ClusterSnapshot): Step<Api> => ({
  id: 'flush',
  memberId: null,
  title: t`Flush all indices`,
  command: 'POST /_flush',
  async send(context) {
    const { api } = await currentNode(context, cluster)
    await api.send('POST', FLUSH, undefined, TIMEOUT_MS.flush).catch(() => {
      context.report(t`The flush has failed, so recovery may take longer.`)
    })
  },
})

function waits(cluster: ClusterSnapshot, memberId: string): Record<'join' | 'recover', Step<Api>> {
  const name = memberName(cluster, memberId)
  return {
    join: {
      id: 'join',
      memberId,
      title: t`Wait until ${name} has joined`,
      command: '',
      timeoutMs: TIMEOUT_MS.join,
      advice: t`Check the node’s log and its transport port.`,
      isDone: async (context) =>
        (await context.control(memberId).get(HEAD)).managerId !== null &&
        memberId in (await currentState(context, cluster)).nodes,
    },
    recover: {
      id: 'recover',
      memberId,
      title: t`Wait until the shards on ${name} have recovered`,
      command: '',
      timeoutMs: TIMEOUT_MS.recovery,
      advice: t`Find the cause with GET /_cluster/allocation/explain.`,
      async isDone(context) {
        const copies = (await currentState(context, cluster)).shards.flatMap(({ inactive }) => inactive)
        if (!copies.some((copy) => copy.node === memberId || formerNodeOf(copy) === memberId)) return true
        const obstacle = await allocationEnabled(cluster).check(context)
        if (obstacle) throw new OperationError(obstacle)
        return false
      },
    },
  }
}

/** A stopped node may stay away, so allocation is left on, and its replicas are rebuilt elsewhere. */
export const STOP_AND_START: RestartHook<Api> = (cluster, memberId) => {
  if (responds(cluster.moment, memberId))
    return { conditions: [copiesInSync(cluster, memberId)], beforeStop: [flush(cluster)] }
  // Without a cluster manager, it may have to wait for the next node to be started.
  const hasManager = cluster.moment.expected.some(({ id }) => isManager(cluster, id))
  return { afterStart: hasManager ? Object.values(waits(cluster, memberId)) : [] }
}

const isManager = ({ moment }: ClusterSnapshot, id: string): boolean =>
  groupsLedBy(moment, id).some(({ kind }) => kind === 'voters')

const rolling: RestartHook<Api> = (cluster, memberId, isFollower, facts) => {
  if (!responds(cluster.moment, memberId)) return STOP_AND_START(cluster, memberId, isFollower)
  const { limit, restore } = allocationSteps(cluster, (facts as Allocation | undefined) ?? UNSET)
  const { join, recover } = waits(cluster, memberId)
  return {
    conditions: [allocationEnabled(cluster), copiesInSync(cluster, memberId)],
    beforeStop: [limit, flush(cluster)],
    afterStart: [join, restore, recover],
  }
}
// The conditions report a failure.
rolling.inspect = (context, cluster) => readAllocation(context, cluster).catch(() => UNSET)
rolling.rank = (cluster, id) =>
  Number(/master|cluster_manager/.test(rolesOf(cluster, id))) + Number(isManager(cluster, id))

const GENERIC = restartVerb(undefined, rolling)

/** A node that does not start ends the run, or its rollback. Its replicas must then be rebuilt elsewhere. */
function restoringOnFailure(step: Step<Api>, index: number, steps: readonly Step<Api>[]): Step<Api> {
  const restore = steps.slice(index).find(({ id }) => id.endsWith('.restore-allocation'))
  const tryRestore = async (context: Context<Api>): Promise<void> => restore?.send?.(context).catch(() => undefined)
  if (step.stopsMember) return { ...step, undo: (context) => tryRestore(context).then(() => step.undo?.(context)) }
  if (!step.id.endsWith('.start')) return step
  return {
    ...step,
    send: async (context) =>
      step.send?.(context).catch((error: Error) => tryRestore(context).then(() => Promise.reject(error))),
  }
}

export const RESTART: typeof GENERIC = {
  ...GENERIC,
  description: t`Restarts one node, or all in turn with the cluster manager last. Waits for each node’s shards to recover.`,
  plan(cluster, request, facts) {
    const procedure = GENERIC.plan(cluster, request, facts)
    if ('code' in procedure) return procedure
    return {
      ...procedure,
      undo: t`A rollback restores shard allocation, and starts the stopped node. If the console crashes, the next console to start does this automatically.`,
      conditions: [...procedure.conditions, spareReplicas(cluster, request.member)],
      steps: procedure.steps.map(restoringOnFailure),
      async guard(context, step) {
        const { id, memberId, stopsMember } = step
        if (id.endsWith('.limit-allocation')) return allocationEnabled(cluster).check(context)
        const reason = await procedure.guard?.(context, procedure.steps.find((each) => each.id === id) ?? step)
        if (reason || !stopsMember || memberId === null || !responds(cluster.moment, memberId)) return reason ?? null
        return copiesInSync(cluster, memberId).check(context)
      },
    }
  },
}
