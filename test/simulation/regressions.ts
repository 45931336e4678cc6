/**
 * Seeds that once violated an invariant in our own code, each with its story. The suite and `npm run sim --
 * --regressions` run them all.
 */
import type { ProtocolName } from '#managed/core/machine'
import type { Aim } from '#managed/sim'

export interface Regression {
  readonly protocol: ProtocolName
  readonly seed: number
  /** Absent: what the seed draws by itself. */
  readonly profile?: Aim
  readonly story: string
}

const TOKENS =
  'A leader took its own proposals to lie at consecutive indexes. With a proposal that a follower had forwarded, or a change of members, in between, a client was given ' +
  'the reply to the command of another one.'

const SHARED_FRAME =
  'Two appends that ended with the same entry were taken for the same frame: a witness was sent data, and a member with data could have been sent commands without ' +
  'theirs, since only the last entry was compared and a change of members is not stripped.'
const WITNESS_AHEAD =
  'A leader sent a witness what was not on its own disk yet, and crashed: the witness, which cannot lead, was the only one with the entry and refused every vote.'
const WITNESS_LEFT_AHEAD =
  'A leader that had removed itself went on until the change was committed, and sent a witness entries that the only other voter had not got yet. Then it left: ' +
  'the witness refused that voter, and nobody could lead any more.'
const ASKS_WHILE_BEHIND =
  'A replica that had fallen behind asked again and again for what the others had executed long ago. Each time they ordered it once more, so that checkpoints moved on ' +
  'faster than it could fetch the state of one, and it never caught up.'

const WITNESS_LEFT_BEHIND =
  'A witness was told where its log begins, and its leader had let go of what follows before the answer came. The leader told it the same place again and again, and ' +
  'never a newer one: it counted as a voter and acknowledged nothing, until others were needed that were gone.'

const PLACE_NEVER_FILLED =
  'A follower waited for the place in the log that a leader had named for a forwarded proposal. That leader was gone, nothing ever came to the place, and since there was room for ' +
  'one proposal only, nobody could ask for anything that would have.'

const NEVER_LONG_ENOUGH =
  'Promises came in pages, each of which took longer than half an election timeout. A proposer gave up before the last one, and waited no longer with its next ballot, ' +
  'so that nobody ever led.'

const GIVEN_UP_TOO_SOON =
  'A replica that had fallen behind gave up on whoever sent it the state after six heartbeats without a word. Where a question and its answer take longer than that, ' +
  'it gave up on everybody in turn, and never caught up.'

const LEFT_BEFORE_DURABLE =
  'A primary was asked to hand over the moment its view began, and left it before its new-view was durable. The others heard of it all the same, but the record of ' +
  'what it had said did not: a correct replica seemed to count a statement that nobody had made.'

const OUTRUN =
  'A liar kept the group busy with markers. Every source replaced its snapshot before a replica that was behind had fetched all chunks, so that replica never caught up.'

const FLOODED =
  'A liar sent markers faster than the group could order them. Requests waited so long in the queue that replicas gave up on one correct primary after another.'

const TIMEOUT_RESET =
  'A request took longer than the base timeout. Each view change doubled the timeout and the first execution reset it, so every view ended after its first batches.'

const SNAPSHOT_OVER_LONGER_LOG =
  'A member installed a snapshot over a longer log of a deposed leader. After a restart it took that log for the one that the snapshot continues.'

/**
 * Each was seen to fail with its bug put back. Plans are drawn from seeds: where drawing changes, the bug is put back
 * and seeds that show it are chosen anew.
 */
export const REGRESSIONS: readonly Regression[] = [
  { protocol: 'raft', seed: 66, story: TOKENS },
  { protocol: 'raft', seed: 97, story: TOKENS },
  { protocol: 'raft', seed: 113, story: TOKENS },
  { protocol: 'raft', seed: 1000092, story: SHARED_FRAME },
  { protocol: 'raft', seed: 1001829, story: WITNESS_AHEAD },
  { protocol: 'raft', seed: 16956, story: WITNESS_LEFT_AHEAD },
  { protocol: 'pbft', seed: 12877, story: ASKS_WHILE_BEHIND },
  { protocol: 'pbft', seed: 18304, story: ASKS_WHILE_BEHIND },
  { protocol: 'pbft', seed: 420, profile: 'byzantine', story: ASKS_WHILE_BEHIND },
  { protocol: 'raft', seed: 3363, profile: 'moments', story: WITNESS_LEFT_BEHIND },
  { protocol: 'raft', seed: 4944, profile: 'changes', story: WITNESS_LEFT_BEHIND },
  {
    protocol: 'paxos',
    seed: 2008,
    profile: 'moments',
    story: 'a read waits for a voter that was removed, and all later reads wait behind it',
  },
  {
    protocol: 'raft',
    seed: 1744,
    profile: 'moments',
    story: 'a member is removed before it has applied the index of a read',
  },
  {
    protocol: 'raft',
    seed: 3723,
    profile: 'moments',
    story: 'the simulated operator gives the name of a witness to a member with data',
  },
  { protocol: 'raft', seed: 3246, profile: 'transfers', story: SNAPSHOT_OVER_LONGER_LOG },
  { protocol: 'raft', seed: 4370, profile: 'transfers', story: SNAPSHOT_OVER_LONGER_LOG },
  {
    protocol: 'raft',
    seed: 2244,
    profile: 'changes',
    story: 'a witness gets entries that only one of three voters with data has, and that voter is lost',
  },
  {
    protocol: 'raft',
    seed: 825,
    profile: 'shards',
    story: 'a removal is continued after its last move, and the check of the load counted that move twice',
  },
  {
    protocol: 'raft',
    seed: 231,
    profile: 'snapshots',
    story:
      'a log begins with an older snapshot of an earlier term, and a restart drops the entries before the newer one',
  },
  {
    protocol: 'raft',
    seed: 647,
    profile: 'snapshots',
    story: 'a deposed leader installs a snapshot, frees all but the end of its longer log, crashes, and does not start',
  },
  { protocol: 'raft', seed: 2100, profile: 'options', story: PLACE_NEVER_FILLED },
  {
    protocol: 'primary-backup',
    seed: 100,
    profile: 'options',
    story: 'three members that were left out catch up one after the other, too slowly',
  },
  { protocol: 'paxos', seed: 20, profile: 'timeouts', story: NEVER_LONG_ENOUGH },
  {
    protocol: 'paxos',
    seed: 1374,
    profile: 'timeouts',
    story:
      'a round trip takes longer than an election timeout, and acceptors campaign before they can hear of the leader that they have promised',
  },
  { protocol: 'pbft', seed: 155, profile: 'timeouts', story: GIVEN_UP_TOO_SOON },
  { protocol: 'pbft', seed: 551, profile: 'moments', story: LEFT_BEFORE_DURABLE },
  { protocol: 'pbft', seed: 123, profile: 'transfers', story: OUTRUN },
  { protocol: 'pbft', seed: 123, profile: 'timeouts', story: FLOODED },
  { protocol: 'pbft', seed: 626, profile: 'timeouts', story: TIMEOUT_RESET },
  {
    protocol: 'pbft',
    seed: 3240,
    profile: 'timeouts',
    story: 'a bare quorum restarts with a full window, and no replica counts its own checkpoint any more',
  },
  {
    protocol: 'pbft',
    seed: 1433,
    profile: 'options',
    story: 'the window of executed requests fills, and its record is larger than a segment of the simulated disk',
  },
  { protocol: 'pbft', seed: 906, profile: 'timeouts', story: TIMEOUT_RESET },
]
