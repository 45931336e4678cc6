/** The operations domain: the one path on which a cluster is changed. It runs one operation per cluster at a time. */
import type { Incident } from '#contract/incidents'
import { needsApproval } from '#contract/approvals'
import { HA_CONDITION } from '#contract/ha'
import type { operationsContract, Refusable, Refusal } from '#contract/operations'
import {
  isRunning,
  isSatisfied,
  type Explanation,
  type Plan,
  type Recovery,
  type Run,
  type RunState,
} from '#contract/plans'
import { bySurface, confirmsName, fail, ok, t, type Result } from '#core/base'
import type { Writes } from '#core/observation'
import type { NodeObservation } from '#core/observation'
import type { Handlers } from '#wire/handlers'
import type { ClusterUpdate } from '../module'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { ofKind } from './effects'
import { Examiner } from './examiner'
import { Execution, JOURNAL_FAILED } from './execution'
import { NO_FENCE, type Fence } from './fence'
import { Gate, type GatePorts } from './gate'
import type { Claim } from './gate/situation'
import { recoveryAfterExit } from './interruption'
import type { PlanBasis } from './journal'
import { acceptsLoss } from './loss'
import { managerConditions } from './managers'
import { successorConditions } from './stalled-members'
import { additionsTo, withChecks } from './participants'
import {
  allConditions,
  freshSnapshot,
  makeDirectPlan,
  makePlan,
  whyNotAllowed,
  type DirectRequest,
  type Draft,
  type PlanRequest,
} from './planner'
import type { OperableCluster, OperationsPorts } from './ports'
import { checkConditions, topologyChange } from './preflight'
import type { Change } from './progress'
import { isUnaided, recover } from './recovery'
import * as refusals from './refusals'
import { evidenceOfPlan } from './refused-plans'
import { listLostCommits, LostWritesCounter } from './repair/lost-writes'
import { areSameAdditions, restoreProcedure } from './restore'
import { Runner } from './runner'
import { Session } from './session'
import { electionConditions, SharedOperations, TERM_ENDED } from './shared'
import { hasSameAccess, snapshotOf } from './snapshot'
import { OperationStore, type StoredOperation } from './store'
import { withUnfinishedRun } from './unfinished'
import { isUnsupported, UNSUPPORTED } from './unsupported'
import type { ClusterSnapshot, Procedure, Verb } from './verb'
import { Watcher } from './watcher'

export { Approvals, approvalsSchema } from './approvals'
export type { AddedStep } from './added-step'
export type { Participant, ParticipantContext, PlannedOperation } from './participants'
export type { Logins, OperableCluster, OperationsPorts } from './ports'

/** How long a console that stops waits for a rollback, or for writes to resume. */
const CLOSE_TIMEOUT_MS = 3_000
const writesOf = (cluster: OperableCluster): Writes => cluster.view().derivation.writes

/** How long a failover or a start waits for the rollback of the repair that it cancels. */
const YIELD_TIMEOUT_MS = 15_000
/** The members of a run that stays stuck are asked less and less often. */
const RECOVERY_PAUSE = { shareOfAge: 0.02, msMax: 5_000 }
/** Under this key, a run remembers for the next console that it is to stop. */
const CANCELLING = 'cancelling'

/** These keep a run from starting, but not a member that another run has taken down. */
const NOT_ABOUT_THE_MEMBER = ['operate-mode', refusals.NO_OTHER_OPERATION, 'own-commands']

const NO_CLUSTER = fail('not-found', t`There is no such cluster.`, t`The cluster may have been detached or deleted.`)
const NO_OPERATION = fail(
  'not-found',
  t`There is no plan or operation with this id.`,
  bySurface('List them with `quorate operations`.', ''),
)
const NO_JOURNAL: Refusal = { code: 'journal-failed', ...JOURNAL_FAILED }

/** A stored plan with its steps derived again. */
interface Restored {
  readonly operation: StoredOperation
  readonly basis: PlanBasis
  readonly verb: Verb<unknown>
  readonly procedure: Procedure<unknown>
  readonly session: Session
  readonly gate: Gate
  readonly runner: Runner
}
type Running = Restored & { readonly ended: Promise<void> }
type Direction = 'continue' | 'undo'
const STATES_OF: Readonly<Record<Direction, readonly RunState[]>> = {
  continue: ['running', 'done'],
  undo: ['rolling-back', 'rolled-back'],
}
type RunResult = Result<Refusable<{ readonly run: Run }>, 'not-found'>

