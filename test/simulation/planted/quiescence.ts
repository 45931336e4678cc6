/** Planted bugs of quiescence (`rest` in ids and profiles), and of the hint that a member has failed. */
const QUIESCENCE = 'src/managed/runtime/driver/quiescence.ts'

export const PLANTED_QUIESCENCE_BUGS = [
  {
    id: 'rest/silence-not-noticed',
    protocol: 'raft',
    profile: 'rests',
    what: 'A member stays quiesced when a peer falls silent.',
    violates: 'Rest Together: a leader that hangs is replaced only after seconds.',
    edits: [
      {
        file: QUIESCENCE,
        text: 'nowMs - atMs <= QUIESCENCE_LIMITS.slowTickMs + 2 * electionTicks * tickMs',
        instead: 'true',
      },
    ],
  },
  {
    id: 'rest/alone',
    protocol: 'chain',
    profile: 'rests',
    what: 'A peer that is busy or silent counts as ready to quiesce.',
    violates: 'Rest Together: the others miss the heartbeats of a member that quiesces alone.',
    edits: [
      {
        file: QUIESCENCE,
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
    what: 'A member campaigns in a new term on a hint alone.',
    violates: 'Pre-Vote Before Term: one false hint deposes a healthy leader.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'state.setLeader(null)',
        run: "return startElection(state, 'the leader is gone', false)",
      },
    ],
  },
] as const
