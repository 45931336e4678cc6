/**
 * A cluster's part in a maintenance. As an operation, it is subject to the mode, to vetoes and to the gate. It runs
 * first as the cluster's consent, which sends nothing, and last to prepare the members that stop with their host.
 */
import { t } from '#core/base'
import type { EffectOf } from '../operations/effects'
import type { OperableCluster } from '../operations/ports'
import { mergeConditions } from '../operations/restart/hand-over'
import { groupsLedBy } from '../operations/restart/readiness'
import type { Step, Verb } from '../operations/verb'

export const PREPARE = 'prepare.'

export interface Reboot extends Omit<EffectOf<'reboots'>, 'kind'> {
  /** The members that no `stop` takes down, so that nothing else checks how they come back. */
  readonly unstoppedIds: readonly string[]
}

/** `hookFacts` are by member id. */
type Facts = (Reboot & { readonly hookFacts: Readonly<Record<string, unknown>> }) | undefined

export const withMaintenanceVerb = (cluster: OperableCluster | null): OperableCluster | null =>
  cluster && { ...cluster, verbs: async () => [...(await cluster.verbs()), maintenanceVerb(cluster)] }

export const maintenanceVerb = (cluster: OperableCluster, reboot?: Reboot): Verb<unknown, Facts> => ({
  id: 'maintenance',
  isInternal: true,
  title: t`Host maintenance`,
  description: t`Allows a host to go into maintenance.`,
  risk: 'none',
  inputs: { host: 'required' },
  async inspect(context, snapshot) {
    if (reboot === undefined) return undefined
    const facts = reboot.unstoppedIds.map(
      async (id) => [id, await cluster.restartHook?.inspect?.(context, snapshot, id)] as const,
    )
    return { ...reboot, hookFacts: Object.fromEntries(await Promise.all(facts)) }
  },
  plan(snapshot, { host = '' }, facts) {
    const { canLose } = snapshot.derivation.margin
    const reserve: Step<unknown> = {
      id: 'reserve',
      memberId: null,
      title: t`Reserve ${host} for maintenance`,
      command: '',
    }
    const described = {
      summary: t`Puts ${host} into maintenance.`,
      tolerates: { during: canLose, after: canLose },
      undo: t`End maintenance on ${host}.`,
    }
    if (facts === undefined) return { ...described, conditions: [], steps: [reserve] }
    const { unstoppedIds, hookFacts, ...effect } = facts
    const parts = unstoppedIds.map((id) => {
      const isFollower = id in effect.successors || groupsLedBy(snapshot.moment, id).length === 0
      return cluster.restartHook?.(snapshot, id, isFollower, hookFacts[id], false, id in effect.successors) ?? {}
    })
    const ofEngine = cluster.maintenanceConditions?.(snapshot, effect.isWhole ? [] : effect.memberIds) ?? []
    return {
      ...described,
      warnings: parts.flatMap(({ warnings = [] }) => warnings),
      conditions: [...ofEngine, ...mergeConditions(parts.flatMap(({ conditions = [] }) => conditions))],
      steps: [
        ...parts.flatMap(({ beforeStop = [] }, i) =>
          beforeStop.map((step) => ({ ...step, id: `${PREPARE}${i + 1}.${step.id}` })),
        ),
        { ...reserve, effects: [{ kind: 'reboots', ...effect }] },
      ],
    }
  },
})
