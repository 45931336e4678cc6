/** The gate of one plan: it gathers the situation, and has the effects of the plan's steps judged in it. */
import { isSatisfied, type Explanation, type PlanCondition } from '#contract/plans'
import { retry, sleep } from '../../platform/time/wait'
import { Afterwards } from '../afterwards'
import { coalesced } from '../coalesced'
import { ofKind, type Effect } from '../effects'
import { checkConditions } from '../preflight'
import { SETTLING } from '../restart/hand-over'
import type { Session } from '../session'
import { joined, remedy, t } from '#core/base'
import { OperationError, type Condition, type Procedure, type Reason, type Step } from '../verb'
import { Bystanders, type BystanderPorts } from './bystanders'
import { deploymentConditions } from './deployments'
import { gather, type GatherPorts, type Gathering } from './gather'
import { judge, LOSS_RULES, rulesFor, type Objection } from './judge'
import { forfeitsOf } from './losses'
import type { GateFinding, Situation } from './situation'
import { KEEPS_INTENT } from './starts'
import { effectsOf, runsCommand } from './step-effects'
import { whyEnd } from './watch'

export type GatePorts = GatherPorts & BystanderPorts

const HOST_TRIES_MS = [15_000, 15_000]
/** A failover does not wait long for a host that may be dead. */
const EMERGENCY_TRIES_MS = [4_000]
const JUDGEMENT_TIMEOUT_MS = 60_000
/** A member or a host that is silent for a moment does not end a run between two turns. */
const RECHECKS = { timeoutMs: 20_000, intervalMs: 1_000 }
const WATCH = { intervalMs: 1_000, patienceMs: 2_000, hostTriesMs: [5_000] }

const withOwnIds = (effect: Effect, ownId: (id: string) => string): Effect =>
  effect.kind === 'reboots'
    ? { ...effect, memberIds: effect.memberIds.map(ownId) }
    : { ...effect, memberId: ownId(effect.memberId), ...('leaderId' in effect && { leaderId: ownId(effect.leaderId) }) }

interface Terms {
  readonly procedure: Procedure<unknown>
  readonly verb: string
  readonly waive: readonly string[]
  /** The user accepts that a start discards writes. */
  readonly isLossAccepted: boolean
}

export class Gate {
  readonly bystanders: Bystanders
  readonly afterwards: Afterwards
  readonly #ports: GatePorts
  readonly #session: Session
  readonly #procedure: Procedure<unknown>
  readonly #verb: string
  readonly #waive: readonly string[]
  readonly #isLossAccepted: boolean

  constructor(ports: GatePorts, session: Session, { procedure, verb, waive, isLossAccepted }: Terms) {
    this.bystanders = new Bystanders(ports)
    this.afterwards = new Afterwards(session, procedure)
    this.#ports = ports
    this.#session = session
    this.#procedure = procedure
    this.#verb = verb
    this.#waive = waive
    this.#isLossAccepted = isLossAccepted
  }

