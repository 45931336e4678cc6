/**
 * The traits, options and unsupported operations of multi-primary replication.
 *
 * `sizes` are the allowed group sizes, `easyRatePerSecond` is the load generator's initial rate, and `epoch` the kind
 * of number that orders leaders. `copiesMin` is the least number of disks that hold an acknowledged write.
 */
import { t } from '#core/base'
import { LEADER_OPTIONS, withDefaults, type OptionValue, type ProtocolDescription } from '../../machine'
import { CONFLICTS_OPTION } from '../keys/option'

export const MULTI_PRIMARY = {
  title: 'Multi-primary',
  sizes: [1, 3, 5, 7],
  toleratesByzantine: false,
  leaderless: true,
  easyRatePerSecond: 200,
  members: ['voter'],
  epoch: 'configuration',
  roles: {},
  options: {
    conflicts: { ...CONFLICTS_OPTION, default: 'siblings' },
    snapshotAfterEntries: LEADER_OPTIONS.snapshotAfterEntries,
  },
  copiesMin: () => 1,
  unsupported: {
    'transfer-leadership': {
      message: t`A multi-primary cluster has no leader.`,
      hint: t`Send requests to any member.`,
    },
    recover: {
      message: t`A multi-primary cluster needs no forced recovery.`,
      hint: t`Remove or replace the members that are lost.`,
    },
    'restart-terms': { message: t`A multi-primary cluster has no terms.`, hint: t`Check the status of its members.` },
  },
  refusesLevel: (level) =>
    level === 'strong'
      ? {
          code: 'needs-agreement',
          message: t`The level strong needs consensus, which a multi-primary cluster does not provide.`,
          hint: t`Use causal, read-your-writes or eventual, or a Raft cluster.`,
        }
      : null,
} as const satisfies ProtocolDescription

export const multiPrimaryOptionsOf = (chosen: Readonly<Partial<Record<string, OptionValue>>>) =>
  withDefaults(MULTI_PRIMARY.options, chosen)
