/**
 * Background work of a data group's leader: it aborts overdue transactions, delivers decisions to participants,
 * resolves in-doubt transactions, and drives sagas. It starts no transactions, and a new leader resumes from the
 * replicated state.
 */
import { all, currentReach, pause, run, type Procedure, type Reach } from '../procedure'
import { carryOn } from '../sagas/carry-on'
import { isGone, type LedgerLeader } from './leader'
import type { CommitTimes } from './limits'
import { BATCH_MAX, coordinatorOf, send, stageIn, type Outcome, type Resolution, type Stage } from './requests'
import { Ages } from './watch'

/** How many overdue transactions are terminated concurrently. */
const ENDING_MAX = 64

/** Runs until the ledger has no work, so an idle leader sends no requests. */
export function* finishWork(leader: LedgerLeader): Procedure<undefined> {
  const reach = yield* currentReach()
  const finisher = new Finisher(leader, reach)
  leader.watch.waits.clear()
  const { roundMs, roundsPerSweep } = leader.watch.times
  for (let round = 0; leader.ledger().hasWork; round++) {
    const ledger = leader.ledger()
    leader.watch.note(ledger, reach.nowMs())
    if (round % roundsPerSweep === 0 || ledger.coordinator.records.size >= BATCH_MAX) finisher.sweep()
    finisher.carrySagasOn()
    yield* pause(roundMs)
  }
  leader.watch.note(leader.ledger(), reach.nowMs())
  return undefined
}

function push<Item>(lists: Map<number, Item[]>, group: number, item: Item): void {
  const list = lists.get(group) ?? []
  list.push(item)
  lists.set(group, list)
}

class Finisher {
  readonly #leader: LedgerLeader
  readonly #reach: Reach
  readonly #group: number
  readonly #times: CommitTimes
  readonly #coordinated = new Ages()
  readonly #held = new Ages()
  /** By decided transaction: the groups that no longer need its outcome. */
  readonly #told = new Map<string, Set<number>>()
  /** The names of the tasks in flight. Tasks are per group, so an unreachable group delays no other. */
  readonly #tasks = new Set<string>()

  constructor(leader: LedgerLeader, reach: Reach) {
    this.#leader = leader
    this.#reach = reach
    this.#group = leader.watch.group
    this.#times = leader.watch.times
  }

  sweep(): void {
    const nowMs = this.#reach.nowMs()
    this.#endOverdue(nowMs)
    this.#passOnOutcomes()
    this.#askAboutDoubts(nowMs)
  }

  carrySagasOn(): void {
    for (const id of this.#leader.ledger().sagas.running.ids()) this.#start(id, () => carryOn(id, this.#leader))
  }

  #start(name: string, task: () => Procedure<unknown>): void {
    if (this.#tasks.has(name)) return
    this.#tasks.add(name)
    run(task(), this.#reach, () => {
      this.#tasks.delete(name)
    })
  }

