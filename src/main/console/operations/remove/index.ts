/** The verb `remove` for engines with a primary: it retires a replica, and deletes none of its data. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { joined, remedy, t } from '#core/base'
import { managerOf } from '#core/observation'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type { Effect } from '../effects'
import { leaderFor } from '../repair/leader'
import { lacksCommands } from '../restart'
import { groupsLedBy, responds } from '../restart/readiness'
import { argumentFor, memberName, type ClusterSnapshot, type Context, type Step, type Verb } from '../verb'
import { forgetCommand, remindersOf, restartPolicyConditions, unreachedCondition, whyBack } from './absence'
import type { RemoveHook, Retirement, Roster } from './hook'
import { forgetStep, stopSteps } from './steps'

const HOST_TIMEOUT_MS = 8_000

interface Facts {
  /** Quorate can run the member's stop command. */
  readonly canStop: boolean
  readonly hook: unknown
}

/** A manager keeps its own list of members, and would bring the member back or miss it. */
function whyManaged(cluster: ClusterSnapshot): Explanation | null {
  const { observations } = cluster.moment
  const manager = managerOf(observations)
  const forget = forgetCommand(cluster, 'MEMBER')
  if (observations.some(({ source }) => source.path === 'port-forward'))
    return {
      message: t`Kubernetes would recreate the pod of a member that Quorate stops.`,
      advice: t`Lower the number of replicas in the operator’s resource or the StatefulSet. Then remove the member from the list: \`${forget}\`.`,
    }
  if (manager === null) return null
  return {
    message: t`${manager.name} manages the members of this cluster.`,
    advice: joined(
      t`Remove the replica through ${manager.name}, and then from the list: \`${forget}\`.`,
      manager.address && t`Or attach the cluster as ${manager.address}, and run the operation there.`,
    ),
  }
}

function retirementOf(
  hook: Pick<RemoveHook<never>, 'whyNotMember'>,
  cluster: ClusterSnapshot,
  id = '',
): Retirement | Refusal {
  const { moment, info } = cluster
  const [name, leader, isUp] = [memberName(cluster, id), leaderFor(cluster, id), responds(moment, id)]
  const whyNot = hook.whyNotMember?.(cluster, { id, name })
  if (whyNot) return { code: 'bad-argument', ...whyNot }
  if (groupsLedBy(moment, id).length > 0)
    return {
      code: 'conditions-not-met',
      message: t`${name} is a primary, and only a replica can be retired.`,
      advice:
        leader === null
          ? t`Switch over first${remedy.by('plan', argumentFor(info), 'switchover')}`
          : t`${leader.name} is a primary too. First stop or rejoin the one whose writes must give way.`,
    }
  if (leader === null)
    return {
      code: 'conditions-not-met',
      message: t`The cluster has either no primary or more than one, so a failover may need ${name}.`,
      advice: t`Wait for the failover, start the primary or fail over first. If there are two primaries, confirm one.`,
    }
  if (isUp && !(id in cluster.services)) {
    const { message, advice } = lacksCommands(name)
    return { code: 'not-offered', message, advice: joined(t`Stop ${name} yourself, or let Quorate stop it.`, advice) }
  }
  return { cluster, member: { id, name }, leader, isUp }
}

/** A member that is down is stopped too, since its supervisor may be about to start it. */
async function canStop<Control>(context: Context<Control>, { cluster, member, isUp }: Retirement): Promise<boolean> {
  if (isUp || !(member.id in cluster.services)) return isUp
  const reached = context.shell(member.id, ':').then(
    ({ exitCode }) => exitCode === 0,
    () => false,
  )
  return withTimeoutOr(reached, HOST_TIMEOUT_MS, false)
}

export const removeVerb = <Control>(hook: RemoveHook<Control>, roster: Roster): Verb<Control, Facts | null> => ({
  id: 'remove',
  title: t`Retire`,
  description: t`Stops a replica for good, and removes everything that refers to it. Its data is not deleted.`,
  risk: 'can-lose-data',
  inputs: { member: 'required', acceptLoss: 'optional' },
  needsResolver: true,
  inspectTimeoutMs: 45_000,
  whyNot: (cluster) => hook.whyNot?.(cluster) ?? whyManaged(cluster),
  async inspect(context, cluster, request) {
    const retirement = retirementOf(hook, cluster, request.member)
    if ('code' in retirement) return null
    const isStoppable = await canStop(context, retirement)
    // The hook must not wait for a host that is gone.
    const reachable = isStoppable ? retirement : { ...retirement, cluster: { ...cluster, services: {} } }
    return { canStop: isStoppable, hook: await hook.inspect(context, reachable, roster.members()) }
  },
  plan(cluster, request, facts) {
    const retirement = retirementOf(hook, cluster, request.member)
    if ('code' in retirement) return retirement
    const part = hook.plan(retirement, facts?.hook)
    if ('code' in part) return part
    const { member, leader } = retirement
    const { beforeStop = [], afterStop = [], restoring = [] } = part
    const { conditions = [], warnings = [], leftOver = [], ownWrites } = part
    const service = facts?.canStop ? cluster.services[member.id] : undefined
    const reminders = [...remindersOf(retirement, service), ...leftOver]
    const stop = service ? stopSteps<Control>(retirement, service) : []
    const forget = forgetStep<Control>(retirement, roster, reminders)
    const own: Step<Control>[] = [...beforeStop, ...stop, ...afterStop, ...restoring, forget]
    const retiring: Effect = {
      kind: 'retires',
      memberId: member.id,
      leaderId: leader.id,
      ...(ownWrites && { ownWrites }),
    }
    // Past the point of no return, a failover must not keep the run from cleaning up.
    const steps = own.map((step, at): Step<Control> => {
      if (at > beforeStop.length) return step
      const effects = [retiring, ...(step.effects ?? [])]
      return { ...step, effects, rechecks: [], ...(at === beforeStop.length && { isPointOfNoReturn: true }) }
    })
    const needsAbsence = new Set([...afterStop, forget].map(({ id }) => id))
    return {
      summary: service
        ? t`Stop ${member.name} for good, and remove it from the cluster. Its data is not deleted.`
        : t`Remove ${member.name} from the cluster, without touching its host.`,
      risk: 'none',
      tolerates: { during: cluster.derivation.margin.canLose, after: null },
      undo: t`Cannot be undone after the point of no return. To bring ${member.name} back, set it up as a replica again.`,
      outcome: { retiredId: member.id, ...(part.settings && { settings: part.settings }) },
      warnings: [...warnings, ...reminders],
      conditions: [
        ...(service ? restartPolicyConditions<Control>(service) : [unreachedCondition<Control>(retirement)]),
        ...conditions,
      ],
      steps,
      guard: async (context, step) =>
        (needsAbsence.has(step.id) ? await whyBack(context, member) : null) ??
        (await part.guard?.(context, step)) ??
        null,
    }
  },
})
