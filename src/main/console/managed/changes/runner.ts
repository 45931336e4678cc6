/**
 * Runs operations on one cluster, one at a time. Each member's step is journaled before the member is touched. If the
 * console exits midway, the next one resumes from there or reports where the operation stopped.
 */
import { diff, fail, ok, type Failure, type Result } from '../../../../core/base'
import {
  isOperationInProgress,
  type MemberStep,
  type Operation,
  type ShardsProgress,
} from '../../../../contract/managed-change'
import type { Folder, HostCode } from '../../hosts'
import { readJournal, writeJournal } from './journal'
import { sleep } from '../../time/wait'

/** The part of an operation that applies to one member. */
export interface OperationStep {
  readonly nodeId: string
  /** The member's initial step. */
  readonly from: MemberStep
  /**
   * Observes the cluster, performs the next action and returns the member's new step. Called until that is `done` or
   * `later`. `at` is the current step, and `forMs` the time spent in it. An earlier console may already have done part
   * of it. Returning `waiting` lets the other members go first.
   */
  readonly run: (at: MemberStep, forMs: number) => Promise<Result<MemberStep>>
}

/** Returns the progress of work that the members perform on their own. Called until that work has ended. */
export type ProgressWatcher = (isCancelling: boolean) => Promise<Result<ShardsProgress | 'done' | 'cancelled'>>

export interface OperationSpec<Value = unknown, Code extends string = string> {
  readonly kind: Operation['kind']
  /** Data from which a later console can restore this spec. Absent if the operation cannot be resumed. */
  readonly data?: unknown
  /** Runs before the steps. If it fails, the operation has not started. An earlier console may already have run it. */
  readonly begin: () => Promise<Result<Value, Code>>
  readonly steps?: readonly OperationStep[]
  /** Runs after the steps. */
  readonly watch?: ProgressWatcher
  /**
   * Rolls the operation back. Possible only while a member is catching up; after that it runs to completion. Absent if
   * the operation can stop between any two members.
   */
  readonly undo?: () => Promise<Result<unknown>>
}

export interface OperationRunnerOptions {
  /** Folder of the journal. */
  readonly folder: Folder
  readonly nowMs: () => number
  readonly onChange: () => void
  /**
   * Acquires the cluster lock before an operation, and releases it afterwards (`isHeld` false). Returns the conflict
   * with another console, or null.
   */
  readonly setLock?: (isHeld: boolean) => Promise<string | null>
}

const POLL_INTERVAL_MS = 100
const RETRY_HINT = 'Check the members. Request it again if it did not complete.'
const INTERRUPTED = fail('unknown-outcome', 'The console exited during this operation.', RETRY_HINT).error
const JOURNAL_UNREADABLE = fail(
  'unknown-outcome',
  'A change of this cluster was interrupted, and its record (operation.json) cannot be read.',
  RETRY_HINT,
).error
const isFinished = (step: MemberStep): boolean => step === 'done' || step === 'later'
/** Returns true if the member has no action in progress that must be completed. */
const isIdle = (step: MemberStep): boolean =>
  ['waiting', 'awaiting-member', 'awaiting-quorum', 'handing-over'].includes(step)

export class OperationRunner {
  private readonly options: OperationRunnerOptions
  private current: Operation | null = null
  private data: unknown = null
  private isBegun = false
  private isOpen = true
  private watch: ProgressWatcher | null = null
  /** True if the operation is only displayed and has no journal. */
  private isTrackedOnly = false
  /** True while a requested operation is being checked, and from `hold` to `release`. */
  private isHeld = false
  /** The journal of an earlier console, until it is resumed. */
  private interrupted: ReturnType<typeof readJournal> | null = null
  private writing: Promise<Result<null, HostCode>> = Promise.resolve(ok(null))

  constructor(options: OperationRunnerOptions) {
    this.options = options
  }

  /** The current or last operation, or null if there was none. */
  get operation(): Operation | null {
    return this.current
  }

  /** The reason no other operation can start now, or null. */
  get busyError(): Failure<'wrong-state'> | null {
    return isOperationInProgress(this.current) || this.isHeld
      ? fail('wrong-state', 'Another operation is in progress on this cluster.', 'Wait until it has finished.').error
      : null
  }

