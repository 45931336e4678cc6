/**
 * Planted bugs of PBFT: source mutations that the simulator must detect (see edits.ts). Most show only with a Byzantine
 * replica, and `request-not-authenticated` only if clients sign their commands.
 */
export const PLANTED_PBFT_BUGS = [
  {
    id: 'pbft/votes-by-message',
    protocol: 'pbft',
    what: 'Prepares and commits are tallied by messages instead of distinct senders.',
    violates: 'Certificates: a quorum of different replicas; Agreement.',
    edits: [
      { file: 'src/managed/core/pbft/ordering.ts', text: 'slot.prepares.has(sender)', instead: 'false' },
      { file: 'src/managed/core/pbft/ordering.ts', text: 'slot.commits.has(sender)', instead: 'false' },
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: 'prepares.slice(0, needed)',
        instead: 'prepares.filter(({ replica }, i) => prepares[i - 1]?.replica !== replica).slice(0, needed)',
      },
      { file: 'src/managed/core/pbft/slot.ts', text: '!this.has(vote.sender)', instead: 'true' },
    ],
  },
  {
    id: 'pbft/votes-of-old-views-counted',
    protocol: 'pbft',
    what: 'Prepares and commits are not bound to the view: those of earlier views still count.',
    violates: 'Certificates: they include a vote that a correct replica did not send in this view.',
    edits: [{ file: 'src/managed/core/pbft/slot.ts', text: 'this.#votes = []', run: '' }],
  },
  {
    id: 'pbft/prepared-certificate-dropped',
    protocol: 'pbft',
    what: 'A view change carries no prepared certificates.',
    violates: 'Prepared Certificates Survive View Changes; Agreement.',
    edits: [
      { file: 'src/managed/core/pbft/suspicions.ts', text: 'slot.prepared ? [slot.prepared] : []', instead: '[]' },
    ],
  },
  {
    id: 'pbft/lowest-view-chosen',
    protocol: 'pbft',
    what: 'Of two prepared certificates for one sequence number the one of the lower view is chosen.',
    violates: 'Prepared Certificates Survive View Changes; Agreement.',
    edits: [
      { file: 'src/managed/core/pbft/view-entry.ts', text: 'one.view > other.view', instead: 'one.view < other.view' },
    ],
  },
  {
    id: 'pbft/new-view-not-checked',
    protocol: 'pbft',
    what: 'A backup enters a new view without computing its content itself.',
    violates: 'Prepared Certificates Survive View Changes; Agreement.',
    edits: [
      {
        file: 'src/managed/core/pbft/view-entry.ts',
        text: "state.out.controls.push({ token: pending.token, outcome: { kind: 'done' } })\n}",
        add: `
        function uncheckedPlan(state, { view, viewChanges }) {
          const found = viewChanges.map((frame) => decodeFrame(frame))
          const inside = found.flatMap((each) => (each?.message.kind === 'view-change' && each.message.view === view ? [each.message] : []))
          const senders = [...new Set(found.map((each) => each?.sender))]
          if (inside.length < found.length || senders.length < Math.max(found.length, state.group.quorum.size)) return null
          state.note({ kind: 'unfounded', view })
          return planNewView(state.group, inside)
        }
        `,
      },
      {
        file: 'src/managed/core/pbft/view-entry.ts',
        text: 'checkedPlan(state, message)',
        instead: 'checkedPlan(state, message) ?? uncheckedPlan(state, message)',
      },
    ],
  },
  {
    id: 'pbft/new-view-by-fewer',
    protocol: 'pbft',
    what: 'A new-view is accepted with less than a quorum of view changes.',
    violates: 'Certificates; Prepared Certificates Survive View Changes.',
    edits: [
      { file: 'src/managed/core/pbft/view-entry.ts', text: 'senders.size < state.group.quorum.size', instead: 'false' },
    ],
  },
  {
    id: 'pbft/stated-checkpoint-not-checked',
    protocol: 'pbft',
    what: 'The checkpoint in a view change is accepted without verifying its certificate.',
    violates: 'Stable Checkpoints: a quorum holds the state.',
    edits: [{ file: 'src/managed/core/pbft/view-entry.ts', text: '!isStable(state, stable)', instead: 'false' }],
  },
  {
    id: 'pbft/commit-by-f-plus-one',
    protocol: 'pbft',
    what: 'f + 1 commits count as a quorum.',
    violates: 'Certificates; Agreement after a view change.',
    edits: [
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: 'votes.length >= state.group.quorum.size',
        instead: 'votes.length >= state.group.quorum.weakSize',
      },
      {
        file: 'src/managed/core/pbft/group.ts',
        text: "this.#areSigned('commit', certificate, certificate.commits, this.quorum.size)",
        instead: "this.#areSigned('commit', certificate, certificate.commits, this.quorum.weakSize)",
      },
    ],
  },
  {
    id: 'pbft/checkpoint-stable-on-own-word',
    protocol: 'pbft',
    what: 'A replica treats its own checkpoint as stable, and discards entries that others still need.',
    violates: 'Stable Checkpoints: a quorum holds the state.',
    edits: [
      {
        file: 'src/managed/core/pbft/checkpoints.ts',
        text: 'certificateOf(state, checkpoint.sequence, checkpoint.digest, state.group.quorum.size)',
        instead:
          'certificateOf(state, checkpoint.sequence, checkpoint.digest, sender === state.me ? 1 : state.group.quorum.size)',
      },
    ],
  },
  {
    id: 'pbft/checkpoint-before-durable',
    protocol: 'pbft',
    what: 'A checkpoint is sent to a lagging replica before its snapshot is durable.',
    violates: 'Stable Checkpoints: after a crash the state that was vouched for is gone.',
    edits: [{ file: 'src/managed/core/pbft/checkpoints.ts', text: 'index > state.durableSnapshot', instead: 'false' }],
  },
  {
    id: 'pbft/future-watermark-accepted',
    protocol: 'pbft',
    what: 'Sequence numbers above the high watermark are assigned and accepted.',
    violates: 'Watermarks.',
    edits: [{ file: 'src/managed/core/pbft/ordering.ts', text: 'sequence <= state.highWatermark', instead: 'true' }],
  },
  {
    id: 'pbft/duplicates-executed',
    protocol: 'pbft',
    what: 'A request that was ordered twice is executed twice.',
    violates: 'One Execution per Request.',
    edits: [{ file: 'src/managed/core/pbft/execution.ts', text: 'state.window.has(item.id)', instead: 'false' }],
  },
  {
    id: 'pbft/request-window-not-checkpointed',
    protocol: 'pbft',
    what: 'Checkpoints omit the ids of recently executed requests.',
    violates: 'One Execution per Request, after a state transfer or a restart; Stable Checkpoints (digests differ).',
    edits: [
      {
        file: 'src/managed/core/pbft/checkpoints.ts',
        text: 'savedWindow ?? state.window.encode()',
        instead: 'new Uint8Array(0)',
      },
    ],
  },
  {
    id: 'pbft/second-pre-prepare-accepted',
    protocol: 'pbft',
    what: 'A second pre-prepare for the same view and sequence number replaces the first.',
    violates: 'No Contradiction; Agreement.',
    edits: [
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: 'if (state.group.isProposal(message)) reportEquivocation(state, slot.proposal, message)\n    return',
        run: 'slot.hasVoted = false; slot.isPrepared = false',
      },
    ],
  },
  {
    id: 'pbft/timer-restarted-by-requests',
    protocol: 'pbft',
    what: 'Every request that arrives restarts the progress timer.',
    violates: 'Progress under a silent primary.',
    edits: [
      {
        file: 'src/managed/core/pbft/requests.ts',
        text: 'addOwn(state, item, token)',
        instead: 'state.timer = 0, addOwn(state, item, token)',
      },
      {
        file: 'src/managed/core/pbft/requests.ts',
        text: 'if (items === null) return',
        run: 'if (items === null) return; state.timer = 0',
      },
      { file: 'src/managed/core/pbft/timers.ts', text: 'tickOldest(state)', instead: '0' },
    ],
  },
  {
    id: 'pbft/leaves-alone',
    protocol: 'pbft',
    what: 'A replica leaves a view as soon as it suspects the primary, without waiting for other suspicions.',
    violates:
      'Convergence: after a partition it is alone in the next view, where the others have no reason to follow it.',
    edits: [
      { file: 'src/managed/core/pbft/timers.ts', text: '!isQuorumConnected(state)', instead: 'false' },
      {
        file: 'src/managed/core/pbft/suspicions.ts',
        text: 'if (isAlreadySent && state.ticks % state.config.timing.heartbeatTicks !== 0) return',
        run: 'return startViewChange(state, state.view + 1, why, [])',
      },
    ],
  },
  {
    id: 'pbft/starved-request-not-noticed',
    protocol: 'pbft',
    what: 'A replica never suspects the primary as long as any request is executed.',
    violates: 'Progress of a client that the primary starves.',
    profile: 'cunning',
    edits: [{ file: 'src/managed/core/pbft/timers.ts', text: 'tickOldest(state)', instead: '0' }],
  },
  {
    id: 'pbft/view-changes-of-any-view',
    protocol: 'pbft',
    what: 'The view changes inside a new-view may be of earlier views.',
    violates: 'Prepared Certificates Survive View Changes; Agreement.',
    profile: 'cunning',
    edits: [
      { file: 'src/managed/core/pbft/view-entry.ts', text: 'decoded.message.view !== message.view', instead: 'false' },
    ],
  },
  {
    id: 'pbft/timeout-not-doubled',
    protocol: 'pbft',
    what: 'The view-change timeout is short, and never grows.',
    violates: 'Progress once the network is slower than the timeout.',
    edits: [
      {
        file: 'src/managed/core/pbft/state.ts',
        text: 'backoff(TIMEOUT_ELECTIONS * this.config.timing.electionTicks, Math.min(this.attempts, DOUBLINGS_MAX))',
        instead: 'this.config.timing.heartbeatTicks',
      },
    ],
  },
  {
    id: 'pbft/timeout-stays',
    protocol: 'pbft',
    what: 'The view-change timeout suits a typical network, but is never doubled.',
    violates: 'Progress when message delays reach the timeout.',
    profile: 'timeouts',
    edits: [
      {
        file: 'src/managed/core/pbft/state.ts',
        text: 'backoff(TIMEOUT_ELECTIONS * this.config.timing.electionTicks, Math.min(this.attempts, DOUBLINGS_MAX))',
        instead: 'TIMEOUT_ELECTIONS * this.config.timing.electionTicks',
      },
    ],
  },
  {
    id: 'pbft/signature-not-checked',
    protocol: 'pbft',
    what: 'Signatures are not verified.',
    violates: 'Certificates: they include a vote that a correct replica never sent.',
    edits: [
      {
        file: 'src/managed/core/pbft/group.ts',
        text: 'id !== undefined && this.#signer.verify(id, this.#inContext(signed), signature)',
        instead: 'true',
      },
    ],
  },
  {
    id: 'pbft/sender-not-compared',
    protocol: 'pbft',
    what: 'The sender that the transport reports is not compared with the signer.',
    violates: 'Certificates: messages are accepted from replicas that did not sign them.',
    edits: [
      {
        file: 'src/managed/core/pbft/machine.ts',
        text: 'this.#state.group.positionOf(from) !== decoded.sender',
        instead: 'this.#state.group.positionOf(from) === null',
      },
      {
        file: 'src/managed/core/pbft/machine.ts',
        text: 'this.#dispatch(decoded, bytes)',
        run: "const sender = this.#state.group.idOf(decoded.sender); if (from !== sender) this.#state.note({ kind: 'relayed', from, sender }); this.#dispatch(decoded, bytes)",
      },
    ],
  },
  {
    id: 'pbft/digest-not-checked',
    protocol: 'pbft',
    what: 'The batch of a pre-prepare is not compared with its digest.',
    violates: 'Agreement of states: replicas execute different batches under one digest.',
    edits: [
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: '!isSame(state.group.batchDigest(sequence, batch), digest)',
        instead: 'false',
      },
    ],
  },
  {
    id: 'pbft/markers-foreseeable',
    protocol: 'pbft',
    what: 'Read markers come from a weak random generator, whose state one marker reveals.',
    violates:
      'Linearizability: a Byzantine replica gets the next marker ordered early, and a lagging one serves a stale read.',
    edits: [
      {
        file: 'src/managed/sim/protocols/pbft.ts',
        text: 'this.#keys.secretRandom(nodeId, config.random)',
        instead: 'config.random',
      },
    ],
  },
  {
    id: 'pbft/request-not-authenticated',
    protocol: 'pbft',
    what: 'Client signatures on requests are not verified.',
    violates: 'Validity.',
    edits: [
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: "item.kind === 'marker' || state.authenticate(item.data)",
        instead: 'true',
      },
    ],
  },
  {
    id: 'pbft/transferred-state-not-verified',
    protocol: 'pbft',
    what: 'A state that was transferred is not compared with the digest of its certificate.',
    violates: 'Agreement of states; One Execution per Request.',
    edits: [
      { file: 'src/managed/core/pbft/transfer.ts', text: 'isSame(digest, certificate.digest)', instead: 'true' },
      { file: 'src/managed/core/pbft/transfer.ts', text: '!isProven', instead: 'false' },
    ],
  },
  {
    id: 'pbft/fetched-entries-not-checked',
    protocol: 'pbft',
    what: 'Fetched batches are accepted without verifying their commit certificates.',
    violates: 'Agreement; Certificates.',
    edits: [
      {
        file: 'src/managed/core/pbft/catch-up.ts',
        text: '!matchesDigest || !state.group.isCommitted(entry) || decodeBatch(state.group, entry.batch) === null',
        instead: 'false',
      },
    ],
  },
  {
    id: 'pbft/prepare-before-durable',
    protocol: 'pbft',
    what: 'A prepare is sent before its pre-prepare is durable.',
    violates: 'No Contradiction across a crash.',
    edits: [
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: "state.broadcastFrame('prepare', encodeStatementFrame(signed, signature, proposal.signature), 'durable')",
        run: "state.noteSent('prepare', proposal); state.broadcastFrame('prepare', encodeStatementFrame(signed, signature, proposal.signature), 'now')",
      },
    ],
  },
  {
    id: 'pbft/pre-prepare-before-durable',
    protocol: 'pbft',
    what: 'A primary sends a pre-prepare before it is durable.',
    violates: 'Certificates: after a crash the primary may give the number to another batch.',
    edits: [
      {
        file: 'src/managed/core/pbft/ordering.ts',
        text: "state.broadcastFrame('pre-prepare', frame, 'durable')",
        run: "state.broadcastFrame('pre-prepare', frame, 'now')",
      },
    ],
  },
  {
    id: 'pbft/view-change-before-durable',
    protocol: 'pbft',
    what: 'A view change is sent before it is durable.',
    violates: 'Certificates: after a crash the replica votes in the view that it left.',
    edits: [
      {
        file: 'src/managed/core/pbft/suspicions.ts',
        text: "state.broadcastFrame('view-change', frame, 'durable')",
        run: "state.broadcastFrame('view-change', frame, 'now')",
      },
    ],
  },
  {
    id: 'pbft/view-change-not-persisted',
    protocol: 'pbft',
    what: 'A replica that has left a view forgets that in a crash.',
    violates: 'Views Are Monotonic.',
    edits: [
      {
        file: 'src/managed/core/pbft/suspicions.ts',
        text: "state.out.record(viewChangeRecord(frame), 'view')",
        run: '',
      },
    ],
  },
  {
    id: 'pbft/new-view-before-durable',
    protocol: 'pbft',
    what: 'A primary sends its new-view to a lagging replica before it is durable.',
    violates: 'No Contradiction: after a crash the primary can send a different new-view for the same view.',
    edits: [
      {
        file: 'src/managed/core/pbft/catch-up.ts',
        text: "if (state.isNewViewDurable) state.sendFrame(sender, 'new-view', state.newViewFrame)",
        run: "state.note({ kind: 'opened', view: state.view }); state.sendFrame(sender, 'new-view', state.newViewFrame)",
      },
    ],
  },
  {
    id: 'pbft/released-before-stable-is-durable',
    protocol: 'pbft',
    what: 'Records are freed when a checkpoint is stable, before its certificate is durable.',
    violates: 'Garbage Collection: after a crash a replica would know neither the checkpoint nor its earlier votes.',
    edits: [
      {
        file: 'src/managed/core/pbft/machine.ts',
        text: 'this.#locations.oldest(this.#state.durableStable)',
        instead: 'this.#locations.oldest(this.#state.stable.sequence)',
      },
    ],
  },
] as const

