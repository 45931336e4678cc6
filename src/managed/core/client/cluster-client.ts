/**
 * Sends operations to whoever leads. While nobody is known to, operations wait here and all members are asked; the
 * claim with the highest term wins. What happens to an operation on the way is decided by what the answer proves:
 * refused means no effect, so it is sent again; no answer means that it may have taken effect, so it is sent again only
 * if repeatable.
 *
 * Some operations need no leader: reads below `strong`, those for one named member, and all where no member leads. They
 * go to the members in turn, and on to the next if one cannot answer.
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
    /** The members that are taken to have no replica of the group; null if that is not known. */
    readonly strangers: () => Set<string> | null
    /** Asked again and again while operations find no member to take them. */
    readonly hasEnded: () => boolean
  }
}

interface Waiting {
  readonly operation: Operation
  /** It was sent and not answered at least once. */
  maybeDone: boolean
  inFlight: boolean
  /** Answers to anything but the latest attempt are ignored. */
  attempt: number
  finished: boolean
  /** It does not wait for a leader. */
  readonly isDirect: boolean
  /** The connection of the latest attempt. */
  connection: Connection | null
  /** Members that could not answer it. The others are asked first. */
  avoided: Set<string> | null
  /** Why the last of these members could not, for a person. */
  obstacle: string | null
}

const EMPTY = new Uint8Array(0)
const NONE: ReadonlyMap<string, number> = new Map()

/** Replies that end an operation, with their code and sentence. */
const REFUSALS = {
  'too-large': ['too-large', 'The value is larger than the cluster takes.'],
  malformed: ['refused', 'The node did not understand the request.'],
  leading: ['refused', 'The node did not understand the request.'],
  'other-lineage': ['other-lineage', 'The session is of another cluster, or from before a forced recovery.'],
  'level-refused': ['level-refused', 'This cluster cannot give that consistency level.'],
} as const

const mayHaveChanged = ({ operation, maybeDone, inFlight }: Waiting): boolean =>
  operation.kind === 'propose' && (maybeDone || inFlight)

