/** Planted bugs of the real client, which simulated sessions run. */
const CLIENT = 'src/managed/core/client'
const ROUTER = 'src/managed/core/shards/client'
const OF_MOVES = { protocol: 'raft', profile: 'shards' } as const

export const PLANTED_CLIENT_BUGS = [
  {
    id: 'client/resend-under-new-number',
    protocol: 'raft',
    what: 'A write without a reply is retried with a new sequence number.',
    violates: 'Exactly-Once: it is applied twice.',
    edits: [
      {
        file: `${CLIENT}/session.ts`,
        text: 'this.outstanding.delete(sequence)',
        run: "this.outstanding.delete(sequence); if (outcome.kind === 'ok' && outcome.repeated) return this.operate(operation, deadlineMs, done)",
      },
    ],
  },
  {
    id: 'client/earlier-requests-given-up',
    protocol: 'raft',
    what: 'A request lets the group discard the cached replies of all earlier ones, although some are in flight.',
    violates: 'Exactly-Once: a retry finds its cached reply gone.',
    edits: [{ file: `${CLIENT}/session.ts`, text: 'lowestOutstanding ?? sequence', instead: 'sequence' }],
  },
  {
    id: 'client/number-shared-by-open-requests',
    protocol: 'paxos',
    what: 'A request reuses the sequence number of one in flight.',
    violates: 'Exactly-Once: it gets the reply of the other, and has no effect.',
    edits: [
      {
        file: `${CLIENT}/session.ts`,
        text: 'this.nextSequence++',
        instead: 'this.outstanding.size > 0 ? this.nextSequence - 1 : this.nextSequence++',
      },
    ],
  },
  {
    id: 'client/unanswered-taken-for-failed',
    protocol: 'raft',
    what: 'A write whose connection ended is reported to have had no effect.',
    violates: 'Exactly-Once: it took effect.',
    edits: [
      {
        file: `${CLIENT}/cluster-client.ts`,
        text: "this.retryIfSafe(pending, 'The connection ended before the answer came.')",
        run: "this.refuse(pending, 'no-leader', 'The connection ended.')",
      },
    ],
  },
  {
    id: 'client/write-leaves-no-position',
    protocol: 'raft',
    what: "The reply to a write does not advance the session's position.",
    violates: 'Read Your Writes: a follower that is behind misses the write.',
    edits: [{ file: `${CLIENT}/levels.ts`, text: 'positions.wrote(outcome.source.position)', instead: 'undefined' }],
  },
  {
    id: 'client/first-answer-believed',
    protocol: 'pbft',
    profile: 'byzantine',
    what: 'The PBFT client accepts the first reply.',
    violates: 'Exactly-Once: it reports a forged result.',
    edits: [{ file: `${CLIENT}/quorum-client.ts`, text: 'pending.replies.add(nodeId, result)', instead: 'result' }],
  },
  {
    id: 'client/position-lost-at-move',
    ...OF_MOVES,
    what: 'A session forgets that it wrote to a slot in another group.',
    violates: 'Read Your Writes: a replica of the former owner has not learned of the move.',
    edits: [{ file: `${ROUTER}/positions.ts`, text: 'Number(home) !== group', instead: 'false' }],
  },
  {
    id: 'client/resend-at-next-owner',
    ...OF_MOVES,
    what: 'A write that its group left unanswered is routed again, as a new one.',
    violates: 'Exactly-Once, Linearizability: it is applied twice.',
    edits: [
      {
        file: `${ROUTER}/router.ts`,
        text: "if (outcome.kind === 'unknown') return outcome",
        run: "if (outcome.kind === 'unknown') { if (env.nowMs() < untilMs) continue; return outcome }",
      },
      { file: `${ROUTER}/writes.ts`, text: "first.kind === 'unknown' && leftMs > 0", instead: 'false' },
    ],
  },
] as const
