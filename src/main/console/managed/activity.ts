/** What is being done to a managed cluster: it follows the cluster's runs, and holds the lock between consoles. */
import { isOperationInProgress, type MemberStep, type Operation } from '#contract/managed-change'
import { isRunning, type Run } from '#contract/plans'
import { diff, fail, ok, t, type Failure, type Result, type Text } from '#core/base'
import { describeRun, hasProgress, type RunDetails } from './run-status'

export interface ActivityOptions {
  readonly isSharded: boolean
  readonly onChange: () => void
  /** Acquires or releases the lock. Returns the conflict with another console, or null. */
  readonly setLock: (isHeld: boolean) => Promise<Text | null>
}

const BUSY = fail(
  'wrong-state',
  t`Another operation is in progress on this cluster.`,
  t`Wait until that operation has finished.`,
)

/** One run, from its start or resumption in this console. */
export class ActiveRun {
  run: Run
  details: RunDetails = {}
  /** It has ended, or the console is stopping. Its steps must send nothing more. */
  isOver = false
  readonly isResumed: boolean
  readonly #onChange: () => void

  constructor(run: Run, isResumed: boolean, onChange: () => void) {
    this.run = run
    this.isResumed = isResumed
    this.#onChange = onChange
  }

  report(details: RunDetails): void {
    if (this.isOver) return
    this.details = { ...this.details, ...details }
    this.#onChange()
  }

  mark(nodeId: string, step: MemberStep): void {
    this.report({ members: { ...this.details.members, [nodeId]: step } })
  }
}

export class Activity {
  /** The change in progress, or the last one that had progress to show. */
  operation: Operation | null = null
  /** The latest run in this console. */
  latest: ActiveRun | null = null
  /** Set while an interrupted run is being resumed. */
  resuming: Promise<void> | null = null
  isLocked = false
  isClosed = false
  readonly #options: ActivityOptions
  #earlier: Operation | null = null
  /** Orders acquisitions and releases. */
  #locking: Promise<unknown> = Promise.resolve()

  constructor(options: ActivityOptions) {
    this.#options = options
  }

  get current(): ActiveRun | null {
    return this.latest?.isOver === false ? this.latest : null
  }

  /** Null unless a change is in progress. */
  get busyError(): Failure<'wrong-state'> | null {
    return this.current !== null || isOperationInProgress(this.operation) ? BUSY.error : null
  }

  /** Call it with each change of one of the cluster's runs. */
  follow(run: Run): void {
    if (this.isClosed) return
    if (this.current === null && isRunning(run)) {
      const isResumed = run.steps.some((status) => status !== 'pending')
      this.#earlier = isOperationInProgress(this.operation) ? null : this.operation
      this.latest = new ActiveRun(run, isResumed, () => this.#showLatest())
    }
    const { current } = this
    if (current?.run.plan.id !== run.plan.id) return
    current.run = run
    current.isOver = !isRunning(run)
    if (current.isOver) this.#unlock()
    this.#showLatest()
  }

  /** Shows a change that has no run in this console. */
  show(operation: Operation | null): void {
    if (this.isClosed || diff(this.operation, operation) === undefined) return
    this.operation = operation
    this.#options.onChange()
  }

  /** Keeps other consoles from changing the cluster, until the current run ends. */
  lock(): Promise<Result<null, 'wrong-state'>> {
    const locked = this.#locking.then(async () => {
      if (this.isLocked || this.current === null) return ok(null)
      const conflict = await this.#options.setLock(true)
      this.isLocked = conflict === null
      return conflict === null
        ? ok(null)
        : fail('wrong-state', conflict, t`Check the cluster’s members, then try again.`)
    })
    this.#locking = locked
    return locked
  }

  close(): void {
    this.isClosed = true
    if (this.latest !== null) this.latest.isOver = true
  }

  #unlock(): void {
    this.#locking = this.#locking.then(async () => {
      if (!this.isLocked) return
      this.isLocked = false
      await this.#options.setLock(false)
    })
  }

  #showLatest(): void {
    if (this.latest === null) return
    const { run, details, isOver, isResumed } = this.latest
    const operation = describeRun(run, details, this.#options.isSharded)
    // The caller gets the outcome of a single request, and of one that was refused.
    if (operation === null || (isOver && !isResumed && !details.begun)) this.show(this.#earlier)
    else this.show(isOver && !isResumed && !hasProgress(operation) ? null : operation)
  }
}