const offeredBy = async (cluster: OperableCluster): Promise<Verb<unknown>[]> =>
  (await cluster.verbs()).filter(({ isInternal }) => !isInternal)

export class Operations {
  readonly examiner: Examiner
  readonly #ports: GatePorts
  readonly #store: OperationStore
  readonly deadlines = (): number[] => this.#store.deadlines()
  readonly #shared: SharedOperations
  /** By cluster id: the request that is being checked. */
  readonly #starting = new Map<string, Promise<unknown>>()
  /** By plan id. */
  readonly #running = new Map<string, Running>()
  readonly #watcher = new Watcher({
    runOf: (id) => this.runOf(id),
    recover: (id, signal) => this.#recover(id, signal).catch(() => false),
  })
  /** By plan id. A request to continue one of these only follows it. */
  readonly #resumedUnasked = new Map<string, Promise<unknown>>()
  #isClosed = false

  constructor(ports: OperationsPorts) {
    this.#ports = {
      ...ports,
      claimsOf: (clusterId, memberId) => this.#claimsOf(clusterId, memberId),
      mayStart: (cluster, memberId) => this.#mayStart(cluster, memberId),
      isOperatedOn: (clusterId, memberId) =>
        this.#runningOn(clusterId)?.procedure.steps.some((step) => step.memberId === memberId) === true,
    }
    this.examiner = new Examiner(ports)
    this.#store = new OperationStore(ports)
    this.#shared = new SharedOperations(ports, this.#store, {
      takeOver: (...args) => this.#takeOver(...args),
      isUnclaimed: (id) => this.#running.get(id)?.session.fence === NO_FENCE,
    })
  }

  readonly handlers: Handlers<typeof operationsContract> = {
    'operations.verbs': ({ clusterId }) => this.verbs(clusterId),
    'operations.plan': async ({ clusterId, ...request }, { caller }) => {
      const cluster = await this.#ports.cluster(clusterId)
      if (cluster === null) return NO_CLUSTER
      const made = await this.draft(cluster, { ...request, author: caller.name, caller }, offeredBy(cluster))
      const evidence = evidenceOfPlan(request, made, cluster.view().moment)
      if (evidence !== null && !cluster.info.isManaged) this.#ports.fleet.addEvidence(clusterId, evidence)
      if ('code' in made) return ok({ refusal: made })
      const refusal = await this.keep(made)
      if (refusal !== null) return ok({ refusal })
      const { plan } = made.header
      if (plan.needsApproval && plan.canApply) this.#ports.requireApproval(plan)
      return ok({ plan })
    },
    'operations.apply': ({ id, confirm, reason }, { caller }) =>
      this.#start(
        id,
        ({ progress: { plan } }, run, cluster) =>
          run !== null ? refusals.ALREADY_APPLIED : this.#whyNotApply(plan, cluster, confirm),
        async (restored) => (await this.#preflight(restored)) ?? this.#begin(restored, caller.name, reason ?? null),
      ),
    'operations.continue': async ({ id, waive }) => {
      const operation = (await this.#resumedUnasked.get(id)) ? this.#store.get(id) : undefined
      const run = operation && this.#store.runOf(operation)
      return run?.state === 'running' || run?.state === 'done' ? ok({ run }) : this.#resume(id, 'continue', { waive })
    },
    'operations.undo': ({ id, waive }) => this.#resume(id, 'undo', { waive }),
    'operations.cancel': async ({ id }) => {
      const operation = this.#store.get(id)
      if (operation === undefined) return NO_OPERATION
      const run = this.#store.runOf(operation)
      if (!run?.canCancel) return ok({ refusal: refusals.wrongState(run) })
      const running = isRunning(run) ? this.#running.get(id) : undefined
      if (running !== undefined) this.cancel(id)
      const refusal = running === undefined ? await this.#stop(operation, 'abandoned', run.failure) : null
      return ok(refusal === null ? { run: this.#store.runOf(operation) ?? run } : { refusal })
    },
    'operations.get': async ({ id }) => {
      const operation = this.#store.get(id)
      if (operation === undefined) return NO_OPERATION
      await this.#reconcile(operation)
      return ok({ plan: operation.progress.plan, run: this.#store.runOf(operation) })
    },
    'operations.plans': ({ clusterId }) =>
      ok(this.#store.openPlans().filter((plan) => clusterId === undefined || plan.clusterId === clusterId)),
    'operations.list': ({ clusterId }) => ok(this.runsOf(clusterId)),
    'operations.watch': (_input, sink) => {
      for (const run of this.#store.latestRuns()) sink.push(run, run.plan.id)
      return ok(this.subscribe((run) => sink.push(run, run.plan.id)))
    },
  }

  cluster(clusterId: string): Promise<OperableCluster | null> {
    return this.#ports.cluster(clusterId)
  }

  snapshotOf(cluster: OperableCluster): ClusterSnapshot {
    return snapshotOf(cluster, this.#ports)
  }

  /** Makes a plan and checks its conditions. Stores nothing. */
  async draft(
    cluster: OperableCluster,
    request: Pick<PlanRequest, 'input' | 'waive' | 'author' | 'caller'> & { readonly verb: string },
    among = cluster.verbs(),
  ): Promise<Draft | Refusal> {
    const verbs = await among
    const [verb, ids] = [verbs.find(({ id }) => id === request.verb), verbs.map(({ id }) => id)]
    if (verb === undefined) return refusals.noSuchVerb(request.verb, ids)
    const yielding = this.#yieldingTo(cluster, verb.id)?.operation.progress.plan ?? null
    return makePlan(
      { ...request, cluster, verb, yielding, whyBusy: () => this.#whyBusy(cluster, verb.id) },
      this.#ports,
    )
  }

  /** Stores a plan, so that it can be applied. */
  async keep({ header, basis }: Draft): Promise<Refusal | null> {
    if (!this.#store.add(header, basis)) return NO_JOURNAL
    await this.#shared.publishPlan(header.plan.id)
    return null
  }

  /** Plans and applies for a call that shows no plan. The guard has checked that call's role and approval. */
  async perform(clusterId: string, request: DirectRequest): Promise<RunResult> {
    await this.#starting.get(clusterId)
    const cluster = await this.#ports.cluster(clusterId)
    if (cluster === null || this.#isClosed) return NO_CLUSTER
    const whyNot = (): Refusal | null => {
      const latest = this.latestRun(clusterId)
      // Without a quorum, a stopped run can be neither continued nor undone.
      const isLastResort = request.verb === 'recover' && latest !== null && !isRunning(latest)
      const busy = isLastResort ? null : refusals.whyBlocking(latest, request.verb, writesOf(cluster))
      return busy && { code: 'busy', ...busy }
    }
    const made = whyNot() ?? (await makeDirectPlan(cluster, request, this.#ports))
    if ('code' in made) return ok({ refusal: made })
    if (!this.#store.add(made.header, made.basis)) return ok({ refusal: NO_JOURNAL })
    return this.#start(made.header.plan.id, whyNot, (restored) => this.#begin(restored, request.author, null))
  }

  /** Stores a plan as a run that was interrupted at its start. Returns false if that fails. */
  addInterrupted(plan: Plan): boolean {
    this.#store.add({ version: 1, plan, safePoints: [] }, null)
    const operation = this.#store.get(plan.id)
    if (operation === undefined) return false
    const applied = { type: 'applied', operator: plan.author, reason: null, atMs: plan.createdAtMs } as const
    this.#store.replaceRecords(operation, [applied], { isInterrupted: true })
    this.#ports.onInterrupted?.()
    return true
  }

  /** Resumes an interrupted run in the direction that it had. */
  async resume(id: string): Promise<void> {
    const progress = this.#store.get(id)?.progress
    const run = progress?.toRun(true)
    const isCancelling = progress?.memory.get(CANCELLING) === 'yes' || run?.recovery === 'undo'
    const resumed = this.#resume(id, isCancelling && run?.canUndo ? 'undo' : 'continue', {})
    if (!isCancelling) this.#resumedUnasked.set(id, Promise.allSettled([resumed]))
    await resumed
    if (isCancelling) this.cancel(id)
  }

  /** Ends an interrupted run as failed. */
  async giveUp(id: string, failure: Explanation): Promise<void> {
    await this.#starting.get(this.clusterOf(id) ?? '')
    const operation = this.#store.get(id)
    if (operation && this.#store.runOf(operation)?.state === 'interrupted')
      await this.#stop(operation, 'failed', failure)
  }

  /** Rolls a run in progress back, as soon as that is possible. */
  cancel(id: string): void {
    const running = this.#running.get(id)
    running?.runner.cancel()
    if (running !== undefined)
      this.#store.record(running.operation, { type: 'remembered', key: CANCELLING, value: 'yes' })
  }

  onUpdate(update: ClusterUpdate): void {
    if (this.#running.size > 0) this.#runningOn(update.moment.clusterId)?.runner.execution.observe(update)
  }

  /** Calls the listener with each change of a run. Returns the unsubscribe function. */
  subscribe(listener: (run: Run) => void): () => void {
    return this.#store.changes.subscribe(listener)
  }

  /** From now on, recovers the runs that have stopped with something left to do. For a console that stays. */
  watch(): void {
    this.#store.isWatched = (clusterId) => {
      const [{ mode, lacksSecret, isLocked }, { ha }] = [this.#ports.settings(clusterId), this.#ports]
      return (
        mode !== 'read-only' &&
        !lacksSecret &&
        !isLocked &&
        !(ha?.role() === 'isolated' && ha.nameOf(clusterId) !== null)
      )
    }
    this.subscribe((run) => this.#watcher.consider(run))
    for (const run of this.#store.runs()) this.#watcher.consider(run)
  }

  /** Returns a counter that also learns what runs have saved. */
  countLostWrites(record: ConstructorParameters<typeof LostWritesCounter>[1]): LostWritesCounter {
    const counter = new LostWritesCounter(this.#ports, record)
    this.subscribe((run) => counter.onRun(run))
    return counter
  }

  lostCommits(incident: Incident, member: string | undefined, signal: AbortSignal): ReturnType<typeof listLostCommits> {
    return listLostCommits(this.#ports, incident, member, signal)
  }

  /** Takes each observation of an attached cluster, and adds the run that holds the cluster up. */
  annotate(observation: NodeObservation): NodeObservation {
    return withUnfinishedRun(observation, this.latestRun(observation.clusterId))
  }

  async verbs(clusterId: string): Promise<Awaited<ReturnType<Operations['handlers']['operations.verbs']>>> {
    const cluster = await this.#ports.cluster(clusterId)
    if (cluster === null) return NO_CLUSTER
    // A console that was opened for this request has polled nothing yet.
    const isObserved = cluster.view().derivation.state !== 'starting'
    const fresh = isObserved ? null : await freshSnapshot(cluster, this.#ports)
    const snapshot = fresh === null || 'code' in fresh ? snapshotOf(cluster, this.#ports) : fresh
    return ok(
      (await offeredBy(cluster)).map((verb) => {
        const { id, title, description, risk, inputs } = verb
        return { id, title, description, risk, inputs, whyNot: verb.whyNot?.(snapshot) ?? null }
      }),
    )
  }

  /** Returns which settings the cluster's verb `set` changes. */
  async acceptedSettings(clusterId: string): Promise<Verb<unknown>['accepts']> {
    const cluster = await this.#ports.cluster(clusterId)
    return cluster ? (await offeredBy(cluster)).find(({ accepts }) => accepts)?.accepts : undefined
  }

  latestRun(clusterId: string): Run | null {
    return this.#store.latestRun(clusterId)
  }

  /** Newest first. */
  runsOf(clusterId: string | undefined): Run[] {
    return this.#store.runs().filter(({ plan }) => clusterId === undefined || plan.clusterId === clusterId)
  }

  runOf(id: string): Run | null {
    const operation = this.#store.get(id)
    return operation === undefined ? null : this.#store.runOf(operation)
  }

  /** Returns what a run has remembered. */
  recall(id: string, key: string): string | undefined {
    return this.#store.get(id)?.progress.memory.get(key)
  }

  /** Returns the cluster of a plan, or null if there is no such plan. */
  clusterOf(id: string): string | null {
    return this.#store.get(id)?.progress.plan.clusterId ?? null
  }

  /** True during the checks before a run begins or resumes. */
  isStarting(clusterId: string): boolean {
    return this.#starting.has(clusterId)
  }

  /** Returns the runs that an earlier console left interrupted, after checking them against their members. */
  async interrupted(): Promise<readonly Run[]> {
    const ids = this.#store.latestRuns().flatMap(({ state, plan }) => (state === 'interrupted' ? [plan.id] : []))
    const operations = ids.flatMap((id) => this.#store.get(id) ?? [])
    await Promise.all(operations.map((each) => this.#reconcile(each)))
    return operations.flatMap((each) => this.#store.runOf(each) ?? []).filter(({ state }) => state === 'interrupted')
  }

  /** Rolls back what can be rolled back, and waits briefly for that. What is left is interrupted. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#watcher.close()
    const running = [...this.#running.values()]
    const awaited = running.filter(
      ({ operation: { progress } }) =>
        !progress.plan.isPersistent &&
        isRunning(progress.toRun(true) ?? { state: 'done' }) &&
        (progress.isPaused || !progress.isPastPointOfNoReturn),
    )
    for (const { runner } of awaited) runner.cancel()
    await withTimeoutOr<unknown>(Promise.all(awaited.map(({ ended }) => ended)), CLOSE_TIMEOUT_MS, null)
    for (const { runner } of running) runner.execution.detach()
  }

  #runningOn(clusterId: string): Running | undefined {
    return this.#running.get(this.latestRun(clusterId)?.plan.id ?? '')
  }

  #yieldingTo(cluster: OperableCluster, verb: string): Running | undefined {
    const latest = this.latestRun(cluster.info.id)
    return latest && refusals.yieldsTo(latest, verb, writesOf(cluster)) ? this.#runningOn(cluster.info.id) : undefined
  }

  async #mayStart(cluster: OperableCluster, member: string): Promise<boolean | null> {
    const made = await this.draft(cluster, { verb: 'start', input: { member }, waive: [], author: '' })
    if ('code' in made) return made.code === 'not-offered' ? null : false
    return made.header.plan.conditions.every((each) => isSatisfied(each) || NOT_ABOUT_THE_MEMBER.includes(each.code))
  }

  #claimsOf(clusterId: string, memberId: string): Claim[] {
    const { procedure, operation } = this.#runningOn(clusterId) ?? {}
    const left = procedure?.steps.flatMap(({ effects = [] }, i) => (operation?.progress.isDone(i) ? [] : effects)) ?? []
    const copiedBytes = this.latestRun(clusterId)?.copied?.bytes ?? 0
    return ofKind(left, 'takes-space')
      .filter((each) => each.memberId === memberId)
      .map(({ path, bytes }) => ({ path, bytes: Math.max(0, bytes - copiedBytes) }))
  }

  #whyBusy(cluster: OperableCluster, verb: string): refusals.Busy | null {
    return refusals.whyBlocking(this.latestRun(cluster.info.id), verb, writesOf(cluster)) ?? cluster.whyBusy?.() ?? null
  }

  #whyNotApply(plan: Plan, cluster: OperableCluster, confirm: string | undefined): Refusal | null {
    const { name, critical } = cluster.info
    // Only its own call applies a direct plan, since that call has the approval.
    if (plan.isDirect) return refusals.ALREADY_APPLIED
    if (this.#ports.nowMs(plan.expiresAtMs) > plan.expiresAtMs) return refusals.EXPIRED
    const busy = this.#whyBusy(cluster, plan.verb)
    if (busy !== null && !busy.canWaive) return { code: 'busy', ...busy }
    if (confirm !== undefined) return confirmsName(confirm, name) ? null : refusals.wrongConfirmation(name)
    return critical && plan.risk !== 'none' ? refusals.confirmationNeeded(name) : null
  }

  /** A plan keeps the requirement that it was made under, and gets one that was set since. */
  #whyNotApproved(plan: Plan, { info }: OperableCluster): Refusal | null {
    if (plan.isDirect) return null
    return plan.needsApproval || needsApproval(info) ? this.#ports.requireApproval(plan) : null
  }

  async #preflight({ operation, basis, verb, procedure, session, gate }: Restored): Promise<Refusal | null> {
    const { snapshot, request } = basis
    const now = await freshSnapshot(session.cluster, this.#ports, verb)
    if ('code' in now) return now
    const change = topologyChange(snapshot.moment, now.moment, request.group)
    if (change !== null) return { code: 'cluster-changed', ...change }
    if (!hasSameAccess(snapshot, now)) return refusals.SETTINGS_CHANGED
    const planned = { cluster: snapshot, verb: verb.id, input: operation.progress.plan.input }
    const participants = this.#ports.participants?.() ?? []
    const asked = allConditions(verb, withChecks(procedure, planned, participants), gate, request, {
      allowed: null,
      idle: this.#whyBusy(session.cluster, verb.id),
    })
    const election = electionConditions(this.#ports, session.cluster.info.id)
    const { conditions } = await checkConditions(
      session,
      [
        ...election,
        ...managerConditions(procedure, now),
        ...successorConditions(verb.id, procedure, now.moment, request),
        ...asked,
      ],
      request.waive,
      verb.id,
    )
    // A condition that timed out may still occupy a connection.
    session.close()
    if (!conditions.every(isSatisfied))
      return refusals.conditionsNotMet({ ...operation.progress.plan, conditions, canApply: false })
    // After the conditions, which may say why a step is missing.
    return areSameAdditions(additionsTo(procedure, planned, participants), basis.additions ?? [])
      ? null
      : refusals.ADDITIONS_CHANGED
  }

  async #begin(
    { operation, runner }: Restored,
    operator: string,
    reason: string | null,
  ): Promise<Refusal | (() => Promise<void>)> {
    const { clusterId, verb } = operation.progress.plan
    const yielding = this.#yieldingTo(runner.execution.session.cluster, verb)
    const cancellation = refusals.CANCELLED_FOR[verb]
    if (yielding !== undefined) {
      const failure = cancellation ?? refusals.SUPERSEDED
      if (cancellation) {
        yielding.runner.interrupt(failure)
        await withTimeoutOr(yielding.ended, YIELD_TIMEOUT_MS, undefined)
      }
      yielding.runner.execution.detach()
      if (isRunning(this.#store.runOf(yielding.operation) ?? { state: 'done' }))
        this.#store.record(yielding.operation, { type: 'state', state: 'failed', failure })
      await yielding.ended
    } else if (cancellation && isRunning(this.latestRun(clusterId) ?? { state: 'done' }))
      return { code: 'busy', ...refusals.STARTING }
    return this.#store.begin(operation, { type: 'applied', operator, reason }) ? () => runner.forward() : NO_JOURNAL
  }

  /** Ends a run that no runner has. That sends nothing, so an isolated server needs no waiver for it. */
  async #stop(
    operation: StoredOperation,
    state: RunState,
    failure: Explanation | null,
    recovery?: Recovery,
  ): Promise<Refusal | null> {
    if (this.#starting.has(operation.progress.plan.clusterId)) return { code: 'busy', ...refusals.STARTING }
    await this.#watcher.interrupt(operation.progress.plan.id)
    const fence = this.#shared.claim(operation, true)
    if ('code' in fence) return fence
    this.#store.record(operation, {
      type: 'state',
      state,
      failure,
      ...(operation.progress.hasPendingCommands && { recovery: 'watch' }),
      ...(recovery && { recovery }),
    })
    await fence.release()
    return null
  }

  /** Resumes the run of a server that is no longer active. If it cannot, the run is left as interrupted. */
  async #takeOver(operation: StoredOperation, direction: Direction | null): Promise<void> {
    const { id, clusterName } = operation.progress.plan
    await this.#running.get(id)?.ended
    if (this.#isClosed) return
    this.#ports.log.warn(`Operation ${id} on ${clusterName} was left unfinished, and this server takes it over.`)
    const resumed = direction && (await this.#resume(id, direction, { isTakeover: true }).catch(() => null))
    const refusal = resumed?.ok && 'refusal' in resumed.value ? resumed.value.refusal : null
    if ((resumed?.ok && refusal === null) || !this.#isOrphaned(operation) || this.#ports.ha?.role() !== 'active') return
    const failure = refusal && { message: refusal.message, ...(refusal.advice && { advice: refusal.advice }) }
    // A cluster may be allowed to change again. No other refusal passes.
    const recovery =
      refusal === null || refusal.code === 'read-only' ? recoveryAfterExit(operation.progress) : undefined
    if ((await this.#stop(operation, 'interrupted', failure, recovery)) === null) this.#ports.onInterrupted?.()
  }

  #isOrphaned(operation: StoredOperation): boolean {
    const run = this.#store.runOf(operation)
    return run !== null && isRunning(run) && !this.#running.has(run.plan.id)
  }

  async #resume(
    id: string,
    direction: Direction,
    {
      waive = [],
      isTakeover = false,
    }: { readonly waive?: readonly string[] | undefined; readonly isTakeover?: boolean },
  ): Promise<RunResult> {
    // The check of an interrupted run holds the cluster for a moment.
    await this.#starting.get(this.clusterOf(id) ?? '')
    // A request for what the console has begun by itself only follows it.
    const begun = isTakeover ? null : this.runOf(id)
    if (begun && isUnaided(begun) && STATES_OF[direction].includes(begun.state)) return ok({ run: begun })
    return this.#start(
      id,
      (operation, run) =>
        (isTakeover ? this.#isOrphaned(operation) : run?.[direction === 'undo' ? 'canUndo' : 'canContinue'])
          ? null
          : run?.canCancel && operation.isUnsupported
            ? { code: 'wrong-state', ...UNSUPPORTED }
            : refusals.wrongState(run),
      async ({ operation, runner }) => {
        await runner.reconcile()
        // Writes may be paused, so the run goes on even if this cannot be journaled.
        const state = direction === 'undo' && isTakeover ? 'rolling-back' : 'running'
        const cause = isTakeover ? (this.#store.runOf(operation)?.failure ?? null) : null
        const change = { type: 'state', state, failure: cause } as const
        if (!this.#store.begin(operation, change)) this.#store.record(operation, change)
        if (operation.progress.memory.has(CANCELLING))
          this.#store.record(operation, { type: 'remembered', key: CANCELLING, value: 'no' })
        return direction === 'undo' ? () => runner.rollBack(cause) : () => runner.forward()
      },
      waive.includes(HA_CONDITION),
    )
  }

  /** Checks a request while it holds the cluster, then runs in the background what `prepare` returns. */
  async #start(
    id: string,
    whyNot: (operation: StoredOperation, run: Run | null, cluster: OperableCluster) => Refusal | null,
    prepare: (restored: Restored) => Promise<Refusal | (() => Promise<void>)>,
    isWaived = false,
  ): Promise<RunResult> {
    const operation = this.#store.get(id)
    if (operation === undefined) return NO_OPERATION
    const cluster = await this.#ports.cluster(operation.progress.plan.clusterId)
    if (cluster === null) return NO_CLUSTER
    await this.#shared.elected(cluster.info.id)
    const notAllowed = whyNotAllowed(cluster.info, this.#ports, operation.progress.plan.verb)
    const refusal =
      (notAllowed && { code: 'read-only' as const, ...notAllowed }) ??
      whyNot(operation, this.#store.runOf(operation), cluster) ??
      this.#whyNotApproved(operation.progress.plan, cluster) ??
      (this.#starting.has(cluster.info.id) ? { code: 'busy' as const, ...refusals.STARTING } : null) ??
      (await this.#holding(cluster, async () => {
        await this.#watcher.interrupt(this.latestRun(cluster.info.id)?.plan.id ?? id)
        const fence = this.#shared.claim(operation, isWaived)
        if ('code' in fence) return fence
        let isStarted = false
        try {
          const restored = await this.#restore(operation, cluster, fence)
          const work = restored === null ? refusals.notRestorable(operation.journal.header) : await prepare(restored)
          if (typeof work !== 'function') return work
          await fence.commit()
          if (!fence.holds()) return TERM_ENDED
          if (restored === null || this.#isClosed) return null
          this.#running.set(id, { ...restored, ended: this.#run(restored, work, fence) })
          isStarted = true
          return null
        } finally {
          if (!isStarted) await fence.release()
        }
      }))
    const run = this.#store.runOf(operation)
    return ok(refusal === null && run !== null ? { run } : { refusal: refusal ?? refusals.wrongState(run) })
  }

  /** Makes one try to recover a run. Returns true if that has journaled anything. */
  async #recover(id: string, signal: AbortSignal): Promise<boolean> {
    const operation = this.#store.get(id)
    const cluster = operation && (await this.#ports.cluster(operation.progress.plan.clusterId))
    if (!operation || !cluster || whyNotAllowed(cluster.info, this.#ports) !== null) return false
    if (signal.aborted || this.#starting.has(cluster.info.id) || this.#running.has(id)) return false
    // It resumes when its cluster starts.
    const isManagedChange = cluster.info.isManaged && operation.progress.plan.isPersistent
    if (isManagedChange && this.#store.runOf(operation)?.state === 'interrupted') return false
    const fence = this.#shared.claimUnasked(operation)
    if (fence === null) return false
    const restored = await this.#restore(operation, cluster, fence).catch(() => null)
    const [run, { length }] = [this.#store.runOf(operation), operation.records]
    if (restored === null || run?.recovery === undefined || isRunning(run) || signal.aborted || this.#isClosed)
      return fence.release().then(() => false)
    const { execution } = restored.runner
    signal.addEventListener('abort', () => execution.detach())
    if (operation.progress.memory.get(CANCELLING) === 'yes') restored.runner.cancel()
    const ageMs =
      this.#ports.nowMs() - (run.endedAtMs ?? operation.records.findLast(({ type }) => type === 'step')?.atMs ?? 0)
    const work = async (): Promise<void> => {
      await recover(restored.runner, run, ageMs).catch(() => undefined)
      if (operation.records.length > length) return
      await execution.pending.linger(Math.min(RECOVERY_PAUSE.msMax, ageMs * RECOVERY_PAUSE.shareOfAge))
    }
    const ended = this.#run(restored, work, fence)
    this.#running.set(id, { ...restored, ended })
    await ended
    await fence.release()
    return operation.records.length > length
  }

  async #run({ operation, runner: { execution } }: Restored, work: () => Promise<void>, fence: Fence): Promise<void> {
    const before = this.#store.runOf(operation)?.state
    await work()
    if (this.#store.runOf(operation)?.recovery !== undefined) execution.pending.flush()
    execution.detach()
    const { id, clusterId, verb } = operation.progress.plan
    this.#running.delete(id)
    const run = this.#store.runOf(operation)
    const isOwn = fence.holds()
    void fence.release()
    if (run === null || isRunning(run) || run.state === before || !isOwn) return
    const { operator, state, pausedForMs, failure } = run
    this.#ports.audit({
      caller: operator,
      action: 'operations.ended',
      clusterId,
      details: {
        id,
        verb,
        summary: run.plan.summary.en,
        ...(pausedForMs !== null && { pausedForMs }),
        ...(failure && { failure: failure.message.en }),
      },
      outcome: state,
    })
  }

  async #holding<Value>({ info }: OperableCluster, work: () => Promise<Value>): Promise<Value> {
    const working = work().finally(() => this.#starting.delete(info.id))
    this.#starting.set(
      info.id,
      working.catch(() => null),
    )
    return working
  }

  async #reconcile(operation: StoredOperation): Promise<void> {
    const { clusterId } = operation.progress.plan
    const isInterrupted = (): boolean => this.#store.runOf(operation)?.state === 'interrupted'
    const cluster = isInterrupted() ? await this.#ports.cluster(clusterId) : null
    if (cluster === null) return
    if (this.#starting.has(clusterId)) await this.#starting.get(clusterId)
    else if (isInterrupted())
      await this.#holding(cluster, async () => {
        // Without the operator's password, the run is shown as its journal has it.
        const restored = await this.#restore(operation, cluster).catch(() => null)
        await restored?.runner.reconcile()
        restored?.session.close()
      })
  }

  /** Returns null unless the verb derives the steps that the user saw. */
  async #restore(operation: StoredOperation, cluster: OperableCluster, fence = NO_FENCE): Promise<Restored | null> {
    const { journal, progress } = operation
    if (journal.header.foreign !== undefined) return null
    const verb = (await cluster.verbs()).find(({ id }) => id === progress.plan.verb)
    const logins = await this.#ports.logins(cluster.info.id)
    try {
      const basis = journal.readBasis()
      if (isUnsupported(progress.plan, basis)) return null
      const own = verb?.plan(basis.snapshot, basis.request, basis.facts)
      if (verb === undefined || own === undefined || 'code' in own) return null
      const procedure = restoreProcedure(own, basis.additions ?? [], progress)
      if (procedure === null) return null
      const session = new Session(cluster, basis.snapshot, logins, this.#ports.shell, fence)
      const record = (change: Change): boolean => this.#store.record(operation, change)
      // Only a loss that the plan has stated can have been accepted.
      const isLossAccepted = progress.plan.loss !== null && acceptsLoss(verb, basis.request)
      const gate = new Gate(this.#ports, session, {
        procedure,
        verb: verb.id,
        waive: basis.request.waive,
        isLossAccepted,
      })
      const runner = new Runner(new Execution(procedure, progress, session, record), gate, this.#ports.participants?.())
      return { operation, basis, verb, procedure, session, gate, runner }
    } catch (error) {
      this.#ports.log.warn(`Operation ${progress.plan.id} cannot be restored: ${String(error)}`)
      return null
    }
  }
}
