/** The consumer groups that a member coordinates. Null is unknown. */
export interface ConsumerGroupList {
  /** By name. Of too many, the worst. */
  readonly listed: readonly ConsumerGroup[]
  readonly total: number
  /** When they were read, by the console's clock. */
  readonly atMs: number
}

export interface ConsumerGroup {
  readonly name: string
  /** In the engine's words, as is `protocol`. */
  readonly state: string
  readonly protocol: string
  readonly members: number | null
  /** In records, over the partitions whose lag is known. */
  readonly lag: number | null
  /** The end of a partition could not be read, so the lag may be larger. */
  readonly isLowerBound: boolean
  readonly trendPerSecond: number | null
  /** The longest of its partitions' `stillForMs`. */
  readonly stillForMs: number
  /** The worst first, of `partitionCount`. */
  readonly partitions: readonly ConsumedPartition[]
  readonly partitionCount: number
}

export interface ConsumedPartition {
  /** That of its replication group. */
  readonly id: string
  readonly committed: bigint | null
  /** The high watermark. */
  readonly end: bigint | null
  readonly lag: number | null
  /** The client that it is assigned to, with its host. */
  readonly consumer: string | null
  /** How long records have been seen waiting while `committed` did not move. */
  readonly stillForMs: number
}
