/**
 * The traits and options of quorum replication, and the rules for its quorum sizes R and W.
 *
 * `sizes` are the allowed group sizes, `easyRatePerSecond` is the load generator's initial rate, and `epoch` the kind
 * of number that orders leaders. `copiesMin` is the least number of disks that hold an acknowledged write. An option's
 * `notation` is its command-line name, and `changes` says whether changing it takes a rolling restart or a stopped
 * cluster.
 */
import { t } from '#core/base'
import { LEADER_OPTIONS, withDefaults, type Level, type OptionValue, type ProtocolDescription } from '../../machine'
import { CONFLICTS_OPTION } from '../keys/option'

type ChosenOptions = Readonly<Partial<Record<string, OptionValue>>>

export interface Quorums {
  readonly read: number
  readonly write: number
}

/** The common fields of the R and W options. The default, 0, stands for a majority. */
const SIZE = { kind: 'number', unit: 'members', min: 0, max: 7, default: 0, changes: 'stopped' } as const
const OPTIONS = {
  conflicts: { ...CONFLICTS_OPTION, default: 'last-write' },
  read: { ...SIZE, notation: 'read', help: 'quorum: how many members a read queries (R); a majority by default' },
  write: { ...SIZE, notation: 'write', help: 'quorum: how many members must hold a write (W); a majority by default' },
  snapshotAfterEntries: LEADER_OPTIONS.snapshotAfterEntries,
} as const

export const quorumOptionsOf = (chosen: ChosenOptions) => withDefaults(OPTIONS, chosen)

export function quorumsOf({ read, write }: Quorums, members: number): Quorums {
  const majority = Math.floor(members / 2) + 1
  return { read: read || majority, write: write || majority }
}

/** True if every read reaches a member that holds each acknowledged write. */
export const quorumsOverlap = ({ read, write }: Quorums, members: number): boolean => read + write > members
export const needsOverlap = (level: Level): boolean => level === 'strong' || level === 'causal'

export const QUORUM = {
  title: 'Quorum',
  sizes: [1, 3, 5, 7],
  toleratesByzantine: false,
  leaderless: true,
  easyRatePerSecond: 200,
  members: ['voter'],
  epoch: 'configuration',
  roles: {},
  options: OPTIONS,
  refusesOldCopies: true,
  copiesMin: (options, members) => quorumsOf(quorumOptionsOf(options), members).write,
  unsupported: {
    'change-members': {
      message: t`The members of a quorum cluster are fixed when it is created.`,
      hint: t`Rebuild a member that lost its disk, or create another cluster.`,
    },
    'transfer-leadership': { message: t`A quorum cluster has no leader.`, hint: t`Send requests to any member.` },
    recover: {
      message: t`A quorum cluster needs no forced recovery.`,
      hint: t`Rebuild the members that lost their disks.`,
    },
    'restart-terms': { message: t`A quorum cluster has no terms.`, hint: t`Check the status of its members.` },
  },
  refusesLevel: (level, options, members) => {
    const quorums = quorumsOf(quorumOptionsOf(options), members)
    if (!needsOverlap(level) || quorumsOverlap(quorums, members)) return null
    return {
      code: 'level-refused',
      message: t`The level ${level} needs R + W > N; here R = ${quorums.read}, W = ${quorums.write}, N = ${members}.`,
      hint: t`Use read-your-writes or eventual, or a cluster with larger R or W.`,
    }
  },
} as const satisfies ProtocolDescription
