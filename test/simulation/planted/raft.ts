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
    what: 'A new term is persisted only if the member votes in it.',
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
    what: 'A candidate requests votes, and counts its own, before its vote is durable.',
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
    what: 'A leader counts its own entries as durable as soon as their write starts.',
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
    what: 'A follower truncates its log after every append, not only on a conflict.',
    violates: 'QuorumLogInv: a delayed append removes acknowledged entries.',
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
    what: 'A follower checks only the index of the previous entry, not its term.',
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
    what: 'A follower adopts the commit index of the leader before their logs are known to match.',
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
    what: 'A heartbeat carries the commit index to followers whose logs are not known to match.',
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
    what: 'A delayed heartbeat lowers the commit index of a follower.',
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
    what: 'A delayed acknowledgement lowers the match index of a follower.',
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
    what: 'A leader treats a rejected index as acknowledged.',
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
    what: 'A follower grants every vote request, even after voting in this term.',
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
    what: 'A new leader discards the entries that it does not know to be committed.',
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
    what: 'A completed write marks the whole log as durable, including entries appended since.',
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
    what: 'A leader serves reads without confirming its leadership.',
    violates: 'Read Index; linearizability: stale reads during a partition.',
    edits: [{ file: 'src/managed/core/raft/reads.ts', text: 'hasLease(state)', instead: 'true' }],
  },
  {
    id: 'raft/read-before-own-commit',
    protocol: 'raft',
    what: 'A new leader serves reads before it has committed an entry of its own term.',
    violates: 'Read Index; linearizability: stale reads after an election.',
    edits: [{ file: 'src/managed/core/raft/reads.ts', text: '!hasCommittedInTerm(state)', instead: 'false' }],
  },
  {
    id: 'raft/lease-ignores-drift',
    protocol: 'raft',
    what: 'A lease lasts three election timeouts. Needs lease reads.',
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
    what: 'A lease allows for tick rounding, but not for clock drift. Needs lease reads.',
    violates: 'Leader Lease: when the leader has the slowest clock.',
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
    what: 'A lease starts when a quorum has responded, not when the heartbeat was sent. Needs lease reads.',
    violates: 'Leader Lease: when response delays use up the margin of the lease.',
    profile: 'leases',
    edits: [{ file: 'src/managed/core/raft/reads.ts', text: 'round.startedAtTick', instead: 'state.ticks' }],
  },
  {
    id: 'raft/promise-forgotten-by-restart',
    protocol: 'raft',
    what: 'A restarted member votes immediately, despite the lease that it just acknowledged. Needs lease reads.',
    violates: 'Leader Lease: when one member is cut off from the leader, and another restarts quickly.',
    profile: 'leases',
    edits: [{ file: 'src/managed/core/raft/state.ts', text: 'recovered.hardState.term > 0', instead: 'false' }],
  },
  {
    id: 'raft/lease-not-honoured',
    protocol: 'raft',
    what: 'A member votes for a candidate while it still hears from the leader. Needs lease reads.',
    violates: 'Leader Lease; linearizability: stale reads during a partial partition.',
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
    what: 'A leader keeps using its lease after sending TimeoutNow. Needs lease reads.',
    violates: 'Leader Lease, Read Index; linearizability: stale reads after a leadership transfer.',
    edits: [{ file: 'src/managed/core/raft/transfer.ts', text: 'state.lease.revoke()', run: '' }],
  },
  {
    id: 'raft/follower-read-from-own-commit',
    protocol: 'raft',
    what: 'A follower reads at its own commit index. Needs follower reads.',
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
    what: 'A follower serves a read before it has applied the read index. Needs follower reads.',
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
    what: 'A configuration stays in effect after its entry is truncated.',
    violates: 'Configurations Match the Log; Leader Completeness by disjoint majorities.',
    edits: [{ file: 'src/managed/core/raft/log.ts', text: 'this.configurations.truncate(from)', run: '' }],
  },
  {
    id: 'raft/first-of-several-configurations',
    protocol: 'raft',
    what: 'A follower adopts only the first of several configurations in one append.',
    violates: 'Configurations Match the Log.',
    profile: 'membership',
    edits: [
      {
        file: 'src/managed/core/raft/log.ts',
        text: 'for (const entry of newEntries) this.append(entry)',
        run: "for (const entry of newEntries) this.append(entry); this.configurations.truncate((newEntries.find(({ kind }) => kind === 'configuration')?.index ?? Infinity) + 1)",
      },
    ],
  },
  {
    id: 'raft/joint-counts-incoming-only',
    protocol: 'raft',
    what: 'A joint configuration requires only a majority of C_new.',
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
    what: 'A removed member keeps campaigning, and voters respond despite the lease.',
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
    what: 'A leader keeps leading after its removal is committed.',
    violates: 'Removed Leader Steps Down.',
    edits: [{ file: 'src/managed/core/raft/membership.ts', text: '!state.quorum.has(state.id)', instead: 'false' }],
  },
  {
    id: 'raft/witness-campaigns',
    protocol: 'raft',
    what: 'A witness campaigns. Needs a witness.',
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
    what: 'A witness serves reads although it stores no state. Needs a witness and follower reads.',
    violates: 'Linearizability.',
    edits: [{ file: 'src/managed/core/raft/machine.ts', text: 'return this.#isStateless', run: 'return false' }],
  },
  {
    id: 'raft/transfer-without-election',
    protocol: 'raft',
    what: 'The receiver of TimeoutNow becomes leader immediately, in the same term.',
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
    what: 'A transfer target gets TimeoutNow before it has caught up, and voters skip the log comparison.',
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
    what: 'A snapshot records the initial configuration instead of the current one.',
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
    violates: 'Log Matching: the entry after the snapshot has a different predecessor than on other members.',
    edits: [{ file: 'src/managed/core/raft/raft.ts', text: 'log.term(index)', instead: 'this.#state.term' }],
  },
  {
    id: 'raft/compaction-beyond-snapshot',
    protocol: 'raft',
    what: 'All records written before a snapshot are freed, including entries after its index.',
    violates: 'Crash Recovery: a restart finds entries missing.',
    edits: [{ file: 'src/managed/core/raft/machine.ts', text: 'this.#locations.oldest()', instead: 'null' }],
  },
  {
    id: 'raft/install-keeps-conflicting-tail',
    protocol: 'raft',
    what: 'A member retains the entries after a snapshot that conflicts with its log.',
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
    what: 'Recovery ignores that a received snapshot reset the log.',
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
    what: 'A follower acknowledges a fully received snapshot before it is durable.',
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
    what: 'A member starts an election without a pre-vote.',
    violates: 'Pre-Vote Before Term; a member that returns from a partition deposes the leader.',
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
    what: 'A leader keeps leading without contact with a quorum.',
    violates: 'Progress with one-way partitions: followers trust a leader that hears no one.',
    edits: [{ file: 'src/managed/core/raft/raft.ts', text: 'checkQuorum(state)', run: '' }],
  },
  {
    id: 'raft/commit-stops-early',
    protocol: 'raft',
    what: 'A leader advances the commit index only if it would advance by exactly one.',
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
    what: 'Committed entries count towards the uncommitted-bytes limit forever.',
    violates: 'Progress: the leader stops accepting proposals.',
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
    what: 'The election delay of a low-priority member has no upper limit.',
    violates: 'Progress: no member campaigns while the preferred one is down.',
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
