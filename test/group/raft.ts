/** Raft groups for tests. Snapshots are taken only on demand, and the group settles after each proposal or control. */
import { seededRandom } from '#core/base'
import { raftProtocol, type RaftMachine, type RaftOptions } from '#managed/core/raft'
import { Group } from './group'

/** Small limits, so that windows fill, entries are evicted and snapshots have many chunks. */
const LIMITS = {
  commandBytesMax: 1000,
  readsWaitingMax: 100,
  appendBytesMax: 200,
  inflightMessagesMax: 4,
  inflightBytesMax: 2000,
  uncommittedBytesMax: 4000,
  logWindowBytesMax: 200,
  applyBytesMax: 1000,
  trailingEntriesMax: 2,
  snapshotChunkBytes: 8,
  snapshotBytesMax: 10_000,
}

export type RaftGroup = Group<RaftMachine>

export const raftGroup = (
  ids: readonly string[],
  options: Partial<RaftOptions> = {},
  seed = 1,
  witnesses: readonly string[] = [],
): RaftGroup =>
  new Group({
    ids,
    witnesses,
    protocol: () => raftProtocol(options),
    random: seededRandom(seed),
    timing: { heartbeatTicks: 2 },
    limits: LIMITS,
    autoSettle: true,
  })

export const votersAt = (group: RaftGroup, id: string): string[] =>
  group
    .node(id)
    .machine.members.filter(({ voter }) => voter)
    .map((member) => member.id)
