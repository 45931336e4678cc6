/**
 * Planted bugs of Raft: source mutations that the simulator must detect (see edits.ts). Those of the write-ahead log,
 * sessions and state machine snapshots are in other files.
 */
export const PLANTED_RAFT_BUGS = [
  {
    id: 'raft/commit-older-term',
    protocol: 'raft',
    what: 'A leader commits entries of older terms by counting replicas.',
    violates: 'Commit of Own Term; Leader Completeness, LogInv (Raft, figure 8).',
    edits: [
      {
        file: 'src/managed/core/raft/leader.ts',
        text: 'log.term(index) !== state.term',
        instead: 'log.term(index) !== state.term && index > log.lastIndex',
      },
    ],
  },
  {
    id: 'raft/vote-not-persisted',
    protocol: 'raft',
    what: 'The term is written without the vote, so that a restarted member may vote again.',
    violates: 'Monotonic Term (its durable vote); Election Safety.',
    edits: [
      {
        file: 'src/managed/core/raft/state.ts',
        text: '{ term: this.term, vote: this.vote, commit: this.#written.commit }',
        instead: '{ term: this.term, vote: null, commit: this.#written.commit }',
      },
      {
        file: 'src/managed/core/raft/state.ts',
        text: 'this.term !== this.#written.term || this.vote !== this.#written.vote',
        instead: 'this.term !== this.#written.term',
      },
    ],
  },
  {
    id: 'raft/term-not-persisted',
    protocol: 'raft',
    what: 'A term in which no vote was given is not written.',
    violates: 'Monotonic Term over a restart.',
    edits: [
      {
        file: 'src/managed/core/raft/state.ts',
        text: '{ term: this.term, vote: this.vote, commit: this.#written.commit }',
        instead:
          'this.vote === null ? this.#written : { term: this.term, vote: this.vote, commit: this.#written.commit }',
      },
      {
        file: 'src/managed/core/raft/state.ts',
        text: 'this.term !== this.#written.term || this.vote !== this.#written.vote',
        instead: 'this.vote !== null && (this.term !== this.#written.term || this.vote !== this.#written.vote)',
      },
    ],
  },
  {
    id: 'raft/own-vote-before-durable',
    protocol: 'raft',
    what: 'A candidate asks for votes and counts its own before that is on disk.',
    violates: 'Leader Is Durable; Election Safety after a crash.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'for (const id of state.quorum.voters) if (id !== state.id) state.sendDurable(id, request)',
        run: 'for (const id of state.quorum.voters) if (id !== state.id) state.send(id, request); ownVoteDurable(state)',
      },
    ],
  },
  {
    id: 'raft/append-acknowledged-before-durable',
    protocol: 'raft',
    what: 'A follower acknowledges entries before they are on disk.',
    violates: 'Acknowledged Is Durable, CommittedIsDurable.',
    edits: [
      {
        file: 'src/managed/core/raft/follower.ts',
        text: `state.sendDurable(to, {
    kind: 'append-response',
    term: state.term,
    rejected: false,
    index,
    hintIndex: 0,
    hintTerm: 0,
  })`,
        run: "state.send(to, { kind: 'append-response', term: state.term, rejected: false, index, hintIndex: 0, hintTerm: 0 })",
      },
    ],
  },
  {
    id: 'raft/leader-counts-itself-before-durable',
    protocol: 'raft',
    what: 'A leader counts its own log as durable when it is sent to the disk.',
    violates: 'CommittedIsDurable.',
    edits: [
      {
        file: 'src/managed/core/raft/leader.ts',
        text: 'id === state.id ? log.persisted : state.peers.get(id)?.match',
        instead: 'id === state.id ? log.lastIndex : state.peers.get(id)?.match',
      },
    ],
  },
  {
    id: 'raft/truncate-on-any-append',
    protocol: 'raft',
    what: 'A follower cuts its log behind every append, not only where entries differ.',
    violates: 'QuorumLogInv: a late append takes acknowledged entries away.',
    edits: [
      {
        file: 'src/managed/core/raft/log.ts',
        text: 'prevIndex === this.lastIndex',
        instead: 'prevIndex >= this.committed',
      },
    ],
  },
  {
    id: 'raft/previous-term-not-checked',
    protocol: 'raft',
    what: 'A follower looks only at the index of the entry before, not at its term.',
    violates: 'Log Matching.',
    edits: [
      {
        file: 'src/managed/core/raft/log.ts',
        text: 'this.term(prevIndex) !== request.prevTerm',
        instead: 'prevIndex > this.lastIndex',
      },
    ],
  },
  {
    id: 'raft/commit-beyond-new-entries',
    protocol: 'raft',
    what: 'A follower takes the commit index of the leader for its own log before the two are known to agree.',
    violates: 'LogInv, State Machine Safety.',
    edits: [
      {
        file: 'src/managed/core/raft/follower.ts',
        text: 'request.prevIndex < log.committed',
        instead: 'log.commitTo(Math.min(request.commit, log.lastIndex)), request.prevIndex < log.committed',
      },
    ],
  },
  {
    id: 'raft/heartbeat-commits-unmatched',
    protocol: 'raft',
    what: 'A heartbeat carries the commit index to followers whose log is not known to agree.',
    violates: 'LogInv, State Machine Safety.',
    edits: [
      {
        file: 'src/managed/core/raft/reads.ts',
        text: "{ kind: 'heartbeat-request', term: state.term, commit, readRound: state.reads.unconfirmed }",
        instead:
          "{ kind: 'heartbeat-request', term: state.term, commit: state.log.committed, readRound: state.reads.unconfirmed }",
      },
    ],
  },
  {
    id: 'raft/commit-goes-back',
    protocol: 'raft',
    what: 'A late heartbeat takes the commit index of a follower back.',
    violates: 'Monotonic Commit, Snapshot <= Applied <= Commit <= Last.',
    edits: [
      {
        file: 'src/managed/core/raft/follower.ts',
        text: 'state.log.commitTo(Math.min(request.commit, lastIndex))',
        run: 'state.log.committed = Math.min(request.commit, lastIndex)',
      },
    ],
  },
  {
    id: 'raft/match-goes-back',
    protocol: 'raft',
    what: 'A late acknowledgement takes the match index of a follower back.',
    violates: 'Monotonic Match, Next Above Match.',
    edits: [
      {
        file: 'src/managed/core/raft/progress.ts',
        text: 'if (hasAdvanced) this.match = index',
        run: 'this.match = index',
      },
    ],
  },
  {
    id: 'raft/rejection-taken-for-acknowledgement',
    protocol: 'raft',
    what: 'A leader takes the index that a follower refused for one that it holds.',
    violates: 'Acknowledged Is Durable, QuorumLogInv, CommittedIsDurable.',
    edits: [
      {
        file: 'src/managed/core/raft/leader.ts',
        text: 'progress.rejected(response.index, state.log.agreementBound(response.hintIndex, response.hintTerm))',
        run: 'if (progress.acknowledged(response.index)) return updateCommit(state); progress.rejected(response.index, state.log.agreementBound(response.hintIndex, response.hintTerm))',
      },
    ],
  },
  {
    id: 'raft/stale-votes-counted',
    protocol: 'raft',
    what: 'A candidate counts votes that were given in an earlier term.',
    violates: 'Election Safety.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: '!isForThisCampaign',
        instead: "state.role !== 'candidate' && state.role !== 'pre-candidate'",
      },
    ],
  },
  {
    id: 'raft/votes-twice',
    protocol: 'raft',
    what: 'A follower votes for whoever asks, although it has voted in this term.',
    violates: 'Election Safety.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: '(state.vote === null && state.leaderId === null)',
        instead: "state.role === 'follower' || (state.vote === null && state.leaderId === null)",
      },
    ],
  },
  {
    id: 'raft/vote-by-length-only',
    protocol: 'raft',
    what: 'The vote goes to the longer log, whatever its last term.',
    violates: 'Election Restriction; Leader Completeness, LogInv.',
    edits: [
      {
        file: 'src/managed/core/raft/log.ts',
        text: 'lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex)',
        instead: 'lastIndex >= this.lastIndex',
      },
    ],
  },
  {
    id: 'raft/new-leader-drops-tail',
    protocol: 'raft',
    what: 'A new leader throws away what it does not know to be committed.',
    violates: 'Leader Append-Only, Leader Completeness, QuorumLogInv.',
    edits: [
      {
        file: 'src/managed/core/raft/state.ts',
        text: "this.log.append({ index: this.log.lastIndex + 1, term: this.term, kind: 'no-op', data: NO_DATA })",
        run: "const { log, term } = this; const prevIndex = log.committed; log.accept({ kind: 'append-request', term, prevIndex, prevTerm: log.term(prevIndex) ?? 0, commit: 0, entries: [{ index: prevIndex + 1, term, kind: 'no-op', data: NO_DATA }] })",
      },
    ],
  },
  {
    id: 'raft/write-completion-for-all',
    protocol: 'raft',
    what: 'A completed write is believed for the whole log, with what was appended since.',
    violates: 'CommittedIsDurable after a crash.',
    edits: [
      {
        file: 'src/managed/core/raft/raft.ts',
        text: 'state.log.persistedTo(completion.index, completion.logTerm)',
        instead: 'state.log.persistedTo(state.log.lastIndex, state.log.lastTerm)',
      },
    ],
  },
  {
    id: 'raft/replaced-entries-stay-durable',
    protocol: 'raft',
    what: 'Entries that replace durable ones count as durable at once.',
    violates: 'CommittedIsDurable after a crash.',
    edits: [
      {
        file: 'src/managed/core/log/log.ts',
        text: 'this.persisted = Math.min(this.persisted, this.lastIndex)',
        run: '',
      },
    ],
  },
  {
    id: 'raft/read-without-quorum',
    protocol: 'raft',
    what: 'A leader answers reads without asking whether it still leads.',
    violates: 'Read Index; linearizability: stale reads during a partition.',
    edits: [{ file: 'src/managed/core/raft/reads.ts', text: 'hasLease(state)', instead: 'true' }],
  },
  {
    id: 'raft/read-before-own-commit',
    protocol: 'raft',
    what: 'A new leader answers reads before it has committed an entry of its own term.',
    violates: 'Read Index; linearizability: stale reads after an election.',
    edits: [{ file: 'src/managed/core/raft/reads.ts', text: '!hasCommittedInTerm(state)', instead: 'false' }],
  },
  {
    id: 'raft/lease-ignores-drift',
    protocol: 'raft',
    what: 'A lease lasts three election timeouts. Groups with reads by lease.',
    violates: 'Leader Lease, Read Index; linearizability: stale reads during a partition.',
    edits: [
      {
        file: 'src/managed/core/raft/reads.ts',
        text: 'electionTicks - options.leaseDriftTicks',
        instead: '3 * electionTicks',
      },
    ],
  },
  {
    id: 'raft/lease-by-equal-clocks',
    protocol: 'raft',
    what: 'A lease allows for the counting in ticks, and for no clocks that run at different speeds. Groups with reads by lease.',
    violates: 'Leader Lease: where the clock of the leader is the slowest.',
    profile: 'leases',
    edits: [
      {
        file: 'src/managed/core/raft/reads.ts',
        text: 'electionTicks - options.leaseDriftTicks',
        instead: 'electionTicks - 2',
      },
    ],
  },
  {
    id: 'raft/lease-from-answer',
    protocol: 'raft',
    what: 'A lease begins when a quorum has answered, not when it was asked. Groups with reads by lease.',
    violates: 'Leader Lease: where answers take as long as a lease allows for.',
    profile: 'leases',
    edits: [{ file: 'src/managed/core/raft/reads.ts', text: 'round.startedAtTick', instead: 'state.ticks' }],
  },
  {
    id: 'raft/promise-forgotten-by-restart',
    protocol: 'raft',
    what: 'A member that starts again helps at once to depose the leader that it has just answered. Groups with reads by lease.',
    violates: 'Leader Lease: where one member does not hear the leader, and another one restarts quickly.',
    profile: 'leases',
    edits: [{ file: 'src/managed/core/raft/state.ts', text: 'recovered.hardState.term > 0', instead: 'false' }],
  },
  {
    id: 'raft/lease-not-honoured',
    protocol: 'raft',
    what: 'A member that hears a leader helps to depose it all the same. Groups with reads by lease.',
    violates: 'Leader Lease; linearizability: stale reads where some hear the leader and some do not.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'isInLease(state, request)',
        instead: "state.role === 'leader' && isInLease(state, request)",
      },
    ],
  },
  {
    id: 'raft/lease-survives-transfer',
    protocol: 'raft',
    what: 'A leader goes on to answer by lease after it told another to stand. Groups with reads by lease.',
    violates: 'Leader Lease, Read Index; linearizability: stale reads after a hand-over.',
    edits: [{ file: 'src/managed/core/raft/transfer.ts', text: 'state.lease.revoke()', run: '' }],
  },
  {
    id: 'raft/follower-read-from-own-commit',
    protocol: 'raft',
    what: 'A follower reads at its own commit index. Groups with follower reads.',
    violates: 'Read Index; linearizability: stale reads.',
    edits: [
      {
        file: 'src/managed/core/raft/reads.ts',
        text: "state.send(state.leaderId, { kind: 'read-request', term: state.term, id })",
        run: 'markSafe(state, state.log.committed, state.remoteReads.takeBatch(id)?.tokens ?? [], state.readCount)',
      },
    ],
  },
  {
    id: 'raft/follower-read-before-applied',
    protocol: 'raft',
    what: 'A follower answers before it has applied the index that the leader named. Groups with follower reads.',
    violates: 'Read Index; linearizability: stale reads.',
    edits: [
      {
        file: 'src/managed/core/raft/reads.ts',
        text: 'markSafe(state, response.index, batch.tokens, batch.readCount)',
        instead: 'markSafe(state, 0, batch.tokens, batch.readCount)',
      },
    ],
  },
  {
    id: 'raft/change-before-own-commit',
    protocol: 'raft',
    what: 'A leader changes the members before it has committed an entry of its own term.',
    violates: 'One Configuration Change at a Time; Leader Completeness by disjoint majorities.',
    edits: [{ file: 'src/managed/core/raft/membership.ts', text: '!hasCommittedInTerm(state)', instead: 'false' }],
  },
  {
    id: 'raft/two-changes-in-flight',
    protocol: 'raft',
    what: 'A leader changes the members while another change is not committed.',
    violates: 'One Configuration Change at a Time.',
    edits: [
      {
        file: 'src/managed/core/raft/membership.ts',
        text: 'state.membership.index > state.log.committed || state.membership.configuration.outgoing !== null',
        instead: 'false',
      },
    ],
  },
  {
    id: 'raft/configuration-not-rolled-back',
    protocol: 'raft',
    what: 'A configuration stays in force after its entry was cut off.',
    violates: 'Configurations Match the Log; Leader Completeness by disjoint majorities.',
    edits: [{ file: 'src/managed/core/raft/log.ts', text: 'this.configurations.truncate(from)', run: '' }],
  },
  {
    id: 'raft/first-of-several-configurations',
    protocol: 'raft',
    what: 'A follower that is sent several changes of members at once takes over the first of them only.',
    violates: 'Configurations Match the Log.',
    profile: 'membership',
    edits: [
      {
        file: 'src/managed/core/raft/log.ts',
        text: 'for (const entry of fresh) this.append(entry)',
        run: "for (const entry of fresh) this.append(entry); this.configurations.truncate((fresh.find(({ kind }) => kind === 'configuration')?.index ?? Infinity) + 1)",
      },
    ],
  },
  {
    id: 'raft/joint-counts-incoming-only',
    protocol: 'raft',
    what: 'A joint configuration asks the incoming majority only.',
    violates: 'CommittedIsDurable, QuorumLogInv, Leader Completeness during a joint change.',
    edits: [
      {
        file: 'src/managed/core/raft/configuration.ts',
        text: 'new JointQuorum(incoming, new MajorityQuorum(votersOf(outgoing)))',
        instead: 'incoming',
      },
    ],
  },
  {
    id: 'raft/removed-node-campaigns',
    protocol: 'raft',
    what: 'A member that was removed goes on to stand for election, and is heard in spite of the lease.',
    violates: 'Bound of elections; Leader Holds Data.',
    edits: [
      { file: 'src/managed/core/raft/election.ts', text: "self?.kind === 'voter'", instead: 'true' },
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'isInLease(state, request)',
        instead: 'state.members.some((member) => member.id === from) && isInLease(state, request)',
      },
    ],
  },
  {
    id: 'raft/removed-leader-stays',
    protocol: 'raft',
    what: 'A leader that was removed goes on to lead when that is committed.',
    violates: 'Removed Leader Steps Down.',
    edits: [{ file: 'src/managed/core/raft/membership.ts', text: '!state.quorum.has(state.id)', instead: 'false' }],
  },
  {
    id: 'raft/witness-campaigns',
    protocol: 'raft',
    what: 'A witness stands for election. Groups with a witness.',
    violates: 'Leader Holds Data; the data of entries is lost.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: "self?.kind === 'voter'",
        instead: "self?.kind === 'voter' || self?.kind === 'witness'",
      },
    ],
  },
  {
    id: 'raft/witness-answers-reads',
    protocol: 'raft',
    what: 'A witness that is asked to read answers from a state that it never kept. Groups with a witness and follower reads.',
    violates: 'Linearizability.',
    edits: [{ file: 'src/managed/core/raft/machine.ts', text: 'return this.#isStateless', run: 'return false' }],
  },
  {
    id: 'raft/transfer-without-election',
    protocol: 'raft',
    what: 'Who is told to stand takes the office at once, in the same term.',
    violates: 'Election Safety.',
    edits: [
      {
        file: 'src/managed/core/raft/transfer.ts',
        text: 'startElection(state, `${from} hands over`, true)',
        run: "state.role = 'candidate'; state.becomeLeader()",
      },
    ],
  },
  {
    id: 'raft/transfer-before-level',
    protocol: 'raft',
    what: 'Who is to take over is told to stand before its log is level, and is voted for because the leader said so.',
    violates: 'Leader Completeness.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'state.log.isUpToDate(request.lastIndex, request.lastTerm)',
        instead: 'request.isTransfer === true || state.log.isUpToDate(request.lastIndex, request.lastTerm)',
      },
      {
        file: 'src/managed/core/raft/transfer.ts',
        text: 'state.peers.get(transfer.target)?.match !== state.log.lastIndex',
        instead: 'false',
      },
    ],
  },
  {
    id: 'raft/snapshot-without-configuration',
    protocol: 'raft',
    what: 'A snapshot holds the members that the group was created with.',
    violates: 'Configurations Match the Log; disjoint majorities after a change of members.',
    edits: [
      {
        file: 'src/managed/core/raft/raft.ts',
        text: "import { toReportedMembers } from './configuration'",
        add: "import { toConfiguration } from './configuration'",
      },
      {
        file: 'src/managed/core/raft/raft.ts',
        text: 'log.configurations.asOf(index).configuration',
        instead: 'toConfiguration(this.#state.config.members)',
      },
    ],
  },
  {
    id: 'raft/snapshot-of-wrong-term',
    protocol: 'raft',
    what: 'A snapshot names the current term in place of the term of its last entry.',
    violates: 'Log Matching: what follows the snapshot follows another entry than elsewhere.',
    edits: [{ file: 'src/managed/core/raft/raft.ts', text: 'log.term(index)', instead: 'this.#state.term' }],
  },
  {
    id: 'raft/compaction-beyond-snapshot',
    protocol: 'raft',
    what: 'All that was written before a snapshot is given back, entries behind its index among it.',
    violates: 'Crash Recovery: a restart finds entries missing.',
    edits: [{ file: 'src/managed/core/raft/machine.ts', text: 'this.#locations.oldest()', instead: 'null' }],
  },
  {
    id: 'raft/install-keeps-conflicting-tail',
    protocol: 'raft',
    what: 'A member keeps the tail of its log behind a snapshot that it conflicts with.',
    violates: 'Log Matching, LogInv.',
    edits: [
      {
        file: 'src/managed/core/log/log.ts',
        text: "assert(base.index > this.committed, 'a log is never reset to before what was committed')",
        run: 'if (this.lastIndex > base.index) { this.committed = this.applied = base.index; this.#nextToApply = base.index + 1; return }',
      },
    ],
  },
  {
    id: 'raft/new-begin-not-heeded',
    protocol: 'raft',
    what: 'A member that starts again does not heed that its log began anew behind a received snapshot.',
    violates: 'Crash Recovery: entries are missing; Log Matching.',
    edits: [
      { file: 'src/managed/core/raft/recovery.ts', text: 'this.#replayBase(record)', instead: 'ok()' },
      {
        file: 'src/managed/core/raft/recovery.ts',
        text: 'this.#continuesFrom(start)',
        instead: 'this.#lastIndex > start.index || this.#continuesFrom(start)',
      },
    ],
  },
  {
    id: 'raft/snapshot-acknowledged-before-durable',
    protocol: 'raft',
    what: 'A follower acknowledges a snapshot when it has all of it, before it is on disk.',
    violates: 'Acknowledged Is Durable; after a crash the follower is never sent what it lost.',
    edits: [
      {
        file: 'src/managed/core/raft/snapshot-receiver.ts',
        text: 'state.install = { head, chunks }',
        run: 'state.install = { head, chunks }; acknowledge(state, incoming.from, head.index)',
      },
    ],
  },
  {
    id: 'raft/snapshot-limbo',
    protocol: 'raft',
    what: 'A lost chunk of a snapshot is never sent again.',
    violates: 'Progress: the follower waits for ever.',
    edits: [
      {
        file: 'src/managed/core/raft/snapshot-sender.ts',
        text: 'state.ticks - snapshot.sentAtTick < state.config.electionTicks',
        instead: 'true',
      },
    ],
  },
  {
    id: 'raft/no-pre-vote',
    protocol: 'raft',
    what: 'A member stands for election without asking first whether it could win.',
    violates: 'Pre-Vote Before Term; one that comes back from a partition deposes the leader.',
    edits: [
      {
        file: 'src/managed/core/raft/election.ts',
        text: 'state.becomePreCandidate()',
        run: "return startElection(state, 'nothing heard from a leader', false)",
      },
    ],
  },
  {
    id: 'raft/no-check-quorum',
    protocol: 'raft',
    what: 'A leader that hears of no quorum goes on to lead.',
    violates: 'Progress with one-way partitions: followers trust a leader that hears no one.',
    edits: [{ file: 'src/managed/core/raft/raft.ts', text: 'checkQuorum(state)', run: '' }],
  },
  {
    id: 'raft/commit-stops-early',
    protocol: 'raft',
    what: 'A leader commits only where one entry at a time becomes safe.',
    violates: 'Progress: nothing is committed after a batch.',
    edits: [
      {
        file: 'src/managed/core/raft/leader.ts',
        text: 'index <= log.committed',
        instead: 'index <= log.committed || (index > log.committed + 1 && log.committed > 3)',
      },
    ],
  },
  {
    id: 'raft/uncommitted-bytes-kept',
    protocol: 'raft',
    what: 'What is committed is counted as uncommitted for ever.',
    violates: 'Progress: the leader takes nothing any more.',
    profile: 'options',
    edits: [
      {
        file: 'src/managed/core/raft/raft.ts',
        text: "entry.term === state.term && entry.kind === 'command'",
        instead: 'false',
      },
    ],
  },
  {
    id: 'raft/lower-priority-waits-without-end',
    protocol: 'raft',
    what: 'A member stands the later the higher the highest priority is, without a limit.',
    violates: 'Progress: while the preferred member is away, nobody stands.',
    profile: 'options',
    edits: [
      {
        file: 'src/managed/core/raft/state.ts',
        text: 'Math.min(PRIORITY_STEPS_MAX, highest - own)',
        instead: 'highest - own',
      },
    ],
  },
] as const