  /**
   * `losses` are the acknowledged writes that the plan would or may give up, accepted or not. `forfeits` are
   * those of members that were declared lost.
   */
  async starts(): Promise<{ readonly losses: readonly GateFinding[]; readonly forfeits: readonly Reason[] }> {
    const effects = this.#effectsOf(this.#procedure.steps).filter((each) =>
      LOSS_RULES.some((rule) => rule.concerns(each)),
    )
    if (effects.length === 0) return { losses: [], forfeits: [] }
    const situation = await this.#gather(effects, 'plan')
    return {
      losses: LOSS_RULES.flatMap((rule) => rule.whyNot(effects, situation)),
      forfeits: forfeitsOf(effects, situation.cluster),
    }
  }

  conditions(): Condition<unknown>[] {
    return [
      ...deploymentConditions(this.#procedure, this.#verb, this.#session.snapshot),
      ...this.afterwards.conditions(),
      ...this.#ruleConditions(),
    ]
  }

  /** The rules that concern the plan. Those that are asked together share one judgement. */
  #ruleConditions(): Condition<unknown>[] {
    const effects = this.#effectsOf(this.#procedure.steps)
    const judging = coalesced(() => this.#judge(effects, 'plan'))
    return rulesFor(effects)
      .filter(({ code }) => !this.#isLeftToVerb(code))
      .map(({ code, text: title, canWaive }) => ({
        code,
        text: title,
        ...(canWaive && { canWaive }),
        ...(this.isEmergency && { onlyWarns: true }),
        timeoutMs: JUDGEMENT_TIMEOUT_MS,
        check: async () => {
          const objection = (await judging(null)).find((each) => each.code === code)
          if (objection?.isUnknown) throw new OperationError(this.#explain(objection))
          return objection ? this.#explain(objection) : null
        },
      }))
  }

  /** Resolves to why the step must not be sent now, or null. The space of the later steps counts too. */
  async whyNotSend(step: Step<unknown>, signal: AbortSignal): Promise<Explanation | null> {
    const unmet = await this.#recheck(step, signal)
    if (unmet !== undefined) return unmet.reason
    const { steps } = this.#procedure
    const own = this.#effectsOf([step])
    if (own.length === 0) return null
    const later = this.#effectsOf(steps.slice(steps.indexOf(step) + 1))
    const isChanging = ofKind(own, 'takes-space', 'replaces-data').length > 0
    const effects = [...own, ...(isChanging ? ofKind(later, 'takes-space') : [])]
    const isWaived = ({ code, isUnknown }: Objection): boolean =>
      isUnknown === true && (this.isEmergency || (this.#canWaive(code) && this.#waive.includes(code)))
    // Between the steps of a rejoin, it is the run itself that keeps replication stopped.
    const isRejoining = ofKind(this.#effectsOf(steps.slice(0, steps.indexOf(step))), 'follows').length > 0
    const applies = ({ code }: Objection): boolean =>
      !this.#isLeftToVerb(code) && !(isRejoining && code === KEEPS_INTENT.code)
    const whyNot = async (): Promise<Objection | undefined> =>
      (await this.#judge(effects, 'step')).find((each) => !isWaived(each) && applies(each))
    const objection = await retry(whyNot, Boolean, { ...SETTLING, signal })
    if (objection !== undefined) return this.#explain(objection)
    if (step.memberId !== null && this.#runsStop(step))
      this.bystanders.note(this.#session.cluster.info.id, this.#session.ownId(step.memberId))
    return null
  }

  /** True if the step copies or takes space, so that it may have to be ended. */
  isLong(step: Step<unknown>): boolean {
    return this.#effectsOf([step]).some(
      (each) => each.kind === 'copies-from' || (each.kind === 'takes-space' && each.bytes > 0),
    )
  }

  /** Resolves to why a step in progress must end, or to null once the signal aborts. */
  async watch(step: Step<unknown>, signal: AbortSignal): Promise<Explanation | null> {
    if (!this.isLong(step) && !this.#runsStop(step)) return null
    const whyNot = this.isLong(step) ? this.#longStepWatch(step) : () => this.bystanders.check()
    for (;;) {
      await sleep(WATCH.intervalMs, signal)
      const cause = signal.aborted ? null : await whyNot()
      if (cause !== null || signal.aborted) return cause
    }
  }

  get fleet(): GatePorts['fleet'] {
    return this.#ports.fleet
  }

  /** It restores writes, so nothing that is unknown or beside it may hold it up. */
  get isEmergency(): boolean {
    return this.#verb === 'failover'
  }

  /** Resolves to the first condition that keeps a member's turn from beginning. */
  async #recheck({ rechecks }: Step<unknown>, signal: AbortSignal): Promise<PlanCondition | undefined> {
    if (rechecks === undefined) return undefined
    const asked = [...this.afterwards.conditions(), ...rechecks]
    const unmet = async (): Promise<PlanCondition | undefined> => {
      await this.#session.cluster.observe()
      const { conditions } = await checkConditions(this.#session, asked, this.#waive, this.#verb)
      return conditions.find((each) => !isSatisfied(each))
    }
    return retry(unmet, (found) => found?.status === 'unknown', { ...RECHECKS, signal })
  }

  #effectsOf(steps: readonly Step<unknown>[]): Effect[] {
    const session = this.#session
    return steps
      .flatMap((step) => effectsOf(step, this.#verb, session.snapshot))
      .map((effect) => withOwnIds(effect, (id) => session.ownId(id)))
  }

  #runsStop(step: Step<unknown>): boolean {
    return runsCommand(step, 'stop', this.#session.snapshot)
  }

  /** An engine whose polls show less than it can be asked has its own condition under the rule's code. */
  #isLeftToVerb(code: string): boolean {
    return this.#procedure.conditions.some((each) => each.code === code)
  }

  #canWaive(code: string): boolean {
    return rulesFor(this.#effectsOf(this.#procedure.steps)).some((rule) => rule.code === code && rule.canWaive)
  }

  async #judge(effects: readonly Effect[], occasion: Gathering['occasion']): Promise<Objection[]> {
    const objections = judge(effects, await this.#gather(effects, occasion))
    return objections.filter(({ code }) => !(this.#isLossAccepted && LOSS_RULES.some((rule) => rule.code === code)))
  }

  #gather(effects: readonly Effect[], occasion: Gathering['occasion']): Promise<Situation> {
    const timeoutsMs = this.isEmergency ? EMERGENCY_TRIES_MS : HOST_TRIES_MS
    return gather(this.#session, this.#ports, effects, { occasion, timeoutsMs })
  }

  /** Returns the check to repeat. An objection must last before it ends the step. */
  #longStepWatch(step: Step<unknown>): () => Promise<Explanation | null> {
    const effects = ofKind(this.#effectsOf([step]), 'copies-from', 'takes-space')
    const gathering: Gathering = { occasion: 'watch', timeoutsMs: WATCH.hostTriesMs }
    // Otherwise it only waits for the engine's own copy.
    const ended = step.send && t`The step "${step.title}" was aborted.`
    const beganAtMs = this.#session.cluster.view().moment.atMs
    let first: Situation | null = null
    let objectedAtMs = Infinity
    return async () => {
      const now = await gather(this.#session, this.#ports, effects, gathering).catch(() => null)
      first ??= now
      const harm = now && first && whyEnd(effects, now, { atMs: beganAtMs, hosts: first.hosts })
      objectedAtMs = harm ? Math.min(objectedAtMs, performance.now()) : Infinity
      const hasLasted = performance.now() - objectedAtMs >= WATCH.patienceMs
      return harm && hasLasted ? { ...harm, message: joined(ended, harm.message) } : null
    }
  }

  #explain({ code, isUnknown, mayPass, message, advice }: Objection): Reason {
    const waiver = t`To continue: ${remedy.waive(code)}`
    const all = isUnknown && this.#canWaive(code) ? joined(advice, waiver) : advice
    return { message, ...(all && { advice: all }), ...(mayPass && { mayPass }) }
  }
}
