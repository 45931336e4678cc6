/**
 * Runs scripted clients, which perform fixed reads and writes for the theory scenarios, and records their history.
 *
 * A session's position records the writes that it has observed. A member that cannot serve a request at that position
 * rejects it as `unmet`. `plan.store` is set only for a leaderless group. `patienceMs` is the request timeout.
 * `cluster.call` schedules a callback in virtual time.
 */
import { utf8Decode, utf8Encode, type Random } from '#core/base'
import { HistoryRecorder, formatValue, type Operation, type Value } from '../../core/checker'
import { SessionPositions, type Level } from '../../core/machine'
import { decodeReply, encodeQuery, type Reply } from '../../core/statemachine'
import type { ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import type { ScriptedClient, ScriptPlan, ScriptStep } from '../plan'
import { streamOf } from '../streams'
import { fingerprint } from '../trace-hash'
import { ClientSession } from '../workload/session'

/** One-way delay between a client and a member. Network faults do not affect it. */
const ONE_WAY_MS = 0.5
/** The delay before a retry after a rejection. */
const RETRY_MS = 50
/** How many election timeouts a request waits before it is sent again. */
const RESEND_ELECTIONS = 2
/** The scripted clients' numbers start here. */
const FIRST_CLIENT = 3_000

type Outcome = ProposalOutcome | ReadOutcome

export interface ScriptedOperation extends Operation {
  /** The member that replied, or else the last one contacted. */
  readonly node: string
  /** The latest reply of each member, including replies after the operation completed. */
  readonly replies: Readonly<Record<string, Value>>
}

interface Request {
  readonly step: ScriptStep
  readonly bytes: Uint8Array
  readonly responses: { node: string; readonly replies: Record<string, Value> }
  readonly end: (outcome: 'ok' | 'fail' | 'unknown', value?: Value) => void
  level: Level
  attempt: number
  /** Attempts without a reply or rejection, through which a write may have taken effect. */
  unresolved: number
  isEnded: boolean
}

/** Null for a key that holds nothing, and a list for siblings. Undefined if the reply is no result. */
function valueOf(reply: Reply | null): Value | undefined {
  const number = (bytes: Uint8Array | null): Value => bytes && Number(utf8Decode(bytes))
  if (reply?.kind === 'value') return number(reply.value)
  if (reply?.kind === 'number') return reply.value
  if (reply?.kind === 'versions') return reply.versions.map(({ value }) => number(value))
  return reply?.kind === 'done' || reply?.kind === 'not-found' ? null : undefined
}

export class Script {
  readonly #cluster: Cluster
  readonly #plan: ScriptPlan
  readonly #recorder = new HistoryRecorder()
  readonly #responses: Request['responses'][] = []
  readonly #commands = new Map<number, string>()
  #written = 0

  constructor(cluster: Cluster, plan: ScriptPlan) {
    this.#cluster = cluster
    this.#plan = plan
    cluster.describeCommand = (command) => this.#commands.get(fingerprint(command)) ?? 'a command'
    for (const [index, client] of plan.clients.entries()) {
      const actor = new Actor(cluster, client, index, (step, key, then) => {
        this.#begin(actor, step, key, then)
      })
      cluster.call(client.fromMs, () => {
        actor.runFrom(0)
      })
    }
  }

  operations(): readonly ScriptedOperation[] {
    return this.#recorder
      .history()
      .operations.map((operation) => ({ ...operation, node: '', replies: {}, ...this.#responses[operation.index] }))
  }

  #begin(actor: Actor, step: ScriptStep, key: string, then: (value: Value) => void): void {
    const cluster = this.#cluster
    const { f } = step
    const input = f === 'read' ? null : f === 'add' ? 1 : ++this.#written
    const bytes =
      f === 'read'
        ? encodeQuery({ kind: 'get', key })
        : actor.session.operateOnce(
            f === 'add' ? { kind: 'add', key, delta: 1 } : { kind: 'put', key, value: utf8Encode(String(input)) },
            0,
          )
    const eventFields = {
      client: actor.plan.name,
      operation: this.#recorder.invoke(actor.plan.name, f, key, input, cluster.nowMs),
      f,
      key,
    }
    if (input !== null) {
      cluster.protocolUnderTest.issued(bytes)
      cluster.appliedLog.proposed(bytes)
      this.#commands.set(fingerprint(bytes), `${f} ${key} ${input}`)
    }
    cluster.trace.emit({
      kind: 'invoked',
      atMs: cluster.nowMs,
      ...eventFields,
      value: input === null ? null : String(input),
    })
    const request: Request = {
      step,
      bytes,
      responses: { node: '', replies: {} },
      level: step.level ?? actor.plan.level ?? 'strong',
      attempt: 0,
      unresolved: 0,
      isEnded: false,
      end: (outcome, value = null) => {
        if (request.isEnded) return
        request.isEnded = true
        this.#recorder.complete(eventFields.operation, outcome === 'unknown' ? 'info' : outcome, value, cluster.nowMs)
        cluster.trace.counts[
          outcome === 'ok' ? 'operationsOk' : outcome === 'fail' ? 'operationsFailed' : 'operationsUnknown'
        ]++
        cluster.trace.hash.text(`${outcome} ${formatValue(value)}`)
        cluster.trace.emit({
          kind: 'completed',
          atMs: cluster.nowMs,
          ...eventFields,
          outcome,
          value: value === null ? null : formatValue(value),
          node: request.responses.node,
        })
        then(value)
      },
    }
    this.#responses.push(request.responses)
    cluster.call(cluster.nowMs + this.#plan.patienceMs, () => {
      request.end(f !== 'read' && request.unresolved > 0 ? 'unknown' : 'fail')
    })
    actor.attempt(request)
  }
}

type Begin = (step: ScriptStep, key: string, then: (value: Value) => void) => void

/** One scripted client, which runs its steps sequentially. */
class Actor {
  readonly plan: ScriptedClient
  readonly session: ClientSession
  readonly #cluster: Cluster
  readonly #begin: Begin
  readonly #random: Random
  readonly #positions = new SessionPositions()
  /** The member index of the presumed leader. */
  #leader = 0

  constructor(cluster: Cluster, plan: ScriptedClient, index: number, begin: Begin) {
    this.#cluster = cluster
    this.plan = plan
    this.#begin = begin
    this.session = new ClientSession(FIRST_CLIENT + index)
    this.#random = streamOf(cluster.plan.seed, `actor ${index}`)
  }

  /** Runs step `stepIndex`, counted across rounds, and then the following steps. */
  runFrom(stepIndex: number): void {
    const cluster = this.#cluster
    const { steps, rounds = 1, pauseMs = 0 } = this.plan
    const step = steps[stepIndex % steps.length]
    if (step === undefined || stepIndex >= rounds * steps.length) return
    cluster.call(Math.max(step.atMs ?? 0, cluster.nowMs + pauseMs * (0.5 + this.#random.next())), () => {
      this.#begin(step, step.key.replace('#', String(Math.floor(stepIndex / steps.length) + 1)), (value) => {
        if (step.untilFound === true && value === null)
          cluster.call(cluster.nowMs + RETRY_MS, () => {
            this.runFrom(stepIndex)
          })
        else this.runFrom(stepIndex + 1)
      })
    })
  }

  attempt(request: Request): void {
    if (request.isEnded) return
    const cluster = this.#cluster
    const {
      ids,
      plan: { store, timing },
    } = cluster
    const attempt = ++request.attempt
    const memberId = request.step.at ?? ids[this.#leader % ids.length] ?? 'n1'
    request.responses.node = memberId
    // Under BFT the request goes to all members. Of twins, it reaches the copy that the client's own member is routed
    // to.
    for (const id of this.#repliesNeeded > 1 ? ids : [memberId])
      this.#send(request, attempt, cluster.twins.receiver(cluster.node(id), memberId, 0))
    // No resend: a leaderless group would apply a write twice.
    if (store) return
    cluster.call(cluster.nowMs + RESEND_ELECTIONS * timing.electionTicks * timing.tickMs, () => {
      if (request.attempt !== attempt || request.isEnded) return
      this.#leader++
      this.attempt(request)
    })
  }

  get #repliesNeeded(): number {
    return this.#cluster.adapter.repliesNeeded(this.#cluster.ids.length)
  }

  #send(request: Request, attempt: number, node: SimulatedNode): void {
    const cluster = this.#cluster
    const arrivesAtMs = cluster.nowMs + ONE_WAY_MS
    const done = (outcome: Outcome): void => {
      if (outcome.kind === 'applied') node.commitsMs?.push(cluster.nowMs - arrivesAtMs)
      cluster.call(cluster.nowMs + ONE_WAY_MS, () => {
        this.#onOutcome(request, attempt, node.id, outcome)
      })
    }
    request.unresolved++
    // A process that is down refuses the connection.
    if (!node.isUp) return done({ kind: 'busy' })
    const positions = this.plan.hasSession === false ? new SessionPositions() : this.#positions
    const requirement = this.#repliesNeeded > 1 ? undefined : positions.requirementFor(request.level)
    cluster.queue.push(arrivesAtMs, EVENTS.request, node, 0, 0, this.plan.name, ({ driver }: SimulatedNode) => {
      if (request.step.f === 'read') driver?.read(request.bytes, done, undefined, requirement)
      else driver?.propose(request.bytes, done, undefined, requirement)
    })
  }

  #onOutcome(request: Request, attempt: number, nodeId: string, outcome: Outcome): void {
    const cluster = this.#cluster
    if ('reply' in outcome) {
      const value = valueOf(decodeReply(outcome.reply))
      if (value === undefined) return
      const { replies } = request.responses
      replies[nodeId] = value
      if (
        request.isEnded ||
        Object.values(replies).filter((each) => formatValue(each) === formatValue(value)).length < this.#repliesNeeded
      )
        return
      if (outcome.kind === 'applied') this.#positions.wrote(outcome.freshness?.position ?? null)
      else this.#positions.read(outcome.freshness?.position ?? null)
      request.responses.node = nodeId
      return request.end('ok', value)
    }
    if (outcome.kind === 'unknown') return
    request.unresolved--
    if (request.isEnded || attempt !== request.attempt || this.#repliesNeeded > 1) return
    if (outcome.kind === 'unmet' && outcome.why === 'level-refused') request.level = 'eventual'
    this.#leader =
      outcome.kind === 'not-leader' && outcome.leaderId !== null
        ? cluster.ids.indexOf(outcome.leaderId)
        : this.#leader + 1
    request.attempt++
    cluster.call(cluster.nowMs + RETRY_MS, () => {
      this.attempt(request)
    })
  }
}
