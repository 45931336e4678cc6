/**
 * Background work of a data group's leader: it aborts overdue transactions, delivers decisions to participants,
 * resolves in-doubt transactions, and drives sagas. It starts no transactions, and a new leader resumes from the
 * replicated state.
 *
 * The ledger is a group's replicated state of transactions and sagas. A receipt is a participant's stored result of a
 * saga step. A stage is what a group knows of a transaction: `open` (undecided), `pre-committed`, the decision, or
 * `forgotten` (unknown id). `askMs` is the request timeout, and `againMs` the pause before a retry. A `Procedure` is a
 * coroutine that yields to wait for replies and timers.
 */
import { all, currentEnvironment, pause, run, type Procedure, type Environment } from '../procedure'
import { driveSaga } from '../sagas/drive'
import { isGroupRemoved, type LedgerLeader } from './leader'
import type { CommitTimes } from './limits'
import { BATCH_MAX, coordinatorOf, send, stageIn, type Outcome, type Resolution, type Stage } from './requests'
import { Ages } from './watch'

/** How many overdue transactions are terminated concurrently. */
const TERMINATING_MAX = 64

/** Runs until the ledger has no work, so an idle leader sends no requests. */
export function* finishWork(leader: LedgerLeader): Procedure<undefined> {
  const env = yield* currentEnvironment()
  const finisher = new Finisher(leader, env)
  leader.watch.waits.clear()
  const { roundMs, roundsPerSweep } = leader.watch.times
  for (let round = 0; leader.ledger().hasWork; round++) {
    const ledger = leader.ledger()
    leader.watch.note(ledger, env.nowMs())
    if (round % roundsPerSweep === 0 || ledger.coordinator.records.size >= BATCH_MAX) finisher.sweep()
    finisher.driveSagas()
    yield* pause(roundMs)
  }
  leader.watch.note(leader.ledger(), env.nowMs())
  return undefined
}

function push<Item>(lists: Map<number, Item[]>, group: number, item: Item): void {
  const list = lists.get(group) ?? []
  list.push(item)
  lists.set(group, list)
}

class Finisher {
  readonly #leader: LedgerLeader
  readonly #env: Environment
  readonly #group: number
  readonly #times: CommitTimes
  /** How long each undecided transaction of this coordinator has been pending. */
  readonly #coordinatorAges = new Ages()
  /** How long this participant has held each prepared transaction or receipt. */
  readonly #participantAges = new Ages()
  /** By decided transaction: the groups that no longer need its outcome. */
  readonly #notified = new Map<string, Set<number>>()
  /** The names of the tasks in flight. Tasks are per group, so an unreachable group delays no other. */
  readonly #tasks = new Set<string>()

  constructor(leader: LedgerLeader, env: Environment) {
    this.#leader = leader
    this.#env = env
    this.#group = leader.watch.group
    this.#times = leader.watch.times
  }

  sweep(): void {
    const nowMs = this.#env.nowMs()
    this.#decideOverdue(nowMs)
    this.#deliverDecisions()
    this.#resolveInDoubt(nowMs)
  }

  driveSagas(): void {
    for (const id of this.#leader.ledger().sagas.running.ids()) this.#start(id, () => driveSaga(id, this.#leader))
  }

  #start(name: string, task: () => Procedure<unknown>): void {
    if (this.#tasks.has(name)) return
    this.#tasks.add(name)
    run(task(), this.#env, () => {
      this.#tasks.delete(name)
    })
  }

