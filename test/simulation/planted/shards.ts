/** Planted bugs of moves, commits and sagas. `violates` begins with the invariant that catches the bug. */
const MOVES = 'src/managed/core/shards/moves'
const COMMITS = 'src/managed/core/shards/transactions'
const SAGA_DRIVER = 'src/managed/core/shards/sagas/drive.ts'
const OF_MOVES = { protocol: 'raft', profile: 'shards' } as const
const OF_COMMITS = { protocol: 'raft', profile: 'transactions' } as const

const DELETION_NOT_CARRIED = {
  file: `${MOVES}/slot-index.ts`,
  text: 'this.#onChanged(slot, name)',
  run: 'if (after) this.#onChanged(slot, name)',
}
const ADMIT = 'this.#state.sessions.admit(clientId, sequence, lowestOutstanding)'
const REFUSE = "yield* this.step(to, { kind: 'refuse', id })"
const SILENT_STEP = "if (response.kind === 'silent') return null"

export const PLANTED_SHARD_BUGS = [
  {
    ...OF_MOVES,
    id: 'shard/owner-before-session',
    what: 'A group looks at the owner of the slot before it looks for an earlier answer in the session.',
    violates:
      'Exactly-Once: the source has applied a write, answers its retry with "moved", and the target applies it again.',
    edits: [
      {
        file: 'src/managed/core/statemachine/machine.ts',
        text: ADMIT,
        instead: `((reply) => (reply ? { kind: 'answered', reply } : ${ADMIT}))(this.#extension?.interceptOperation(operation))`,
      },
    ],
  },
  {
    ...OF_MOVES,
    id: 'shard/deletion-not-carried',
    what: 'The source does not record that a key was deleted.',
    violates: 'Progress: count and sum do not agree, and the move is rolled back.',
    edits: [DELETION_NOT_CARRIED],
  },
  {
    ...OF_MOVES,
    id: 'shard/deletion-not-carried-unchecked',
    what: 'The source does not record a deletion, and the target does not compare count and sum.',
    violates: 'Nothing Back: the deleted key is there again.',
    edits: [
      DELETION_NOT_CARRIED,
      { file: `${MOVES}/target.ts`, text: 'totalsMatch(page.total, this.#index.total(this.#slots))', instead: 'true' },
    ],
  },
  {
    ...OF_MOVES,
    id: 'shard/thaw-before-refuse',
    what: 'A cancelled move thaws the source before the target has refused.',
    violates: 'One Owner: the last page reaches the target in between.',
    edits: [
      {
        file: `${MOVES}/calls.ts`,
        text: REFUSE,
        instead: `(yield* this.step(from, { kind: 'thaw', id, isRefused: true })) && (${REFUSE})`,
      },
    ],
  },
  {
    ...OF_MOVES,
    id: 'shard/own-unchecked',
    what: 'The target owns the slots as soon as the source is frozen, before it has the last changes and before count and sum agree.',
    violates: 'Nothing Lost: the last writes of the source are missing.',
    edits: [
      {
        file: `${MOVES}/target.ts`,
        text: 'this.#index.put(address, value)',
        run: 'if (page.total !== null) return true; this.#index.put(address, value)',
      },
    ],
  },
  {
    ...OF_MOVES,
    id: 'shard/bound-ignored',
    what: 'The ring gives each slot to the next point, however full its group is.',
    violates: 'Bounded Load: one group owns too many slots.',
    edits: [{ file: 'src/managed/core/shards/table.ts', text: 'slots.length < capacity', instead: 'true' }],
  },
  {
    ...OF_MOVES,
    id: 'shard/table-drawn-anew',
    what: 'A new group gets its slots from a table that is recomputed, not from the table as it is.',
    violates: 'Least Moves: slots move between the old groups too.',
    edits: [
      {
        file: 'src/managed/core/shards/table-changes.ts',
        text: 'evenOut(grown.groups, (id, mean) => (id === added ? Math.floor(mean) : 0))',
        instead: `grown.groups.flatMap(({ id }, at, all) => transfersTo(all, [...Array(SLOTS).keys()].filter((slot) => Math.floor((slot * all.length) / SLOTS) === at), id))
        .filter(({ from, to }) => from !== to)`,
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'commit/told-before-decided',
    what: 'The client is told "committed" as soon as all groups have voted yes.',
    violates: 'Atomic: the decision is lost, and the coordinator aborts.',
    edits: [
      {
        file: `${COMMITS}/commit.ts`,
        text: "if (this.#routes.table().commit === 'three-phase') return yield* this.#inThreePhases(committed, coordinator)",
        run: "plantedRun(this.#decide(id, coordinator, groups, 'commit'), this.#env, () => undefined); return committed",
      },
      {
        file: `${COMMITS}/commit.ts`,
        text: "import type { CommitTimes } from './limits'",
        add: "import { run as plantedRun } from '../procedure'",
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'commit/yes-before-committed',
    what: 'A leader answers "prepare" from its memory, before the entry is committed.',
    violates: 'Every Yes: the next leader knows nothing of the yes.',
    edits: [
      {
        file: 'src/managed/runtime/shards/member.ts',
        text: "import { Driver } from '../driver'",
        add: "import { decodeLedgerRequest as plantedRequest } from '../../core/shards'",
      },
      {
        file: 'src/managed/runtime/shards/member.ts',
        text: 'driver.propose(payload, done, undefined, requirement)',
        run: `if (plantedRequest(payload)?.kind !== 'prepare' || !driver.machine.status().isLeader) return driver.propose(payload, done, undefined, requirement)
          const copy = new ShardMachine(group, this.#options.firstTable); copy.restore(driver.state.snapshot())
          driver.propose(payload, () => undefined); done({ kind: 'applied', reply: copy.apply(payload) })`,
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'commit/aborts-alone',
    what: 'A prepared group times out on an unreachable coordinator, and aborts.',
    violates: 'Atomic: the coordinator had decided to commit.',
    edits: [
      { file: `${COMMITS}/finish.ts`, text: '(yield* isGroupRemoved(coordinator, this.#leader))', instead: 'true' },
    ],
  },
  {
    protocol: 'raft',
    profile: 'three-phase',
    id: 'commit/commits-alone',
    what: 'A group that ends a three-phase commit commits, although no group has pre-committed.',
    violates: 'Every Yes: another group never voted, or voted no.',
    edits: [
      {
        file: `${COMMITS}/finish.ts`,
        text: "stages.includes('abort') || !stages.includes('pre-committed')",
        instead: 'false',
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'commit/silence-is-yes',
    what: 'A group that does not answer "prepare" counts as a yes.',
    violates: 'Every Yes: the transaction commits without that group.',
    edits: [
      {
        file: `${COMMITS}/commit.ts`,
        text: "replyIn(response)?.kind === 'transacted'",
        instead: "response.kind === 'silent' || replyIn(response)?.kind === 'transacted'",
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'commit/last-decision-wins',
    what: 'A later decision replaces the first one.',
    violates: 'Decided Once: a slow client commits what the coordinator has aborted.',
    edits: [
      {
        file: `${COMMITS}/coordinator.ts`,
        text: 'record !== undefined && record.outcome === null',
        instead: 'record !== undefined',
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'commit/read-past-lock',
    what: 'A transaction reads a key that a prepared transaction will write.',
    violates: 'Locked Until Resolved, and so Strict Serializability: a reader sees one half of a transaction.',
    edits: [{ file: `${COMMITS}/key-locks.ts`, text: 'this.#writers.get(name) ?? null', instead: 'null' }],
  },
  {
    ...OF_COMMITS,
    id: 'commit/unlocks-at-yes',
    what: 'A group holds no locks once it has voted yes.',
    violates: 'Locked Until Resolved: an update is lost.',
    edits: [{ file: `${COMMITS}/participant.ts`, text: 'this.locks.lock(id, part)', run: '' }],
  },
  {
    ...OF_COMMITS,
    id: 'saga/undo-forward',
    what: 'A saga undoes its steps from the first to the last.',
    violates: 'All Done Or Undone: the steps are not undone in reverse.',
    edits: [
      {
        file: 'src/managed/core/shards/sagas/log.ts',
        text: 'steps[done - 1]?.undo',
        instead: 'done > 0 ? steps[failure.step - done]?.undo : null',
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'saga/undo-anew',
    what: 'Each copy of an undo counts as a new request.',
    violates: 'All Done Or Undone: a step is undone twice.',
    edits: [
      {
        file: `${COMMITS}/participant.ts`,
        text: 'if (receipt) return vote(receipt)',
        run: 'if (receipt && !isUndo) return vote(receipt)',
      },
    ],
  },
  {
    ...OF_COMMITS,
    id: 'saga/undo-in-doubt',
    what: 'A saga treats a step with an unknown outcome as failed, and compensates.',
    violates: 'All Done Or Undone: the step has taken effect, and is never undone.',
    edits: [
      {
        file: SAGA_DRIVER,
        text: SILENT_STEP,
        run: "if (response.kind === 'silent') return isUndo ? null : { ...NO_EFFECT, failure: { why: 'mismatch', key: 'unknown' } }",
      },
    ],
  },
] as const