/** Bugs of tentative execution, which is off by default. */
export const PLANTED_TENTATIVE_BUGS = [
  {
    id: 'pbft/tentative-reply-by-f-plus-one',
    protocol: 'pbft',
    what: 'A client accepts a result that only f + 1 replicas have executed tentatively.',
    violates: 'Accepted Tentative Results Are Kept: a view change may roll the result back.',
    edits: [
      {
        file: 'src/managed/core/pbft/reply-quorum.ts',
        text: 'senders.size >= this.#quorum.size',
        instead: 'senders.size >= this.#quorum.weakSize',
      },
    ],
  },
  {
    id: 'pbft/tentative-not-rolled-back',
    protocol: 'pbft',
    what: 'A view change does not roll back the tentative execution.',
    violates: 'State Machine Safety; Exactly-Once.',
    edits: [
      {
        file: 'src/managed/core/statemachine/revocable.ts',
        text: 'if (hash === null) return',
        run: 'this.#ahead = []; this.#hash = null; return',
      },
    ],
  },
  {
    id: 'pbft/checkpoint-of-tentative-state',
    protocol: 'pbft',
    what: 'A checkpoint is taken after the next batch has been executed tentatively.',
    violates: 'Stable Checkpoints: replicas vouch for different states.',
    edits: [
      {
        file: 'src/managed/core/statemachine/revocable.ts',
        text: "assert(this.#hash === null, 'a snapshot contains no tentative commands')",
        run: '',
      },
      {
        file: 'src/managed/runtime/driver/driver.ts',
        text: 'this.#steps.push(effects)',
        run: 'this.#steps.push({ ...effects, checkpoint: false })',
      },
      {
        file: 'src/managed/runtime/driver/driver.ts',
        text: `if (effects.tentative && !hasMoreSteps && !this.#hasStopped())
      this.#tentative.execute(effects.tentative, this.#proposals)`,
        run: 'if (effects.tentative && !hasMoreSteps && !this.#hasStopped()) this.#tentative.execute(effects.tentative, this.#proposals); if (effects.checkpoint) this.#snapshots.take(this.#appliedIndex)',
      },
    ],
  },
  {
    id: 'pbft/tentative-above-uncommitted',
    protocol: 'pbft',
    what: 'A batch is executed tentatively although the previous one is not committed.',
    violates: 'Accepted Tentative Results Are Kept; Linearizability.',
    edits: [
      {
        file: 'src/managed/core/pbft/tentative.ts',
        text: 'state.slots.get(state.executed + 1)',
        instead:
          '[1, 2].map((more) => state.slots.get(state.executed + more)).find((each) => each?.isPrepared && each.commits.has(state.me) && each.batch(each.proposal.digest))',
      },
    ],
  },
  {
    id: 'pbft/tentative-before-durable',
    protocol: 'pbft',
    what: 'Tentative replies are sent before the prepared certificate is durable.',
    violates: 'Accepted Tentative Results Are Kept, after several crashes at once.',
    edits: [{ file: 'src/managed/core/pbft/tentative.ts', text: '!slot.commits.has(state.me)', instead: 'false' }],
  },
] as const
