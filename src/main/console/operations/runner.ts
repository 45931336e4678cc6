/**
 * Carries out operations on one cluster, one at a time. How far each member is lies on disk before anything is done to
 * the member. If the console ends in the middle, the next one goes on from there, or says where the operation stopped.
 */
import { diff, fail, ok, type Failure, type Result } from '../../../core/base'
import { isUnderWay, type MemberStep, type Operation, type ShardsProgress } from '../../../contract/operations'
import type { Folder, HostCode } from '../hosts'
import { readJournal, writeJournal } from './journal'

/** What is done to one member. */
export interface Step {
  readonly nodeId: string
  /** How far the member is at first. */
  readonly from: MemberStep
  /**
   * Looks at the cluster, does what is due, and returns how far the member is then; called until that is `done` or
   * `later`. `at` is how far the member was, for `forMs` milliseconds. An earlier console may have done some of it
   * already. `waiting` lets the other members go first.
   */
  readonly run: (at: MemberStep, forMs: number) => Promise<Result<MemberStep>>
}

/** Looks at what the members carry out by themselves, and returns how far they are; called until that has ended. */
export type Watch = (isCancelling: boolean) => Promise<Result<ShardsProgress | 'done' | 'cancelled'>>

export interface Work<Value = unknown, Code extends string = string> {
  readonly kind: Operation['kind']
  /** What a later console makes the same work of. Left out if it cannot. */
  readonly data?: unknown
  /** Comes before the steps. If this fails, nothing has begun. An earlier console may have done it already. */
  readonly begin: () => Promise<Result<Value, Code>>
  readonly steps?: readonly Step[]
  /** Comes after the steps. */
  readonly watch?: Watch
  /**
   * Takes back what has begun, while a member catches up: later it goes on to its end. Left out if it can end between
   * any two members.
   */
  readonly undo?: () => Promise<Result<unknown>>
}

export interface RunnerOptions {
  /** Where the journal is kept. */
  readonly folder: Folder
  readonly nowMs: () => number
  readonly onChange: () => void
  /**
   * Called before an operation begins, and with false after it. Returns why another console stands in the way; null if
   * none does.
   */
  readonly claim?: (isHeld: boolean) => Promise<string | null>
}

const LOOK_EVERY_MS = 100
const ASK_AGAIN = 'Look at the members. Ask for it again if it was not done.'
const INTERRUPTED = fail('unknown-outcome', 'The console ended in the middle of this.', ASK_AGAIN).error
const LOST = fail(
  'unknown-outcome',
  'A change of this cluster was interrupted, and the file that says which (operation.json) cannot be read.',
  ASK_AGAIN,
).error
const isOver = (step: MemberStep): boolean => step === 'done' || step === 'later'
/** Nothing is being done to the member that would have to be finished. */
const isIdle = (step: MemberStep): boolean =>
  ['waiting', 'awaiting-member', 'awaiting-quorum', 'handing-over'].includes(step)

export class Runner {
  private readonly options: RunnerOptions
  private current: Operation | null = null
  private data: unknown = null
  private isBegun = false
  private isOpen = true
  private watch: Watch | null = null
  /** The operation is only shown: it has no journal. */
  private isShown = false
  /** Somebody has asked for a change, which is looked at. */
  private isClaimed = false
  /** What an earlier console left, until it is taken up. */
  private left: ReturnType<typeof readJournal> | null = null
  private writing: Promise<Result<null, HostCode>> = Promise.resolve(ok(null))

  constructor(options: RunnerOptions) {
    this.options = options
  }

  /** The operation under way, or how the last one ended; null if there was none. */
  get operation(): Operation | null {
    return this.current
  }

  /** Why nothing else can begin now; null if it can. */
  get refusal(): Failure<'wrong-state'> | null {
    return isUnderWay(this.current) || this.isClaimed
      ? fail('wrong-state', 'Something else is being done to this cluster.', 'Wait until that has ended.').error
      : null
  }