  #decideOverdue(nowMs: number): void {
    const ledger = this.#leader.ledger()
    const open = ledger.coordinator.records.all().filter(([, { outcome, isStep }]) => outcome === null && !isStep)
    this.#coordinatorAges.update(
      open.map(([id]) => id),
      nowMs,
    )
    const overdue = open
      .filter(([id]) => this.#coordinatorAges.ageMs(id, nowMs) >= this.#times.abortAfterMs)
      .slice(0, TERMINATING_MAX)
    for (const [id, { groups }] of overdue) this.#start(`decide ${id}`, () => this.#decide(id, groups))
  }

  *#decide(id: string, groups: readonly number[]): Procedure<void> {
    const outcome = this.#leader.ledger().isThreePhase ? yield* this.#runTermination(id, groups) : 'abort'
    if (outcome !== null) yield* send(this.#group, { kind: 'decide', id, outcome }, this.#times.askMs)
  }

  #deliverDecisions(): void {
    const { records } = this.#leader.ledger().coordinator
    for (const id of this.#notified.keys()) if (records.get(id) === undefined) this.#notified.delete(id)
    const unsent = new Map<number, Resolution[]>()
    const ids: string[] = []
    for (const [id, { groups, outcome }] of records.all()) {
      if (outcome === null) continue
      const notified = this.#notified.get(id) ?? new Set([this.#group])
      this.#notified.set(id, notified)
      const left = groups.filter((group) => !notified.has(group))
      for (const group of left) push(unsent, group, { id, outcome })
      if (left.length === 0 && ids.length < BATCH_MAX) ids.push(id)
    }
    for (const [group, resolutions] of unsent) this.#start(`tell ${group}`, () => this.#notify(group, resolutions))
    if (ids.length > 0) this.#start('forget', () => send(this.#group, { kind: 'forget', ids }, this.#times.askMs))
  }

  /**
   * Delivers decisions to a participant. Aborts are not resent: the participant asks later, and an unknown id means
   * abort (presumed abort). So a lost group cannot fill up the coordinator.
   */
  *#notify(group: number, unsent: readonly Resolution[]): Procedure<void> {
    const resolutions = unsent.slice(0, BATCH_MAX)
    const response = yield* send(group, { kind: 'resolve', resolutions }, this.#times.askMs)
    const isResolved = response.kind === 'done' || (yield* isGroupRemoved(group, this.#leader))
    for (const { id } of isResolved ? resolutions : unsent.filter(({ outcome }) => outcome === 'abort'))
      this.#notified.get(id)?.add(group)
    if (!isResolved) yield* pause(this.#times.againMs)
  }

  #resolveInDoubt(nowMs: number): void {
    const {
      participant: { prepared, receipts },
      isThreePhase,
    } = this.#leader.ledger()
    const ids = [...prepared.ids(), ...receipts.ids()]
    this.#participantAges.update(ids, nowMs)
    const inDoubt = new Map<number, string[]>()
    for (const id of ids)
      if (this.#participantAges.ageMs(id, nowMs) >= this.#times.doubtAfterMs && !(isThreePhase && prepared.get(id)))
        push(inDoubt, coordinatorOf(id), id)
    for (const [coordinator, queried] of inDoubt)
      this.#start(`ask ${coordinator}`, () => this.#queryCoordinator(coordinator, queried.slice(0, BATCH_MAX)))
    if (!isThreePhase) return
    const overdue = prepared
      .all()
      .filter(([id]) => this.#participantAges.ageMs(id, nowMs) >= this.#times.abortAfterMs)
      .slice(0, TERMINATING_MAX)
    for (const [id, { groups }] of overdue) this.#start(`end ${id}`, () => this.#terminate(id, groups))
  }

  /**
   * A prepared participant never decides alone. The coordinator drops a commit only after every participant has
   * resolved it, so an id that it does not know is aborted.
   */
  *#queryCoordinator(coordinator: number, ids: readonly string[]): Procedure<void> {
    const response = yield* send(coordinator, { kind: 'outcomes', ids }, this.#times.askMs)
    const defaultStage =
      response.kind !== 'stages' && (yield* isGroupRemoved(coordinator, this.#leader)) ? 'forgotten' : 'open'
    const resolutions = ids.flatMap((id, at): Resolution[] => {
      const stage = (response.kind === 'stages' ? response.stages[at] : undefined) ?? defaultStage
      return stage === 'open' ? [] : [{ id, outcome: stage === 'commit' ? 'commit' : 'abort' }]
    })
    if (resolutions.length > 0) yield* send(this.#group, { kind: 'resolve', resolutions }, this.#times.askMs)
    if (resolutions.length < ids.length) yield* pause(this.#times.againMs)
  }

  *#terminate(id: string, groups: readonly number[]): Procedure<void> {
    const outcome = yield* this.#runTermination(id, groups)
    if (outcome !== null)
      yield* send(this.#group, { kind: 'resolve', resolutions: [{ id, outcome }] }, this.#times.askMs)
  }

  /**
   * The termination protocol of three-phase commit (Skeen 1981). Unresponsive groups are presumed dead, which is why it
   * never blocks, and why the two sides of a partition can disagree. Returns null if this group itself does not
   * respond.
   */
  *#runTermination(id: string, groups: readonly number[]): Procedure<Outcome | null> {
    const queried = [...new Set([this.#group, ...groups])]
    const stages = yield* this.#stagesAfter('seal', id, queried)
    if (stages[0] === null) return null
    if (stages.includes('commit')) return 'commit'
    if (stages.includes('abort') || !stages.includes('pre-committed')) return 'abort'
    // Every live group pre-commits first. Otherwise they would abort if this group crashed right after its commit.
    return (yield* this.#stagesAfter(
      'pass-on',
      id,
      queried.filter((_, at) => stages[at] === 'open'),
    )).includes('abort')
      ? 'abort'
      : 'commit'
  }

  /**
   * Sends a termination command, and returns each group's stage, or null without a response. `seal` blocks the client's
   * further prepares and pre-commits; `pass-on` pre-commits in spite of that.
   */
  *#stagesAfter(kind: 'seal' | 'pass-on', id: string, groups: readonly number[]): Procedure<readonly (Stage | null)[]> {
    return (yield* all(groups.map((group) => send(group, { kind, id }, this.#times.askMs)))).map(stageIn)
  }
}
