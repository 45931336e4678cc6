export const INCIDENT_LIMITS = {
  /** Failures of one kind that follow each other this closely have one cause. */
  togetherMs: 3_000,
  /** How long after a failure, or after its end, an election or a lag still counts as its effect. */
  aftermathMs: 10_000,
  /** An election waits this long for its cause to show: silence takes time to be noticed. */
  causeWaitMs: 3_000,
  /** A shorter silence of a leader is the time between two heartbeats. */
  missedAfterMs: 150,
  /** After this long every member that is connected has been heard naming a new leader. */
  newsMs: 1_200,
  /** An incident ends after this long without a sign. The last sample of the load arrives meanwhile. */
  calmMs: 1_500,
  /** A link that fails again within this time continues its incident. */
  flapMs: 60_000,
  /** A link that fails this often is an incident, however short each failure is. */
  flapsSure: 3,
  /** A cluster must need somebody for this long before anybody is told: an election is over sooner. */
  needMs: 2_000,
  /** After a change through Quorate the cluster gets this long to become whole again. */
  plannedMinMs: 1_000,
  plannedMaxMs: 15_000,
  /** A planned switchover has this long until writes go on, and as long again until the other members follow. */
  switchoverMs: 30_000,
  /** A new primary reports its fork point within the first of these times, if at all within the second. */
  forkExpectedMs: 5_000,
  forkWaitMs: 55_000,
  /**
   * A cluster reacts this soon to the failure of its store, and to its return: the default lifetime of Patroni's leader
   * lock.
   */
  stackMs: 30_000,
  /** While its store is in trouble, an incident waits this long for the store's to begin. */
  storeWaitMs: 5_000,
  /** Steps further apart than this mean that nobody was watching. */
  gapMs: 5_000,
  /** After such a gap no incident ends for this long: connections are being made again. */
  settleMs: 3_000,
  /** Of one incident. */
  partsMax: 32,
  linkPartsMax: 6,
  laterOutcomesMax: 3,
  lossesMax: 16,
  dependentsMax: 50,
  keysMax: 1_000,
  namesShownMax: 7,
  /** Of one cluster; further signs wait. */
  openMax: 50,
  /** Of a list: half of what one message may hold. */
  detailedBytesMax: 2 * 1024 * 1024,
  /** Incidents that stay in memory, for the time in which the history cannot be written. */
  rememberedMax: 200,
} as const
