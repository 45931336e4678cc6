import { t } from '#core/base'

export const OPERATION_ERASING_LABELS = { save: t`Save`, remove: t`Remove` }

export const STATUS_LABELS = {
  met: t`Met`,
  'not-met': t`Not met`,
  unknown: t`Unknown`,
  waived: t`Waived`,
  pending: t`Not started`,
  sent: t`Sent, not yet observed`,
  done: t`Done`,
  failed: t`Failed`,
  undone: t`Undone`,
}

export const PLAN_FAILOVER_LABELS = { now: t`Now`, after: t`After this change` }

export const PLAN_PHASE_LABELS = { now: t.context('operate')`now`, during: t`during`, after: t`after` }

export const PLAN_ON_FAILURE_LABELS = {
  stop: t`A failure stops the operation`,
  fail: t`A failure marks the operation as failed`,
  continue: t`Best effort`,
}

export const runOutcomeLabels = ({ done, all }: { done: number; all: number }) => ({
  running: t`${done} of ${all} steps are done.`,
  'rolling-back': t`The steps that were sent are being undone.`,
  interrupted: t`The console exited while the operation was running. ${done} of ${all} steps are done.`,
  done: t`Quorate confirmed that every step took effect.`,
  'rolled-back': t`The steps that can be reversed were undone.`,
  failed: t`A step failed and was not undone. The operation is not pausing writes.`,
  halted: t`The operation stopped half way, and writes may still be paused.`,
  unknown: t`The command for a step was sent, and may still take effect.`,
  abandoned: t`The operation was abandoned before it finished, and the cluster was left as it was.`,
})

export const OPERATE_RECOVERY_LABELS = {
  undo: t`The console is still watching, and will complete the rollback as soon as that is possible and safe.`,
  continue: t`The console is still watching, and will finish the operation as soon as that is possible and safe.`,
  watch: t`The console is still watching, and will cancel any command that could still take effect.`,
}

export const OPERATE_ENTER_LOGIN_LABELS = { operator: t`Enter a login…`, replication: t`Enter the replication login…` }

export const FORM_ANY_LABELS = { member: t`Automatic`, to: t`Best candidate`, group: t`Automatic` }

export const FORM_INVALID_LABELS = {
  forMs: t`Enter a duration from 1s to 365d, including the unit, such as 2h or 7d.`,
  maxPauseMs: t`Enter a duration from 1ms to 10m, including the unit, such as 500ms or 5s.`,
}

export const FORM_PLACEHOLDERS = {
  member: t`Name or address`,
  to: t`Name or address`,
  group: t`Name`,
  slot: t`Name`,
  maxRate: t`Bytes per second, for example 50M`,
  saveTo: t`Beside the data directory`,
  session: t`Session ID, from Health › Sessions`,
  peerUrl: t`For example https://10.0.0.4:2380`,
  file: t`Absolute path on the console’s machine`,
  address: t`The new server, for example db4 or 10.0.0.8`,
  name: t`Derived from the address`,
  start: t`As on the other members`,
  stop: t`As on the other members`,
  dataDir: t`As on the other members`,
  configFile: t`As on the other members`,
  host: t`For example db4, or db4=10.0.0.8`,
  set: t`For example forwarding=on snapshot-after=5000`,
  change: t`add, remove 2, move 0-41 to 2, balance, continue or undo`,
  forMs: t`Default: 24h`,
  maxPauseMs: t`Optional; for example 2s`,
}

export const OPERATE_FORM_LABELS = {
  all: t`All members, one at a time`,
  rebuild: t`Rebuild from the leader`,
  acceptLoss: t`Accept the data loss stated in the plan`,
}
