/**
 * The PBFT client (Castro and Liskov, section 4.1). It sends every operation to all members. It accepts a result once f
 * + 1 replies match (`ReplyQuorum`), since one of them is from a correct member, or once a quorum of tentative replies
 * from one view match (section 5.1.2). Until then it retransmits, which sessions make safe. It trusts no single member,
 * not even with a rejection.
 */
import { backoff, assert } from '#core/base'
import { ReplyQuorum, retransmitFactor } from '../pbft'
import type { ClientReply } from '../wire'
import { Connections } from './connections'
import { CLIENT_LIMITS } from './limits'
import type { ClientOptions, ClientPorts } from './ports'
import type { Member, Operation, OperationClient, Outcome, Source } from './types'

interface PendingOperation {
  readonly operation: Operation
  /** The bytes that are sent, identical in every retransmission. */
  readonly payload: Uint8Array
  replies: ReplyQuorum
  /** The members that have replied in this round, and those whose reply contradicted the accepted result. */
  readonly replied: Set<string>
  readonly contradicting: Set<string>
  /** The members that were sent the request and have not replied. */
  readonly outstanding: Set<string>
  /** It was sent to at least one member. */
  sent: boolean
  /** How often it was retransmitted. */
  retransmits: number
  retransmitAtMs: number
  finished: boolean
}

/** The first byte of an encoded result. */
const RESULT_TAGS = { ok: 0, 'too-large': 1, malformed: 2 } as const

/** Encodes a reply so that equal results have equal bytes. Null if the reply holds no result, such as `busy`. */
function resultOf(reply: ClientReply): Uint8Array | null {
  switch (reply.code) {
    case 'ok':
    case 'tentative': {
      const result = new Uint8Array(1 + reply.payload.length)
      result[0] = RESULT_TAGS.ok
      result.set(reply.payload, 1)
      return result
    }
    case 'too-large':
    case 'malformed':
      return Uint8Array.of(RESULT_TAGS[reply.code])
    default:
      return null
  }
}

/** PBFT serves every consistency level as `strong`. */
function sourceOf({ replies }: PendingOperation): Source {
  return { by: replies.agreeing(), position: null, ageMs: 0 }
}

const retransmitDelayMs = (payload: Uint8Array, retransmits: number): number =>
  backoff(CLIENT_LIMITS.retryMsMin * retransmitFactor(payload.length), retransmits, CLIENT_LIMITS.retryMsMax)

export interface QuorumClientOptions extends ClientOptions {
  readonly signCommand?: ((command: Uint8Array) => Uint8Array) | undefined
}

export class QuorumClient implements OperationClient {
  readonly nowMs: () => number
  private readonly ports: ClientPorts
  private readonly connections: Connections
  private readonly signCommand: (command: Uint8Array) => Uint8Array
  private readonly operations = new Set<PendingOperation>()
  private readonly contradictions = new Map<string, number>()
  private readonly stopSweep: () => void
  private closed = false

  constructor(options: QuorumClientOptions) {
    assert(options.members.length > 0, 'a client knows at least one member')
    this.signCommand = options.signCommand ?? ((command) => command)
    this.ports = options.ports
    this.nowMs = options.ports.nowMs
    this.connections = new Connections({ members: options.members, ports: options.ports, protocol: 'pbft' })
    this.stopSweep = this.ports.every(CLIENT_LIMITS.sweepIntervalMs, () => {
      this.sweep()
    })
    for (const { nodeId } of this.connections.members) this.connections.to(nodeId)
  }

  run(operation: Operation): void {
    if (this.closed || this.operations.size >= CLIENT_LIMITS.operationsMax) {
      const code = this.closed ? 'closed' : 'busy'
      this.ports.soon(() => {
        operation.done({
          kind: 'failed',
          code,
          message: this.closed ? 'The client was closed.' : 'Too many operations wait in this client.',
        })
      })
      return
    }
    const payload = operation.kind === 'propose' ? this.signCommand(operation.payload) : operation.payload
    const pending: PendingOperation = {
      operation,
      payload,
      replies: this.newQuorum(),
      replied: new Set(),
      contradicting: new Set(),
      outstanding: new Set(),
      sent: false,
      retransmits: 0,
      retransmitAtMs: this.nowMs() + retransmitDelayMs(payload, 0),
      finished: false,
    }
    this.operations.add(pending)
    for (const { nodeId } of this.connections.members) this.send(pending, nodeId)
  }

  leader(): string | null {
    return null
  }

  setMembers(members: readonly Member[]): void {
    this.connections.members = members
    this.connections.closeRemoved()
  }

  /** How many replies of each member contradicted the accepted result. */
  outvoted(): ReadonlyMap<string, number> {
    return this.contradictions
  }

  close(): void {
    if (this.closed) return
    this.closed = true
    this.stopSweep()
    for (const pending of [...this.operations]) this.giveUp(pending, 'The client was closed.', 'closed')
    this.connections.close()
  }

