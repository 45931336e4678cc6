/** Functions as steps of operations. */
import { STEP_TRIGGERS } from '#contract/triggers'
import type { AddedStep, Participant, ParticipantContext } from '../operations'
import { OperationError, text } from '../operations/verb'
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
    title: text(`Run the function ${name}`, `运行函数 ${name}`),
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
    const title = text('This server has every function that may veto', '此服务器具备所有可否决此操作的函数')
    return missing.length === 0 ? [] : [{ code: 'vetoes-present', text: title, check: () => explainMissing(missing) }]
  },
  async run(step, context) {
    const { id: name, at } = step
    // A run that is taken over from another server passes no conditions.
    const missing = vetoes.missing(context.plan).filter((each) => each.name === name)
    if (at !== 'after' && missing.length > 0) throw new OperationError(explainMissing(missing))
    const [definition, trigger] = [definitions.get(name), STEP_TRIGGERS.find((each) => POSITIONS[each] === at)]
    if (definition === undefined || trigger === undefined || !definition.on.includes(trigger))
      return context.report(text(`The function ${name} no longer exists.`, `函数 ${name} 已不存在。`))
    if (!isEnabled(definition))
      return context.report(text(`The function ${name} is disabled.`, `函数 ${name} 已停用。`))
    const occurrence = { trigger, cluster: context.cluster.info, atMs: nowMs(), data: await dataOf(step, context) }
    const { id, outcome, reason } = await run(definition, occurrence, context.signal)
    if (outcome === 'ok') return
    const why = reason ?? ''
    throw new OperationError({
      message:
        at !== 'after' && step.isRequired
          ? text(`The function ${name} vetoed the operation: ${why}`, `函数 ${name} 否决了此操作：${why}`)
          : text(`The function ${name} failed: ${why}`, `函数 ${name} 失败：${why}`),
      advice: text(
        `See its output: quorate function runs --run ${id}`,
        `查看其输出：quorate function runs --run ${id}`,
      ),
    })
  },
})
