/** Planted bugs of primary-backup and chain replication. Each runs under the protocol in which it does harm. */
const file = (name: string): string => `src/managed/core/replication/ordered/${name}.ts`
const LEAST_STORED =
  'for (const receiver of epoch.receivers) if (receiver.isRequired) stored = Math.min(stored, receiver.stored)'
const IS_ACTIVE = 'configuration.members[position]?.incarnation === self.incarnation'
const HAS_RESTARTED = 'alive.incarnation !== incarnation'

export const PLANTED_ORDERED_BUGS = [
  {
    id: 'ordered/commit-by-majority',
    protocol: 'primary-backup',
    what: 'The primary commits what more than half of the members hold.',
    violates: 'Held by All.',
    edits: [
      {
        file: file('replication'),
        text: LEAST_STORED,
        run: 'const all = [durableMatch, ...epoch.receivers.filter((each) => each.isRequired).map((each) => each.stored)].sort((a, b) => b - a); stored = Math.min(durableMatch, all[all.length >> 1])',
      },
    ],
  },
  {
    id: 'ordered/joiner-too-early',
    protocol: 'chain',
    what: 'A joiner is admitted before it holds what is committed.',
    violates: 'Held by All; Durability.',
    edits: [{ file: file('joining'), text: 'receiver.stored >= log.committed', instead: 'true' }],
  },
  {
    id: 'ordered/old-epoch-accepted',
    protocol: 'primary-backup',
    profile: 'splits',
    what: 'Entries that were sent in an earlier epoch are appended.',
    violates: 'One Writer; Prefix.',
    edits: [
      {
        file: file('receive'),
        text: 'peer.lastContactTick = state.ticks',
        run: "peer.lastContactTick = state.ticks; if (message.kind === 'entries' && message.epoch < epoch.number && message.previous === state.log.lastIndex && message.previousEpoch === state.log.lastTerm) receiveEntries(state, from, message)",
      },
    ],
  },
  {
    id: 'ordered/epoch-not-durable',
    protocol: 'chain',
    what: 'A member works in a new epoch before that is on its disk.',
    violates: 'Epochs Rise.',
    edits: [
      {
        file: file('reconfiguration'),
        text: 'state.received = configuration',
        run: 'state.received = state.durable = configuration',
      },
    ],
  },
  {
    id: 'ordered/cuts-without-conflict',
    protocol: 'primary-backup',
    what: 'A late, short message shortens the log.',
    violates: 'Held by All.',
    edits: [
      {
        file: file('replication'),
        text: 'epoch.matched = Math.max(epoch.matched, last)',
        run: 'epoch.matched = Math.max(last, log.committed); log.truncate(epoch.matched + 1)',
      },
    ],
  },
  {
    id: 'ordered/restarts-in-its-epoch',
    protocol: 'primary-backup',
    profile: 'disk',
    what: 'A primary that has restarted continues in its epoch.',
    violates: 'One Place, One Command.',
    edits: [
      { file: file('epoch'), text: IS_ACTIVE, instead: `(position === 0 && configuration.epoch > 0) || ${IS_ACTIVE}` },
      { file: file('reconfiguration'), text: HAS_RESTARTED, instead: `id !== state.epoch.first && ${HAS_RESTARTED}` },
      // Responses to its previous incarnation would expose the bug before it does harm.
      { file: file('receive'), text: 'state.out.events.push(frameRefused(from, refusal))', run: '' },
    ],
  },
  {
    id: 'ordered/read-unconfirmed',
    protocol: 'primary-backup',
    profile: 'splits',
    what: 'The reader does not confirm its epoch.',
    violates: 'Linearizability.',
    edits: [{ file: file('reads'), text: 'joiner !== null ? [...others, joiner.id] : others', instead: '[]' }],
  },
  {
    id: 'ordered/reads-before-own-entry',
    protocol: 'primary-backup',
    profile: 'splits',
    what: 'A new primary answers reads before an entry of its epoch is committed.',
    violates: 'Linearizability.',
    edits: [{ file: file('reads'), text: 'state.knowsCommitted', instead: 'true' }],
  },
  {
    id: 'chain/head-answers',
    protocol: 'chain',
    what: 'The client is answered as soon as the disk of the head has the entry.',
    violates: 'Held by All; Durability.',
    edits: [{ file: file('replication'), text: LEAST_STORED, run: `if (!epoch.isLeader) ${LEAST_STORED}` }],
  },
  {
    id: 'chain/passes-on-before-durable',
    protocol: 'chain',
    what: 'A member forwards entries before they are durable.',
    violates: 'Prefix.',
    edits: [
      {
        file: file('replication'),
        text: "state.route === 'star' ? log.lastIndex : state.durableMatch",
        instead: 'state.epoch.isLeader ? log.lastIndex : state.epoch.matched',
      },
    ],
  },
  {
    id: 'ordered/joiner-forgotten',
    protocol: 'chain',
    profile: 'joins',
    what: 'Commits stop waiting for a silent joiner, although the proposal to admit it may be in flight.',
    violates: 'Held by All.',
    edits: [
      {
        file: file('joining'),
        text: 'epoch.joiner !== null',
        instead: '(epoch.joiner = epoch.joiner && isJoinerLost(state, epoch.joiner) ? null : epoch.joiner) !== null',
      },
    ],
  },
  {
    id: 'chain/tail-restarts-in-its-epoch',
    protocol: 'chain',
    profile: 'joins',
    what: 'A tail that has restarted continues in its epoch, without the joiner that it has proposed.',
    violates: 'Held by All.',
    edits: [
      { file: file('epoch'), text: IS_ACTIVE, instead: `(position > 0 && configuration.epoch > 0) || ${IS_ACTIVE}` },
      { file: file('reconfiguration'), text: HAS_RESTARTED, instead: 'false' },
    ],
  },
  {
    id: 'ordered/left-out-keeps-its-log',
    protocol: 'chain',
    what: 'A member that is left out keeps entries that were never committed.',
    violates: 'Left Out, Cut Back.',
    edits: [{ file: file('reconfiguration'), text: 'log.truncate(log.committed + 1)', run: '' }],
  },
  {
    id: 'ordered/stored-unmatched',
    protocol: 'primary-backup',
    what: 'A member reports its whole durable log, also what it has not matched in this epoch.',
    violates: 'Held by All; No False Accusation.',
    edits: [
      { file: file('state'), text: 'Math.min(this.epoch.matched, this.log.persisted)', instead: 'this.log.persisted' },
    ],
  },
] as const
