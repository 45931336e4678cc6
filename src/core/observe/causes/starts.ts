/** Why a server refuses to start on its data, on its host or in its cluster. */
import { t } from '../../base'
import type { Cause } from './cause'
import { LOG_STEPS, REPAIRS } from './steps'

export const REFUSED_STARTS = [
  {
    kind: 'wrong-version',
    prevents: 'start',
    text: t`{names} could not start on data that another version had written.`,
    step: LOG_STEPS.matchVersion,
  },
  {
    kind: 'data-in-use',
    prevents: 'start',
    text: t`{names} could not start because the data directory or socket was locked by another process.`,
    step: LOG_STEPS.findLockHolder,
  },
  {
    kind: 'not-initialized',
    prevents: 'start',
    text: t`{names} could not start because the data directory was missing, or not fully initialized.`,
    step: LOG_STEPS.checkDataPath,
  },
  {
    kind: 'not-empty',
    prevents: 'start',
    text: t`{names} could not start because the data directory held files that do not belong there.`,
    step: LOG_STEPS.checkDataPath,
  },
  {
    kind: 'other-member',
    prevents: 'start',
    text: t`{names} could not start on data that was stored under another member’s ID.`,
    step: LOG_STEPS.compareIdentity,
  },
  {
    kind: 'state-lost',
    prevents: 'start',
    text: t`{names} started without data, under the identity of a member that the cluster already knows.`,
    step: LOG_STEPS.checkDataPath,
    repair: REPAIRS.joinAfresh,
  },
  {
    kind: 'id-in-use',
    prevents: 'start',
    text: t`{names} could not join because the same name or ID was already registered.`,
    step: LOG_STEPS.assignId,
  },
  {
    kind: 'wrong-peers',
    prevents: 'start',
    text: t`{names} could not join because the configured members or addresses do not match.`,
    step: LOG_STEPS.compareMembers,
  },
  {
    kind: 'unsafe-bootstrap',
    prevents: 'start',
    text: t`{names} refused to start a new cluster, because another member may have newer data.`,
    repair: REPAIRS.bootstrapNewest,
  },
  {
    kind: 'restore-incomplete',
    prevents: 'start',
    text: t`{names} could not finish recovery, because part of the log that it needs was missing.`,
    step: LOG_STEPS.restoreLog,
  },
  {
    kind: 'unfit-host',
    prevents: 'start',
    text: t`{names} could not start because the host or container lacks something that the server requires.`,
    step: LOG_STEPS.prepareHost,
  },
  { kind: 'run-as-root', prevents: 'start', text: t`{names} refused to run as root.`, step: LOG_STEPS.useOwnAccount },
  {
    kind: 'missing-library',
    prevents: 'start',
    text: t`{names} could not load a library, module or plugin.`,
    step: LOG_STEPS.installLibrary,
  },
] as const satisfies readonly Cause[]
