/**
 * A workload client. It sends one request at a time, follows leader hints, and retries with the same sequence number
 * until it gets a reply. So each request takes effect at most once, and the history records its outcome.
 *
 * `requesters` is the number of clients that share a session. A "single" operation is sent without a session.
 */
import { present, type Random } from '#core/base'
import { encodeCommand, type Operation } from '../../core/statemachine'
import type { OnTentative, ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import type { ReplyCount } from '../protocols'
import { exponential, pick, quantise, streamOf } from '../streams'
import { fingerprint } from '../trace-hash'
import { generateRequest, interpretReply, queryBytes, type WorkloadRequest, type ClientMemory } from './requests'
import { ClientSession } from './session'
import type { Workload } from './workload'

/** Backoff after a rejection without a leader hint. */
const BACKOFF_MS = 40
/** Polling interval while waiting for a lock. */
const LOCK_POLL_MS = 200
/** Share of the reads whose first attempt goes to a random member. */
const RANDOM_MEMBER_SHARE = 0.25
/** Maximum delay of a duplicated request. */
const LATE_MS_MAX = 3000

interface InFlight {
  /** Null: the session is being opened or closed. */
  readonly request: WorkloadRequest | null
  /** Its id in the history; -1 when opening or closing a session. */
  readonly operation: number
  /** Its sequence number in the session; 0 for reads, sessionless operations, and opening or closing. */
  readonly sequence: number
  readonly session: number
  readonly bytes: Uint8Array
  readonly isQuery: boolean
  readonly invokedAtMs: number
  attempt: number
  /** The members that sent each reply, by its fingerprint, across all attempts. */
  readonly replies: Map<number, Set<string>>
  /** Used instead of `replies` under tentative execution. */
  tally: ReplyCount | null
}

export class Client {
  readonly name: string
  readonly #index: number
  readonly #cluster: Cluster
  readonly #workload: Workload
  readonly #random: Random
  #memory: ClientMemory = { seen: new Map(), tokens: new Map(), written: 0 }
  readonly #session: ClientSession
  #leader: string | null = null
  #inFlight: InFlight | null = null
  /** History ids of the lock releases that closing the session implies. */
  #releases: number[] = []

  constructor(index: number, session: ClientSession, cluster: Cluster, workload: Workload) {
    this.#session = session
    this.name = `c${index + 1}`
    this.#index = index
    this.#cluster = cluster
    this.#workload = workload
    this.#random = streamOf(cluster.plan.seed, `client ${index}`)
  }

  get isWaiting(): boolean {
    return this.#inFlight !== null && this.#inFlight.request !== null
  }

  begin(): void {
    this.#schedule(this.#thinkMs(), () => {
      this.#wake()
    })
  }

  #schedule(ms: number, run: () => void): void {
    this.#cluster.call(this.#cluster.nowMs + ms, run)
  }

  #thinkMs(): number {
    const { clients, operationsPerSecond } = this.#cluster.plan.workload
    const {
      nowMs,
      plan: { rest, durationMs },
    } = this.#cluster
    const thinkMs = exponential(this.#random, (clients * 1000) / operationsPerSecond)
    // To let members quiesce (`rest`), clients alternate between sending for `askMs` and idling for `stillMs`.
    if (rest === undefined || nowMs >= durationMs) return thinkMs
    const leftMs = rest.askMs + rest.stillMs - (nowMs % (rest.askMs + rest.stillMs))
    return thinkMs + (leftMs > rest.stillMs ? 0 : Math.min(leftMs, durationMs - nowMs))
  }

  #wake(): void {
    if (this.#inFlight !== null || this.#workload.isStopped) return
    const session = this.#session
    const { closeShare, expireShare, requesters = 1 } = this.#cluster.plan.workload
    if (!session.isOpen) {
      if (session.isOpening)
        this.#schedule(this.#thinkMs(), () => {
          this.#wake()
        })
      else this.#run(null, { bytes: session.open(), isQuery: false })
      return
    }
    if (session.isUsed && requesters === 1 && this.#random.next() < closeShare) {
      return this.#close()
    }
    if (expireShare !== undefined && this.#random.next() < expireShare)
      this.#workload.expireOldest(this.#copyOf(this.#leader ?? pick(this.#random, this.#workload.memberIds()) ?? 'n1'))
    const request = generateRequest(this.#random, this.#cluster.plan.workload, this.#index, this.#memory)
    if (request.query !== null) {
      this.#run(request, { bytes: queryBytes(request.query), isQuery: true })
      return
    }
    if (request.operation !== null) this.#run(request, { ...this.#command(request.operation), isQuery: false })
  }

  #command(operation: Operation): { readonly bytes: Uint8Array; readonly sequence: number } {
    const { singleShare = 0 } = this.#cluster.plan.workload
    const isSingle =
      singleShare > 0 &&
      operation.kind !== 'acquire' &&
      operation.kind !== 'release' &&
      this.#random.next() < singleShare
    return isSingle
      ? { bytes: this.#session.operateOnce(operation, this.#workload.sessionHorizon()), sequence: 0 }
      : this.#session.operate(operation)
  }

  /** Closes the session, which releases its locks. */
  #close(): void {
    const releases = [...this.#memory.tokens.keys()].map((key) =>
      this.#workload.releasing(`${this.name}.${this.#session.number}`, key),
    )
    this.#forget(this.#session.number)
    this.#run(null, {
      bytes: encodeCommand({ kind: 'close-session', clientId: this.#session.clientId }),
      isQuery: false,
    })
    this.#releases = releases
  }

  /** Discards an ended session and the state that depended on it. */
  #forget(session: number): void {
    this.#session.ended(session)
    this.#memory = { seen: new Map(), tokens: new Map(), written: this.#memory.written }
  }

  #run(
    request: WorkloadRequest | null,
    { bytes, isQuery, sequence = 0 }: { bytes: Uint8Array; isQuery: boolean; sequence?: number },
    existingOperation: number | null = null,
  ): void {
    const session = this.#session.number
    const operation =
      existingOperation ?? (request === null ? -1 : this.#workload.invoked(`${this.name}.${session}`, request, bytes))
    if (!isQuery) {
      this.#cluster.protocolUnderTest.issued(bytes)
      this.#cluster.appliedLog.proposed(bytes)
    }
    this.#inFlight = {
      request,
      operation,
      sequence,
      session,
      bytes,
      isQuery,
      invokedAtMs: this.#cluster.nowMs,
      attempt: 0,
      replies: new Map(),
      tally: isQuery ? null : this.#newTally(),
    }
    this.#attempt(this.#inFlight)
  }

  #newTally(): ReplyCount | null {
    return this.#cluster.protocolUnderTest.countReplies?.() ?? null
  }

  #attempt(inFlight: InFlight): void {
    if (this.#inFlight !== inFlight) return
    const attempt = ++inFlight.attempt
    if (attempt > 1) this.#cluster.trace.cover('client-retry')
    // No reply can reach a quorum any more, so the tally starts again.
    if (inFlight.tally?.isSplit === true) inFlight.tally = this.#newTally()
    for (const node of this.#targets(inFlight, attempt)) this.#send(inFlight, attempt, node)
    this.#schedule(this.#cluster.plan.workload.timeoutMs, () => {
      if (this.#inFlight !== inFlight || inFlight.attempt !== attempt) return
      // The member did not respond, so try a random one.
      this.#leader = null
      this.#attempt(inFlight)
    })
  }

  #targets(inFlight: InFlight, attempt: number): readonly SimulatedNode[] {
    const cluster = this.#cluster
    const members = this.#workload.memberIds()
    if (this.#workload.repliesNeeded > 1) return members.map((id) => this.#copyOf(id))
    const isAnywhere =
      inFlight.isQuery &&
      attempt === 1 &&
      cluster.plan.workload.reads === 'any' &&
      cluster.adapter.supports.readsAnywhere
    // Some reads try a random member first: a deposed leader may still believe that it leads.
    const ignoresLeader = inFlight.isQuery && attempt === 1 && this.#random.next() < RANDOM_MEMBER_SHARE
    const known = isAnywhere || ignoresLeader ? null : this.#leader
    const id = known ?? pick(this.#random, members) ?? 'n1'
    return [this.#copyOf(id)]
  }

  /** The node with this id, or a random one of its two copies if it runs as Byzantine twins. */
  #copyOf(id: string): SimulatedNode {
    const copies = this.#cluster.twins.copies(this.#cluster.node(id))
    return copies.length === 1
      ? (copies[0] as SimulatedNode)
      : (copies[this.#random.integer(0, copies.length)] as SimulatedNode)
  }

  /** Samples the one-way delay between client and member; null if the message is lost. */
  #oneWayMs(): number | null {
    const { conditions } = this.#cluster.network
    const { minMs, meanMs } = this.#cluster.plan.network.delay
    const ms = minMs + exponential(this.#random, Math.max(0, meanMs - minMs))
    return this.#random.next() < Math.min(0.2, conditions.lossShare) ? null : ms
  }

  #send(inFlight: InFlight, attempt: number, node: SimulatedNode): void {
    const cluster = this.#cluster
    const requestMs = this.#oneWayMs()
    if (requestMs === null) return
    const respond = (outcome: ProposalOutcome | ReadOutcome): void => {
      const replyMs = this.#oneWayMs()
      if (replyMs !== null)
        this.#schedule(replyMs, () => {
          this.#onOutcome(inFlight, attempt, node.id, outcome)
        })
    }
    const onTentative: OnTentative | undefined =
      inFlight.tally === null
        ? undefined
        : (reply, term) => {
            const replyMs = this.#oneWayMs()
            if (replyMs !== null)
              this.#schedule(replyMs, () => {
                this.#onTentativeReply(inFlight, node.id, reply, term)
              })
          }
    cluster.queue.push(
      quantise(cluster.nowMs + requestMs),
      EVENTS.request,
      node,
      0,
      0,
      this.name,
      (at: SimulatedNode) => {
        if (inFlight.isQuery) at.driver?.read(inFlight.bytes, respond)
        else at.driver?.propose(inFlight.bytes, respond, onTentative)
      },
    )
    const duplicateDraw = this.#random.next()
    if (inFlight.isQuery || duplicateDraw >= cluster.network.conditions.duplicationShare) return
    // A duplicate arrives late, perhaps long after the reply. Its result is ignored.
    cluster.queue.push(
      quantise(cluster.nowMs + requestMs + (duplicateDraw / cluster.network.conditions.duplicationShare) * LATE_MS_MAX),
      EVENTS.request,
      node,
      0,
      0,
      this.name,
      (at: SimulatedNode) => {
        at.driver?.propose(inFlight.bytes, () => undefined)
      },
    )
  }

  #onOutcome(inFlight: InFlight, attempt: number, nodeId: string, outcome: ProposalOutcome | ReadOutcome): void {
    if (this.#inFlight !== inFlight) return
    if (outcome.kind === 'applied' || outcome.kind === 'answered') return this.#onReply(inFlight, nodeId, outcome.reply)
    if (attempt !== inFlight.attempt || this.#workload.repliesNeeded > 1) return
    const hint = outcome.kind === 'not-leader' ? outcome.leaderId : null
    this.#leader = hint === nodeId ? null : hint
    // Invalidates this attempt's timeout.
    inFlight.attempt++
    this.#schedule(this.#leader === null ? BACKOFF_MS * (1 + this.#random.next()) : 0, () => {
      this.#attempt(inFlight)
    })
  }

  #onTentativeReply(inFlight: InFlight, nodeId: string, reply: Uint8Array, term: number): void {
    if (this.#inFlight !== inFlight) return
    const decided = inFlight.tally?.addTentative(nodeId, reply, term) ?? null
    if (decided === null) return
    this.#cluster.trace.cover('tentative-reply')
    if (inFlight.tally?.hasQuorum === false) {
      const message = `${this.name} took a result for decided that no quorum gave in one view.`
      this.#cluster.fail(
        {
          invariant: 'Accepted Tentative Results Are Kept',
          source: 'Castro and Liskov, OSDI 1999, section 5.1.2',
          message,
        },
        nodeId,
      )
    }
    this.#complete(inFlight, nodeId, decided)
  }

  #onReply(inFlight: InFlight, nodeId: string, reply: Uint8Array): void {
    if (inFlight.tally !== null) {
      const decided = inFlight.tally.add(nodeId, reply)
      if (decided !== null) this.#complete(inFlight, nodeId, decided)
      return
    }
    // The worst case for reads: Byzantine members echo whatever a correct member replies.
    if (inFlight.isQuery && this.#cluster.protocolUnderTest.byzantineIds?.includes(nodeId)) return
    const digest = fingerprint(reply)
    const senders = inFlight.replies.get(digest) ?? new Set()
    inFlight.replies.set(digest, senders.add(nodeId))
    for (const byzantineId of inFlight.isQuery ? (this.#cluster.protocolUnderTest.byzantineIds ?? []) : [])
      senders.add(byzantineId)
    if (senders.size >= this.#workload.repliesNeeded) this.#complete(inFlight, nodeId, reply)
  }

  #complete(inFlight: InFlight, nodeId: string, reply: Uint8Array): void {
    this.#inFlight = null
    if (inFlight.isQuery) this.#workload.countRead(nodeId)
    if (this.#workload.repliesNeeded === 1 && !inFlight.isQuery) this.#leader = nodeId
    const { request } = inFlight
    if (request === null) {
      for (const release of this.#releases.splice(0)) this.#workload.released(release)
      if (this.#session.isOpening) this.#session.handleOpenReply(reply)
    } else {
      this.#session.settled(inFlight.session, inFlight.sequence)
      const result = interpretReply(request, reply, this.#memory)
      if (result.kind === 'waiting') {
        // The client polls until it gets the lock, and the operation stays open. To give up, it abandons its session.
        const { operation } = request
        if (operation !== null && !this.#workload.isStopped)
          return this.#schedule(LOCK_POLL_MS, () => {
            this.#run(request, { ...this.#session.operate(operation), isQuery: false }, inFlight.operation)
          })
        this.#forget(inFlight.session)
        return
      }
      if (result.kind === 'expired' && inFlight.sequence > 0) {
        // The session was evicted, and its locks released, at an unknown time.
        this.#cluster.trace.cover('session-expired')
        for (const key of this.#memory.tokens.keys()) this.#workload.excludeKey(key)
        this.#forget(inFlight.session)
      }
      this.#workload.completed(
        this.name,
        request,
        inFlight.operation,
        inFlight.bytes,
        inFlight.invokedAtMs,
        nodeId,
        result,
      )
    }
    this.#schedule(this.#thinkMs(), () => {
      this.#wake()
    })
  }
}

/** The clients of a plan; `requesters` of them share a session. */
export function clientsOf(cluster: Cluster, workload: Workload): readonly Client[] {
  const { clients, requesters = 1 } = cluster.plan.workload
  const sessions = Array.from({ length: Math.ceil(clients / requesters) }, (_, i) => new ClientSession(i))
  return Array.from(
    { length: clients },
    (_, i) => new Client(i, present(sessions[Math.floor(i / requesters)], 'a session for each'), cluster, workload),
  )
}
