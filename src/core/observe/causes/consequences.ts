/** What members log after a failure. These are links of a chain, but never its cause. */
import { t } from '../../base'
import type { Cause } from './cause'
import { LOG_STEPS, REPAIRS } from './steps'

export const CONSEQUENCES = [
  { kind: 'peer-lost', text: t`{names} lost contact with a peer.` },
  {
    kind: 'peer-unreachable',
    text: t`{names} could not connect to a peer or to the replication source.`,
    repair: REPAIRS.reachPeers,
  },
  {
    kind: 'quorum-lost',
    text: t`{names} lost contact with the majority.`,
    variants: {
      elections: {
        text: t`{names} had no quorum: one election after another produced no leader.`,
        step: REPAIRS.reachPeers,
      },
    },
  },
  { kind: 'no-candidate', text: t`{names} found no replica that could be promoted.`, repair: REPAIRS.recoverPrimary },
  {
    kind: 'demoted',
    text: t`{names} stepped down.`,
    variants: { by: { text: t`As a result, {program} demoted {names}.` } },
  },
  { kind: 'promoted', text: t`{names} took over.`, variants: { by: { text: t`{program} promoted {names}.` } } },
  {
    kind: 'recovery',
    text: t`{names} began crash recovery.`,
    variants: {
      unfinished: {
        text: t`{names} was still recovering from an unclean shutdown, and could not serve clients yet.`,
        step: LOG_STEPS.awaitRecovery,
      },
    },
  },
] as const satisfies readonly Cause[]