  /** Reads the operation interrupted in an earlier console. Once it is read, `resume` shows it immediately. */
  readInterrupted(): ReturnType<typeof readJournal> {
    return (this.interrupted ??= readJournal(this.options.folder))
  }

  /** Keeps operations from starting, here and in other consoles, until `release`. */
  async hold(): Promise<Result<null, 'wrong-state'>> {
    const { busyError } = this
    if (busyError !== null) return { ok: false, error: busyError }
    this.isHeld = true
    const pending = await this.readInterrupted()
    const conflict = (await this.options.setLock?.(true)) ?? null
    if (conflict === null && (pending === null || pending === 'unreadable')) return ok(null)
    this.isHeld = false
    if (conflict !== null) return fail('wrong-state', conflict, 'Check its members, then try again.')
    await this.release()
    return fail(
      'wrong-state',
      'An earlier change of this cluster was interrupted and has not finished.',
      'Start the cluster to resume it. Then try again.',
    )
  }

  async release(): Promise<void> {
    this.isHeld = false
    // An interrupted operation may have been resumed meanwhile, and then it needs the lock.
    if (!isOperationInProgress(this.current)) await this.options.setLock?.(false)
  }

  /** Starts an operation and resolves once it has begun. `operation` reports further progress. */
  async start<Value, Code extends string>(
    spec: OperationSpec<Value, Code>,
  ): Promise<Result<Value, Code | HostCode | 'wrong-state'>> {
    const { kind, data = null, begin, steps = [] } = spec
    const { current: before } = this
    const held = await this.hold()
    if (!held.ok) return held
    this.isHeld = false
    this.data = data
    this.isBegun = this.isTrackedOnly = false
    const written = await this.transition({
      kind,
      startedAtMs: this.options.nowMs(),
      phase: 'running',
      steps: steps.map(({ nodeId, from }) => ({ nodeId, step: from })),
      failure: null,
    })
    const begun = written.ok ? await begin() : written
    if (begun.ok && (steps.length > 0 || spec.watch)) void this.execute(spec)
    else await this.transition(begun.ok ? null : before)
    return begun
  }

  /**
   * Resumes the operation interrupted in an earlier console. `restore` rebuilds its spec, or returns null if it cannot.
   */
  async resume(restore: (kind: Operation['kind'], data: unknown) => OperationSpec | null): Promise<void> {
    this.isOpen = true
    const pending = await this.readInterrupted()
    this.interrupted = Promise.resolve(null)
    if (pending === null || this.busyError !== null) return
    if (pending === 'unreadable')
      return void (await this.transition({
        kind: 'interrupted',
        startedAtMs: this.options.nowMs(),
        phase: 'failed',
        steps: [],
        failure: JOURNAL_UNREADABLE,
      }))
    const { operation, data, isBegun, isCancelled = false } = pending
    const spec = restore(operation.kind, data)
    this.data = data
    this.isBegun = isBegun
    this.isTrackedOnly = false
    void this.transition({ ...operation, phase: isCancelled ? 'cancelling' : 'running', failure: null })
    const isSame =
      operation.steps.map(({ nodeId }) => nodeId).join() === spec?.steps?.map(({ nodeId }) => nodeId).join() ||
      (operation.steps.length === 0 && spec?.steps === undefined)
    if (spec === null || !isSame) await this.finish('failed', INTERRUPTED)
    else void this.continueInterrupted(spec)
  }

  /**
   * Tracks work in progress on the members that this console did not start. The console's own operations take
   * precedence.
   */
  async track(kind: Operation['kind'], watch: ProgressWatcher): Promise<void> {
    if ((await this.readInterrupted()) !== null || this.busyError !== null || !this.isOpen) return
    this.isTrackedOnly = true
    void this.transition({ kind, startedAtMs: this.options.nowMs(), phase: 'running', steps: [], failure: null })
    void this.watchProgress(watch)
  }

  /** Fails an operation that is only being watched, so that another can start. The members continue its work. */
  async abandon(failure: Failure): Promise<void> {
    if (this.watch === null) return
    this.watch = null
    await this.finish('failed', failure)
  }

  /**
   * Cancels an operation of this kind at the next safe point, in a later console if necessary. Returns false if none is
   * in progress.
   */
  async cancel(kind: Operation['kind']): Promise<boolean> {
    if (this.current?.phase !== 'running' || this.current.kind !== kind) return false
    await this.transition({ ...this.current, phase: 'cancelling' })
    return true
  }

