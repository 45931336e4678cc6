/**
 * Operations with high availability. Any server publishes its plans; only the active one publishes a run, in
 * transactions that are conditional on its term. The published journal is the truth, and each server's files follow it.
 */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { controlledServices } from '#contract/operation-settings'
import { HA_CONDITION } from '#contract/ha'
import type { Refusal } from '#contract/operations'
import { isRunning, PLAN_LIFETIME_MS, type Explanation } from '#contract/plans'
import { bySurface, remedy, t, TextError, textOf, toJson, type Text } from '#core/base'
import { configuredServices } from './snapshot'
import { waitUntil } from '../platform/time/wait'
import { NO_FENCE, type Fence } from './fence'
import { isInPauseSpan } from './interruption'
import type { JournalHeader } from './journal'
import type { Coordinator, OperationsPorts } from './ports'
import { Progress, type JournalRecord } from './progress'
import { sharedPlanSchema, sharedRecordsSchema } from './shared-schemas'
import { basisOf, type OperationStore, type StoredOperation } from './store'
import { OperationError, type Condition } from './verb'

const PLANS = 'operations/plans/'
const RUNS = 'operations/runs/'
/** Besides the latest run of each cluster. Each server retains more in its own files. */
const PUBLISHED_MAX = 100
/** Longer than a lease lasts, and than a server takes to find itself isolated. */
const ELECTION_WAIT = { timeoutMs: 12_000, intervalMs: 50 }

const ELECTING: Explanation = { message: t`No server is active at the moment.`, advice: t`Try again in a few seconds.` }

export const TERM_ENDED: Refusal = {
  code: 'standby',
  message: t`This server ceased to be the active server just as the run began.`,
  advice: t`The next active server may take over the run. Check the run’s status ${remedy.with('operations')}`,
}

const isolated = (reason: Text | null): Explanation => ({
  message: t`Another server may be changing this cluster: the store that elects the active server is unreachable. ${reason ?? ''}`,
  advice: t`Make sure that no other server is changing the cluster, then waive this condition: ${remedy.waive(HA_CONDITION)}`,
})

/** Returns why this server may not run an operation without a waiver, or null. */
export function whyNotActive(ha: Coordinator): Refusal | null {
  const status = ha.status()
  if (status === null || status.role === 'active') return null
  if (status.role === 'isolated') return { code: 'conditions-not-met', ...isolated(textOf(status, 'reason')) }
  const active = status.peers?.find(({ isActive }) => isActive)
  if (active === undefined) return { code: 'standby', ...ELECTING }
  const server = active.url === null ? active.name : `${active.name} (${active.url})`
  const flag = `--server ${active.url ?? 'URL'}`
  return {
    code: 'standby',
    message: t`This server is a standby. The active one is ${server}.`,
    advice: bySurface(
      t`Repeat the request on the active server, where the plan has the same id. Either open that server’s address, or rerun the command with ${flag}`,
      t`Open the active server’s address and repeat the request there. The plan has the same id on that server.`,
    ),
  }
}

/** Returns the coordinator if other servers have the cluster too. */
const sharing = ({ ha }: Pick<OperationsPorts, 'ha'>, clusterId: string): Coordinator | null =>
  ha !== undefined && ha.role() !== null && ha.nameOf(clusterId) !== null ? ha : null

const elected = (ha: Coordinator): Promise<boolean> => waitUntil(() => ha.role() !== 'electing', ELECTION_WAIT)

/** The condition that high availability adds to every plan of a declared cluster. */
export function electionConditions(ports: OperationsPorts, clusterId: string): Condition<unknown>[] {
  const ha = sharing(ports, clusterId)
  if (ha === null) return []
  return [
    {
      code: HA_CONDITION,
      text: t`One server is elected to run operations`,
      canWaive: true,
      timeoutMs: ELECTION_WAIT.timeoutMs + 1_000,
      async check() {
        if (!(await elected(ha))) return ELECTING
        const status = ha.status()
        if (ha.role() === 'isolated') throw new OperationError(isolated(status && textOf(status, 'reason')))
        return null
      },
    },
  ]
}

const isPrefix = (some: readonly JournalRecord[], all: readonly JournalRecord[]): boolean =>
  toJson(some) === toJson(all.slice(0, some.length))
const lastWaiverMs = (records: readonly JournalRecord[]): number | undefined =>
  records.findLast(({ type }) => type === 'unfenced')?.atMs

function isUnfinished({ plan, safePoints }: JournalHeader, records: readonly JournalRecord[]): boolean {
  const run = Progress.of(plan, safePoints, records).toRun(false)
  return run !== null && isRunning(run)
}

export interface LocalRuns {
  /** Resumes a run that no server runs any more. Without a direction, it is marked as interrupted. */
  takeOver(operation: StoredOperation, direction: 'continue' | 'undo' | null): Promise<void>
  /** True if its run began here before a reload turned high availability on. */
  isUnclaimed(id: string): boolean
}

