/** The verb `start` for any engine. The engine's hooks keep it from starting a second primary. */
import type { ClusterMoment } from '#core/observation'
import { runsCommand } from '../gate/step-effects'
import type { RestartHook } from '../restart/hook'
import { firstReason, mergeConditions } from '../restart/hand-over'
import { catchUp } from '../restart/member-steps'
import { responds } from '../restart/readiness'
import { hasRemedy, joined, t } from '#core/base'
import { toleranceWith } from '../tolerance'
import type { Condition, Step, Verb } from '../verb'
import type { RepairHook, StartPart } from './hook'
import { repairOf, useRejoin, whyNoCommands } from './request'
import { DATA_COMPLETE } from './start-role'
import { HOST_TIMEOUT_MS, startStep } from './steps'

interface Facts {
  readonly restart?: unknown
  readonly start?: unknown
}

const runs = <Control>(moment: ClusterMoment, memberId: string, hook?: RepairHook<Control>): boolean =>
  responds(moment, memberId) &&
  !moment.observations.some((each) => each.nodeId === memberId && hook?.start?.isPartlyDown?.(each))

const declared = <Control>(step: Step<Control>, memberId: string, part: StartPart<Control>): Step<Control> => ({
  ...step,
  effects: [{ kind: 'starts', memberId, isSaved: part.savesWrites === true }],
})

export const startVerb = <Control>(
  restartHook?: RestartHook<Control>,
  hook?: RepairHook<Control>,
): Verb<Control, Facts> => ({
  id: 'start',
  title: t`Start`,
  description: t`Starts a member that is down, but never as a second primary.`,
  risk: 'none',
  inputs: { member: 'required', ...(hook?.start && { saveTo: 'optional' }), acceptLoss: 'optional' },
  worksWhenDown: true,
  inspectTimeoutMs: 2 * HOST_TIMEOUT_MS,
  whyNot: whyNoCommands,
  async inspect(context, cluster, request) {
    const repair = repairOf(cluster, request)
    if ('code' in repair || runs(cluster.moment, repair.member.id, hook)) return {}
    const [restart, start] = await Promise.all([
      restartHook?.inspect?.(context, cluster, repair.member.id),
      hook?.start?.inspect(context, repair),
    ])
    return { restart, start }
  },
  plan(cluster, request, facts) {
    const repair = repairOf(cluster, request)
    if ('code' in repair) return repair
    const [{ id, name }, { state, margin }] = [repair.member, cluster.derivation]
    const isUp = runs(cluster.moment, id, hook)
    const own = isUp ? {} : (hook?.start?.plan(repair, facts.start) ?? {})
    if ('code' in own) return own
    const parts: StartPart<Control>[] = isUp ? [] : [restartHook?.(cluster, id, true, facts.restart) ?? {}, own]
    const withRejoin = (condition: Condition<Control>): Condition<Control> => ({
      ...condition,
      async check(context) {
        const reason = await condition.check(context)
        if (reason === null || !hook?.rejoin || repair.leader === null) return reason
        return hasRemedy(reason.advice, 'plan')
          ? reason
          : { ...reason, advice: joined(reason.advice, useRejoin(repair)) }
      },
    })
    const conditions = mergeConditions(parts.flatMap((each) => each.conditions ?? [])).map(withRejoin)
    // A run may be continued long after its checks.
    const rechecked = conditions.flatMap((each): Condition<Control>[] => {
      if (!(each.canWaive && request.waive.includes(each.code))) return [each]
      // Its waiver covers a mark that cannot be read, never one that is there.
      return each.code === DATA_COMPLETE
        ? [{ ...each, check: (context) => firstReason([each], context).catch(() => null) }]
        : []
    })
    // Without a leader, it may have to wait for the next member to be started.
    const canCatchUp = repair.leader !== null || state === 'quorate' || state === 'at-risk'
    const start = startStep<Control>(repair, async (context) => runs((await context.observe()).moment, id, hook))
    const unsaved =
      request.saveTo && !own.beforeStart?.length
        ? [t`Starting this member will not save anything in ${request.saveTo}.`]
        : []
    return {
      summary: isUp ? t`${name} is already running.` : t`Start ${name}.`,
      tolerates: { during: margin.canLose, after: isUp ? margin.canLose : toleranceWith(cluster, id) },
      undo: t`Stop ${name}.`,
      warnings: [...parts.flatMap(({ warnings = [] }) => warnings), ...unsaved],
      conditions,
      // A rollback would not stop it again.
      isPersistent: true,
      steps: [
        ...parts.flatMap(({ beforeStart = [] }) => beforeStart),
        ...(isUp ? [] : [declared(start, id, own)]),
        ...parts.flatMap(({ afterStart = [] }) => afterStart),
        ...(isUp || canCatchUp ? [catchUp(cluster, id, '', parts.findLast((each) => each.whyStuck)?.whyStuck)] : []),
      ],
      guard: async (context, step) =>
        (await parts[1]?.guard?.(context, step)) ?? (step.id === 'start' ? firstReason(rechecked, context) : null),
    }
  },
})

/** The restart of a member that is down is a start, so the engine checks and saves its files in the same way. */
export const withStartChecks = <Control>(
  restart: Verb<Control, Readonly<Record<string, unknown>>>,
  hook?: RepairHook<Control>,
): Verb<Control, { readonly whileDown?: Facts }> => ({
  ...restart,
  inspectTimeoutMs: 2 * HOST_TIMEOUT_MS,
  async inspect(context, cluster, request) {
    const facts = { ...(await restart.inspect?.(context, cluster, request)) }
    const repair = repairOf(cluster, request)
    if ('code' in repair || !hook?.start || responds(cluster.moment, repair.member.id)) return facts
    return { ...facts, whileDown: { start: await hook.start.inspect(context, repair) } }
  },
  plan(cluster, request, facts) {
    const procedure = restart.plan(cluster, request, facts)
    const repair = repairOf(cluster, request)
    if ('code' in procedure || 'code' in repair || !hook?.start || !facts.whileDown) return procedure
    const part = hook.start.plan(repair, facts.whileDown.start)
    if ('code' in part) {
      const refused = {
        code: 'can-start',
        text: t`${repair.member.name} can be started in its current state`,
        check: () => part,
      }
      return { ...procedure, conditions: [...procedure.conditions, refused] }
    }
    return {
      ...procedure,
      conditions: mergeConditions([...procedure.conditions, ...(part.conditions ?? [])]),
      steps: procedure.steps.flatMap((step) =>
        runsCommand(step, 'start', cluster)
          ? [...(part.beforeStart ?? []), declared(step, repair.member.id, part)]
          : step,
      ),
    }
  },
})
