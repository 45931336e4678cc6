export const SANDBOX_LIMITS = {
  clustersMax: 16,
  faultsMax: 64,
  /** Nodes of one cluster, those that were added included. */
  nodesMax: 9,
  /** A start that takes longer is answered; the state of the nodes tells how it goes on. */
  startAnswerMs: 10_000,
  /**
   * A process that ends while it starts, and says no reason, is started again after this long; each further time after
   * twice as long.
   */
  startRetryFirstMs: 1_000,
  startRetryMaxMs: 60_000,
  /** A node whose host was out of reach is tried again after so long. */
  unreachedRetryMs: 15_000,
  /** A console that starts has this long to connect to a host, before its members count as out of sight. */
  connectGraceMs: 5_000,
  /** A cluster that ran already waits at most this long for a host. Its members are taken up once it answers. */
  takeUpTimeoutMs: 3_000,
  /** Between the kill and the end of a process. */
  killTimeoutMs: 3_000,
  /** While nobody leads, members are asked again this often. */
  leaderSearchEveryMs: 100,
  /** Before a change is decided, an election or a late member is waited for so long. */
  steadyTimeoutMs: 3_000,
  /** For each node when the console ends: the whole of it must be over in five seconds. */
  closeTimeoutMs: 3_000,
  /** A request that a node never answered is repeated after this long. */
  observeRepeatAfterMs: 10_000,
  /**
   * On a busy machine a node answers late. The next answer is waited for twice as long as the last one took, but no
   * longer than this.
   */
  observePatienceMaxMs: 3_000,
  /** A deadline found this late says more of the console than of the node. */
  ownDelayMs: 250,
  /** Observations asked for because a node said `changed` are at least this far apart. */
  changedObserveEveryMs: 50,
  /** A member that the cluster cannot spare for so long is not restarted. */
  rolloutSpareTimeoutMs: 30_000,
  /** A member that was restarted has so long to catch up. */
  rolloutCatchUpTimeoutMs: 60_000,
  /**
   * After a start, or new options, the first choice is handed leadership within so long; then the first that answers is
   * asked once more.
   */
  preferredLeadTimeoutMs: 5_000,
  /** A node that is to replace a member has so long to catch up. */
  replaceCatchUpTimeoutMs: 60_000,
  /** A swap of members that was put off, or whose end is not known, is asked for again for so long. */
  replaceChangeTimeoutMs: 30_000,
  /** After the swap it is waited for so long until the leader says what the new member is. */
  replaceToldTimeoutMs: 1_000,
  /** A group of a sharded cluster has so long to copy its data to a new member. */
  replicaCopyTimeoutMs: 30 * 60_000,
  /** After a start, the groups of a sharded cluster have so long to elect their leaders. */
  groupsLedTimeoutMs: 15_000,
  /** After a balance, the preferred leaders have so long to take over. */
  spreadLeadersTimeoutMs: 15_000,
  /** While a replica of PBFT is refilled: how often it is looked at whether it waits for another view. */
  refillLookEveryMs: 1_000,
  /** Other hosts have so long to say whether another console changes the cluster. */
  claimTimeoutMs: 3_000,
  /** A host has this long to stop or remove its members. */
  clearTimeoutMs: 12_000,
  /** A start or a removal waits at most so long for that of another console. */
  turnTimeoutMs: 15_000,
  turnRetryMaxMs: 200,
  /** How often it is looked at whether another console has changed a cluster on other hosts. */
  copyLookEveryMs: 5_000,
  /** So long most hosts of a cluster have to say what another console has made of it, and the others after them. */
  copyTimeoutMs: 15_000,
  copyGraceMs: 500,
  copyRetryMs: 5_000,
  loadSamplesMax: 600,
  loadStartTimeoutMs: 10_000,
  clusterFileBytesMax: 64 * 1024,
} as const
