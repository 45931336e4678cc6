/** Paxos groups for tests. */
import { seededRandom } from '#core/base'
import type { MachineLimits } from '#managed/core/machine'
import { paxosProtocol, type PaxosMachine, type PaxosOptions } from '#managed/core/paxos'
import type { DriverLimits } from '#managed/runtime/driver'
import { Group } from './group'

/** Small limits, so that windows fill, entries are evicted and snapshots have many chunks. */
export const SMALL: MachineLimits = {
  commandBytesMax: 4096,
  readsWaitingMax: 1000,
  appendBytesMax: 400,
  inflightMessagesMax: 4,
  inflightBytesMax: 2000,
  uncommittedBytesMax: 20_000,
  logWindowBytesMax: 800,
  applyBytesMax: 600,
  trailingEntriesMax: 5,
  snapshotChunkBytes: 16,
  snapshotBytesMax: 1_000_000,
}

export interface PaxosGroupOptions {
  readonly ids: readonly string[]
  readonly learners?: readonly string[]
  readonly seed?: number
  readonly options?: Partial<PaxosOptions>
  readonly limits?: Partial<DriverLimits>
}

export type PaxosGroup = Group<PaxosMachine>

export const paxosGroup = ({ ids, learners = [], seed = 1, options, limits }: PaxosGroupOptions): PaxosGroup =>
  new Group({
    ids,
    learners,
    protocol: () => paxosOf(options),
    random: seededRandom(seed),
    limits: { ...SMALL, ...limits },
  })

export const ABC = ['a', 'b', 'c']

/** A group of three that has elected a leader. */
export function groupWithLeader(options: Omit<PaxosGroupOptions, 'ids'> = {}): {
  readonly group: PaxosGroup
  readonly leader: string
  readonly others: [string, string]
} {
  const group = paxosGroup({ ids: ABC, ...options })
  const leader = group.elect()
  return { group, leader, others: ABC.filter((id) => id !== leader) as [string, string] }
}

export const paxosOf = (options: Partial<PaxosOptions> = {}): ReturnType<typeof paxosProtocol> =>
  paxosProtocol({ alpha: 8, isWatched: true, ...options })
