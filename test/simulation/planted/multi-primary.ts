/** Planted bugs of multi-primary replication. */
import type { BugWithEdits } from './edits'

const inFolder = (name: string): string => `src/managed/core/replication/multi-primary/${name}.ts`
const REPLICA = inFolder('replica')
const READY = { file: inFolder('inbox'), text: 'coversAll(this.#replica.applied, update.after)' }

const BUGS: readonly Omit<BugWithEdits, 'protocol'>[] = [
  {
    id: 'multi/applied-before-its-causes',
    what: 'An update waits only for the earlier ones of its own writer.',
    violates: 'Causal Order.',
    edits: [{ ...READY, instead: 'numberOf(this.#replica.applied, update.dot.writer) === update.dot.number - 1' }],
  },
  {
    id: 'multi/gap-skipped',
    what: 'The vector jumps to the newest number of a writer.',
    violates: 'No Gaps.',
    edits: [
      {
        ...READY,
        instead: 'coversAll(new Map(this.#replica.applied).set(update.dot.writer, update.dot.number), update.after)',
      },
    ],
  },
  {
    id: 'multi/bare-wall-clock',
    what: 'The stamp of an update is the wall time of its member.',
    violates: 'Seen Loses.',
    edits: [{ file: inFolder('member'), text: 'replica.clock.next(atMs)', instead: 'atMs * 1000' }],
  },
  {
    id: 'multi/tie-by-arrival',
    what: 'Of two writes with equal stamps, the one that arrives last wins.',
    violates: 'Convergence.',
    edits: [
      {
        file: REPLICA,
        text: 'applyChange(state, change, update, after)',
        instead:
          "applyChange(change.kind === 'write' && this.keys.rules.conflicts === 'last-write' ? { ...state, versions: state.versions.filter(({ stamp }) => stamp !== update.stamp) } : state, change, update, after)",
      },
    ],
  },
  {
    id: 'multi/clock-back-after-restart',
    what: 'A member that starts forgets the stamps that it has seen.',
    violates: 'Seen Loses.',
    edits: [
      {
        file: inFolder('machine'),
        text: 'this.member.syncPeers()',
        run: 'this.member.syncPeers(); this.member.replica.clock.last = 0',
      },
      // Otherwise peers would first reject a state transfer whose versions are newer than its timestamp.
      { file: inFolder('validate'), text: 'version.stamp <= stamp', instead: 'true' },
    ],
  },
  {
    id: 'multi/counter-sends-total',
    what: 'The update of a counter carries its new sum in place of the change.',
    violates: 'Every Change Once.',
    edits: [
      {
        file: inFolder('client-requests'),
        text: 'member.write(name, change, by)',
        instead:
          "member.write(name, change.kind === 'add' ? { ...change, delta: replyToChange(before, change, keys.rules).value } : change, by)",
      },
    ],
  },
  {
    id: 'multi/removal-takes-unseen-add',
    what: 'A removal from a set also removes the adds that its writer had not seen.',
    violates: 'Add Wins.',
    edits: [
      {
        file: REPLICA,
        text: 'applyChange(state, change, update, after)',
        instead: "applyChange(state, change, update, change.kind === 'set-remove' ? this.applied : after)",
      },
    ],
  },
  {
    id: 'multi/forgotten-before-all-have-it',
    what: 'An update is purged once one other member has it.',
    violates: 'Kept for All, which is stronger than Convergence.',
    edits: [
      {
        file: inFolder('purge'),
        text: 'numberOf(peer.vector, writer)',
        instead: 'Math.max(...Array.from(peers.values(), (each) => numberOf(each.vector, writer)))',
      },
    ],
  },
  {
    id: 'multi/deletion-forgotten-early',
    what: 'A deleted key is purged before every member holds the deletion.',
    violates: 'Kept for All.',
    edits: [{ file: inFolder('purge'), text: 'tombstones.size > TOMBSTONES_MAX', instead: 'true' }],
  },
  {
    id: 'multi/state-laid-over',
    what: 'The state of another member replaces the keys instead of being merged.',
    violates: 'Convergence.',
    edits: [
      {
        file: REPLICA,
        text: `merge(
        { context: this.applied, versions: local.versions },
        { context: vector, versions: remote.versions },
      )`,
        instead: 'remote',
      },
    ],
  },
  {
    id: 'multi/position-not-awaited',
    what: 'A member answers before it has reached the position of the session.',
    violates: 'Read your writes.',
    edits: [{ file: inFolder('client-requests'), text: 'coversAll(replica.applied, required)', instead: 'true' }],
  },
]

export const PLANTED_MULTI_PRIMARY_BUGS = BUGS.map((bug) => ({ ...bug, protocol: 'multi-primary' as const }))
