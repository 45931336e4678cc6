/**
 * Sessions that ask for a consistency level, beside the other clients. They read at any member, also at one that is cut
 * off, and ask nothing twice. Each level has keys and a history of its own: a promise covers only operations that were
 * made at its level.
 */
import { utf8Decode, utf8Encode, type Random } from '#core/base'
import { checkConsistency, checkLinearizable, HistoryRecorder, type History } from '../../core/checker'
import { LEVELS, SessionPositions, type Level, type Standing } from '../../core/machine'
import { decodeReply, encodeQuery } from '../../core/statemachine'
import type { Driver, ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { Judgement } from '../judge'
import type { Broken } from '../ledger'
import type { SimulatedNode } from '../node'
import { exponential, pick, streamOf } from '../streams'
import { ClientSession } from './session'

const KEYS = 2
const READ_SHARE = 0.7
const THINK_MS = 150
/** Longer than a member waits for a position. */
const PATIENCE_ELECTIONS = 2
/** Client numbers from here on are of these sessions. */
const FIRST_CLIENT = 1_000
/** Steps of search for one history; beyond them it is inconclusive. */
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
interface Around {
  readonly isStopped: boolean
}

export const brokenLevel = (level: Level, message: string): Broken => ({
  invariant: INVARIANTS[level],
  source: SOURCE,
  message,
})

/** Judges a history of registers whose operations were all made at one level. */
export function judgeAt(history: History, level: Level): Judgement {
  const broken = (message: string): Broken => brokenLevel(level, message)
  if (level === 'strong') {
    const { verdict, failure } = checkLinearizable(history, 'register', {
      budget: BUDGET_STEPS,
      explainBudget: BUDGET_STEPS,
    })
    return verdict === 'not-linearizable'
      ? { verdict: 'violated', broken: broken(failure?.sentence ?? 'The history is not linearizable.') }
      : { verdict, broken: null }
  }
  // For `eventual`, Convergence compares the states of the members themselves.
  const report =
    level === 'eventual'
      ? null
      : checkConsistency(history, 'register', level === 'causal' ? 'causal-convergence' : level)
  return {
    verdict: 'not-checked',
    broken: report?.verdict === 'violated' ? broken(report.sentence ?? 'The history breaks its level.') : null,
  }
}

export class LevelSessions {
  readonly #cluster: Cluster
  readonly #recorders = new Map(LEVELS.map((level) => [level, new HistoryRecorder()]))
  /** Writes in the order of their acknowledgement. */
  readonly #acknowledged: { readonly index: number; readonly atMs: number }[] = []
  readonly sessions: readonly LevelSession[]

  constructor(cluster: Cluster, around: Around) {
    this.#cluster = cluster
    const { sessionsPerLevel: length = 0 } = cluster.plan.workload
    this.sessions = [...this.#recorders].flatMap(([level, recorder], i) =>
      Array.from(
        { length },
        (_, j) => new LevelSession(i * length + j, { cluster, around, level, recorder, all: this }),
      ),
    )
  }

  /** Compares the age that a member states with the true one, at the moment of its answer. */
  answered(nodeId: string, isWrite: boolean, { position, ageMs }: Standing): void {
    const { nowMs } = this.#cluster
    if (!('index' in position)) return
    if (isWrite) return void this.#acknowledged.push({ index: position.index, atMs: nowMs })
    const missed = this.#acknowledged.find(({ index }) => index > position.index)
    if (ageMs === null || missed === undefined || nowMs - missed.atMs <= ageMs) return
    const message = `${nodeId} says that its answer is ${Math.round(ageMs)} ms old, but lacks a write that was acknowledged ${Math.round(nowMs - missed.atMs)} ms ago.`
    this.#cluster.fail({ invariant: 'Honest Age', source: SOURCE, message }, nodeId)
  }

  /** Returns the weakest promise that a history breaks; null if all are kept. */
  judge(): Broken | null {
    for (const [level, recorder] of [...this.#recorders].reverse()) {
      const { broken } = judgeAt(recorder.history(), level)
      if (broken !== null) return broken
    }
    return null
  }
}

interface Parts {
  readonly cluster: Cluster
  readonly around: Around
  readonly level: Level
  readonly recorder: HistoryRecorder
  readonly all: LevelSessions
}

class LevelSession {
  isWaiting = false
  readonly #index: number
  readonly #parts: Parts
  readonly #random: Random
  readonly #writer: ClientSession
  #positions = new SessionPositions()
  /** Counts how often the session began again. */
  #life = 0
  #written = 0
  #leader: string | null = null
  #isFromBeforeRecovery = false

  constructor(index: number, parts: Parts) {
    this.#index = index
    this.#parts = parts
    this.#random = streamOf(parts.cluster.plan.seed, `session ${index}`)
    this.#writer = new ClientSession(FIRST_CLIENT + index)
  }

  /**
   * Some sessions are older than the run: a forced recovery has lost their write. They ask for it until a member
   * refuses them.
   */
  begin(): void {
    this.#isFromBeforeRecovery = this.#parts.level === 'read-your-writes' && this.#random.next() < 0.5
    if (this.#isFromBeforeRecovery) {
      this.#invoke('write', LOST_KEY, this.#name, 'n1')('ok', null)
      this.#positions.wrote({ lineage: 'before the recovery', index: 1 })
    }
    this.#think()
  }

  get #name(): string {
    return `s${this.#index + 1}.${this.#life}`
  }

  #beginAgain(): void {
    this.#life++
    this.#positions = new SessionPositions()
    this.#isFromBeforeRecovery = false
  }

  #think(): void {
    const { cluster, around, level } = this.#parts
    cluster.call(cluster.nowMs + exponential(this.#random, THINK_MS), () => {
      if (around.isStopped) return
      const anyone = pick(this.#random, cluster.ids) ?? 'n1'
      const key = `${level}/${this.#random.integer(0, KEYS)}`
      if (this.#isFromBeforeRecovery) this.#read(anyone, LOST_KEY)
      else if (this.#random.next() < READ_SHARE) this.#read(anyone, key)
      else if (this.#writer.isOpen) this.#write(this.#leader ?? anyone, key)
      else
        this.#propose(this.#leader ?? anyone, this.#writer.open(), (outcome) => {
          if (outcome?.kind === 'applied') this.#writer.answered(outcome.reply)
        })
    })
  }

  #read(nodeId: string, key: string): void {
    const complete = this.#invoke('read', key, null, nodeId)
    const demand = this.#positions.demand(this.#parts.level)
    this.#ask(
      nodeId,
      (driver, done) => {
        driver.read(encodeQuery({ kind: 'get', key }), done, undefined, demand)
      },
      (outcome) => {
        if (outcome?.kind === 'unmet' && outcome.why === 'other-lineage') this.#beginAgain()
        if (outcome?.kind !== 'answered') return complete('fail', null)
        this.#positions.read(outcome.standing?.position ?? null)
        const reply = decodeReply(outcome.reply)
        complete('ok', reply?.kind === 'value' ? utf8Decode(reply.value) : null)
      },
    )
  }

  #write(nodeId: string, key: string): void {
    const value = `s${this.#index + 1}-${++this.#written}`
    const complete = this.#invoke('write', key, value, nodeId)
    const { bytes, sequence } = this.#writer.operate({ kind: 'put', key, value: utf8Encode(value) })
    this.#propose(nodeId, bytes, (outcome) => {
      this.#writer.settled(this.#writer.number, sequence)
      if (outcome === null || outcome.kind === 'unknown') {
        this.#beginAgain()
        return complete('unknown', null)
      }
      const isDone = outcome.kind === 'applied' && decodeReply(outcome.reply)?.kind === 'done'
      if (isDone) this.#positions.wrote(outcome.standing?.position ?? null)
      complete(isDone ? 'ok' : 'fail', null)
    })
  }

  #propose(nodeId: string, command: Uint8Array, then: (outcome: Outcome | null) => void): void {
    const demand = this.#positions.demand(this.#parts.level)
    this.#parts.cluster.adapted.issued(command)
    this.#parts.cluster.ledger.asked(command)
    this.#ask(
      nodeId,
      (driver, done) => {
        driver.propose(command, done, undefined, demand)
      },
      (outcome) => {
        this.#leader = outcome?.kind === 'applied' ? nodeId : outcome?.kind === 'not-leader' ? outcome.leaderId : null
        then(outcome)
      },
    )
  }

  /** `then` is called once, with null if no answer came in time. */
  #ask(
    nodeId: string,
    request: (driver: Driver, done: (outcome: Outcome) => void) => void,
    then: (outcome: Outcome | null) => void,
  ): void {
    const { cluster, all, level } = this.#parts
    const node = cluster.node(nodeId)
    let isEnded = false
    const end = (outcome: Outcome | null): void => {
      if (isEnded) return
      isEnded = true
      this.isWaiting = false
      then(outcome)
      this.#think()
    }
    // A process that is down refuses the connection.
    if (!node.isUp) return end({ kind: 'not-leader', leaderId: null })
    this.isWaiting = true
    const done = (outcome: Outcome): void => {
      // A strong read is as of its beginning: Linearizability judges it.
      if ('reply' in outcome && outcome.standing && level !== 'strong')
        all.answered(nodeId, outcome.kind === 'applied', outcome.standing)
      cluster.call(cluster.nowMs + cluster.plan.network.delay.minMs, () => {
        end(outcome)
      })
    }
    cluster.queue.push(cluster.nowMs, EVENTS.request, node, 0, 0, this.#name, ({ driver }: SimulatedNode) => {
      if (driver !== null) request(driver, done)
    })
    const { tickMs, electionTicks } = cluster.plan.timing
    cluster.call(cluster.nowMs + PATIENCE_ELECTIONS * electionTicks * tickMs, () => {
      end(null)
    })
  }

  /** Records the beginning of an operation, and returns what records its end. */
  #invoke(
    f: 'read' | 'write',
    key: string,
    input: string | null,
    node: string,
  ): (outcome: 'ok' | 'fail' | 'unknown', value: string | null) => void {
    const { cluster, recorder } = this.#parts
    const client = this.#name
    const id = recorder.invoke(client, f, key, input, cluster.nowMs)
    // Below 0, so that it is the number of no other operation in the trace.
    const about = { client, operation: -1 - id * LEVELS.length - LEVELS.indexOf(this.#parts.level), f, key }
    cluster.trace.tell({ kind: 'invoked', atMs: cluster.nowMs, ...about, value: input })
    return (outcome, value) => {
      recorder.complete(id, outcome === 'unknown' ? 'info' : outcome, value, cluster.nowMs)
      cluster.trace.hash.text(value ?? outcome)
      cluster.trace.tell({ kind: 'completed', atMs: cluster.nowMs, ...about, outcome, value, node })
    }
  }
}
