export const INCIDENT_LIMITS = {
  /** Failures of one kind within this time of each other share a cause. */
  togetherMs: 3_000,
  /** How long after a failure, or after its end, an election or lag still counts as its effect. */
  aftermathMs: 10_000,
  /** How long an election waits for its cause to appear. An unresponsive member takes time to detect. */
  causeWaitMs: 3_000,
  /** A shorter time without contact to a leader is just the interval between two heartbeats. */
  missedAfterMs: 150,
  /** An engine replaces a hung leader within this time. One that was silent for longer was only unobserved. */
  hangMs: 45_000,
  /** Within this time every connected member has reported a new leader. */
  newsMs: 1_200,
  /** An incident ends after this long without a symptom. The last load sample arrives meanwhile. */
  calmMs: 1_500,
  /** A warning that begins within this time before a failure is its first sign. */
  precursorMs: 60_000,
  /** What has not changed for this long is a standing condition, and no longer part of a disturbance. */
  standingMs: 900_000,
  /** The evidence on a failure is read within this time. */
  diagnosisMs: 30_000,
  /** A volume that is used to this share has run out. */
  fullShare: 0.99,
  /** A fault that returns within this time reopens its incident. */
  recurrenceMs: 600_000,
  /** A repeated failure is over after this long without one, or after twice its usual interval. */
  steadyMs: 90_000,
  /** A link that fails again within this time continues its draft. */
  flapMs: 60_000,
  /** A link that fails this often is an incident, however short each failure is. */
  flapsSure: 3,
  /** How long a cluster must need attention before a notification is sent. An election ends sooner. */
  needMs: 2_000,
  /** The grace period in which a cluster may recover after a change through Quorate. */
  plannedMinMs: 1_000,
  plannedMaxMs: 15_000,
  /** An engine's announcement of planned work arrives at most this long after a poll has seen its first effect. */
  announcementMs: 3_000,
  /** The time a planned switchover has until writes resume. The other members get the same time again to follow. */
  switchoverMs: 30_000,
  /** A write pause raises alerts once it has lasted this much longer than its plan declared. */
  pauseGraceMs: 25_000,
  /** The other effects of an operation raise alerts once it has made no progress for this long. */
  stepMs: 60_000,
  /** A new primary normally reports its fork point within the first of these times, and never after the second. */
  forkExpectedMs: 5_000,
  forkWaitMs: 55_000,
  /**
   * A cluster reacts to the failure or recovery of its coordination store within this time: the default TTL of
   * Patroni's leader lock.
   */
  stackMs: 30_000,
  /** While the coordination store is unhealthy, an incident waits this long for the store's own incident to open. */
  storeWaitMs: 5_000,
  /** A longer interval between two steps is a gap in observation. */
  gapMs: 5_000,
  /** No incident ends for this long after a gap, while connections are re-established. */
  settleMs: 3_000,
  /** A member that is back, and raises no alert, holds its incident open for at most this long. */
  recoveryMs: 900_000,
  /** The values in the first message of an open incident are refreshed this often. Each time, it is saved. */
  refreshMs: 30_000,
  /** An incident in which only the unobserved time grows is saved this often. The next console adds the rest. */
  unsavedMs: 60_000,
  /** Limits per incident. */
  partsMax: 32,
  linkPartsMax: 6,
  laterOutcomesMax: 3,
  stopsMax: 32,
  lossesMax: 16,
  accountsMax: 50,
  keysMax: 1_000,
  namesShownMax: 7,
  /** Per cluster. Further symptoms wait. */
  openMax: 50,
  /** Per list: half the size limit of one message. */
  detailedBytesMax: 2 * 1024 * 1024,
  /** How many incidents stay in memory, in case the history cannot be written. */
  rememberedMax: 200,
} as const
