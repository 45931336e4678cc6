import { t } from '#core/base'

export const OPTION_NAME_LABELS = {
  conflicts: t`Conflicts`,
  read: t`Read quorum (R)`,
  write: t`Write quorum (W)`,
  protocol: t`Protocol`,
  machine: t`State machine`,
  reads: t`Reads`,
  forwarding: t`Forwarding`,
  prefer: t`Preferred leaders`,
  tentative: t`Tentative execution`,
  snapshotAfterEntries: t`Snapshot after`,
  inflightBytesMax: t`In-flight entries`,
  electionTimeoutMs: t`Election timeout`,
  snapshotAfterBytes: t`Snapshot also after`,
  trailingEntries: t`Retained after a snapshot`,
  electionTimeout: t`Election timeout`,
  timeoutUnit: t`View-change timeout unit`,
  heartbeat: t`Heartbeat`,
  checkpointInterval: t`Checkpoint interval`,
  signedCommands: t`Signed commands`,
}

export const OPTION_WAY_LABELS = {
  'last-write': t`Last write wins`,
  siblings: t`Keep siblings`,
  index: t`Quorum`,
  lease: t`Lease`,
}

export const PROTOCOL_LABELS = {
  raft: t`Raft`,
  paxos: t`Multi-Paxos`,
  pbft: t`PBFT`,
  'primary-backup': t.context('simulator')`Primary-backup`,
  chain: t`Chain`,
  quorum: t`Quorum`,
  'multi-primary': t.context('simulator')`Multi-primary`,
}

export const MEMBER_ACTION_LABELS = {
  kill: t`Kill`,
  stop: t`Stop`,
  start: t`Start`,
  restart: t`Restart`,
  pause: t`Pause`,
  resume: t.context('sandbox')`Resume`,
}
