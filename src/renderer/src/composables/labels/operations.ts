import { t } from '#core/base'

export const RUN_STATE_LABELS = {
  running: t.context('operate')`Running`,
  'rolling-back': t`Rolling back`,
  interrupted: t`Interrupted`,
  done: t`Done`,
  'rolled-back': t`Rolled back`,
  failed: t`Failed`,
  halted: t`Halted`,
  unknown: t`Effect unknown`,
  abandoned: t`Abandoned`,
}

export const MODE_LABELS = { 'read-only': t`Read-only`, operate: t`Operations allowed` }

export const SERVICE_FIELD_LABELS = {
  host: t`SSH host`,
  stop: t`Stop command`,
  start: t`Start command`,
  unit: t`systemd unit`,
  container: t`Container`,
  logFiles: t`Log files`,
  configFile: t`Configuration file`,
  dataDir: t`Data directory`,
  sshConfig: t`SSH configuration file`,
  pgdata: t`Data directory`,
  binDir: t`Directory of the engine’s binaries`,
  runAs: t`System user that owns the data`,
}

export const OPERATION_LOGIN_TITLES = { operator: t`Operator login`, replication: t`Replication login` }

export const OPERATION_LOGIN_HINTS = {
  operator: t`Used only for operations. If not set, the monitoring login is used.`,
  replication: t`A demoted primary uses this login to replicate. The plan tells you if it is needed.`,
}

export const VERB_INPUT_LABELS = {
  member: t.context('operate')`Member`,
  to: t`Hand over to`,
  group: t`Group`,
  slot: t`Replication slot`,
  maxRate: t`Copy rate limit`,
  saveTo: t`Save lost writes in`,
  session: t`Session`,
  peerUrl: t`Peer URL`,
  file: t`File`,
  address: t`Address`,
  name: t`Name`,
  host: t`SSH host`,
  start: t`Start command`,
  stop: t`Stop command`,
  dataDir: t`Data directory`,
  configFile: t`Configuration file`,
  set: t`Options`,
  change: t.context('operate')`Change`,
  forMs: t`Warn if still down after`,
  maxPauseMs: t`Longest write pause`,
}
