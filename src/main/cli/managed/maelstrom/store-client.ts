/**
 * A node's client of the replicated store. It uses one session, so a command whose reply was lost is retried and
 * applied only once. Every request completes by its deadline.
 */
import { randomBytes } from 'node:crypto'
import { assert } from '#core/base'
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  type Operation,
  type Query,
  type Reply,
} from '#managed/core/statemachine'
import type { Driver, ProposalOutcome, ReadOutcome } from '#managed/runtime/driver'
import type { WorkloadHost } from './workload'

export type StoreOutcome =
  | { readonly kind: 'reply'; readonly reply: Reply }
  | { readonly kind: 'too-large' }
  /** The request had no effect and never will. */
  | { readonly kind: 'unavailable' }
  /** The request may have taken effect, or still may. */
  | { readonly kind: 'unknown' }

type Done = (outcome: StoreOutcome) => void

/** The backoff before a rejected request is retried. */
const RETRY_MS = 30
const CHECK_MS = 10
/** Below the limits of a session and of the driver. Further requests are rejected immediately. */
const PENDING_MAX = 200

interface Session {
  readonly clientId: string
  nextSequence: number
  /** Sequence numbers that may still be retried, in ascending order. */
  readonly outstanding: Set<number>
}

interface PendingRequest {
  readonly deadlineMs: number
  readonly done: Done
  readonly send: (request: PendingRequest) => void
  retryAtMs: number
  /** Sent, and neither completed nor rejected yet. */
  isInFlight: boolean
  /** An earlier attempt had an unknown outcome. */
  isUncertain: boolean
  isDone: boolean
  /** The session and sequence number of a write. */
  sessionSlot: { readonly session: Session; readonly sequence: number } | null
}

export class StoreClient {
  readonly #host: WorkloadHost
  readonly #driver: Pick<Driver, 'propose' | 'read'>
  readonly #timeoutMs: number
  readonly #pending = new Set<PendingRequest>()
  #session: Session | null = null
  #isOpening = false

  constructor(host: WorkloadHost, driver: Pick<Driver, 'propose' | 'read'>, timeoutMs: number) {
    this.#host = host
    this.#driver = driver
    this.#timeoutMs = timeoutMs
    host.every(CHECK_MS, () => {
      this.#check()
    })
  }

  /** Returns the deadline for a request made now. Pass it to several calls so that they share one timeout. */
  deadlineMs(): number {
    return this.#host.nowMs() + this.#timeoutMs
  }

  write(operation: Operation, done: Done, deadlineMs = this.deadlineMs()): void {
    this.#submit(deadlineMs, done, (request) => {
      this.#propose(request, operation)
    })
  }

  /** Linearizable. Never `unknown`. */
  read(query: Query, done: Done, deadlineMs = this.deadlineMs()): void {
    const payload = encodeQuery(query)
    this.#submit(deadlineMs, done, (request) => {
      request.isInFlight = true
      this.#driver.read(payload, (outcome) => {
        this.#onReadOutcome(request, outcome)
      })
    })
  }

  #submit(deadlineMs: number, done: Done, send: PendingRequest['send']): void {
    if (this.#pending.size >= PENDING_MAX) {
      done({ kind: 'unavailable' })
      return
    }
    const request: PendingRequest = {
      deadlineMs,
      done,
      send,
      retryAtMs: this.#host.nowMs(),
      isInFlight: false,
      isUncertain: false,
      isDone: false,
      sessionSlot: null,
    }
    this.#pending.add(request)
    request.send(request)
  }

  #check(): void {
    const nowMs = this.#host.nowMs()
    for (const request of this.#pending) {
      if (nowMs >= request.deadlineMs)
        this.#complete(request, {
          kind: request.sessionSlot !== null && (request.isInFlight || request.isUncertain) ? 'unknown' : 'unavailable',
        })
      else if (!request.isInFlight && nowMs >= request.retryAtMs) request.send(request)
    }
  }

  #complete(request: PendingRequest, outcome: StoreOutcome): void {
    if (request.isDone) return
    request.isDone = true
    this.#pending.delete(request)
    // An aborted request is never retried.
    request.sessionSlot?.session.outstanding.delete(request.sessionSlot.sequence)
    request.done(outcome)
  }

  #scheduleRetry(request: PendingRequest): void {
    request.isInFlight = false
    request.retryAtMs = this.#host.nowMs() + RETRY_MS
  }

  #propose(request: PendingRequest, operation: Operation): void {
    const session = request.sessionSlot?.session ?? this.#session
    if (session === null) {
      this.#scheduleRetry(request)
      this.#openSession()
      return
    }
    if (request.sessionSlot === null) {
      request.sessionSlot = { session, sequence: session.nextSequence++ }
      session.outstanding.add(request.sessionSlot.sequence)
    }
    const { sequence } = request.sessionSlot
    const [lowestOutstanding = sequence] = session.outstanding
    request.isInFlight = true
    const command = encodeCommand({
      kind: 'operate',
      clientId: session.clientId,
      sequence,
      lowestOutstanding,
      operation,
    })
    this.#driver.propose(command, (outcome) => {
      this.#onProposalOutcome(request, outcome)
    })
  }

  #onProposalOutcome(request: PendingRequest, outcome: ProposalOutcome): void {
    if (request.isDone) return
    if (outcome.kind === 'applied') return this.#onApplied(request, decodeReply(outcome.reply))
    if (outcome.kind === 'too-large') return this.#complete(request, { kind: 'too-large' })
    if (outcome.kind === 'unknown') request.isUncertain = true
    this.#scheduleRetry(request)
  }

  #onApplied(request: PendingRequest, reply: Reply | null): void {
    assert(reply !== null, 'the state machine answers with a reply')
    if (reply.kind === 'already-answered' || reply.kind === 'too-many-outstanding' || reply.kind === 'malformed')
      return this.#complete(request, { kind: 'unknown' })
    if (reply.kind !== 'session-expired') return this.#complete(request, { kind: 'reply', reply })
    if (this.#session === request.sessionSlot?.session) this.#session = null
    if (request.isUncertain) return this.#complete(request, { kind: 'unknown' })
    // The command was certainly not applied, so it is retried in a new session.
    request.sessionSlot = null
    this.#scheduleRetry(request)
  }

  #onReadOutcome(request: PendingRequest, outcome: ReadOutcome): void {
    if (request.isDone) return
    const reply = outcome.kind === 'answered' ? decodeReply(outcome.reply) : null
    if (reply === null) this.#scheduleRetry(request)
    else this.#complete(request, { kind: 'reply', reply })
  }

  #openSession(): void {
    if (this.#isOpening) return
    this.#isOpening = true
    const clientId = randomBytes(8).toString('hex')
    this.#driver.propose(encodeCommand({ kind: 'open-session', clientId }), (outcome) => {
      this.#isOpening = false
      if (outcome.kind === 'applied' && decodeReply(outcome.reply)?.kind === 'done')
        this.#session = { clientId, nextSequence: 1, outstanding: new Set() }
    })
  }
}