  /** Returns what an earlier console left. Once that is read, `resume` shows it at once. */
  readLeft(): ReturnType<typeof readJournal> {
    return (this.left ??= readJournal(this.options.folder))
  }

  /** Answers once the operation has begun; `operation` tells the rest. */
  async start<Value, Code extends string>(
    work: Work<Value, Code>,
  ): Promise<Result<Value, Code | HostCode | 'wrong-state'>> {
    const { kind, data = null, begin, steps = [] } = work
    const { current: before, refusal } = this
    if (refusal !== null) return { ok: false, error: refusal }
    this.isClaimed = true
    const left = await this.readLeft()
    const why = (await this.options.claim?.(true)) ?? null
    this.isClaimed = false
    if (why !== null) return fail('wrong-state', why, 'Look at its members, then ask again.')
    if (left !== null && left !== 'unreadable')
      return fail(
        'wrong-state',
        'An earlier change of this cluster was interrupted and has not ended.',
        'Start the cluster, and it goes on. Then ask again.',
      )
    this.data = data
    this.isBegun = this.isShown = false
    const written = await this.enter({
      kind,
      startedAtMs: this.options.nowMs(),
      phase: 'running',
      steps: steps.map(({ nodeId, from }) => ({ nodeId, step: from })),
      failure: null,
    })
    const begun = written.ok ? await begin() : written
    if (begun.ok && (steps.length > 0 || work.watch)) void this.carryOut(work)
    else await this.enter(begun.ok ? null : before)
    return begun
  }

  /** Goes on with what an earlier console left. `again` makes the work of it, or returns null if it cannot. */
  async resume(again: (kind: Operation['kind'], data: unknown) => Work | null): Promise<void> {
    this.isOpen = true
    const left = await this.readLeft()
    this.left = Promise.resolve(null)
    if (left === null || this.refusal !== null) return
    if (left === 'unreadable')
      return void (await this.enter({
        kind: 'interrupted',
        startedAtMs: this.options.nowMs(),
        phase: 'failed',
        steps: [],
        failure: LOST,
      }))
    const { operation, data, isBegun, isCancelled = false } = left
    const work = again(operation.kind, data)
    this.data = data
    this.isBegun = isBegun
    this.isShown = false
    void this.enter({ ...operation, phase: isCancelled ? 'cancelling' : 'running', failure: null })
    const isSame =
      operation.steps.map(({ nodeId }) => nodeId).join() === work?.steps?.map(({ nodeId }) => nodeId).join() ||
      (operation.steps.length === 0 && work?.steps === undefined)
    if (work === null || !isSame) await this.end('failed', INTERRUPTED)
    else void this.goOn(work)
  }

  /** Shows what the members carry out though this console has not begun it. An operation of its own comes first. */
  async show(kind: Operation['kind'], watch: Watch): Promise<void> {
    if ((await this.readLeft()) !== null || this.refusal !== null || !this.isOpen) return
    this.isShown = true
    void this.enter({ kind, startedAtMs: this.options.nowMs(), phase: 'running', steps: [], failure: null })
    void this.keepWatch(watch)
  }

  /** Ends an operation that is only watched, so that another can begin. The members go on with it. */
  async abandon(failure: Failure): Promise<void> {
    if (this.watch === null) return
    this.watch = null
    await this.end('failed', failure)
  }

  /**
   * Ends an operation of this kind as soon as nothing would be left half done, in a later console if need be. Returns
   * false if none is under way.
   */
  async cancel(kind: Operation['kind']): Promise<boolean> {
    if (this.current?.phase !== 'running' || this.current.kind !== kind) return false
    await this.enter({ ...this.current, phase: 'cancelling' })
    return true
  }

  /** Keeps the journal as it is, for the next `resume`. */
  async close(): Promise<void> {
    this.isOpen = false
    await this.writing
  }

