/** Functions as steps of operations. */
import { STEP_TRIGGERS } from '#contract/triggers'
import { bySurface, t, textOf } from '#core/base'
import type { AddedStep, Participant, ParticipantContext } from '../operations'
import { OperationError } from '../operations/verb'
import { isEnabled } from '../platform/resources'
import { limitsOf, type Definition, type Definitions } from './definitions'
import { leadersIn, memberIn, operationData, type Member, type Occurrence, type View } from './events'
import { GRACE_MS, type RunResult } from './process'
import { explainMissing, type Vetoes } from './vetoes'

const POSITIONS = { 'operation.before': 'before', 'operation.paused': 'in-pause', 'operation.after': 'after' } as const
const CONNECT_TIMEOUT_MS = 30_000

export interface ParticipantPorts {
  readonly definitions: Pick<Definitions, 'wanting' | 'get'>
  readonly vetoes: Pick<Vetoes, 'missing'>
  readonly nowMs: () => number
  readonly run: (
    definition: Definition,
    occurrence: Occurrence,
    signal: AbortSignal,
  ) => Promise<RunResult & { readonly id: string }>
}

/** Viewers see plans, and arguments may be secret, so a step shows only the program. */
function stepOf(definition: Definition, at: AddedStep['at']): AddedStep {
  const { name, command, host, onFailure = 'stop' } = definition
  return {
    id: name,
    at,
    title: t`Run the function ${name}`,
    command: `${command[0] ?? ''}${command.length > 1 ? ' …' : ''}`,
    ...(host !== undefined && { host }),
    // It may have to wait for its own run for an event.
    timeoutMs: 2 * (limitsOf(definition).timeoutMs + GRACE_MS) + CONNECT_TIMEOUT_MS,
    isRequired: onFailure === 'stop',
  }
}

async function dataOf({ at }: AddedStep, context: ParticipantContext): Promise<Occurrence['data']> {
  const { plan, cluster, outcome } = context
  const leaderIn = (view: View): Member | null => {
    const leaders = leadersIn(view)
    const id = leaders.get(plan.input.group ?? '') ?? leaders.get('')
    return id === undefined ? null : memberIn(view.moment, cluster.info, id)
  }
  const candidate = plan.candidate && memberIn(cluster.moment, cluster.info, plan.candidate.memberId)
  const newLeader =
    at === 'after' ? (leaderIn(await context.observe()) ?? (outcome === 'done' ? candidate : null)) : candidate
  return { ...operationData(plan, { state: outcome ?? 'running' }), oldLeader: leaderIn(cluster), newLeader }
}

export const createParticipant = ({ definitions, vetoes, nowMs, run }: ParticipantPorts): Participant => ({
  name: 'functions',
  steps: ({ cluster, verb }) =>
    STEP_TRIGGERS.flatMap((trigger) =>
      definitions.wanting(trigger, cluster.info.id, verb).map((each) => stepOf(each, POSITIONS[trigger])),
    ),
  conditions({ cluster, verb }) {
    const missing = vetoes.missing({ clusterId: cluster.info.id, verb })
    const title = t`This server has every function that can veto the operation`
    return missing.length === 0 ? [] : [{ code: 'vetoes-present', text: title, check: () => explainMissing(missing) }]
  },
  async run(step, context) {
    const { id: name, at } = step
    // A run that is taken over from another server passes no conditions.
    const missing = vetoes.missing(context.plan).filter((each) => each.name === name)
    if (at !== 'after' && missing.length > 0) throw new OperationError(explainMissing(missing))
    const [definition, trigger] = [definitions.get(name), STEP_TRIGGERS.find((each) => POSITIONS[each] === at)]
    if (definition === undefined || trigger === undefined || !definition.on.includes(trigger))
      return context.report(t`The function ${name} no longer exists.`)
    if (!isEnabled(definition)) return context.report(t`The function ${name} is disabled.`)
    const occurrence = { trigger, cluster: context.cluster.info, atMs: nowMs(), data: await dataOf(step, context) }
    const result = await run(definition, occurrence, context.signal)
    if (result.outcome === 'ok') return
    const why = textOf(result, 'reason') ?? ''
    throw new OperationError({
      message:
        at !== 'after' && step.isRequired
          ? t`The function ${name} vetoed the operation: ${why}`
          : t`The function ${name} failed: ${why}`,
      advice: bySurface(
        t`To see the function’s output, run: quorate function runs --run ${result.id}`,
        t`See the function’s output on the Functions page.`,
      ),
    })
  },
})
