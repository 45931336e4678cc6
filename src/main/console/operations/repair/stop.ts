/** The verb `stop` for any engine: the first half of a restart, for a member that writes do not need. */
import type { VerbInput } from '#contract/plans'
import { compose, t, type Translations } from '#core/base'
import { STOP_TERM_MS } from '#core/observation'
import { formatDuration } from '#core/observe'
import { planHandOver } from '../restart'
import { handOverRequest, mergeConditions, stopAfter, whyStillLeading, type Switchover } from '../restart/hand-over'
import type { RestartHook } from '../restart/hook'
import { catchUp, stopAndStart } from '../restart/member-steps'
import { groupsLedBy, responds } from '../restart/readiness'
import type { Verb } from '../verb'
import { repairOf, whyNoCommands } from './request'

interface Facts {
  readonly switchover?: unknown
  readonly hook?: unknown
}

export function undoOfStop(name: string, { forMs = STOP_TERM_MS }: VerbInput): Translations {
  const term = compose([], (_words, language) => formatDuration(forMs, language))
  return t`Start ${name}. Quorate will send a warning if the member is still down after ${term}.`
}

export const stopVerb = <Control>(
  switchover?: Switchover<Control>,
  hook?: RestartHook<Control>,
): Verb<Control, Facts> => ({
  id: 'stop',
  title: t`Stop`,
  description: t`Stops a member if the quorum holds without it.${switchover ? t` If the member is the leader, it hands over leadership first.` : ''}`,
  risk: 'pauses-writes',
  inputs: { member: 'required', forMs: 'optional', maxPauseMs: 'optional' },
  whyNot: whyNoCommands,
  async inspect(context, cluster, request) {
    const { member: id = '' } = request
    if (!responds(cluster.moment, id) || !(id in cluster.services)) return {}
    const own = switchover?.whyNot?.(cluster) ? null : handOverRequest(cluster, id, request)
    const facts = await Promise.all([
      own && switchover?.inspect?.(context, cluster, own),
      hook?.inspect?.(context, cluster, id),
    ])
    return { switchover: facts[0], hook: facts[1] }
  },
  plan(cluster, request, facts) {
    const repair = repairOf(cluster, request)
    if ('code' in repair) return repair
    const { member, service } = repair
    const { id, name } = member
    const handOver = planHandOver(switchover, cluster, id, request, facts.switchover, '')
    if (handOver !== null && 'code' in handOver) return handOver
    const [isUp, leads] = [
      responds(cluster.moment, id),
      handOver === null && groupsLedBy(cluster.moment, id).length > 0,
    ]
    // Its host may start it at the next boot, so it must come back in its role, as after a restart.
    const part = isUp ? hook?.(cluster, id, !leads, facts.hook) : undefined
    const { warnings = [], conditions = [], beforeStop = [], afterStart = [] } = part ?? {}
    const [bare] = stopAndStart(cluster, { memberId: id, service, prefix: '', pausesWrites: false, afterStart })
    const stop = stopAfter(handOver, bare)
    const { canLose } = cluster.derivation.margin
    const left = canLose && canLose - Number(isUp)
    const election = t`Writes to groups led by ${name} will wait for an election.`
    return {
      summary: handOver ? t`Switch over from ${name}, and stop it.` : t`Stop ${name}.`,
      risk: handOver?.pause || leads ? 'pauses-writes' : 'none',
      ...(handOver?.candidate && { candidate: handOver.candidate }),
      ...(handOver?.pause && { pause: handOver.pause }),
      tolerates: { during: left, after: left },
      undo: undoOfStop(name, request),
      warnings: [...(handOver?.warnings ?? []), ...(leads ? [election] : []), ...warnings],
      conditions: mergeConditions([...(handOver?.conditions ?? []), ...conditions]),
      steps: [...(handOver ? [...handOver.steps, catchUp<Control>(cluster, id, '')] : []), ...beforeStop, stop],
      async guard(context, step) {
        if (step !== stop) return (await handOver?.guard(context, step)) ?? null
        return switchover ? whyStillLeading(context, id) : null
      },
    }
  },
})