export class SharedOperations {
  readonly #ports: OperationsPorts
  readonly #store: OperationStore
  readonly #runs: LocalRuns
  /** By plan id: the operations that this server has claimed. What is published does not change them. */
  readonly #claims = new Map<string, Fence>()
  /** The takeovers since the last change of role, so that one that cannot be recorded is not repeated at once. */
  readonly #attempted = new Set<string>()

  constructor(ports: OperationsPorts, store: OperationStore, runs: LocalRuns) {
    this.#ports = ports
    this.#store = store
    this.#runs = runs
    const { ha } = ports
    const idsOf = (keys: readonly string[]): string[] =>
      keys.flatMap((key) => /^operations\/(?:plans|runs)\/([0-9a-f]{8})$/.exec(key)?.[1] ?? [])
    ha?.onKeys((keys) => {
      for (const id of new Set(idsOf(keys))) this.#follow(ha, id)
    })
    ha?.onChange(() => {
      for (const fence of [...this.#claims.values()]) fence.holds()
      if (ha.role() === null) return
      this.#attempted.clear()
      const ids = [...idsOf(ha.keys(PLANS)), ...store.latestRuns().map(({ plan }) => plan.id)]
      for (const id of new Set(ids)) this.#follow(ha, id)
    })
  }

  /** Waits for the outcome of an election that is in progress. */
  async elected(clusterId: string): Promise<void> {
    const ha = sharing(this.#ports, clusterId)
    if (ha !== null) await elected(ha)
  }

  /** Lets the other servers show, approve and apply a plan. If that fails, it is published when it is applied here. */
  async publishPlan(id: string): Promise<void> {
    const operation = this.#store.get(id)
    const ha = operation && sharing(this.#ports, operation.progress.plan.clusterId)
    if (!operation || !ha) return
    await this.#writePlan(ha, operation, null)
    void this.#prune(ha)
  }

  /** Claims an operation for this server. An isolated server needs a waiver: in the plan, or with the request. */
  claim(operation: StoredOperation, isWaived: boolean): Fence | Refusal {
    const { id, clusterId } = operation.progress.plan
    const ha = sharing(this.#ports, clusterId)
    if (ha === null) return NO_FENCE
    const term = ha.term()
    if (term !== null) return this.#fence(ha, operation, term)
    if (ha.role() !== 'isolated' || !(isWaived || basisOf(operation.journal)?.request.waive.includes(HA_CONDITION)))
      return whyNotActive(ha) ?? { code: 'standby', ...ELECTING }
    const fence: Fence = {
      ...NO_FENCE,
      signal: new AbortController().signal,
      release: async () => this.#release(ha, id, fence),
    }
    this.#claims.set(id, fence)
    this.#store.record(operation, { type: 'unfenced' })
    return fence
  }

  /** Claims it only for the active server: a waiver speaks of the moment at which the user gave it. */
  claimUnasked(operation: StoredOperation): Fence | null {
    const ha = sharing(this.#ports, operation.progress.plan.clusterId)
    if (ha === null) return NO_FENCE
    const term = ha.term()
    return term === null || this.#claims.has(operation.progress.plan.id) ? null : this.#fence(ha, operation, term)
  }

  #fence(ha: Coordinator, operation: StoredOperation, term: number): Fence {
    const { id } = operation.progress.plan
    const lost = new AbortController()
    let [committed, writing] = [operation.records.length, Promise.resolve()]
    const lose = (): false => {
      if (lost.signal.aborted) return false
      unsubscribe()
      lost.abort(new TextError(t`This server is no longer the active one.`))
      // Not in the middle of the runner's own call.
      queueMicrotask(() => this.#release(ha, id, fence))
      return false
    }
    const write = async (): Promise<void> => {
      const records = [...operation.records]
      if (!fence.holds() || records.length === committed) return
      if ((await ha.write(RUNS + id, records, term)) && (await this.#writePlan(ha, operation, term)))
        committed = records.length
      else lose()
    }
    const fence: Fence = {
      signal: lost.signal,
      holds: () => (!lost.signal.aborted && ha.term() === term) || lose(),
      commit: () => (writing = writing.then(write)),
      release: async () => {
        await fence.commit()
        unsubscribe()
        this.#release(ha, id, fence)
      },
    }
    const unsubscribe = this.#store.changes.subscribe(({ plan }) => void (plan.id === id && fence.commit()))
    this.#claims.set(id, fence)
    return fence
  }

  #release(ha: Coordinator, id: string, fence: Fence): void {
    if (this.#claims.get(id) !== fence) return
    this.#claims.delete(id)
    this.#follow(ha, id)
  }

  /** Brings an operation's files in line with what is published, and takes its run over if no server runs it. */
  #follow(ha: Coordinator, id: string): void {
    if (this.#claims.has(id) || this.#runs.isUnclaimed(id)) return
    const operation = this.#adoptPlan(ha, id)
    if (operation === undefined || ha.nameOf(operation.progress.plan.clusterId) === null) return
    const { header } = operation.journal
    const role = ha.role()
    const published = ha.has(PLANS + id) ? this.#readRecords(ha, header) : null
    const isElected = role === 'active' || role === 'standby'
    // A run with a waiver is published afterwards, unless another server has finished it meanwhile.
    const isUnpublished =
      operation.records.at(-1)?.type !== 'unfenced' &&
      ![undefined, lastWaiverMs(published ?? [])].includes(lastWaiverMs(operation.records)) &&
      (published === null || isPrefix(published, operation.records) || isUnfinished(header, published))
    if (isUnpublished && isElected) void this.#publishRun(ha, operation)
    const isOwn = published === null || isUnpublished
    const records = isOwn ? operation.records : published
    this.#store.replaceRecords(operation, records, { isInterrupted: isOwn || role === 'isolated' || role === null })
    const run = this.#store.runOf(operation)
    if (role !== 'active' || run === null || !isRunning(run) || this.#attempted.has(`${id} ${records.length}`)) return
    this.#attempted.add(`${id} ${records.length}`)
    const { progress } = operation
    // A run that was left long ago is not started again unasked. Its pause is left to the recovery, which looks first.
    const isDue =
      this.#ports.nowMs() - (records.at(-1)?.atMs ?? 0) < PLAN_LIFETIME_MS ||
      (progress.isPastPointOfNoReturn && !isInPauseSpan(progress))
    void this.#runs.takeOver(operation, !isDue ? null : run.state === 'rolling-back' ? 'undo' : 'continue')
  }

  /** Returns the stored operation, after storing its published plan if it is new here. */
  #adoptPlan(ha: Coordinator, id: string): StoredOperation | undefined {
    const known = this.#store.get(id)
    if (known !== undefined || !ha.has(PLANS + id)) return known
    const parsed = v.safeParse(sharedPlanSchema, ha.read(PLANS + id))
    if (!parsed.success || parsed.output.header.plan.id !== id) return this.#ignore(PLANS + id)
    const { cluster, header, basis } = parsed.output
    const clusterId = ha.idOf(cluster)
    if (clusterId === null) return undefined
    // Host commands come only from this server's configuration, and a path belongs to the server that was given it.
    const hasOwnCommands =
      !basis ||
      isDeepStrictEqual(
        configuredServices(basis.snapshot),
        controlledServices(this.#ports.settings(clusterId).services),
      )
    const foreign = basis?.request.file !== undefined ? 'file' : hasOwnCommands ? null : 'host-commands'
    this.#store.add(
      { ...header, plan: { ...header.plan, clusterId }, ...(foreign && { foreign }) },
      foreign ? null : (basis as never),
    )
    return this.#store.get(id)
  }

  #readRecords(ha: Coordinator, { plan }: JournalHeader): readonly JournalRecord[] | null {
    if (!ha.has(RUNS + plan.id)) return []
    const records = ha.read(RUNS + plan.id)
    return v.is(sharedRecordsSchema, records) &&
      records.every((each) => each.type !== 'step' || each.index < plan.steps.length)
      ? records
      : (this.#ignore(RUNS + plan.id) ?? null)
  }

  #ignore(key: string): undefined {
    this.#ports.log.warn(`The shared key ${key} is invalid, or of a newer format, and is ignored.`)
    return undefined
  }

  async #writePlan(ha: Coordinator, operation: StoredOperation, term: number | null): Promise<boolean> {
    const { header } = operation.journal
    const { id, clusterId } = header.plan
    if (ha.has(PLANS + id)) return true
    return ha.write(PLANS + id, { cluster: ha.nameOf(clusterId), header, basis: basisOf(operation.journal) }, term)
  }

  /** The records go first: a plan without them could be applied again. */
  async #publishRun(ha: Coordinator, operation: StoredOperation): Promise<void> {
    const { id, clusterId } = operation.progress.plan
    // An older run that is not there may have been pruned.
    if (!ha.has(PLANS + id) && this.#store.latestRun(clusterId)?.plan.id !== id) return
    if (await ha.write(RUNS + id, operation.records)) await this.#writePlan(ha, operation, null)
  }

  async #prune(ha: Coordinator): Promise<void> {
    const latest = new Set(this.#store.latestRuns().map(({ plan }) => PLANS + plan.id))
    const older = ha.keys(PLANS).filter((key) => !latest.has(key))
    for (const key of older.slice(0, -PUBLISHED_MAX))
      if (await ha.write(key, null)) await ha.write(RUNS + key.slice(PLANS.length), null)
  }
}
