/**
 * PBFT's traits and operator-facing options (see `ProtocolDescription`).
 *
 * `sizes` are the allowed group sizes, `easyRatePerSecond` is the load generator's initial rate, and `epoch` the kind
 * of number that orders leaders. An option's `notation` is its command-line name, and `changes` says whether changing
 * it takes a rolling restart or a stopped cluster.
 */
import { t } from '#core/base'
import type { ProtocolDescription } from '../machine'

export const PBFT = {
  title: 'PBFT',
  sizes: [1, 4, 7],
  toleratesByzantine: true,
  easyRatePerSecond: 10,
  members: ['voter'],
  epoch: 'view',
  roles: { leader: 'primary', follower: 'replica' },
  unsupported: {
    'change-members': {
      message: t`The members of a PBFT cluster are fixed when it is created.`,
      hint: t`Create another cluster with the number of nodes you want.`,
    },
    'transfer-leadership': {
      message: t`The primary of a PBFT cluster follows from its view; nobody chooses it.`,
      hint: t`Stop the primary: the others change the view.`,
    },
    recover: {
      message: t`A PBFT cluster cannot continue without its quorum.`,
      hint: t`Bring members back until enough respond.`,
    },
    'restart-terms': {
      message: t`No single member can exhaust the views of a PBFT cluster.`,
      hint: t`Check the status of its members.`,
    },
  },
  // `LEADER_OPTIONS` do not apply: reads need a Byzantine quorum, and the protocol schedules its own checkpoints.
  options: {
    tentative: {
      kind: 'switch',
      default: false,
      notation: 'tentative',
      changes: 'rolling',
      help: 'PBFT: execute what is prepared before it is committed, and tell clients so',
    },
  },
} as const satisfies ProtocolDescription
