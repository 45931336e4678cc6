/**
 * Translates a Raft machine's inputs and effects into trace events for the TLA+ specification of etcd-io/raft. The
 * specification has no pre-vote, so a pre-candidate is a follower. It has no in-flight writes either: a turn's output
 * is durable and sent at its `Ready`.
 *
 * An etcd cluster starts with its members as committed entries of term 1, and in the specification a heartbeat cannot
 * raise a commit index of 0. Our log starts empty, so the trace prepends one entry of term 1 and adds 1 to all terms
 * and indexes. A turn is one batch of a node's inputs, whose effects are handled together.
 */
import { present } from '#core/base'
import { decodeMessage, type AppendRequest, type Message, type RaftMachine } from '../../core/raft'

export interface RaftTraceEvent {
  readonly name: string
  readonly nid: string
  readonly state: { readonly term: number; readonly vote: string; readonly commit: number }
  readonly role: 'StateFollower' | 'StateCandidate' | 'StateLeader'
  readonly log: number
  readonly conf: readonly [readonly string[], readonly string[]]
  readonly msg?: Readonly<Record<string, string | number | boolean>>
  readonly prop?: Readonly<Record<string, unknown>>
}

type Role = RaftTraceEvent['role']

/** The offset for the prepended entry of term 1. */
const BOOTSTRAP = 1

const EMPTY_FIELDS = { entries: 0, logTerm: 0, index: 0, commit: 0, reject: false, rejectHint: 0 }

interface NodeState {
  readonly term: number
  readonly vote: string
  readonly commit: number
  readonly role: Role
  readonly log: number
}

/** The specification numbers its nodes: n3 is "3". */
export const numberOf = (id: string | null): string => (id === null ? '0' : id.replace(/^\D+/, ''))

const KINDS: Readonly<Partial<Record<Message['kind'], readonly [type: string, event: string]>>> = {
  'vote-request': ['MsgVote', 'RequestVoteRequest'],
  'vote-response': ['MsgVoteResp', 'RequestVoteResponse'],
  'append-request': ['MsgApp', 'AppendEntriesRequest'],
  'append-response': ['MsgAppResp', 'AppendEntriesResponse'],
  'heartbeat-request': ['MsgHeartbeat', 'AppendEntriesRequest'],
  'heartbeat-response': ['MsgHeartbeatResp', 'AppendEntriesResponse'],
}

/** The trace form of each sent frame, by frame and recipient, so that its receipt is traced identically. */
export type TracedMessages = WeakMap<Uint8Array, Map<string, NonNullable<RaftTraceEvent['msg']>>>

export class RaftRecorder {
  readonly #id: string
  readonly #machine: RaftMachine
  readonly #voters: readonly string[]
  readonly #emit: (event: RaftTraceEvent) => void
  readonly #traced: TracedMessages
  #state: NodeState
  #isOwnVoteDue = false
  /** Appended here as leader and not yet acknowledged by its own disk. */
  #isOwnAppendDue = false
  /**
   * The commit index as traced so far. Messages of this turn that carry an older index were created before it advanced.
   */
  #tracedCommit: number

  constructor(
    id: string,
    machine: RaftMachine,
    voters: readonly string[],
    traced: TracedMessages,
    emit: (event: RaftTraceEvent) => void,
  ) {
    this.#id = id
    this.#machine = machine
    this.#voters = voters.map(numberOf)
    this.#traced = traced
    this.#emit = emit
    this.#state = this.#readState()
    this.#tracedCommit = this.#state.commit
    this.#event('InitState', this.#state)
  }

