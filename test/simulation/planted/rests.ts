/** Planted bugs of the rest, and of the hint that a member is gone. */
const REST = 'src/managed/runtime/driver/rest.ts'

export const PLANTED_REST_BUGS = [
  {
    id: 'rest/silence-not-noticed',
    protocol: 'raft',
    profile: 'rests',
    what: 'A member goes on resting when a peer falls silent.',
    violates: 'Rest Together: a leader that hangs is replaced only after seconds.',
    edits: [{ file: REST, text: 'nowMs - atMs <= REST_LIMITS.pulseMs + 2 * electionTicks * tickMs', instead: 'true' }],
  },
  {
    id: 'rest/alone',
    protocol: 'chain',
    profile: 'rests',
    what: 'A peer that is busy or unheard counts as ready to rest.',
    violates: 'Rest Together: the others miss the heartbeats of a member that rests alone.',
    edits: [
      {
        file: REST,
        text: 'this.#peers.get(id)?.stage ?? STAGE.busy',
        instead: 'this.#peers.get(id)?.stage ?? STAGE.ready',
      },
    ],
  },
  {
    id: 'raft/hint-ends-promise',
    protocol: 'raft',
    profile: 'rests',
    what: 'A hint that the leader is gone ends the promise behind its lease.',
    violates: 'Leader Lease: where the hint is false.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: "memberId !== state.leaderId || state.config.options.reads === 'lease'",
        instead: 'memberId !== state.leaderId || (state.promisedUntilTick = 0) > 0',
      },
    ],
  },
  {
    id: 'raft/hint-skips-pre-vote',
    protocol: 'raft',
    profile: 'rests',
    what: 'A member stands in a new term on a hint alone.',
    violates: 'Pre-Vote Before Term: one false hint deposes a healthy leader.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'state.setLeader(null)',
        run: "return stand(state, 'the leader is gone', false)",
      },
    ],
  },
] as const
