/** Makes the plan of a verb: polls the members, derives the procedure, and checks its conditions. */
import { randomBytes } from 'node:crypto'
import { needsApproval } from '#contract/approvals'
import { messageWithHint } from '#contract/failure'
import { additionWords } from '#contract/operation-settings'
import { commandLine } from '#contract/receivers'
import { LOCKED } from '#contract/secrets'
import { asTranslations, bySurface, remedy, t, textOf, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import {
  isDecision,
  isSatisfied,
  pauseRollsBack,
  PLAN_LIFETIME_MS,
  type Explanation,
  type Plan,
  type VerbId,
  type VerbInput,
} from '#contract/plans'
import type { Caller } from '#wire/handlers'
import { retry } from '../platform/time/wait'
import { withNewcomer } from './add/newcomer'
import { resolveArguments } from './arguments'
import { expectedEffectsOf } from './expected-effects'
import { describeStep, userCommandsIn } from './describe-step'
import { Gate, type GatePorts } from './gate'
import { deploymentWarnings } from './gate/deployments'
import { promotionLosses } from './gate/losses'
import type { JournalHeader, PlanBasis } from './journal'
import { acceptsLoss, lossCondition, statedLoss } from './loss'
import { managerConditions } from './managers'
import { additionsTo, plannedOf, withAdditions, withChecks } from './participants'
import type { OperableCluster, OperationsPorts } from './ports'
import { checkConditions } from './preflight'
import { INSPECTION_TIMED_OUT, NO_OTHER_OPERATION, type Busy, noSuchVerb } from './refusals'
import { AttemptTimeout, Session } from './session'
import { electionConditions } from './shared'
import { snapshotOf, whyNotItsMember, withDeployments } from './snapshot'
import { stallWarnings, successorConditions } from './stalled-members'
import {
  argumentFor,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Newcomer,
  type Procedure,
  type Verb,
  type VerbRequest,
} from './verb'

const PAUSE_BUDGET_MS = 5_000
const INSPECT_TIMEOUT_MS = 15_000
/** A console that has just started needs a few polls before it knows the state. */
const FIRST_POLLS = { timeoutMs: 3_000, intervalMs: 100 }

/** Polls all members. Refuses if an attached cluster does not respond at all. */
export async function freshSnapshot(
  cluster: OperableCluster,
  ports: OperationsPorts,
  verb?: Verb<unknown>,
): Promise<ClusterSnapshot | Refusal> {
  const view = await retry(
    () => cluster.observe(),
    ({ derivation }) => derivation.state === 'starting' || derivation.state === 'behind',
    FIRST_POLLS,
  )
  if (verb?.needsResolver) await ports.fleet.settled(cluster.info.id)
  const { observations } = view.moment
  if (cluster.info.isManaged || observations.some(({ reachability }) => reachability === 'ok'))
    return withDeployments(snapshotOf(cluster, ports, view), cluster, ports)
  const rejected = observations.find(({ reachability }) => reachability === 'auth-failed')
  if (verb?.worksWhenDown && rejected === undefined)
    return withDeployments(snapshotOf(cluster, ports, view), cluster, ports)
  const failed = rejected ?? observations[0]
  const reason = failed && textOf(failed, 'reason')
  const { name } = cluster.info
  return {
    code: rejected === undefined ? 'unreachable' : 'login-rejected',
    message: t`No member of ${name} can be polled.`,
    ...(reason && { advice: asTranslations(reason) }),
  }
}

type Named = Pick<ClusterSnapshot['info'], 'id' | 'name'>

/** Returns why the settings of a cluster allow no run now, or null. */
export function whyNotAllowed(
  { id, name }: ClusterSnapshot['info'],
  ports: OperationsPorts,
  verb?: string,
): Explanation | null {
  if (isDecision(verb)) return null
  const { mode, lacksSecret, isLocked } = ports.settings(id)
  if (mode === 'read-only')
    return {
      message: t`${name} is read-only in Quorate.`,
      advice: bySurface(
        t`Allow operations in the cluster’s Settings tab, or with: quorate cluster mode ${argumentFor({ id, name })} operate`,
        t`Allow operations ${remedy.with('cluster mode')}`,
      ),
    }
  if (isLocked) return { message: messageWithHint(LOCKED.error) }
  return lacksSecret ? passwordMissing({ id, name }) : null
}

function passwordMissing(cluster: Named): Explanation {
  return {
    message: t`The password for operations is unavailable.`,
    advice: bySurface(
      t`Enter the password again in the Settings tab, or with: quorate cluster operator ${argumentFor(cluster)}`,
      t`Enter the password again ${remedy.with('cluster operator')}`,
    ),
  }
}

/** Returns the verb's conditions, after those that every operation has, and those of the gate. */
export function allConditions(
  verb: Verb<unknown>,
  procedure: Procedure<unknown>,
  gate: Gate,
  request: VerbRequest,
  whyNot: { readonly allowed: Explanation | null; readonly idle: Busy | null },
  gateFindsLoss = false,
): readonly Condition<unknown>[] {
  const canLose =
    gateFindsLoss || (verb.inputs.acceptLoss !== undefined && (procedure.risk ?? verb.risk) === 'can-lose-data')
  const loss = canLose ? [lossCondition(verb, request)] : []
  return [
    { code: 'operate-mode', text: t`Operations are allowed`, check: () => whyNot.allowed },
    {
      code: NO_OTHER_OPERATION,
      text: t`No other operation is in progress`,
      ...(whyNot.idle?.canWaive && { canWaive: true }),
      check() {
        if (whyNot.idle?.canWaive) throw new OperationError(whyNot.idle)
        return whyNot.idle
      },
    },
    // The gate names the operation that would lose nothing, which comes before accepting the loss.
    ...(gateFindsLoss ? [...gate.conditions(), ...loss] : [...loss, ...gate.conditions()]),
    ...procedure.conditions,
  ]
}

export interface PlanRequest {
  readonly cluster: OperableCluster
  readonly verb: Verb<unknown>
  readonly input: VerbInput
  readonly waive: readonly string[]
  readonly author: string
  /** Omitted if the console itself plans, which approves no newcomer. */
  readonly caller?: Caller
  readonly whyBusy: () => Busy | null
  /** The run in progress that applying the plan would cancel. */
  readonly yielding: Plan | null
}

/** A plan that is not stored yet. */
export interface Draft {
  readonly header: JournalHeader
  readonly basis: PlanBasis
  /** The codes of the unmet conditions that may pass by themselves. */
  readonly passing?: readonly string[]
}

const cancelsWarning = ({ id, verb }: Plan): Translations =>
  t`Applying this plan will cancel operation ${id} (${verb}).`

const newcomerUnapproved = (cluster: string, input: VerbInput, { service }: Newcomer): Refusal => ({
  code: 'not-approved',
  message: t`The new server’s address, its host ${service.host} or its commands were not approved.`,
  advice: t`Plan it in the desktop app, or in a terminal on the console’s machine: ${commandLine(['quorate', ...additionWords(cluster, input)])}`,
})

export async function makePlan(
  { cluster, verb, input: given, waive, author, caller, whyBusy, yielding }: PlanRequest,
  ports: GatePorts,
): Promise<Draft | Refusal> {
  const fresh = await freshSnapshot(cluster, ports, verb)
  if ('code' in fresh) return fresh
  const resolved = resolveArguments(verb, given, fresh)
  if ('code' in resolved) return resolved
  const foreign = whyNotItsMember(fresh, resolved.input)
  if (foreign !== null) return foreign
  const whyNot = verb.whyNot?.(fresh) ?? null
  if (whyNot !== null) return { code: 'not-offered', ...whyNot }
  const { info } = cluster
  const denied = verb.sendsPassword && whyNotAllowed(info, ports, verb.id)
  if (denied) return { code: 'read-only', ...denied }
  const newcomer = verb.newcomerOf?.(fresh, resolved.input)
  if (newcomer && 'code' in newcomer) return newcomer
  if (newcomer && !(caller && (await ports.approvesNewcomer?.(info.id, newcomer, caller))))
    return newcomerUnapproved(info.name, given, newcomer)
  const snapshot = { ...fresh, ...(newcomer && { newcomer }) }
  const request = { ...resolved.input, waive }
  const logins = await ports.logins(info.id).catch(() => null)
  if (logins === null) return { code: 'read-only', ...passwordMissing(info) }
  const session = new Session(cluster, snapshot, logins, ports.shell)
  try {
    let facts: unknown
    try {
      facts = await session.attempt(
        (context) => verb.inspect?.(context, snapshot, request),
        verb.inspectTimeoutMs ?? INSPECT_TIMEOUT_MS,
      )
    } catch (error) {
      return error instanceof AttemptTimeout
        ? INSPECTION_TIMED_OUT
        : { code: 'conditions-not-met', ...session.explain(error) }
    }
    const own = verb.plan(snapshot, request, facts)
    if ('code' in own) return own
    const promised = own.steps.find((step) => step.undo === undefined && pauseRollsBack({ steps: [step] }))
    if (promised !== undefined) throw new Error(`The step ${promised.id} pauses writes, and has no undo.`)
    const operation = { cluster: snapshot, verb: verb.id, input: resolved.input }
    const participants = ports.participants?.() ?? []
    for (const each of participants) await each.prepare?.(plannedOf(own, operation))
    const additions = additionsTo(own, operation, participants)
    const warnings = [
      ...(cluster.warnings?.(snapshot) ?? []),
      ...(own.warnings ?? []),
      ...deploymentWarnings(own, verb.id, snapshot),
      ...stallWarnings(own, snapshot, request),
      ...(yielding ? [cancelsWarning(yielding)] : []),
    ]
    const procedure = withAdditions(withChecks({ ...own, warnings }, operation, participants), additions)
    const basis = { snapshot, request, facts, ...(additions.length > 0 && { additions }) }
    const gate = new Gate(ports, session, {
      procedure,
      verb: verb.id,
      waive,
      isLossAccepted: acceptsLoss(verb, request),
    })
    const { losses, forfeits } = await gate.starts()
    const asked = [
      ...electionConditions(ports, info.id),
      ...managerConditions(procedure, snapshot),
      ...successorConditions(verb.id, procedure, snapshot.moment, request),
      ...allConditions(
        verb,
        procedure,
        gate,
        request,
        { allowed: whyNotAllowed(info, ports, verb.id), idle: whyBusy() },
        losses.some(({ isUnknown }) => !isUnknown),
      ),
    ]
    const unknownCode = waive.find((code) => !asked.some((each) => each.code === code))
    if (unknownCode !== undefined) {
      const codes = asked.flatMap(({ code, canWaive }) => (canWaive ? [code] : [])).join(', ')
      return {
        code: 'bad-argument',
        message: t`This plan has no condition ${unknownCode}.`,
        advice: t`Conditions that can be waived: ${codes || t`none`}.`,
      }
    }
    const { conditions, passing } = await checkConditions(session, asked, waive, verb.id)
    const unwaivable = conditions
      .filter(({ code, status }) => status === 'not-met' && waive.includes(code))
      .map(
        ({ code }) => t`Waiving ${code} has no effect: a waiver applies only when Quorate cannot check the condition.`,
      )
    const described = gate.afterwards.describe({
      ...procedure,
      ...statedLoss(procedure, [...losses, ...forfeits], promotionLosses(procedure, verb.id, basis)),
      warnings: [...(procedure.warnings ?? []), ...unwaivable],
    })
    const plan = describePlan(basis, verb, described, { conditions, author, createdAtMs: ports.nowMs() })
    return { header: headerOf(plan, procedure), basis, passing }
  } finally {
    session.close()
  }
}

/** What a call has found out by its own checks, which stand in for the verb's inspection and conditions. */
export interface DirectPlan<Facts = unknown> {
  readonly verb: VerbId
  /** With members as ids. */
  readonly input: VerbInput
  readonly facts: Facts
}

export interface DirectRequest extends DirectPlan {
  readonly author: string
}

export async function makeDirectPlan(
  cluster: OperableCluster,
  { verb: id, input, facts, author }: DirectRequest,
  ports: OperationsPorts,
): ReturnType<typeof makePlan> {
  const verbs = await cluster.verbs()
  const verb = verbs.find((each) => each.id === id)
  if (verb === undefined)
    return noSuchVerb(
      id,
      verbs.map((each) => each.id),
    )
  const [snapshot, request] = [snapshotOf(cluster, ports), { ...input, waive: [] }]
  const own = verb.plan(snapshot, request, facts)
  if ('code' in own) return own
  const additions = additionsTo(own, { cluster: snapshot, verb: id, input }, ports.participants?.() ?? [])
  const [basis, procedure] = [{ snapshot, request, facts, additions }, withAdditions(own, additions)]
  const made = { conditions: [], author, createdAtMs: ports.nowMs() }
  const { needsApproval: _needsApproval, ...plan } = describePlan(basis, verb, procedure, made)
  return { header: headerOf({ ...plan, needsConfirmation: false, isDirect: true }, procedure), basis }
}

const headerOf = (plan: Plan, { steps }: Procedure<unknown>): JournalHeader => ({
  version: 1,
  plan,
  safePoints: steps.flatMap(({ isSafePoint }, i) => (isSafePoint ? [i] : [])),
})

function describePlan(
  basis: PlanBasis,
  verb: Verb<unknown>,
  procedure: Procedure<unknown>,
  made: Pick<Plan, 'conditions' | 'author' | 'createdAtMs'>,
): Plan {
  const { info, moment, derivation, services } = withNewcomer(basis.snapshot)
  const { waive: _waive, ...input } = basis.request
  const { summary, candidate = null, risk = verb.risk, pause, loss = null, undo, warnings = [] } = procedure
  const budgetMs = Math.min(input.maxPauseMs ?? PAUSE_BUDGET_MS, pause?.capMs ?? Infinity)
  const capped = t`The write pause is limited to ${budgetMs} ms, below the engine's own failure timeout.`
  const tooShort = t`The maximum allowed pause is shorter than the expected write pause, so the operation is likely to roll back.`
  const canRollBack = pauseRollsBack(procedure)
  const atLeastZero = (count: number | null): number | null => count && Math.max(0, count)
  return {
    id: randomBytes(4).toString('hex'),
    clusterId: info.id,
    clusterName: info.name,
    verb: verb.id,
    title: verb.title,
    input,
    members: Object.fromEntries(moment.expected.map(({ id, name }) => [id, name])),
    ...made,
    expiresAtMs: made.createdAtMs + PLAN_LIFETIME_MS,
    summary,
    candidate,
    risk,
    tolerates: {
      now: atLeastZero(derivation.margin.canLose),
      during: atLeastZero(procedure.tolerates.during),
      after: atLeastZero(procedure.tolerates.after),
    },
    pause: pause === undefined ? null : { expectedMs: pause.expectedMs, budgetMs },
    loss,
    undo,
    ...(procedure.settings && { settings: procedure.settings }),
    ...(procedure.failover && { failover: procedure.failover }),
    warnings: [
      ...warnings,
      ...(budgetMs < (input.maxPauseMs ?? 0) ? [capped] : []),
      ...(canRollBack && budgetMs < (pause?.expectedMs ?? 0) ? [tooShort] : []),
    ],
    steps: procedure.steps.map((step) => ({
      ...describeStep(step, pause && budgetMs),
      ...(step.host !== undefined && { userCommands: userCommandsIn(step, services) }),
    })),
    expects: expectedEffectsOf(procedure, verb, basis),
    canApply: made.conditions.every(isSatisfied),
    needsConfirmation: info.critical && risk !== 'none',
    ...(needsApproval(info) && { needsApproval: true }),
    ...(procedure.isPersistent && { isPersistent: true }),
  }
}
