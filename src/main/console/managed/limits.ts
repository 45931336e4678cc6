export const MANAGED_LIMITS = {
  clustersMax: 16,
  faultsMax: 64,
  /** Nodes per cluster, including those added later. */
  nodesMax: 9,
  /** A slower start returns anyway; the node states report further progress. */
  startAnswerMs: 10_000,
  /** Initial backoff, doubled each time, for a process that exits during startup without reporting a reason. */
  startRetryFirstMs: 1_000,
  startRetryMaxMs: 60_000,
  /** Retry interval for a node whose host was unreachable. */
  unreachedRetryMs: 15_000,
  /** Time for a starting console to connect to a host before its members are reported as unknown. */
  connectGraceMs: 5_000,
  /** Maximum wait for a host of an already running cluster. Its members are adopted once it responds. */
  takeUpTimeoutMs: 3_000,
  /** Maximum wait for a process to exit after SIGKILL. */
  killTimeoutMs: 3_000,
  /** Poll interval while there is no leader. */
  leaderSearchEveryMs: 100,
  /** Maximum wait for an election or a slow member before deciding on a change. */
  steadyTimeoutMs: 3_000,
  /** Per-node stop timeout at console shutdown, which must finish within five seconds. */
  closeTimeoutMs: 3_000,
  /** A request without a response is resent after this long. */
  observeRepeatAfterMs: 10_000,
  /** Cap on the poll timeout, which is twice the last response time because nodes respond late on a busy machine. */
  observePatienceMaxMs: 3_000,
  /** A timer that fires this late indicates a stalled console, not a slow node. */
  ownDelayMs: 250,
  /** Minimum interval between polls triggered by a node's `changed` message. */
  changedObserveEveryMs: 50,
  /** Maximum wait until a member can be restarted without losing quorum. After that it is not restarted. */
  rolloutSpareTimeoutMs: 30_000,
  /** Time for a restarted member to catch up. */
  rolloutCatchUpTimeoutMs: 60_000,
  /**
   * Time to transfer leadership to the first preferred member after a start or options change. After that, the first
   * one that responds gets one attempt.
   */
  preferredLeadTimeoutMs: 5_000,
  /** Time for a replacement node to catch up. */
  replaceCatchUpTimeoutMs: 60_000,
  /** Retry period for a member swap that was deferred or has an unknown outcome. */
  replaceChangeTimeoutMs: 30_000,
  /** Maximum wait after a swap for the leader to report the new member's kind. */
  replaceToldTimeoutMs: 1_000,
  /** Time for a shard group to copy its data to a new member. */
  replicaCopyTimeoutMs: 30 * 60_000,
  /** Time for the groups of a sharded cluster to elect leaders after a start. */
  groupsLedTimeoutMs: 15_000,
  /** Time for the preferred leaders to take over after a rebalance. */
  spreadLeadersTimeoutMs: 15_000,
  /** Interval for checking whether a rebuilding PBFT replica is waiting for a view change. */
  refillLookEveryMs: 1_000,
  /** Time for remote hosts to respond to a lock request. */
  claimTimeoutMs: 3_000,
  /** Time for a host to stop or remove its members. */
  clearTimeoutMs: 12_000,
  /** Maximum wait of a start or removal for another console's lifecycle lock. */
  turnTimeoutMs: 15_000,
  turnRetryMaxMs: 200,
  /** Interval for checking whether another console has changed a remote cluster. */
  copyLookEveryMs: 5_000,
  /** Time for a majority of hosts to return their manifests, then the grace period for the rest. */
  copyTimeoutMs: 15_000,
  copyGraceMs: 500,
  copyRetryMs: 5_000,
  clusterFileBytesMax: 64 * 1024,
} as const