  /** Stops the runner and leaves the journal for the next `resume`. */
  async close(): Promise<void> {
    this.isOpen = false
    await this.writing
  }

  private async continueInterrupted(spec: OperationSpec): Promise<void> {
    const isCancelled = this.current?.phase === 'cancelling'
    const begun = this.isBegun ? ok(null) : isCancelled ? fail('cancelled', 'It was cancelled.') : await spec.begin()
    if (begun.ok) return this.execute(spec)
    // Do not roll back after an unknown outcome: the group may depend on what was started.
    const undone = begun.error.code === 'unknown-outcome' ? ok(null) : ((await spec.undo?.()) ?? ok(null))
    return isCancelled && undone.ok
      ? this.finish('cancelled', null)
      : this.finish('failed', undone.ok ? begun.error : undone.error)
  }

  private async execute({ steps = [], undo, watch }: OperationSpec): Promise<void> {
    this.isBegun = true
    await this.transition(this.current)
    const at = ({ nodeId }: OperationStep): MemberStep =>
      this.current?.steps.find((each) => each.nodeId === nodeId)?.step ?? 'done'
    const pending = (): readonly OperationStep[] => steps.filter((each) => !isFinished(at(each)))
    let [step] = pending()
    let sinceMs = performance.now()
    while (step !== undefined && this.isOpen) {
      const before = at(step)
      if (this.current?.phase === 'cancelling' && (undo ? before === 'catching-up' : isIdle(before))) {
        const undone = (await undo?.()) ?? ok(null)
        return undone.ok
          ? this.finish('cancelled', null, step, 'waiting')
          : this.finish('failed', undone.error, step, 'failed')
      }
      const result = await step.run(before, performance.now() - sinceMs)
      if (!result.ok) return this.finish('failed', result.error, step, 'failed')
      if (result.value === before) await sleep(POLL_INTERVAL_MS)
      else await this.transition(this.withStep(step, result.value))
      const next: OperationStep | undefined = isFinished(result.value)
        ? pending()[0]
        : result.value === 'waiting'
          ? pending()[(pending().indexOf(step) + 1) % pending().length]
          : step
      if (next !== step || result.value !== before) sinceMs = performance.now()
      step = next
    }
    return watch ? this.watchProgress(watch) : this.finish('done', null)
  }

  private async watchProgress(watch: ProgressWatcher): Promise<void> {
    this.watch = watch
    while (this.isOpen && this.watch === watch) {
      const progress = await watch(this.current?.phase === 'cancelling')
      if (this.watch !== watch) return
      if (!progress.ok) return this.abandon(progress.error)
      if (typeof progress.value === 'string') {
        this.watch = null
        return this.finish(progress.value, null)
      }
      // Progress is not journaled, because the members know it.
      if (this.current !== null && diff(this.current.shards, progress.value) !== undefined) {
        this.current = { ...this.current, shards: progress.value }
        this.options.onChange()
      }
      await sleep(POLL_INTERVAL_MS)
    }
  }

  private withStep({ nodeId }: OperationStep, step: MemberStep): Operation | null {
    return (
      this.current && {
        ...this.current,
        steps: this.current.steps.map((each) => (each.nodeId === nodeId ? { nodeId, step } : each)),
      }
    )
  }

  private async finish(
    phase: Operation['phase'],
    failure: Failure | null,
    step?: OperationStep,
    at: MemberStep = 'waiting',
  ): Promise<void> {
    const operation = step === undefined ? this.current : this.withStep(step, at)
    await this.transition(operation && { ...operation, phase, failure, endedAtMs: this.options.nowMs() })
  }

  /**
   * Sets the operation's state and journals it. If the write fails, the next console resumes at an earlier step, which
   * is harmless.
   */
  private transition(operation: Operation | null): Promise<Result<null, HostCode>> {
    if (!this.isOpen) return this.writing
    this.current = operation
    if (!isOperationInProgress(operation)) void this.options.setLock?.(false)
    this.options.onChange()
    const { data, isBegun } = this
    const entry =
      operation === null || this.isTrackedOnly || !isOperationInProgress(operation)
        ? null
        : { operation, isBegun, isCancelled: operation.phase === 'cancelling', data }
    this.writing = this.writing.then(() => writeJournal(this.options.folder, entry))
    return this.writing
  }
}