export class ClusterClient implements OperationClient {
  readonly isLeaderless: boolean
  readonly nowMs: () => number
  private readonly ports: ClientPorts
  private readonly connections: Connections
  private readonly shard: ClusterClientOptions['shard']
  private readonly all = new Set<Waiting>()
  private held: Waiting[] = []
  /** Operations that are sent again after a short pause. */
  private paused: Waiting[] = []
  private leaderId: string | null = null
  private term = 0
  private readonly asked = new Set<string>()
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
    return this.all.size === 0
  }

  disconnected(nodeId: string): void {
    this.asked.delete(nodeId)
    this.doubt(nodeId)
  }

  /** `done` is called exactly once, never before `run` returns. */
  run(operation: Operation): void {
    if (this.closed || this.all.size >= CLIENT_LIMITS.operationsMax) {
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
    const { kind, member, demand } = operation
    const isDirect =
      this.isLeaderless ||
      member !== undefined ||
      (kind === 'read' && demand !== undefined && demand.level !== 'strong') ||
      (kind === 'look' && this.shard !== undefined)
    const avoided = isDirect ? (this.shard?.strangers() ?? null) : null
    const waiting: Waiting = {
      operation,
      maybeDone: false,
      inFlight: false,
      attempt: 0,
      finished: false,
      isDirect,
      connection: null,
      avoided,
      obstacle: null,
    }
    this.all.add(waiting)
    this.dispatch(waiting)
  }

  /** The member taken for the leader now. */
  leader(): string | null {
    return this.leaderId
  }

  /** A member that is not named any more is left once it says that it does not lead. */
  setMembers(members: readonly Member[]): void {
    this.connections.members = members
  }

  outvoted(): ReadonlyMap<string, number> {
    return NONE
  }

  /** Ends every operation, and closes the connections. */
  close(): void {
    if (this.closed) return
    this.closed = true
    this.stopSweep()
    this.endSearch()
    for (const waiting of [...this.all]) this.giveUp(waiting, 'The client was closed.', 'closed')
    if (this.shard === undefined) this.connections.close()
  }

  private dispatch(waiting: Waiting): void {
    const connection = this.connectionFor(waiting)
    if (connection !== null) this.send(waiting, connection)
    else if (waiting.isDirect) this.pause(waiting)
    else {
      this.held.push(waiting)
      this.search()
    }
  }

  /** A direct operation waits for an open connection: so it certainly had no effect if its member is down. */
  private connectionFor({ isDirect, operation, avoided }: Waiting): Connection | null {
    const { connections, leaderId } = this
    if (!isDirect) return leaderId === null ? null : connections.to(leaderId)
    if (operation.member === undefined) return connections.next(avoided, operation.lane) ?? connections.next(null)
    const connection = connections.to(operation.member)
    return connection?.isOpen === true ? connection : null
  }

  private pause(waiting: Waiting): void {
    if (this.paused.push(waiting) > 1) return
    this.ports.after(CLIENT_LIMITS.busyPauseMs, () => {
      const { paused } = this
      this.paused = []
      for (const each of paused) if (!each.finished) this.dispatch(each)
    })
  }

  private send(waiting: Waiting, connection: Connection): void {
    const attempt = ++waiting.attempt
    const { kind, payload, demand } = waiting.operation
    waiting.inFlight = true
    waiting.connection = connection
    connection.request(
      kind,
      payload,
      (reply) => {
        // A single member cannot tell what the group will decide.
        if (waiting.finished || reply?.code === 'tentative') return
        // A read that was passed on may still be answered by the member that was slow.
        if (waiting.attempt !== attempt && reply?.code !== 'ok-at') return
        waiting.inFlight = false
        if (reply === null) this.lost(waiting, connection)
        else this.answered(waiting, reply, connection.member.nodeId)
      },
      demand,
      this.shard?.group,
    )
  }

  private answered(waiting: Waiting, reply: Exclude<ClientReply, { code: 'tentative' }>, nodeId: string): void {
    const { kind, member } = waiting.operation
    switch (reply.code) {
      case 'ok':
        return this.finish(waiting, { kind: 'ok', reply: reply.payload, repeated: waiting.maybeDone })
      case 'ok-at':
        return this.finish(waiting, {
          kind: 'ok',
          reply: reply.payload,
          repeated: waiting.maybeDone,
          source: { by: [nodeId], ...reply.standing },
        })
      case 'busy':
        return this.elsewhere(waiting, nodeId, `${nodeId} is busy.`)
      case 'not-yet':
        return this.elsewhere(waiting, nodeId, `${nodeId} is behind the session, or cut off from the others.`)
      case 'no-data':
        this.doubt(nodeId)
        if (member === undefined) return this.elsewhere(waiting, nodeId, waiting.obstacle)
        return this.refuse(
          waiting,
          'no-data',
          this.shard
            ? `${nodeId} is no member of group ${this.shard.group}.`
            : `${nodeId} is a witness and holds no data.`,
        )
      case 'not-leader':
      case 'stopped':
        this.doubt(nodeId)
        if (!waiting.isDirect) return this.dispatch(waiting)
        if (kind === 'propose' && !this.isLeaderless)
          return this.refuse(waiting, 'not-leader', `${nodeId} does not lead, so it takes no writes.`)
        return this.elsewhere(waiting, nodeId, `${nodeId} is out of touch with the others.`)
      case 'unknown':
        this.doubt(nodeId)
        if (waiting.isDirect && kind !== 'propose')
          return this.elsewhere(waiting, nodeId, `${nodeId} is out of touch with the others.`)
        return this.maybeAgain(
          waiting,
          this.isLeaderless
            ? `Too few members confirmed the change to ${nodeId}.`
            : 'The leader lost its place before it could say what became of the operation.',
        )
      default: {
        const [code, message] = REFUSALS[reply.code]
        this.refuse(waiting, code, message)
      }
    }
  }

  /** The member did nothing: another one is asked, or the same again. */
  private elsewhere(waiting: Waiting, nodeId: string, obstacle: string | null): void {
    waiting.obstacle = obstacle
    waiting.avoided ??= new Set()
    waiting.avoided.add(nodeId)
    this.pause(waiting)
  }

  private lost(waiting: Waiting, connection: Connection): void {
    this.doubt(connection.member.nodeId)
    this.maybeAgain(waiting, 'The connection ended before the answer came.')
  }

  private maybeAgain(waiting: Waiting, why: string): void {
    waiting.maybeDone = true
    // Without one log, a second copy of a change would be a second change.
    if (waiting.operation.repeatable && !(this.isLeaderless && waiting.operation.kind === 'propose'))
      this.dispatch(waiting)
    else this.finish(waiting, { kind: 'unknown', message: why })
  }

  private finish(waiting: Waiting, outcome: Outcome): void {
    if (waiting.finished) return
    waiting.finished = true
    this.all.delete(waiting)
    waiting.operation.done(outcome)
  }

  /** A change that went unanswered before may have taken effect all the same. */
  private refuse(waiting: Waiting, code: FailureCode, message: string): void {
    this.finish(waiting, mayHaveChanged(waiting) ? { kind: 'unknown', message } : { kind: 'failed', code, message })
  }

  private giveUp(waiting: Waiting, why: string, code: FailureCode): void {
    this.refuse(waiting, code, mayHaveChanged(waiting) ? why : `${why} (${this.connections.lastReason})`)
  }

  private expire(waiting: Waiting): void {
    const {
      isDirect,
      obstacle,
      connection,
      operation: { member },
    } = waiting
    if (!isDirect || mayHaveChanged(waiting)) this.giveUp(waiting, 'No answer came in time.', 'no-leader')
    else if (connection?.isOpen === true)
      this.refuse(
        waiting,
        'not-yet',
        obstacle ??
          `${connection.member.nodeId} has not answered: it may be waiting for the session's writes, or for other members.`,
      )
    else if (member === undefined) this.giveUp(waiting, 'No member answered in time.', 'not-yet')
    else this.giveUp(waiting, `${member} cannot be reached.`, 'member-down')
  }

  /** Deadlines; and a member that owes answers and is silent is doubted without a word from it. */
  private sweep(): void {
    const now = this.nowMs()
    const hasEnded = this.held.length + this.paused.length > 0 && this.shard?.hasEnded() === true
    for (const waiting of this.all) {
      if (waiting.operation.deadlineMs <= now || (hasEnded && !waiting.inFlight)) this.expire(waiting)
      else if (waiting.isDirect && waiting.inFlight && waiting.connection?.isSilent === true) this.passOn(waiting)
    }
    this.held = this.held.filter((waiting) => !waiting.finished)
    // A group that nobody asks for may have ended.
    if (this.shard !== undefined && this.isIdle) this.endSearch()
    else if (this.leaderId !== null && this.connections.get(this.leaderId)?.isSilent === true) this.search()
  }

  private passOn(waiting: Waiting): void {
    const { kind, member } = waiting.operation
    const other = kind === 'propose' || member !== undefined ? null : this.connections.next(waiting.avoided)
    if (other !== null) this.send(waiting, other)
  }

  private doubt(nodeId: string): void {
    if (this.leaderId === nodeId) this.leaderId = null
  }

  /** Asks everyone who leads, again and again, until somebody says that it does. */
  private search(): void {
    if (this.stopSearch !== null || this.closed) return
    this.stopSearch = this.ports.every(CLIENT_LIMITS.searchIntervalMs, () => {
      this.askAll()
    })
    this.askAll()
  }

  private endSearch(): void {
    this.stopSearch?.()
    this.stopSearch = null
  }

  private askAll(): void {
    for (const { nodeId } of this.connections.members) {
      if (this.asked.has(nodeId)) continue
      const connection = this.connections.to(nodeId)
      if (connection === null) continue
      this.asked.add(nodeId)
      connection.request(
        'who-leads',
        EMPTY,
        (reply) => {
          this.asked.delete(nodeId)
          if (reply?.code === 'leading') this.claimed(nodeId, reply.term)
          else if (reply?.code === 'not-leader') this.connections.lastReason = 'no member leads'
        },
        undefined,
        this.shard?.group,
      )
    }
  }

  private claimed(nodeId: string, term: number): void {
    if (this.closed || term < this.term) return
    const before = this.leaderId
    if (before !== null && before !== nodeId && term === this.term) return
    this.term = term
    this.leaderId = nodeId
    this.endSearch()
    // Whoever led before owes answers that are not worth waiting for any more.
    if (before !== null && before !== nodeId) this.connections.get(before)?.end('another member leads now')
    const { held } = this
    this.held = []
    for (const waiting of held) if (!waiting.finished) this.dispatch(waiting)
  }
}
