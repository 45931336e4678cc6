/**
 * Planted bugs of Multi-Paxos: source mutations that the simulator must detect (see edits.ts). Lease, membership and
 * snapshot bugs show only in runs that use those features.
 */
export const PLANTED_PAXOS_BUGS = [
  {
    id: 'paxos/promise-not-persisted',
    protocol: 'paxos',
    what: 'An acceptor responds to a prepare without persisting the promise.',
    violates: 'Promise: after a restart it accepts below what it had promised, and two values are chosen.',
    edits: [
      {
        file: 'src/managed/core/paxos/state.ts',
        text: 'this.promised !== this.#written.promised || this.#areMembersUnwritten',
        instead: 'false',
      },
      {
        file: 'src/managed/core/paxos/state.ts',
        text: '{ promised: this.promised, chosen: Math.max(chosen, this.#written.chosen) }',
        instead: '{ ...this.#written, chosen: Math.max(chosen, this.#written.chosen) }',
      },
    ],
  },
  {
    id: 'paxos/members-in-force-not-written',
    protocol: 'paxos',
    what: 'The activation of a membership change is persisted only with the next write.',
    violates: 'Progress: after a restart, members that have left are asked for promises.',
    profile: 'membership',
    edits: [
      {
        file: 'src/managed/core/paxos/state.ts',
        text: 'chosen > this.#written.chosen && this.history.since(chosen + 1) > this.#written.chosen + 1',
        instead: 'false',
      },
      {
        file: 'src/managed/core/paxos/reconfiguration.ts',
        text: `current.isQuorum(
    (id) => (id === state.id ? state.chosenDurable : (proposer.flows.get(id)?.chosen ?? 0)) >= last,
  )`,
        instead: 'true',
      },
    ],
  },
  {
    id: 'paxos/accepts-below-promise',
    protocol: 'paxos',
    what: 'An acceptor accepts a value in a ballot below its promise.',
    violates: 'Promise: nothing is accepted below the promised ballot.',
    edits: [
      {
        file: 'src/managed/core/paxos/acceptor.ts',
        text: `if (ballot < state.promised) {
    state.send(from, { kind: 'refusal', ballot, promised: state.promised })
    return
  }
  state.fact({ kind: 'granted', asked: ballot, promised: state.promised })`,
        run: "state.fact({ kind: 'granted', asked: ballot, promised: state.promised })",
      },
    ],
  },
  {
    id: 'paxos/own-promise-not-heeded',
    protocol: 'paxos',
    what: 'A proposer keeps accepting its own values in its ballot after promising a higher one.',
    violates: 'Promise: nothing is accepted below the promised ballot.',
    edits: [
      {
        file: 'src/managed/core/paxos/acceptor.ts',
        text: 'preempted(state, ballot, `${from} prepares a later ballot`)',
        run: '',
      },
    ],
  },
  {
    id: 'paxos/timeout-stays',
    protocol: 'paxos',
    what: 'A proposer does not back off after phase 1 times out.',
    violates: 'Progress when message delays approach the timeout.',
    profile: 'timeouts',
    edits: [
      {
        file: 'src/managed/core/paxos/election-state.ts',
        text: 'Math.min(this.failures, DOUBLINGS_MAX)',
        instead: '0',
      },
    ],
  },
  {
    id: 'paxos/adopts-first-reported',
    protocol: 'paxos',
    what: 'A proposer adopts the first value reported for a slot, not the one of the highest ballot.',
    violates: 'Safety of proposals: above the ballot in which a value is chosen, only that value is proposed.',
    edits: [{ file: 'src/managed/core/paxos/phase-one.ts', text: 'existing.ballot >= entry.ballot', instead: 'true' }],
  },
  {
    id: 'paxos/ballots-not-unique',
    protocol: 'paxos',
    what: 'All proposers use the same ordinal, so that two of them may use one ballot.',
    violates: 'Ballots: one proposer for each ballot; one value for each slot and ballot.',
    edits: [
      {
        file: 'src/managed/core/paxos/phase-one.ts',
        text: 'ballotAbove(Math.max(state.promised, state.highestSeen), ordinal)',
        instead: 'ballotAbove(Math.max(state.promised, state.highestSeen), 0)',
      },
      { file: 'src/managed/core/paxos/refusal.ts', text: 'ballot === 0', instead: 'true' },
    ],
  },
  {
    id: 'paxos/unheard-slots-skipped',
    protocol: 'paxos',
    what: 'A new leader does not learn the slots that an acceptor reported as chosen, and fills them with no-ops.',
    violates: 'Safety of proposals; consistency: a chosen slot is overwritten.',
    edits: [
      { file: 'src/managed/core/paxos/phase-one.ts', text: 'log.chosen < proposer.reportedChosen', instead: 'false' },
      { file: 'src/managed/core/paxos/proposer.ts', text: 'if (proposer.isBehindReports) return', run: '' },
    ],
  },
  {
    id: 'paxos/gaps-filled-with-own-values',
    protocol: 'paxos',
    what: 'A new leader drops what phase 1 reported and fills the slots with its own values.',
    violates: 'Safety of proposals; consistency: a chosen slot is overwritten.',
    edits: [
      {
        file: 'src/managed/core/paxos/phase-one.ts',
        text: 'proposer.startSlot = proposer.nextSlot',
        run: 'proposer.startSlot = proposer.nextSlot; proposer.adopted.clear()',
      },
      {
        file: 'src/managed/core/paxos/proposer.ts',
        text: 'proposer.nextSlot <= proposer.recoveredTo',
        instead: 'false',
      },
    ],
  },
  {
    id: 'paxos/counts-other-ballots',
    protocol: 'paxos',
    what: 'A proposer counts what acceptors reported in phase 1, accepted in earlier ballots, as accepted in its own.',
    violates: 'Consistency: a slot counts as chosen although no quorum accepted it in one ballot.',
    edits: [
      {
        file: 'src/managed/core/paxos/proposer-state.ts',
        text: 'this.released = released',
        run: 'this.released = released; this.reporters = new Map()',
      },
      {
        file: 'src/managed/core/paxos/phase-one.ts',
        text: 'adopt(proposer, entry)',
        run: 'adopt(proposer, entry); proposer.reporters.set(entry.slot, [...(proposer.reporters.get(entry.slot) ?? []), from])',
      },
      {
        file: 'src/managed/core/paxos/proposer.ts',
        text: 'state.log.put(entry)',
        run: 'const slot = state.log.put(entry); for (const id of proposer.reporters.get(entry.slot) ?? []) slot.acceptors |= state.history.at(entry.slot).bitOf(id)',
      },
      { file: 'src/managed/core/paxos/proposer.ts', text: 'response.ballot !== proposer.ballot', instead: 'false' },
    ],
  },
  {
    id: 'paxos/chosen-in-any-ballot',
    protocol: 'paxos',
    what: 'When the leader reports a slot as chosen, a learner uses its own value from any ballot.',
    violates: 'Executed prefix: equal on all members.',
    edits: [
      {
        file: 'src/managed/core/paxos/slot-log.ts',
        text: 'if (entry?.accepted.ballot === ballot) entry.isChosen = true',
        run: 'if (entry) entry.isChosen = true',
      },
    ],
  },
  {
    id: 'paxos/learned-ballot-not-promised',
    protocol: 'paxos',
    what: 'A member learns a value from a higher ballot without promising that ballot or stepping down.',
    violates:
      'Promise; executed prefix: it announces the slot as chosen in its old ballot, so followers apply its losing proposal.',
    edits: [{ file: 'src/managed/core/paxos/learner.ts', text: 'ballot <= state.promised', instead: 'true' }],
  },
  {
    id: 'paxos/phase-one-kept-after-preemption',
    protocol: 'paxos',
    what: 'A preempted leader continues in a higher ballot without a new phase 1.',
    violates: 'Safety of proposals; consistency: a chosen slot is overwritten.',
    edits: [
      {
        file: 'src/managed/core/paxos/phase-one.ts',
        text: 'stepDown(state, `${from} has promised a later ballot`)',
        run: `
        if (!proposer.isLeading) return stepDown(state, 'preempted')
        const slot = state.log.chosen + 1
        state.proposer = new ProposerState(ballotAbove(refusal.promised, state.ordinal ?? 0), slot, proposer.sinceTick, 0)
        Object.assign(state.proposer, { reports: proposer.reports, isLeading: true, isPrepared: true, nextSlot: slot, startSlot: slot })
        state.promise(state.proposer.ballot)
      `,
      },
    ],
  },
  {
    id: 'paxos/snapshot-forgets-promise',
    protocol: 'paxos',
    what: 'The hard state that is rewritten with a snapshot omits the promised ballot.',
    violates: 'Promise: lost once the records before the snapshot are freed.',
    edits: [
      {
        file: 'src/managed/core/paxos/paxos.ts',
        text: 'this.#state.hardState',
        instead: '{ ...this.#state.hardState, promised: 0 }',
      },
    ],
  },
  {
    id: 'paxos/trimmed-past-the-snapshot',
    protocol: 'paxos',
    what: 'The log is trimmed up to the applied index instead of the snapshot index.',
    violates: 'Trimming: only slots that a durable snapshot covers are discarded.',
    edits: [
      {
        file: 'src/managed/core/paxos/paxos.ts',
        text: 'Math.min(head.index, log.applied) - config.limits.trailingEntriesMax',
        instead: 'log.applied',
      },
    ],
  },
  {
    id: 'paxos/alpha-ignored',
    protocol: 'paxos',
    what: 'A membership change takes effect in the next slot, although later slots are already proposed.',
    violates: 'Configuration: the slots up to i - alpha determine the configuration of slot i.',
    edits: [
      {
        file: 'src/managed/core/paxos/reconfiguration.ts',
        text: 'slot + options.alpha',
        instead: 'Math.max(slot, history.newest.from) + 1',
      },
    ],
  },
  {
    id: 'paxos/pending-members-not-in-snapshot',
    protocol: 'paxos',
    what: 'A snapshot omits a membership change that is chosen but not yet in effect.',
    violates: 'Configuration: a restored member does not know the members of the slots that follow.',
    edits: [
      {
        file: 'src/managed/core/paxos/paxos.ts',
        text: 'from > index + 1 && from <= index + options.alpha',
        instead: 'false',
      },
    ],
  },
  {
    id: 'paxos/accept-answered-before-durable',
    protocol: 'paxos',
    what: 'An acceptor acknowledges an accept before the value is durable.',
    violates: 'Consistency: a chosen value is lost with a crash, and another is chosen.',
    edits: [
      {
        file: 'src/managed/core/paxos/acceptor.ts',
        text: "state.sendDurable(from, { kind: 'accepted', ballot, from: first, to: last, chosen: log.chosen })",
        run: "state.send(from, { kind: 'accepted', ballot, from: first, to: last, chosen: log.chosen })",
      },
    ],
  },
  {
    id: 'paxos/own-accept-counted-before-durable',
    protocol: 'paxos',
    what: 'A proposer counts its own acceptor before the value is durable.',
    violates: 'Consistency: a chosen value is lost with a crash, and another is chosen.',
    edits: [
      {
        file: 'src/managed/core/paxos/proposer.ts',
        text: "state.fact({ kind: 'proposed', ballot: proposer.ballot, entry })",
        run: "state.fact({ kind: 'proposed', ballot: proposer.ballot, entry }); countAcceptances(state, proposer, state.id, entry.slot, entry.slot)",
      },
    ],
  },
  {
    id: 'paxos/prepare-sent-before-durable',
    protocol: 'paxos',
    what: 'A proposer sends prepares before its own promise is durable.',
    violates: 'Ballots: after a crash it uses the same ballot again.',
    edits: [
      {
        file: 'src/managed/core/paxos/phase-one.ts',
        text: `state.sendDurable(id, {
      kind: 'prepare',
      ballot: proposer.ballot,
      from: report?.next ?? proposer.from,
      released: proposer.released,
    })`,
        run: `
        state.send(id, { kind: 'prepare', ballot: proposer.ballot, from: report?.next ?? proposer.from, released: proposer.released })
        state.fact({ kind: 'asked', ballot: proposer.ballot })
      `,
      },
    ],
  },
  {
    id: 'paxos/settled-by-slot',
    protocol: 'paxos',
    what: 'A proposal is reported as successful whichever value is chosen in its slot.',
    violates: 'Linearizability: a client is told that its write took effect, and it did not.',
    edits: [{ file: 'src/managed/core/paxos/proposals.ts', text: 'placed.ballot === origin', instead: 'true' }],
  },
  {
    id: 'paxos/read-without-quorum',
    protocol: 'paxos',
    what: 'A leader serves reads without confirming its ballot with a quorum.',
    violates: 'Linearizable reads: a read sees all that was chosen before it began.',
    edits: [{ file: 'src/managed/core/paxos/read-service.ts', text: 'hasLease(state, proposer)', instead: 'true' }],
  },
  {
    id: 'paxos/read-before-recovered',
    protocol: 'paxos',
    what: 'A new leader serves reads before the values that phase 1 found are chosen.',
    violates: 'Linearizable reads: a read sees all that was chosen before it began.',
    edits: [
      {
        file: 'src/managed/core/paxos/read-service.ts',
        text: 'state.log.chosen >= proposer.recoveredTo && isWindowPrepared(state, proposer)',
        instead: 'true',
      },
    ],
  },
  {
    id: 'paxos/lease-kept-after-preemption',
    protocol: 'paxos',
    what: 'A preempted leader keeps serving reads from its old lease.',
    violates: 'Linearizable reads, with leases.',
    edits: [
      {
        file: 'src/managed/core/paxos/paxos.ts',
        text: "if (state.forwards.reads.size >= readsWaitingMax) return { kind: 'busy' }",
        run: `
        if (state.options.reads === 'lease' && state.lastProposer && state.ticks < state.steppedDownTick + state.options.leaseTicks) {
          state.fact({ kind: 'read-begun', ballot: 0, round: token })
          state.fact({ kind: 'read-safe', ballot: 0, round: token, index: state.log.chosen })
          state.safeReads.push({ index: state.log.chosen, tokens: [token] })
          return { kind: 'waiting' }
        }
        if (state.forwards.reads.size >= readsWaitingMax) return { kind: 'busy' }
      `,
      },
    ],
  },
  {
    id: 'paxos/lease-from-answer',
    protocol: 'paxos',
    what: 'A lease starts when an acceptor has responded, not when the request was sent.',
    violates: 'Leases: two leaders may serve reads at once, when response delays use up the margin of the lease.',
    profile: 'leases',
    edits: [
      {
        file: 'src/managed/core/paxos/read-service.ts',
        text: 'proposer.roundTicks.get(round) ?? -1',
        instead: 'state.ticks',
      },
    ],
  },
  {
    id: 'paxos/lease-not-honoured',
    protocol: 'paxos',
    what: 'An acceptor promises a later ballot while the lease that it granted still runs.',
    violates: 'Leases: two leaders at once may answer reads.',
    edits: [
      {
        file: 'src/managed/core/paxos/state.ts',
        text: "this.options.reads === 'lease' && this.ticks < this.lease.untilTick",
        instead: 'false',
      },
    ],
  },
  {
    id: 'paxos/lease-granted-without-promise',
    protocol: 'paxos',
    what: 'An acceptor grants a lease before its promise is durable, and forgets the lease in a restart.',
    violates: 'Leases: two leaders at once may answer reads.',
    edits: [
      {
        file: 'src/managed/core/paxos/acceptor.ts',
        text: `state.promise(ballot)
    state.lease = { ballot, untilTick: state.ticks + state.options.leaseTicks }`,
        run: 'state.lease = { ballot, untilTick: state.ticks + state.options.leaseTicks }',
      },
    ],
  },
  {
    id: 'paxos/lease-kept-after-handover',
    protocol: 'paxos',
    what: 'A leader keeps using its lease after sending take-over.',
    violates: 'Leases: acceptors release them for the successor.',
    edits: [
      {
        file: 'src/managed/core/paxos/read-service.ts',
        text: 'proposer.hasForfeitedLease || proposer.handover',
        instead: 'false',
      },
    ],
  },
  {
    id: 'paxos/new-voters-not-asked',
    protocol: 'paxos',
    what: 'A leader proposes in the slots of a new configuration without the promises of a majority of it.',
    violates: 'Safety of proposals; consistency.',
    edits: [
      { file: 'src/managed/core/paxos/proposer.ts', text: 'proposer.isPreparedFor(history.at(slot))', instead: 'true' },
    ],
  },
  {
    id: 'paxos/counted-by-newest-members',
    protocol: 'paxos',
    what: 'A proposer counts acceptances in the newest configuration instead of that of the slot.',
    violates: 'Learning; consistency: a value counts as chosen although no quorum of its slot accepted it.',
    edits: [
      {
        file: 'src/managed/core/paxos/proposer.ts',
        text: 'configuration.bitOf(id)',
        instead: 'history.newest.configuration.bitOf(id)',
      },
      {
        file: 'src/managed/core/paxos/proposer.ts',
        text: 'configuration.isChosenBy(entry.acceptors)',
        instead: 'history.newest.configuration.isChosenBy(entry.acceptors)',
      },
    ],
  },
  {
    id: 'paxos/uncommitted-bytes-kept',
    protocol: 'paxos',
    what: 'A proposal that lost its slot counts towards the uncommitted-bytes limit forever.',
    violates: 'Progress: the leader stops accepting proposals.',
    profile: 'options',
    edits: [
      {
        file: 'src/managed/core/paxos/proposals.ts',
        text: "this.refuse(placed.token, { kind: 'not-leader', leaderId })",
        run: "this.bytes += placed.bytes; this.refuse(placed.token, { kind: 'not-leader', leaderId })",
      },
    ],
  },
] as const
