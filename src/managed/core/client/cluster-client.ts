/**
 * The client of a crash-tolerant group. It sends operations to the leader. While no leader is known, it queues them and
 * polls all members; the claim with the highest term wins. A rejected operation had no effect, and is retried. One
 * without a reply may have taken effect, and is retried only if it is `repeatable`.
 *
 * "Direct" operations need no leader: reads below `strong`, operations for one named member, and everything in a
 * leaderless group. They go to the members round-robin, and move on if one cannot serve them.
 *
 * `look` is a local, possibly stale read. The reply to a request with a consistency requirement is `ok-at`, with the
 * state's position and staleness. A connection is silent if it has requests outstanding and has received nothing for a
 * while.
 */
import { assert } from '#core/base'
import type { ClientReply } from '../wire'
import { Connections } from './connections'
import { CLIENT_LIMITS } from './limits'
import type { ClientOptions, ClientPorts, Connection } from './ports'
import type { FailureCode, Member, Operation, OperationClient, Outcome } from './types'

export interface ClusterClientOptions extends ClientOptions {
  /**
   * Makes it the client of one group of a sharded cluster. The owner of the connections closes them, and calls
   * `disconnected`.
   */
  readonly shard?: {
    readonly group: number
    readonly connections: Connections
    /** The members that are believed to hold no replica of the group; null if unknown. */
    readonly nonMembers: () => Set<string> | null
    /** Whether the group was removed from the cluster. Polled while operations find no member to serve them. */
    readonly isRemoved: () => boolean
  }
}

interface PendingOperation {
  readonly operation: Operation
  /** At least one attempt got no reply, so the operation may have taken effect. */
  maybeDone: boolean
  inFlight: boolean
  /** The number of the latest attempt. Replies to earlier ones are ignored, except `ok-at`. */
  attempt: number
  finished: boolean
  /** It does not wait for a leader. */
  readonly isDirect: boolean
  /** The connection of the latest attempt. */
  connection: Connection | null
  /** Members that could not serve it. The others are tried first. */
  avoided: Set<string> | null
  /** Why the last of them could not, for the error message. */
  lastError: string | null
}

const EMPTY = new Uint8Array(0)
const NONE: ReadonlyMap<string, number> = new Map()

/** Reply codes that fail an operation, with their failure code and message. */
const REFUSALS = {
  'too-large': ['too-large', 'The value is larger than the cluster takes.'],
  malformed: ['refused', 'The node did not understand the request.'],
  leading: ['refused', 'The node did not understand the request.'],
  'other-lineage': ['other-lineage', 'The session is of another cluster, or from before a forced recovery.'],
  'level-refused': ['level-refused', 'This cluster cannot give that consistency level.'],
} as const

const mayHaveChanged = ({ operation, maybeDone, inFlight }: PendingOperation): boolean =>
  operation.kind === 'propose' && (maybeDone || inFlight)

export class ClusterClient implements OperationClient {
  readonly isLeaderless: boolean
  readonly nowMs: () => number
  private readonly ports: ClientPorts
  private readonly connections: Connections
  private readonly shard: ClusterClientOptions['shard']
  private readonly operations = new Set<PendingOperation>()
  private awaitingLeader: PendingOperation[] = []
  /** Operations that are sent again after a short pause. */
  private paused: PendingOperation[] = []
  private leaderId: string | null = null
  private term = 0
  private readonly leaderQueries = new Set<string>()
  private stopSearch: (() => void) | null = null
  private readonly stopSweep: () => void
  private closed = false

  constructor(options: ClusterClientOptions, isLeaderless = false) {
    assert(options.members.length > 0, 'a client knows at least one member')
    this.isLeaderless = isLeaderless
    this.ports = options.ports
    this.nowMs = options.ports.nowMs
    this.shard = options.shard
    this.connections =
      options.shard?.connections ??
      new Connections({
        members: options.members,
        ports: options.ports,
        protocol: '',
        onEnd: (nodeId) => {
          this.disconnected(nodeId)
        },
      })
    this.stopSweep = this.ports.every(CLIENT_LIMITS.sweepIntervalMs, () => {
      this.sweep()
    })
  }

  get isIdle(): boolean {
    return this.operations.size === 0
  }

  disconnected(nodeId: string): void {
    this.leaderQueries.delete(nodeId)
    this.forgetLeader(nodeId)
  }