  private async goOn(work: Work): Promise<void> {
    const isCancelled = this.current?.phase === 'cancelling'
    const begun = this.isBegun ? ok(null) : isCancelled ? fail('cancelled', 'It was cancelled.') : await work.begin()
    if (begun.ok) return this.carryOut(work)
    // Where its end is not known, the group may count on what has begun.
    const undone = begun.error.code === 'unknown-outcome' ? ok(null) : ((await work.undo?.()) ?? ok(null))
    return isCancelled && undone.ok
      ? this.end('cancelled', null)
      : this.end('failed', undone.ok ? begun.error : undone.error)
  }

  private async carryOut({ steps = [], undo, watch }: Work): Promise<void> {
    this.isBegun = true
    await this.enter(this.current)
    const at = ({ nodeId }: Step): MemberStep =>
      this.current?.steps.find((each) => each.nodeId === nodeId)?.step ?? 'done'
    const left = (): readonly Step[] => steps.filter((each) => !isOver(at(each)))
    let [step] = left()
    let sinceMs = performance.now()
    while (step !== undefined && this.isOpen) {
      const before = at(step)
      if (this.current?.phase === 'cancelling' && (undo ? before === 'catching-up' : isIdle(before))) {
        const undone = (await undo?.()) ?? ok(null)
        return undone.ok
          ? this.end('cancelled', null, step, 'waiting')
          : this.end('failed', undone.error, step, 'failed')
      }
      const ran = await step.run(before, performance.now() - sinceMs)
      if (!ran.ok) return this.end('failed', ran.error, step, 'failed')
      if (ran.value === before) await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS))
      else await this.enter(this.with(step, ran.value))
      const next: Step | undefined = isOver(ran.value)
        ? left()[0]
        : ran.value === 'waiting'
          ? left()[(left().indexOf(step) + 1) % left().length]
          : step
      if (next !== step || ran.value !== before) sinceMs = performance.now()
      step = next
    }
    return watch ? this.keepWatch(watch) : this.end('done', null)
  }

  private async keepWatch(watch: Watch): Promise<void> {
    this.watch = watch
    while (this.isOpen && this.watch === watch) {
      const seen = await watch(this.current?.phase === 'cancelling')
      if (this.watch !== watch) return
      if (!seen.ok) return this.abandon(seen.error)
      if (typeof seen.value === 'string') {
        this.watch = null
        return this.end(seen.value, null)
      }
      // Progress is not written down: the members know it.
      if (this.current !== null && diff(this.current.shards, seen.value) !== undefined) {
        this.current = { ...this.current, shards: seen.value }
        this.options.onChange()
      }
      await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS))
    }
  }

  private with({ nodeId }: Step, step: MemberStep): Operation | null {
    return (
      this.current && {
        ...this.current,
        steps: this.current.steps.map((each) => (each.nodeId === nodeId ? { nodeId, step } : each)),
      }
    )
  }

  private async end(
    phase: Operation['phase'],
    failure: Failure | null,
    step?: Step,
    at: MemberStep = 'waiting',
  ): Promise<void> {
    const operation = step === undefined ? this.current : this.with(step, at)
    await this.enter(operation && { ...operation, phase, failure, endedAtMs: this.options.nowMs() })
  }

  /** If this cannot be written, the next console begins at an earlier step, which does no harm. */
  private enter(operation: Operation | null): Promise<Result<null, HostCode>> {
    if (!this.isOpen) return this.writing
    this.current = operation
    if (!isUnderWay(operation)) void this.options.claim?.(false)
    this.options.onChange()
    const { data, isBegun } = this
    const entry =
      operation === null || this.isShown || !isUnderWay(operation)
        ? null
        : { operation, isBegun, isCancelled: operation.phase === 'cancelling', data }
    this.writing = this.writing.then(() => writeJournal(this.options.folder, entry))
    return this.writing
  }
}
