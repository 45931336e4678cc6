import { t } from '#core/base'

export const MEMBER_EXTRA_LABELS = {
  lockHolder: t`Lock holder`,
  locked: t`Lock is held`,
  paused: t`Failover is paused`,
  scheduledSwitchover: t`Scheduled switchover`,
  scheduledRestart: t`Scheduled restart`,
  pendingRestart: t`Restart is pending`,
  synchronousMode: t`Synchronous mode`,
  failsafeActive: t`Failsafe mode is active`,
  primaryService: t`Primary service`,
  replayPaused: t.context('member')`Replay is paused`,
  systemIdentifier: t`System identifier`,
  dataDirectory: t`Data directory`,
  synchronousCommit: t`Synchronous commit`,
  synchronousStandbyNames: t`Synchronous standby names`,
  manager: t.context('member')`Manager`,
  scope: t.context('member')`Scope`,
  databaseState: t`Database state`,
  databaseVersion: t`Database version`,
  serving: t`Serving requests`,
  syncedFollowers: t`Synced followers`,
  configurationVersion: t`Configuration version`,
  clusterId: t`Cluster ID`,
  stateTerm: t`Term in consensus state`,
  fsyncP50Ms: t`Disk flush p50`,
  fsyncP99Ms: t`Disk flush p99`,
  recordsPerFsync: t`Records per flush`,
  entriesPerFsync: t`Entries per flush`,
  fsyncs: t.context('member')`Disk flushes`,
  entriesApplied: t`Entries applied`,
  tentativeConfirmed: t`Tentative, then confirmed`,
  tentativeUndone: t`Tentative, then rolled back`,
  framesRefused: t`Messages rejected`,
  proposalsWaiting: t.context('member')`Pending proposals`,
  readsWaiting: t`Pending reads`,
  clients: t.context('member')`Clients`,
  resting: t`Quiesced`,
  strangersRefused: t`Unknown peers rejected`,
  appliedHash: t.context('member')`State hash`,
  lastTerm: t`Term of the last entry`,
  highestTerm: t`Highest term in the log`,
  snapshotsTaken: t`Snapshots taken`,
  snapshotsInstalled: t`Snapshots received`,
  snapshotIndex: t`Latest snapshot index`,
  pid: t`Process ID`,
}

export const TOPOLOGY_PATH_LABELS = {
  process: t`polled through its process`,
  direct: t`polled directly`,
  ssh: t`polled through SSH`,
  'port-forward': t`polled through port-forward`,
  simulated: t`simulated`,
}

export const TOPOLOGY_ENTRY_LABELS = {
  primary: t`Entry point for writes`,
  replica: t`Entry point for reads`,
  any: t`Entry point to any member`,
}

export const TOPOLOGY_ROUTE_LABELS = {
  primary: t`Route for writes`,
  replica: t`Route for reads`,
  any: t`Route to any member`,
}

export const TLS_SIDE_LABELS = { before: t`Trusted issuer and fingerprint`, after: t`New issuer and fingerprint` }

export const TOPOLOGY_COLUMN_LABELS = {
  source: t`Follows`,
  lag: t`Replication lag`,
  name: t.context('topology')`Member`,
  role: t`Role`,
  epoch: t`Epoch`,
  state: t`State`,
  domain: t`Failure domain`,
  endpoint: t`Endpoint`,
  age: t`Last seen`,
  from: t.context('topology')`From`,
  to: t`To`,
  rtt: t`RTT`,
  bytes: t`Traffic`,
  messages: t`Messages`,
}