  #endOverdue(nowMs: number): void {
    const ledger = this.#leader.ledger()
    const open = ledger.coordinator.records.all().filter(([, { outcome, isStep }]) => outcome === null && !isStep)
    this.#coordinated.see(
      open.map(([id]) => id),
      nowMs,
    )
    const overdue = open
      .filter(([id]) => this.#coordinated.ageMs(id, nowMs) >= this.#times.abortAfterMs)
      .slice(0, ENDING_MAX)
    for (const [id, { groups }] of overdue) this.#start(`decide ${id}`, () => this.#decide(id, groups))
  }

  *#decide(id: string, groups: readonly number[]): Procedure<void> {
    const outcome = this.#leader.ledger().isThreePhase ? yield* this.#poll(id, groups) : 'abort'
    if (outcome !== null) yield* send(this.#group, { kind: 'decide', id, outcome }, this.#times.askMs)
  }

  #passOnOutcomes(): void {
    const { records } = this.#leader.ledger().coordinator
    for (const id of this.#told.keys()) if (records.get(id) === undefined) this.#told.delete(id)
    const untold = new Map<number, Resolution[]>()
    const ids: string[] = []
    for (const [id, { groups, outcome }] of records.all()) {
      if (outcome === null) continue
      const told = this.#told.get(id) ?? new Set([this.#group])
      this.#told.set(id, told)
      const left = groups.filter((group) => !told.has(group))
      for (const group of left) push(untold, group, { id, outcome })
      if (left.length === 0 && ids.length < BATCH_MAX) ids.push(id)
    }
    for (const [group, resolutions] of untold) this.#start(`tell ${group}`, () => this.#tell(group, resolutions))
    if (ids.length > 0) this.#start('forget', () => send(this.#group, { kind: 'forget', ids }, this.#times.askMs))
  }

  /**
   * Delivers decisions to a participant. Aborts are not resent: the participant asks later, and an unknown id means
   * abort (presumed abort). So a lost group cannot fill up the coordinator.
   */
  *#tell(group: number, untold: readonly Resolution[]): Procedure<void> {
    const resolutions = untold.slice(0, BATCH_MAX)
    const heard = yield* send(group, { kind: 'resolve', resolutions }, this.#times.askMs)
    const isResolved = heard.kind === 'done' || (yield* isGone(group, this.#leader))
    for (const { id } of isResolved ? resolutions : untold.filter(({ outcome }) => outcome === 'abort'))
      this.#told.get(id)?.add(group)
    if (!isResolved) yield* pause(this.#times.againMs)
  }

  #askAboutDoubts(nowMs: number): void {
    const {
      participant: { prepared, receipts },
      isThreePhase,
    } = this.#leader.ledger()
    const ids = [...prepared.ids(), ...receipts.ids()]
    this.#held.see(ids, nowMs)
    const doubts = new Map<number, string[]>()
    for (const id of ids)
      if (this.#held.ageMs(id, nowMs) >= this.#times.doubtAfterMs && !(isThreePhase && prepared.get(id)))
        push(doubts, coordinatorOf(id), id)
    for (const [coordinator, asked] of doubts)
      this.#start(`ask ${coordinator}`, () => this.#askCoordinator(coordinator, asked.slice(0, BATCH_MAX)))
    if (!isThreePhase) return
    const overdue = prepared
      .all()
      .filter(([id]) => this.#held.ageMs(id, nowMs) >= this.#times.abortAfterMs)
      .slice(0, ENDING_MAX)
    for (const [id, { groups }] of overdue) this.#start(`end ${id}`, () => this.#endAlone(id, groups))
  }

  /**
   * A prepared participant never decides alone. The coordinator drops a commit only after every participant has
   * resolved it, so an id that it does not know is aborted.
   */
  *#askCoordinator(coordinator: number, ids: readonly string[]): Procedure<void> {
    const heard = yield* send(coordinator, { kind: 'outcomes', ids }, this.#times.askMs)
    const ifSilent = heard.kind !== 'stages' && (yield* isGone(coordinator, this.#leader)) ? 'forgotten' : 'open'
    const resolutions = ids.flatMap((id, at): Resolution[] => {
      const stage = (heard.kind === 'stages' ? heard.stages[at] : undefined) ?? ifSilent
      return stage === 'open' ? [] : [{ id, outcome: stage === 'commit' ? 'commit' : 'abort' }]
    })
    if (resolutions.length > 0) yield* send(this.#group, { kind: 'resolve', resolutions }, this.#times.askMs)
    if (resolutions.length < ids.length) yield* pause(this.#times.againMs)
  }

  *#endAlone(id: string, groups: readonly number[]): Procedure<void> {
    const outcome = yield* this.#poll(id, groups)
    if (outcome !== null)
      yield* send(this.#group, { kind: 'resolve', resolutions: [{ id, outcome }] }, this.#times.askMs)
  }

  /**
   * The termination protocol of three-phase commit (Skeen 1981). Unresponsive groups are presumed dead, which is why it
   * never blocks, and why the two sides of a partition can disagree. Returns null if this group itself does not
   * respond.
   */
  *#poll(id: string, groups: readonly number[]): Procedure<Outcome | null> {
    const asked = [...new Set([this.#group, ...groups])]
    const stages = yield* this.#stagesAfter('seal', id, asked)
    if (stages[0] === null) return null
    if (stages.includes('commit')) return 'commit'
    if (stages.includes('abort') || !stages.includes('pre-committed')) return 'abort'
    // Every live group pre-commits first. Otherwise they would abort if this group crashed right after its commit.
    return (yield* this.#stagesAfter(
      'pass-on',
      id,
      asked.filter((_, at) => stages[at] === 'open'),
    )).includes('abort')
      ? 'abort'
      : 'commit'
  }

  *#stagesAfter(kind: 'seal' | 'pass-on', id: string, groups: readonly number[]): Procedure<readonly (Stage | null)[]> {
    return (yield* all(groups.map((group) => send(group, { kind, id }, this.#times.askMs)))).map(stageIn)
  }
}