  #readState(): NodeState {
    const { inspect } = this.#machine
    const role =
      inspect.role === 'leader' ? 'StateLeader' : inspect.role === 'candidate' ? 'StateCandidate' : 'StateFollower'
    return { term: inspect.term, vote: numberOf(inspect.vote), commit: inspect.committed, role, log: inspect.lastIndex }
  }

  /** Whether a message that the specification lacks, such as a pre-vote rejection, would raise the term. */
  isOutsideSpecification(bytes: Uint8Array): boolean {
    const message = decodeMessage(bytes)
    if (message === null || KINDS[message.kind] !== undefined || message.term <= this.#state.term) return false
    return message.kind !== 'pre-vote-request' && !(message.kind === 'pre-vote-response' && message.granted)
  }

  #event(name: string, { term, vote, role, log }: NodeState, msg?: RaftTraceEvent['msg']): void {
    const state = { term: term + BOOTSTRAP, vote, commit: this.#tracedCommit + BOOTSTRAP }
    this.#emit({
      name,
      nid: numberOf(this.#id),
      state,
      role,
      log: log + BOOTSTRAP,
      conf: [this.#voters, []],
      ...(msg === undefined ? {} : { msg, prop: {} }),
    })
  }

  /** Call before the machine receives a message. */
  before(from: string, bytes: Uint8Array): void {
    const message = decodeMessage(bytes)
    const kind = message === null ? undefined : KINDS[message.kind]
    const traced = this.#traced.get(bytes)?.get(this.#id)
    if (kind !== undefined)
      this.#event(`Receive${kind[1]}`, this.#state, present(traced, `a message of ${from} was traced when it was sent`))
  }

  /** Call after any input, to trace the resulting state changes. */
  after(): void {
    const before = this.#state
    const now = this.#readState()
    this.#state = now
    if (now.role === 'StateFollower' && (before.role !== 'StateFollower' || now.term !== before.term))
      this.#event('BecomeFollower', { ...now, log: before.log })
    if (now.role === 'StateCandidate' && (before.role !== 'StateCandidate' || now.term !== before.term)) {
      this.#event('BecomeCandidate', now)
      this.#isOwnVoteDue = true
    }
    // A pending message to itself is dropped when the node leaves the role that created it.
    if (now.role === 'StateFollower' || now.term !== before.term) this.#isOwnAppendDue = false
    if (now.role === 'StateFollower') this.#isOwnVoteDue = false
    if (now.role === 'StateLeader') this.#traceLeader(before, now)
    else this.#tracedCommit = now.commit
  }

  #traceLeader(before: NodeState, now: NodeState): void {
    let { log } = before
    if (before.role !== 'StateLeader') this.#event('BecomeLeader', { ...now, log })
    for (; log < now.log; log++) {
      this.#event('Replicate', { ...now, log: log + 1 })
      this.#isOwnAppendDue = true
    }
  }

  #traceCommit(now: NodeState): void {
    if (now.role !== 'StateLeader' || this.#tracedCommit >= now.commit) return
    this.#tracedCommit = now.commit
    this.#event('Commit', now)
  }

  /** Traces the effects of a turn, in order. */
  drained(frames: readonly { readonly to: string; readonly bytes: Uint8Array }[], hasWritten: boolean): void {
    this.after()
    const now = this.#state
    for (const { to, bytes } of frames) {
      const message = decodeMessage(bytes)
      if (message === null) continue
      if ('commit' in message && message.commit > this.#tracedCommit) this.#traceCommit(now)
      this.#traceSend(to, bytes, message)
    }
    this.#traceCommit(now)
    if (this.#isOwnVoteDue && hasWritten) this.#traceSelfMessage('Send', 'MsgVoteResp', 'RequestVoteResponse', 0)
    if (this.#isOwnAppendDue && hasWritten)
      this.#traceSelfMessage('Send', 'MsgAppResp', 'AppendEntriesResponse', now.log)
    if (hasWritten || frames.length > 0) this.#event('Ready', now)
  }

  /** Call before a write is reported as durable: the node receives its own vote or acknowledgement. */
  durable(index: number): void {
    if (this.#isOwnVoteDue) {
      this.#isOwnVoteDue = false
      this.#traceSelfMessage('Receive', 'MsgVoteResp', 'RequestVoteResponse', 0)
    }
    if (this.#isOwnAppendDue && this.#state.role === 'StateLeader') {
      this.#isOwnAppendDue = index < this.#state.log
      this.#traceSelfMessage('Receive', 'MsgAppResp', 'AppendEntriesResponse', index)
    }
  }

  #traceSelfMessage(direction: 'Send' | 'Receive', type: string, event: string, index: number): void {
    const { term } = this.#state
    const me = numberOf(this.#id)
    this.#event(`${direction}${event}`, this.#state, {
      type,
      term: term + BOOTSTRAP,
      from: me,
      to: me,
      ...EMPTY_FIELDS,
      index: index + BOOTSTRAP,
      vote: '0',
    })
  }

  #traceSend(to: string, bytes: Uint8Array, message: Message): void {
    const kind = KINDS[message.kind]
    if (kind === undefined) return
    const [type, event] = kind
    const msg = {
      type,
      term: message.term + BOOTSTRAP,
      from: numberOf(this.#id),
      to: numberOf(to),
      ...fieldsOf(message, this.#hasAcknowledged(to)),
      vote: '0',
    }
    const traced = this.#traced.get(bytes) ?? new Map<string, typeof msg>()
    this.#traced.set(bytes, traced.set(to, msg))
    this.#event(`Send${event}`, this.#state, msg)
  }

  #hasAcknowledged(peerId: string): boolean {
    for (const { id, match } of this.#machine.inspect.peers) if (id === peerId) return match > 0
    return false
  }
}

/** The receiver of an append ignores a commit index beyond its entries. */
const commitOf = ({ commit, prevIndex, entries }: AppendRequest): number => Math.min(commit, prevIndex + entries.length)

function fieldsOf(message: Message, hasAcknowledged: boolean): Readonly<Record<string, number | boolean>> {
  switch (message.kind) {
    case 'vote-request':
      return { ...EMPTY_FIELDS, index: message.lastIndex + BOOTSTRAP, logTerm: message.lastTerm + BOOTSTRAP }
    case 'vote-response':
      return { ...EMPTY_FIELDS, reject: !message.granted }
    case 'append-request':
      return {
        ...EMPTY_FIELDS,
        index: message.prevIndex + BOOTSTRAP,
        logTerm: message.prevTerm + BOOTSTRAP,
        entries: message.entries.length,
        commit: commitOf(message) + BOOTSTRAP,
      }
    // A response to a leader of an earlier term has index 0, and is a rejection.
    case 'append-response':
      return {
        ...EMPTY_FIELDS,
        index: message.index + BOOTSTRAP,
        reject: message.rejected || message.index === 0,
        rejectHint: message.hintIndex + BOOTSTRAP,
      }
    // A follower that has acknowledged nothing is not known to hold even the bootstrap entry.
    case 'heartbeat-request':
      return { ...EMPTY_FIELDS, commit: hasAcknowledged ? message.commit + BOOTSTRAP : 0 }
    default:
      return EMPTY_FIELDS
  }
}
