/**
 * Extra client sessions that test each consistency level. They read at any member, even an isolated one, and never
 * retry. Each level has its own keys and history, because a guarantee covers only operations made at that level.
 *
 * A session's position records the writes that it has observed. A member that cannot serve a request at that position
 * rejects it as `unmet`. A forced recovery restarts a group from a survivor after quorum loss, and may lose writes. It
 * starts a new log history (lineage), whose members reject positions of the old one.
 */
import { utf8Decode, utf8Encode, type Random } from '#core/base'
import { checkConsistency, checkLinearizable, HistoryRecorder, type History } from '../../core/checker'
import { LEVELS, SessionPositions, type Level, type Freshness } from '../../core/machine'
import { decodeReply, encodeQuery } from '../../core/statemachine'
import type { Driver, ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { HistoryCheck } from '../check-history'
import type { InvariantFailure } from '../applied-log'
import type { SimulatedNode } from '../node'
import { exponential, pick, streamOf } from '../streams'
import { ClientSession } from './session'

const KEYS = 2
const READ_SHARE = 0.7
const THINK_MS = 150
/** Longer than a member waits for a position. */
const TIMEOUT_ELECTIONS = 2
/** These sessions' client numbers start here. */
const FIRST_CLIENT = 1_000
/** The search budget for one history. A check that exceeds it is inconclusive. */
const BUDGET_STEPS = 300_000
const LOST_KEY = 'lost'
const SOURCE = 'docs/reference/consistency.md'
const INVARIANTS: Readonly<Record<Level, string>> = {
  strong: 'Linearizability',
  causal: 'Causal Consistency',
  'read-your-writes': 'Read Your Writes',
  eventual: 'Eventual Consistency',
}

type Outcome = ProposalOutcome | ReadOutcome
interface WorkloadState {
  readonly isStopped: boolean
}

export const levelFailure = (level: Level, message: string): InvariantFailure => ({
  invariant: INVARIANTS[level],
  source: SOURCE,
  message,
})

/** Checks a register history whose operations were all made at one level. */
export function checkAtLevel(history: History, level: Level): HistoryCheck {
  const violation = (message: string): InvariantFailure => levelFailure(level, message)
  if (level === 'strong') {
    const { verdict, failure } = checkLinearizable(history, 'register', {
      budget: BUDGET_STEPS,
      explainBudget: BUDGET_STEPS,
    })
    return verdict === 'not-linearizable'
      ? { verdict: 'violated', broken: violation(failure?.sentence ?? 'The history is not linearizable.') }
      : { verdict, broken: null }
  }
  // `eventual` has no history check: the Convergence invariant compares the members' states instead.
  const report =
    level === 'eventual'
      ? null
      : checkConsistency(history, 'register', level === 'causal' ? 'causal-convergence' : level)
  return {
    // `verdict` is about linearizability alone. A violation of a weaker level is reported in `broken`.
    verdict: 'not-checked',
    broken: report?.verdict === 'violated' ? violation(report.sentence ?? 'The history breaks its level.') : null,
  }
}

export class LevelSessions {
  readonly #cluster: Cluster
  readonly #recorders = new Map(LEVELS.map((level) => [level, new HistoryRecorder()]))
  /** Writes in the order of their acknowledgement. */
  readonly #acknowledged: { readonly index: number; readonly atMs: number }[] = []
  readonly sessions: readonly LevelSession[]

  constructor(cluster: Cluster, workload: WorkloadState) {
    this.#cluster = cluster
    const { sessionsPerLevel: length = 0 } = cluster.plan.workload
    this.sessions = [...this.#recorders].flatMap(([level, recorder], i) =>
      Array.from(
        { length },
        (_, j) => new LevelSession(i * length + j, { cluster, workload, level, recorder, all: this }),
      ),
    )
  }

  /** Checks that the staleness that a member reports with a reply is no less than the true staleness. */
  checkStaleness(nodeId: string, isWrite: boolean, { position, ageMs }: Freshness): void {
    const { nowMs } = this.#cluster
    // Only log positions are totally ordered; version vectors are not checked.
    if (!('index' in position)) return
    if (isWrite) return void this.#acknowledged.push({ index: position.index, atMs: nowMs })
    const missed = this.#acknowledged.find(({ index }) => index > position.index)
    if (ageMs === null || missed === undefined || nowMs - missed.atMs <= ageMs) return
    const message = `${nodeId} says that its answer is ${Math.round(ageMs)} ms old, but lacks a write that was acknowledged ${Math.round(nowMs - missed.atMs)} ms ago.`
    this.#cluster.fail({ invariant: 'Honest Age', source: SOURCE, message }, nodeId)
  }

  /** Returns the violation of the weakest violated level, or null. */
  check(): InvariantFailure | null {
    for (const [level, recorder] of [...this.#recorders].reverse()) {
      const { broken } = checkAtLevel(recorder.history(), level)
      if (broken !== null) return broken
    }
    return null
  }
}

interface SessionContext {
  readonly cluster: Cluster
  readonly workload: WorkloadState
  readonly level: Level
  readonly recorder: HistoryRecorder
  readonly all: LevelSessions
}

class LevelSession {
  isWaiting = false
  readonly #index: number
  readonly #context: SessionContext
  readonly #random: Random
  readonly #writer: ClientSession
  #positions = new SessionPositions()
  /** How often the session has restarted. */
  #incarnation = 0
  #writeCount = 0
  #leader: string | null = null
  #isFromBeforeRecovery = false

  constructor(index: number, context: SessionContext) {
    this.#index = index
    this.#context = context
    this.#random = streamOf(context.cluster.plan.seed, `session ${index}`)
    this.#writer = new ClientSession(FIRST_CLIENT + index)
  }

  /**
   * Half of the read-your-writes sessions pretend that a forced recovery before the run lost a write of theirs: it is
   * recorded as acknowledged, but never sent. They read its key until a member rejects their position. A member that
   * serves the read instead violates Read Your Writes.
   */
  begin(): void {
    this.#isFromBeforeRecovery = this.#context.level === 'read-your-writes' && this.#random.next() < 0.5
    if (this.#isFromBeforeRecovery) {
      const complete = this.#invoke('write', LOST_KEY, this.#name, 'n1')
      complete('ok', null)
      this.#positions.wrote({ lineage: 'before the recovery', index: 1 })
    }
    this.#scheduleNextOperation()
  }

  get #name(): string {
    return `s${this.#index + 1}.${this.#incarnation}`
  }

  /** Continues as a new session: the history sees another client, which has observed nothing. */
  #restart(): void {
    this.#incarnation++
    this.#positions = new SessionPositions()
    this.#isFromBeforeRecovery = false
  }

  #scheduleNextOperation(): void {
    const { cluster, workload, level } = this.#context
    cluster.call(cluster.nowMs + exponential(this.#random, THINK_MS), () => {
      if (workload.isStopped) return
      const randomMember = pick(this.#random, cluster.ids) ?? 'n1'
      const key = `${level}/${this.#random.integer(0, KEYS)}`
      if (this.#isFromBeforeRecovery) this.#read(randomMember, LOST_KEY)
      else if (this.#random.next() < READ_SHARE) this.#read(randomMember, key)
      else if (this.#writer.isOpen) this.#write(this.#leader ?? randomMember, key)
      else
        this.#propose(this.#leader ?? randomMember, this.#writer.open(), (outcome) => {
          if (outcome?.kind === 'applied') this.#writer.handleOpenReply(outcome.reply)
        })
    })
  }

  #read(nodeId: string, key: string): void {
    const complete = this.#invoke('read', key, null, nodeId)
    const requirement = this.#positions.requirementFor(this.#context.level)
    this.#send(
      nodeId,
      (driver, done) => {
        driver.read(encodeQuery({ kind: 'get', key }), done, undefined, requirement)
      },
      (outcome) => {
        if (outcome?.kind === 'unmet' && outcome.why === 'other-lineage') this.#restart()
        if (outcome?.kind !== 'answered') return complete('fail', null)
        this.#positions.read(outcome.freshness?.position ?? null)
        const reply = decodeReply(outcome.reply)
        complete('ok', reply?.kind === 'value' ? utf8Decode(reply.value) : null)
      },
    )
  }

  #write(nodeId: string, key: string): void {
    const value = `s${this.#index + 1}-${++this.#writeCount}`
    const complete = this.#invoke('write', key, value, nodeId)
    const { bytes, sequence } = this.#writer.operate({ kind: 'put', key, value: utf8Encode(value) })
    this.#propose(nodeId, bytes, (outcome) => {
      this.#writer.settled(this.#writer.number, sequence)
      if (outcome === null || outcome.kind === 'unknown') {
        // The write may still take effect, and no position covers it. As in Jepsen, its client issues nothing more.
        this.#restart()
        return complete('unknown', null)
      }
      const isDone = outcome.kind === 'applied' && decodeReply(outcome.reply)?.kind === 'done'
      if (isDone) this.#positions.wrote(outcome.freshness?.position ?? null)
      complete(isDone ? 'ok' : 'fail', null)
    })
  }

  #propose(nodeId: string, command: Uint8Array, then: (outcome: Outcome | null) => void): void {
    const requirement = this.#positions.requirementFor(this.#context.level)
    // Register the command as a real client's, for authentication and the Validity invariant.
    this.#context.cluster.protocolUnderTest.issued(command)
    this.#context.cluster.appliedLog.proposed(command)
    this.#send(
      nodeId,
      (driver, done) => {
        driver.propose(command, done, undefined, requirement)
      },
      (outcome) => {
        this.#leader = outcome?.kind === 'applied' ? nodeId : outcome?.kind === 'not-leader' ? outcome.leaderId : null
        then(outcome)
      },
    )
  }

  /** `then` is called once, with null on a timeout. */
  #send(
    nodeId: string,
    request: (driver: Driver, done: (outcome: Outcome) => void) => void,
    then: (outcome: Outcome | null) => void,
  ): void {
    const { cluster, all, level } = this.#context
    const node = cluster.node(nodeId)
    let isEnded = false
    const end = (outcome: Outcome | null): void => {
      if (isEnded) return
      isEnded = true
      this.isWaiting = false
      then(outcome)
      this.#scheduleNextOperation()
    }
    // A process that is down refuses the connection.
    if (!node.isUp) return end({ kind: 'not-leader', leaderId: null })
    this.isWaiting = true
    const done = (outcome: Outcome): void => {
      // A strong read need only be current as of its invocation, which Linearizability checks.
      if ('reply' in outcome && outcome.freshness && level !== 'strong')
        all.checkStaleness(nodeId, outcome.kind === 'applied', outcome.freshness)
      cluster.call(cluster.nowMs + cluster.plan.network.delay.minMs, () => {
        end(outcome)
      })
    }
    cluster.queue.push(cluster.nowMs, EVENTS.request, node, 0, 0, this.#name, ({ driver }: SimulatedNode) => {
      if (driver !== null) request(driver, done)
    })
    const { tickMs, electionTicks } = cluster.plan.timing
    cluster.call(cluster.nowMs + TIMEOUT_ELECTIONS * electionTicks * tickMs, () => {
      end(null)
    })
  }

  /** Records an invocation, and returns a function that records its completion. */
  #invoke(
    f: 'read' | 'write',
    key: string,
    input: string | null,
    node: string,
  ): (outcome: 'ok' | 'fail' | 'unknown', value: string | null) => void {
    const { cluster, recorder } = this.#context
    const client = this.#name
    const id = recorder.invoke(client, f, key, input, cluster.nowMs)
    // Negative, so that it collides with no other operation id in the trace.
    const eventFields = { client, operation: -1 - id * LEVELS.length - LEVELS.indexOf(this.#context.level), f, key }
    cluster.trace.emit({ kind: 'invoked', atMs: cluster.nowMs, ...eventFields, value: input })
    return (outcome, value) => {
      recorder.complete(id, outcome === 'unknown' ? 'info' : outcome, value, cluster.nowMs)
      cluster.trace.hash.text(value ?? outcome)
      cluster.trace.emit({ kind: 'completed', atMs: cluster.nowMs, ...eventFields, outcome, value, node })
    }
  }
}
