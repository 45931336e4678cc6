/** All stored plans and runs. They are read at the first use. */
import fs from 'node:fs'
import path from 'node:path'
import { isRunning, type Plan, type Run } from '#contract/plans'
import { toJson } from '#core/base'
import { createTopic } from '#wire/topic'
import { recoveryAfterExit } from './interruption'
import { Journal, type JournalHeader, type PlanBasis } from './journal'
import type { OperationsPorts } from './ports'
import { Progress, type Change, type JournalRecord } from './progress'
import { isUnsupported, onlyCancellable } from './unsupported'

/** Older ones are deleted. The audit log retains their outcome. */
const RETAINED = { runs: 1_000, plans: 100 }

export interface StoredOperation {
  readonly journal: Journal
  /** A release before 0.7 made it. */
  readonly isUnsupported: boolean
  /** Both are replaced when another server has run it. */
  progress: Progress
  records: readonly JournalRecord[]
}

const isOver = (change: Change | undefined): boolean =>
  change?.type === 'state' &&
  change.recovery === undefined &&
  ['done', 'rolled-back', 'abandoned'].includes(change.state)

/** Null if it is gone or damaged. */
export function basisOf(journal: Journal): PlanBasis | null {
  try {
    return journal.readBasis()
  } catch {
    return null
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

export class OperationStore {
  /** Each change of a run. */
  readonly changes = createTopic<Run>()
  /** Whether a console goes on with the stopped runs of a cluster. */
  isWatched: (clusterId: string) => boolean = () => false
  readonly #ports: Pick<OperationsPorts, 'directory' | 'log' | 'nowMs'>
  /** By id: plans in the order in which they were made, runs in the order in which they were applied. */
  #loaded: Map<string, StoredOperation> | null = null
  /** By cluster id. */
  readonly #latest = new Map<string, StoredOperation>()

  constructor(ports: Pick<OperationsPorts, 'directory' | 'log' | 'nowMs'>) {
    this.#ports = ports
  }

  get(id: string): StoredOperation | undefined {
    return this.#all.get(id)
  }

  runOf(operation: StoredOperation): Run | null {
    const { clusterId } = operation.progress.plan
    const run = operation.progress.toRun(this.#latest.get(clusterId) === operation)
    if (run !== null && operation.isUnsupported) return onlyCancellable(run)
    return run?.recovery === undefined ? run : { ...run, isWatched: this.isWatched(clusterId) }
  }

  /** Newest first. */
  runs(): Run[] {
    return [...this.#all.values()].flatMap((each) => this.runOf(each) ?? []).reverse()
  }

  /** The plans that were not applied and have not expired, newest first. */
  openPlans(): Plan[] {
    const plans = [...this.#all.values()].flatMap((each) => (this.runOf(each) ? [] : [each.progress.plan]))
    return plans
      .filter(({ expiresAtMs, isDirect }) => !isDirect && expiresAtMs >= this.#ports.nowMs(expiresAtMs))
      .reverse()
  }

  /** When each plan expires. */
  deadlines(): number[] {
    return [...this.#all.values()].map(({ progress }) => progress.plan.expiresAtMs)
  }

  /** The latest run of each cluster. */
  latestRuns(): Run[] {
    return this.#all.size === 0 ? [] : [...this.#latest.values()].flatMap((each) => this.runOf(each) ?? [])
  }

  latestRun(clusterId: string): Run | null {
    const latest = this.#all.size === 0 ? undefined : this.#latest.get(clusterId)
    return latest === undefined ? null : this.runOf(latest)
  }

  /** Returns false if the plan could not be stored. */
  add(header: JournalHeader, basis: PlanBasis | null): boolean {
    const [{ directory }, all] = [this.#ports, this.#all]
    if (directory === null) return false
    return this.#tryToWrite(header.plan.id, () => {
      this.#prune()
      const journal = Journal.create(directory, header, basis)
      const progress = new Progress(header.plan, header.safePoints)
      all.set(header.plan.id, { journal, isUnsupported: isUnsupported(header.plan, basis), progress, records: [] })
    })
  }

  /** Reserves the journal's space and records the start of a run. Returns false, and changes nothing, if that fails. */
  begin(operation: StoredOperation, change: Change): boolean {
    const { journal, progress } = operation
    const record = { ...change, atMs: this.#ports.nowMs() }
    if (!this.#tryToWrite(progress.plan.id, () => (journal.reserve(), journal.append(record)))) return false
    progress.apply(record)
    operation.records = [...operation.records, record]
    this.#markLatest(this.#all, operation)
    this.#publish(operation)
    return true
  }

  /** Applies the change even if it cannot be journaled, and then returns false. */
  record(operation: StoredOperation, change: Change): boolean {
    const { journal, progress } = operation
    const record = { ...change, atMs: this.#ports.nowMs() }
    const isWritten = this.#tryToWrite(progress.plan.id, () => {
      journal.append(record)
      if (isOver(change)) journal.seal()
    })
    progress.apply(record)
    operation.records = [...operation.records, record]
    // Subscribers take each change for one of the cluster's latest run.
    if (this.#latest.get(progress.plan.clusterId) === operation) this.#publish(operation)
    return isWritten
  }

  /** Takes the records that the servers share. `isInterrupted`: no server is known to go on with an unfinished run. */
  replaceRecords(
    operation: StoredOperation,
    records: readonly JournalRecord[],
    { isInterrupted }: { readonly isInterrupted: boolean },
  ): void {
    const { journal } = operation
    const { id, clusterId } = journal.header.plan
    const progress = this.#fold(journal.header, records, isInterrupted)
    const [before, run] = [operation.progress.toRun(false), progress.toRun(false)]
    if (toJson(records) !== toJson(operation.records))
      this.#tryToWrite(id, () => (journal.rewrite(records), isOver(records.at(-1)) && journal.seal()))
    else if (before?.state === run?.state) return
    Object.assign(operation, { progress, records })
    const latest = this.#latest.get(clusterId)
    if (run === null && latest === operation) {
      this.#latest.delete(clusterId)
      const earlier = this.runs().find(({ plan }) => plan.clusterId === clusterId)
      const stored = earlier && this.get(earlier.plan.id)
      if (stored !== undefined) this.#latest.set(clusterId, stored)
    }
    // The clocks of two servers may differ, but only the latest run can be in progress.
    if (run === null || !(isRunning(run) || run.startedAtMs >= (latest?.progress.toRun(false)?.startedAtMs ?? 0)))
      return
    this.#markLatest(this.#all, operation)
    this.#publish(operation)
  }

  get #all(): Map<string, StoredOperation> {
    if (this.#loaded !== null) return this.#loaded
    const all = (this.#loaded = new Map<string, StoredOperation>())
    const { directory } = this.#ports
    const names = directory !== null && fs.existsSync(directory) ? fs.readdirSync(directory) : []
    const found = names.flatMap((name) =>
      name.endsWith('.journal') ? this.#read(path.join(directory ?? '', name)) : [],
    )
    const timeOf = ({ progress }: StoredOperation): number =>
      progress.toRun(false)?.startedAtMs ?? progress.plan.createdAtMs
    for (const operation of found.sort((one, other) => timeOf(one) - timeOf(other))) {
      all.set(operation.progress.plan.id, operation)
      if (this.runOf(operation) !== null) this.#markLatest(all, operation)
    }
    return all
  }

  #read(file: string): StoredOperation[] {
    try {
      const { journal, records } = Journal.read(file)
      // A basis can be large. That of a plan which has not begun is checked when the plan is applied.
      const basis = records.length === 0 || isOver(records.at(-1)) ? null : basisOf(journal)
      const progress = this.#fold(journal.header, records, true)
      return [{ journal, isUnsupported: isUnsupported(journal.header.plan, basis), progress, records }]
    } catch (error) {
      this.#ports.log.warn(`The operation in ${file} is ignored: ${messageOf(error)}.`)
      return []
    }
  }

  #fold({ plan, safePoints }: JournalHeader, records: readonly JournalRecord[], isInterrupted: boolean): Progress {
    const progress = Progress.of(plan, safePoints, records)
    const run = progress.toRun(true)
    if (!isInterrupted || run === null || !isRunning(run)) return progress
    const recovery = recoveryAfterExit(progress)
    const atMs = this.#ports.nowMs()
    progress.apply({ type: 'state', state: 'interrupted', failure: run.failure, atMs, ...(recovery && { recovery }) })
    return progress
  }

  #markLatest(all: Map<string, StoredOperation>, operation: StoredOperation): void {
    const { id, clusterId } = operation.progress.plan
    const before = this.#latest.get(clusterId)
    all.delete(id)
    all.set(id, operation)
    this.#latest.set(clusterId, operation)
    if (before !== undefined && before !== operation) this.#publish(before)
  }

  #publish(operation: StoredOperation): void {
    const run = this.runOf(operation)
    if (run !== null) this.changes.publish(run)
  }

  #prune(): void {
    const all = [...this.#all.values()].filter((each) => this.#latest.get(each.progress.plan.clusterId) !== each)
    const [plans, runs] = [all.filter((each) => !this.runOf(each)), all.filter((each) => this.runOf(each))]
    for (const { journal } of [...plans.slice(0, -RETAINED.plans), ...runs.slice(0, -RETAINED.runs)]) {
      journal.delete()
      this.#all.delete(journal.header.plan.id)
    }
  }

  #tryToWrite(id: string, write: () => void): boolean {
    try {
      write()
      return true
    } catch (error) {
      this.#ports.log.error(`The journal of operation ${id} cannot be written: ${messageOf(error)}`)
      return false
    }
  }
}
