/**
 * Planted bugs of the state machine. They are independent of the protocol and run under Raft, except for one that needs
 * a Byzantine member. The snapshot bugs need runs in which members restore snapshots, and `order-of-use-lost` needs
 * more clients than the session limit.
 */
export const PLANTED_STATE_BUGS = [
  {
    id: 'session/reply-not-kept',
    protocol: 'raft',
    what: 'A session does not keep the reply to an operation, so that a retry is applied again.',
    violates: 'Linearizability: a counter is added to twice, an item is enqueued twice.',
    edits: [
      {
        file: 'src/managed/core/statemachine/sessions.ts',
        text: 'this.replies.set(sequence, reply)\n    this.replyBytes += reply.length',
        run: '',
      },
    ],
  },
  {
    id: 'session/late-duplicate-applied',
    protocol: 'raft',
    what: 'A duplicate of an operation that the client no longer waits for is applied as if it were new.',
    violates: 'Linearizability: the operation takes effect a second time after it was answered.',
    edits: [{ file: 'src/managed/core/statemachine/sessions.ts', text: 'sequence < session.lowest', instead: 'false' }],
  },
  {
    id: 'session/forgotten-opened-again',
    protocol: 'pbft',
    what: 'A session that ended is opened again once its id is forgotten.',
    violates: 'Linearizability: a Byzantine member has old commands ordered again, and they take effect a second time.',
    edits: [
      {
        file: 'src/managed/core/statemachine/sessions.ts',
        text: 'this.#floor !== null && (stamp < this.#floor || stamp > this.#clock) && !this.#sessions.has(clientId)',
        instead: 'false',
      },
    ],
  },
  {
    id: 'single/applied-again',
    protocol: 'raft',
    what: 'An operation that was sent without a session is applied each time it arrives.',
    violates: 'Linearizability: a counter is added to twice, an item is enqueued twice.',
    profile: 'options',
    edits: [{ file: 'src/managed/core/statemachine/machine.ts', text: 'if (known !== null) return known', run: '' }],
  },
  {
    id: 'single/forgotten-applied-again',
    protocol: 'raft',
    what: 'An operation that was sent without a session is applied again once its id is forgotten.',
    violates: 'Linearizability: a duplicate that arrives late takes effect a second time.',
    profile: 'options',
    edits: [{ file: 'src/managed/core/statemachine/sessions.ts', text: 'timestamp < this.#floor', instead: 'false' }],
  },
  {
    id: 'snapshot/sessions-left-out',
    protocol: 'raft',
    what: 'A snapshot holds no sessions.',
    violates: 'State machine safety: the restored replica answers otherwise and its state hash differs.',
    edits: [
      {
        file: 'src/managed/core/statemachine/sessions.ts',
        text: 'out.varint(this.#clock)',
        run: 'for (const count of [this.#clock, 0, this.#ended.size]) out.varint(count); for (const [id, at] of this.#ended) { out.clientId(id); out.varint(at) } return',
      },
    ],
  },
  {
    id: 'snapshot/replies-left-out',
    protocol: 'raft',
    what: 'A snapshot holds the sessions without the replies they keep.',
    violates: 'State machine safety: a retry is applied by the restored replica only, and its state hash differs.',
    edits: [
      { file: 'src/managed/core/statemachine/sessions.ts', text: 'out.varint(replies.size)', run: 'out.varint(0)' },
      { file: 'src/managed/core/statemachine/sessions.ts', text: '[...replies.keys()]', instead: '[]' },
    ],
  },
  {
    id: 'snapshot/order-of-use-lost',
    protocol: 'raft',
    what: 'A restored machine evicts sessions in the order of their names instead of their last use.',
    violates: 'State machine safety: replicas evict different sessions, and their state hashes differ.',
    edits: [
      {
        file: 'src/managed/core/statemachine/sessions.ts',
        text: 'this.#loadEnded(reader, clock)',
        run: 'for (const [id, session] of [...this.#sessions].sort()) { this.#sessions.delete(id); this.#sessions.set(id, session) } this.#loadEnded(reader, clock)',
      },
    ],
  },
  {
    id: 'snapshot/queue-reversed',
    protocol: 'raft',
    what: 'A snapshot holds the items of a queue last to first.',
    violates: 'State machine safety: the state hash differs; linearizability of the queue.',
    edits: [
      {
        file: 'src/managed/core/statemachine/queues.ts',
        text: 'queue.values()',
        instead: '[...queue.values()].reverse()',
      },
    ],
  },
  {
    id: 'snapshot/queue-tail-lost',
    protocol: 'raft',
    what: 'A snapshot leaves out the last item of each queue that has more than one.',
    violates: 'State machine safety: the state hash differs; linearizability of the queue.',
    edits: [
      {
        file: 'src/managed/core/statemachine/queues.ts',
        text: 'out.varint(queue.length)',
        run: 'out.varint(Math.max(1, queue.length - 1))',
      },
      {
        file: 'src/managed/core/statemachine/queues.ts',
        text: 'queue.values()',
        instead: '[...queue.values()].slice(0, Math.max(1, queue.length - 1))',
      },
    ],
  },
  {
    id: 'snapshot/fencing-token-lost',
    protocol: 'raft',
    what: 'A restored machine counts fencing tokens from the beginning.',
    violates: 'State machine safety: the state hash differs; fencing tokens do not rise.',
    edits: [
      {
        file: 'src/managed/core/statemachine/locks.ts',
        text: 'this.#lastToken = reader.varint()',
        run: 'reader.varint()',
      },
      { file: 'src/managed/core/statemachine/locks.ts', text: 'lock.token > this.#lastToken', instead: 'false' },
    ],
  },
  {
    id: 'snapshot/laid-over-old-state',
    protocol: 'raft',
    what: 'A snapshot is laid over the pairs that were there instead of replacing them.',
    violates: 'State machine safety: a pair that was deleted is back, and the state hash differs.',
    edits: [
      {
        file: 'src/managed/core/statemachine/machine.ts',
        text: 'for (const part of state.parts) part.load(reader)',
        run: 'state.pairs = state.parts[1] = this.#state.pairs; for (const part of state.parts) part.load(reader)',
      },
    ],
  },
  {
    id: 'lock/kept-after-session-ends',
    protocol: 'raft',
    what: 'A session that ends keeps its locks.',
    violates: 'Progress: a client that waits for the lock never gets it; a lock is held by no open session.',
    edits: [
      { file: 'src/managed/core/statemachine/locks.ts', text: 'this.#keysByClient.get(client) ?? []', instead: '[]' },
    ],
  },
  {
    id: 'lock/granted-to-two',
    protocol: 'raft',
    what: 'A lock that somebody waits for is granted to the next requester, though it is held.',
    violates: 'Linearizability of the lock: two clients hold it at once.',
    edits: [
      {
        file: 'src/managed/core/statemachine/locks.ts',
        text: "if (lock?.waiting.has(client)) return { kind: 'waiting', position: positionOf(lock, client) }",
        run: "if (lock && lock.waiting.size > 0) return { kind: 'granted', token: ++this.#lastToken }",
      },
    ],
  },
  {
    id: 'lock/token-handed-on',
    protocol: 'raft',
    what: 'A lock that passes to the next waiter keeps its fencing token.',
    violates: 'Fencing: two grants have the same token.',
    edits: [
      {
        file: 'src/managed/core/statemachine/locks.ts',
        text: 'lock.token = ++this.#lastToken',
        run: 'if (lock.token === 0) lock.token = ++this.#lastToken',
      },
    ],
  },
  {
    id: 'queue/last-item-stays',
    protocol: 'raft',
    what: 'Taking the only item of a queue leaves it there.',
    violates: 'Linearizability of the queue: an item is dequeued twice.',
    edits: [
      {
        file: 'src/managed/core/statemachine/queues.ts',
        text: 'this.#sum.subtract(item)',
        run: "if (queue.length === 1) return { kind: 'value', value: item.value }; this.#sum.subtract(item)",
      },
    ],
  },
  {
    id: 'session/earlier-taken-for-answered',
    protocol: 'raft',
    what: 'An operation of a session says that all before it were answered, also those that are still in flight.',
    violates:
      'Exactly-once: what was asked at the same time and comes later is not carried out, and its client is given no answer.',
    profile: 'options',
    edits: [
      {
        file: 'src/managed/core/statemachine/sessions.ts',
        text: 'session.discardBelow(lowestOutstanding)',
        run: 'session.discardBelow(sequence)',
      },
    ],
  },
] as const
