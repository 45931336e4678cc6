/**
 * The traits, options and unsupported operations of primary-backup and chain replication.
 *
 * `sizes` are the allowed group sizes, `easyRatePerSecond` is the load generator's initial rate, and `epoch` the kind
 * of number that orders leaders. With `configurationGroup`, a separate Raft group decides the membership. With
 * `refusesOldCopies`, a member does not start from a stale copy of its data directory.
 */
import { t } from '#core/base'
import { LEADER_OPTIONS, type ProtocolDescription } from '../../machine'

const { snapshotAfterEntries, inflightBytesMax } = LEADER_OPTIONS

const ORDERED = {
  sizes: [1, 3, 5, 7],
  toleratesByzantine: false,
  configurationGroup: true,
  refusesOldCopies: true,
  easyRatePerSecond: 200,
  members: ['voter', 'witness'],
  epoch: 'configuration',
  roles: {},
  unsupported: {
    'restart-terms': {
      message: t`The epochs of a configuration cannot be exhausted.`,
      hint: t`Bring members back until enough respond.`,
    },
  },
  options: { snapshotAfterEntries, inflightBytesMax },
} as const

export const PRIMARY_BACKUP = { ...ORDERED, title: 'Primary-backup' } as const satisfies ProtocolDescription
export const CHAIN = { ...ORDERED, title: 'Chain', route: 'line' } as const satisfies ProtocolDescription