  private send(pending: PendingOperation, nodeId: string): void {
    const connection = this.connections.to(nodeId)
    if (connection === null) return
    pending.sent = true
    pending.outstanding.add(nodeId)
    connection.request(pending.operation.kind, pending.payload, (reply) => {
      if (reply?.code !== 'tentative') pending.outstanding.delete(nodeId)
      if (reply !== null) this.handleReply(pending, nodeId, reply)
    })
  }

  private handleReply(pending: PendingOperation, nodeId: string, reply: ClientReply): void {
    if (reply.code === 'tentative') {
      this.handleTentativeReply(pending, nodeId, reply)
      return
    }
    const result = resultOf(reply)
    // A member whose reply holds no result is included in the next retransmission.
    if (result !== null) {
      pending.replied.add(nodeId)
      const decided = pending.replies.add(nodeId, result)
      // Correct members agree on the result of a write that was sent once. Their reads may differ, being older or
      // newer.
      if (pending.operation.kind === 'propose' && pending.retransmits === 0) this.countContradictions(pending)
      if (decided !== null && !pending.finished) this.accept(pending, decided)
    }
    if (!pending.finished && pending.replies.isSplit) this.retransmit(pending)
  }

  /** The member's final reply is still outstanding, and may differ without being a contradiction. */
  private handleTentativeReply(
    pending: PendingOperation,
    nodeId: string,
    reply: Extract<ClientReply, { code: 'tentative' }>,
  ): void {
    const result = resultOf(reply)
    const decided = result === null ? null : pending.replies.addTentative(nodeId, result, reply.view)
    if (decided !== null && !pending.finished) this.accept(pending, decided)
  }

  private countContradictions(pending: PendingOperation): void {
    for (const nodeId of pending.replies.conflicting()) {
      if (pending.contradicting.has(nodeId)) continue
      pending.contradicting.add(nodeId)
      this.contradictions.set(nodeId, (this.contradictions.get(nodeId) ?? 0) + 1)
    }
  }

  private accept(pending: PendingOperation, result: Uint8Array): void {
    const [code] = result
    if (code === RESULT_TAGS.ok)
      this.finish(pending, {
        kind: 'ok',
        reply: result.subarray(1),
        repeated: pending.retransmits > 0,
        ...(pending.operation.requirement && { source: sourceOf(pending) }),
      })
    else if (code === RESULT_TAGS['too-large'])
      this.finish(pending, {
        kind: 'failed',
        code: 'too-large',
        message: 'The value is larger than the cluster takes.',
      })
    else
      this.finish(pending, { kind: 'failed', code: 'refused', message: 'The members did not understand the request.' })
  }

  private newQuorum(): ReplyQuorum {
    return new ReplyQuorum(this.connections.members.map(({ nodeId }) => nodeId))
  }

  /** Resends to the members that have not replied, or to all if the replies can no longer form a quorum. */
  private retransmit(pending: PendingOperation): void {
    pending.retransmitAtMs = this.nowMs() + retransmitDelayMs(pending.payload, pending.retransmits)
    if (pending.sent && !pending.operation.repeatable) return
    if (pending.sent) pending.retransmits += 1
    if (pending.replies.isSplit) {
      pending.replies = this.newQuorum()
      pending.replied.clear()
    }
    for (const { nodeId } of this.connections.members)
      if (!pending.replied.has(nodeId) && !this.isReplyExpected(pending, nodeId)) this.send(pending, nodeId)
  }

  /** Large replies take time, so a read is not resent to a member that is still sending. */
  private isReplyExpected({ operation, outstanding }: PendingOperation, nodeId: string): boolean {
    const connection = this.connections.get(nodeId)
    return (
      operation.kind === 'read' &&
      outstanding.has(nodeId) &&
      connection !== undefined &&
      connection.silentForMs() < CLIENT_LIMITS.silenceMs
    )
  }

  private sweep(): void {
    const now = this.nowMs()
    for (const pending of this.operations) {
      if (pending.operation.deadlineMs <= now)
        this.giveUp(pending, 'Too few members gave the same answer in time.', 'no-leader')
      else if (pending.retransmitAtMs <= now) this.retransmit(pending)
    }
    if (!this.closed) for (const { nodeId } of this.connections.members) this.connections.to(nodeId)
  }

  private finish(pending: PendingOperation, outcome: Outcome): void {
    if (pending.finished) return
    pending.finished = true
    this.operations.delete(pending)
    pending.operation.done(outcome)
  }

  private giveUp(pending: PendingOperation, reason: string, code: 'no-leader' | 'closed'): void {
    if (pending.sent && pending.operation.kind === 'propose') this.finish(pending, { kind: 'unknown', message: reason })
    else this.finish(pending, { kind: 'failed', code, message: `${reason} (${this.connections.lastReason})` })
  }
}
