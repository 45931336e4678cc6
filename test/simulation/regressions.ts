/**
 * Seeds that once violated an invariant, each with a description of the bug. The suite and `npm run sim --
 * --regressions` run them all.
 */
import type { ProtocolName } from '#managed/core/machine'
import type { CampaignProfile } from '#managed/sim'

export interface Regression {
  readonly protocol: ProtocolName
  readonly seed: number
  /** Absent: the seed picks its own profile. */
  readonly profile?: CampaignProfile
  readonly description: string
}

const MISMATCHED_REPLY =
  'A leader assumed that its proposals had consecutive indexes. With a forwarded proposal or a membership change in between, a client got the reply to another command.'

const SHARED_FRAME =
  'Two appends with the same last entry shared one frame, although a membership entry is never stripped: a witness was sent data, and a data member could have been sent stripped commands.'
const WITNESS_AHEAD =
  'A leader sent a witness an unpersisted entry and crashed. The witness, which cannot lead, was the only holder and refused every vote.'
const WITNESS_LEFT_AHEAD =
  'A leader that was removing itself sent a witness entries that the only other voter lacked, and stepped down. The witness refused that voter, so nobody could lead.'
const RESUBMITS_WHILE_LAGGING =
  'A lagging replica kept resubmitting requests that the others had long executed. They ordered each again, so checkpoints advanced faster than it could fetch one.'

const WITNESS_LEFT_BEHIND =
  'A leader sent a witness a log base, and compacted past it before the response. It kept resending that base, so the witness counted as a voter but acknowledged nothing, until the quorum was lost.'

const INDEX_NEVER_FILLED =
  'A follower waited for the index that a lost leader had assigned to a forwarded proposal. The proposal limit was 1, so no new proposal could ever fill that index.'

const NO_PREPARE_BACKOFF =
  'Each page of a promise took over half an election timeout. Proposers timed out before the last page and did not back off, so nobody ever led.'

const TRANSFER_ABANDONED =
  'A lagging replica abandoned a state transfer after six heartbeats of silence. With a longer round trip it abandoned every source in turn, and never caught up.'

const LEFT_BEFORE_DURABLE =
  'A primary handed over and left its view before its new-view was durable. The message was sent but not recorded, so a correct replica seemed to count a statement that nobody had made.'

const OUTRUN =
  'A Byzantine replica kept the group busy with markers. Every source replaced its snapshot before a lagging replica had fetched all chunks, so it never caught up.'

const FLOODED =
  'A Byzantine replica sent markers faster than the group could order them. Requests queued for so long that replicas deposed one correct primary after another.'

const TIMEOUT_RESET =
  'A request took longer than the base timeout. Each view change doubled the timeout and the first execution reset it, so every view ended after its first batches.'

const SNAPSHOT_OVER_LONGER_LOG =
  'A member installed a snapshot over a longer log of a deposed leader. After a restart it took that log for the one that the snapshot continues.'

/**
 * Each seed was seen to fail with its bug reintroduced. When plan generation changes, reintroduce the bug and pick new
 * seeds that expose it.
 */
export const REGRESSIONS: readonly Regression[] = [
  { protocol: 'raft', seed: 66, description: MISMATCHED_REPLY },
  { protocol: 'raft', seed: 97, description: MISMATCHED_REPLY },
  { protocol: 'raft', seed: 113, description: MISMATCHED_REPLY },
  { protocol: 'raft', seed: 1000092, description: SHARED_FRAME },
  { protocol: 'raft', seed: 1001829, description: WITNESS_AHEAD },
  { protocol: 'raft', seed: 16956, description: WITNESS_LEFT_AHEAD },
  { protocol: 'pbft', seed: 12877, description: RESUBMITS_WHILE_LAGGING },
  { protocol: 'pbft', seed: 18304, description: RESUBMITS_WHILE_LAGGING },
  { protocol: 'pbft', seed: 420, profile: 'byzantine', description: RESUBMITS_WHILE_LAGGING },
  { protocol: 'raft', seed: 3363, profile: 'moments', description: WITNESS_LEFT_BEHIND },
  { protocol: 'raft', seed: 4944, profile: 'changes', description: WITNESS_LEFT_BEHIND },
  {
    protocol: 'paxos',
    seed: 2008,
    profile: 'moments',
    description: 'a read waits for a voter that was removed, and all later reads wait behind it',
  },
  {
    protocol: 'raft',
    seed: 1744,
    profile: 'moments',
    description: 'a member is removed before it has applied the index of a read',
  },
  {
    protocol: 'raft',
    seed: 3723,
    profile: 'moments',
    description: 'the simulated operator gives the name of a witness to a member with data',
  },
  { protocol: 'raft', seed: 3246, profile: 'transfers', description: SNAPSHOT_OVER_LONGER_LOG },
  { protocol: 'raft', seed: 4370, profile: 'transfers', description: SNAPSHOT_OVER_LONGER_LOG },
  {
    protocol: 'raft',
    seed: 2244,
    profile: 'changes',
    description: 'a witness gets entries that only one of three voters with data has, and that voter is lost',
  },
  {
    protocol: 'raft',
    seed: 825,
    profile: 'shards',
    description: 'a removal is continued after its last move, and the check of the load counted that move twice',
  },
  {
    protocol: 'raft',
    seed: 231,
    profile: 'snapshots',
    description:
      'a log begins with an older snapshot of an earlier term, and a restart drops the entries before the newer one',
  },
  {
    protocol: 'raft',
    seed: 647,
    profile: 'snapshots',
    description:
      'a deposed leader installs a snapshot, frees all but the end of its longer log, crashes, and does not start',
  },
  { protocol: 'raft', seed: 2100, profile: 'options', description: INDEX_NEVER_FILLED },
  {
    protocol: 'primary-backup',
    seed: 100,
    profile: 'options',
    description: 'three members that were left out catch up one after the other, too slowly',
  },
  { protocol: 'paxos', seed: 20, profile: 'timeouts', description: NO_PREPARE_BACKOFF },
  {
    protocol: 'paxos',
    seed: 1374,
    profile: 'timeouts',
    description:
      'a round trip takes longer than an election timeout, and acceptors campaign before they can hear of the leader that they have promised',
  },
  { protocol: 'pbft', seed: 155, profile: 'timeouts', description: TRANSFER_ABANDONED },
  { protocol: 'pbft', seed: 551, profile: 'moments', description: LEFT_BEFORE_DURABLE },
  { protocol: 'pbft', seed: 123, profile: 'transfers', description: OUTRUN },
  { protocol: 'pbft', seed: 123, profile: 'timeouts', description: FLOODED },
  { protocol: 'pbft', seed: 626, profile: 'timeouts', description: TIMEOUT_RESET },
  {
    protocol: 'pbft',
    seed: 3240,
    profile: 'timeouts',
    description: 'a bare quorum restarts with a full window, and no replica counts its own checkpoint any more',
  },
  {
    protocol: 'pbft',
    seed: 1433,
    profile: 'options',
    description: 'the window of executed requests fills, and its record is larger than a segment of the simulated disk',
  },
  { protocol: 'pbft', seed: 906, profile: 'timeouts', description: TIMEOUT_RESET },
]