  /** `done` is called exactly once, never before `run` returns. */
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
    const { kind, member, requirement } = operation
    const isDirect =
      this.isLeaderless ||
      member !== undefined ||
      (kind === 'read' && requirement !== undefined && requirement.level !== 'strong') ||
      (kind === 'look' && this.shard !== undefined)
    const avoided = isDirect ? (this.shard?.nonMembers() ?? null) : null
    const pending: PendingOperation = {
      operation,
      maybeDone: false,
      inFlight: false,
      attempt: 0,
      finished: false,
      isDirect,
      connection: null,
      avoided,
      lastError: null,
    }
    this.operations.add(pending)
    this.dispatch(pending)
  }

  /** The member that is currently believed to be the leader. */
  leader(): string | null {
    return this.leaderId
  }

  /** A leader that is no longer listed stays in use until it replies `not-leader`. */
  setMembers(members: readonly Member[]): void {
    this.connections.members = members
  }

  /** Replies that contradicted a quorum, by member. Only the PBFT client has any. */
  outvoted(): ReadonlyMap<string, number> {
    return NONE
  }

  /** Ends every operation, and closes the connections. */
  close(): void {
    if (this.closed) return
    this.closed = true
    this.stopSweep()
    this.endSearch()
    for (const pending of [...this.operations]) this.giveUp(pending, 'The client was closed.', 'closed')
    if (this.shard === undefined) this.connections.close()
  }

  private dispatch(pending: PendingOperation): void {
    const connection = this.connectionFor(pending)
    if (connection !== null) this.send(pending, connection)
    else if (pending.isDirect) this.pause(pending)
    else {
      this.awaitingLeader.push(pending)
      this.search()
    }
  }

  /** A direct operation waits for an open connection, so that it definitely had no effect if its member is down. */
  private connectionFor({ isDirect, operation, avoided }: PendingOperation): Connection | null {
    const { connections, leaderId } = this
    if (!isDirect) return leaderId === null ? null : connections.to(leaderId)
    if (operation.member === undefined) return connections.next(avoided, operation.lane) ?? connections.next(null)
    const connection = connections.to(operation.member)
    return connection?.isOpen === true ? connection : null
  }

  private pause(pending: PendingOperation): void {
    if (this.paused.push(pending) > 1) return
    this.ports.after(CLIENT_LIMITS.busyPauseMs, () => {
      const { paused } = this
      this.paused = []
      for (const each of paused) if (!each.finished) this.dispatch(each)
    })
  }

  private send(pending: PendingOperation, connection: Connection): void {
    const attempt = ++pending.attempt
    const { kind, payload, requirement } = pending.operation
    pending.inFlight = true
    pending.connection = connection
    connection.request(
      kind,
      payload,
      (reply) => {
        // One member's tentative reply does not show what the group will commit.
        if (pending.finished || reply?.code === 'tentative') return
        // A hedged read accepts the late reply of the slow member too.
        if (pending.attempt !== attempt && reply?.code !== 'ok-at') return
        pending.inFlight = false
        if (reply === null) this.handleDisconnect(pending, connection)
        else this.handleReply(pending, reply, connection.member.nodeId)
      },
      requirement,
      this.shard?.group,
    )
  }

  private handleReply(
    pending: PendingOperation,
    reply: Exclude<ClientReply, { code: 'tentative' }>,
    nodeId: string,
  ): void {
    const { kind, member } = pending.operation
    switch (reply.code) {
      case 'ok':
        return this.finish(pending, { kind: 'ok', reply: reply.payload, repeated: pending.maybeDone })
      case 'ok-at':
        return this.finish(pending, {
          kind: 'ok',
          reply: reply.payload,
          repeated: pending.maybeDone,
          source: { by: [nodeId], ...reply.freshness },
        })
      case 'busy':
        return this.retryElsewhere(pending, nodeId, `${nodeId} is busy.`)
      case 'not-yet':
        return this.retryElsewhere(pending, nodeId, `${nodeId} is behind the session, or cut off from the others.`)
      case 'no-data':
        this.forgetLeader(nodeId)
        if (member === undefined) return this.retryElsewhere(pending, nodeId, pending.lastError)
        return this.refuse(
          pending,
          'no-data',
          this.shard
            ? `${nodeId} is no member of group ${this.shard.group}.`
            : `${nodeId} is a witness and holds no data.`,
        )
      case 'not-leader':
      case 'stopped':
        this.forgetLeader(nodeId)
        if (!pending.isDirect) return this.dispatch(pending)
        if (kind === 'propose' && !this.isLeaderless)
          return this.refuse(pending, 'not-leader', `${nodeId} does not lead, so it takes no writes.`)
        return this.retryElsewhere(pending, nodeId, `${nodeId} is out of touch with the others.`)
      case 'unknown':
        this.forgetLeader(nodeId)
        if (pending.isDirect && kind !== 'propose')
          return this.retryElsewhere(pending, nodeId, `${nodeId} is out of touch with the others.`)
        return this.retryIfSafe(
          pending,
          this.isLeaderless
            ? `Too few members confirmed the change to ${nodeId}.`
            : 'The leader lost its place before it could say what became of the operation.',
        )
      default: {
        const [code, message] = REFUSALS[reply.code]
        this.refuse(pending, code, message)
      }
    }
  }

  /** The attempt had no effect. Retries after a pause, preferably at another member. */
  private retryElsewhere(pending: PendingOperation, nodeId: string, lastError: string | null): void {
    pending.lastError = lastError
    pending.avoided ??= new Set()
    pending.avoided.add(nodeId)
    this.pause(pending)
  }

  private handleDisconnect(pending: PendingOperation, connection: Connection): void {
    this.forgetLeader(connection.member.nodeId)
    this.retryIfSafe(pending, 'The connection ended before the answer came.')
  }

  private retryIfSafe(pending: PendingOperation, reason: string): void {
    pending.maybeDone = true
    // A leaderless group has no log to deduplicate by, so a resent write would apply twice.
    if (pending.operation.repeatable && !(this.isLeaderless && pending.operation.kind === 'propose'))
      this.dispatch(pending)
    else this.finish(pending, { kind: 'unknown', message: reason })
  }

  private finish(pending: PendingOperation, outcome: Outcome): void {
    if (pending.finished) return
    pending.finished = true
    this.operations.delete(pending)
    pending.operation.done(outcome)
  }

  /** Fails the operation, or reports `unknown` if an earlier attempt of a write may have taken effect. */
  private refuse(pending: PendingOperation, code: FailureCode, message: string): void {
    this.finish(pending, mayHaveChanged(pending) ? { kind: 'unknown', message } : { kind: 'failed', code, message })
  }

  private giveUp(pending: PendingOperation, reason: string, code: FailureCode): void {
    this.refuse(pending, code, mayHaveChanged(pending) ? reason : `${reason} (${this.connections.lastReason})`)
  }

  private expire(pending: PendingOperation): void {
    const {
      isDirect,
      lastError,
      connection,
      operation: { member },
    } = pending
    if (!isDirect || mayHaveChanged(pending)) this.giveUp(pending, 'No answer came in time.', 'no-leader')
    else if (connection?.isOpen === true)
      this.refuse(
        pending,
        'not-yet',
        lastError ??
          `${connection.member.nodeId} has not answered: it may be waiting for the session's writes, or for other members.`,
      )
    else if (member === undefined) this.giveUp(pending, 'No member answered in time.', 'not-yet')
    else this.giveUp(pending, `${member} cannot be reached.`, 'member-down')
  }

  /** Expires operations at their deadline, and routes around members that have stopped responding. */
  private sweep(): void {
    const now = this.nowMs()
    const isRemoved = this.awaitingLeader.length + this.paused.length > 0 && this.shard?.isRemoved() === true
    for (const pending of this.operations) {
      if (pending.operation.deadlineMs <= now || (isRemoved && !pending.inFlight)) this.expire(pending)
      else if (pending.isDirect && pending.inFlight && pending.connection?.isSilent === true) this.hedgeRead(pending)
    }
    this.awaitingLeader = this.awaitingLeader.filter((pending) => !pending.finished)
    // The group of an idle client may have been removed, so stop searching for its leader.
    if (this.shard !== undefined && this.isIdle) this.endSearch()
    else if (this.leaderId !== null && this.connections.get(this.leaderId)?.isSilent === true) this.search()
  }

  /** Sends a read to a second member, because the first is silent. */
  private hedgeRead(pending: PendingOperation): void {
    const { kind, member } = pending.operation
    const other = kind === 'propose' || member !== undefined ? null : this.connections.next(pending.avoided)
    if (other !== null) this.send(pending, other)
  }

  private forgetLeader(nodeId: string): void {
    if (this.leaderId === nodeId) this.leaderId = null
  }

  /** Polls all members until one claims to be the leader. */
  private search(): void {
    if (this.stopSearch !== null || this.closed) return
    this.stopSearch = this.ports.every(CLIENT_LIMITS.searchIntervalMs, () => {
      this.queryLeader()
    })
    this.queryLeader()
  }

  private endSearch(): void {
    this.stopSearch?.()
    this.stopSearch = null
  }

  private queryLeader(): void {
    for (const { nodeId } of this.connections.members) {
      if (this.leaderQueries.has(nodeId)) continue
      const connection = this.connections.to(nodeId)
      if (connection === null) continue
      this.leaderQueries.add(nodeId)
      connection.request(
        'who-leads',
        EMPTY,
        (reply) => {
          this.leaderQueries.delete(nodeId)
          if (reply?.code === 'leading') this.handleLeaderClaim(nodeId, reply.term)
          else if (reply?.code === 'not-leader') this.connections.lastReason = 'no member leads'
        },
        undefined,
        this.shard?.group,
      )
    }
  }

  private handleLeaderClaim(nodeId: string, term: number): void {
    if (this.closed || term < this.term) return
    const previous = this.leaderId
    if (previous !== null && previous !== nodeId && term === this.term) return
    this.term = term
    this.leaderId = nodeId
    this.endSearch()
    // Do not wait for the old leader's outstanding replies.
    if (previous !== null && previous !== nodeId) this.connections.get(previous)?.end('another member leads now')
    const { awaitingLeader } = this
    this.awaitingLeader = []
    for (const pending of awaitingLeader) if (!pending.finished) this.dispatch(pending)
  }
}
