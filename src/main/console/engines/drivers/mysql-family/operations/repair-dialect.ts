/** What differs between MariaDB and MySQL when a member is started or rejoined. */
import type { Explanation } from '#contract/plans'
import type { Position } from '#core/observation'
import type { Repair, Target } from '#console/operations/repair/hook'
import type { ClusterSnapshot } from '#console/operations/verb'
import type { SqlContext } from './control'
import type { SqlStep, ReplicationDialect } from './dialect'
import type { Option } from './start-options'
import type { Member } from './state'

/**
 * Transactions by their source: a UUID with any tag, or `DOMAIN-SERVER`. `DOMAIN` alone stands for the servers of that
 * domain that have no range.
 */
export type GtidRange = readonly [source: string, first: number, last: number]
export type StoredOptions = Readonly<Record<string, Option>>

export interface RepairDialect {
  readonly replication: ReplicationDialect
  /** The alternative names of each, with spaces. */
  readonly programs: Readonly<Record<'server' | 'client' | 'decoder', string>>
  optionGroups(series: string): string[]
  /** The variable that holds a member's id. */
  readonly idVariable: string
  /** Reads from a stopped server's files the id with which it would start. */
  readStoredId(context: SqlContext, target: Target, options: StoredOptions): Promise<string | undefined>
  /** That id, during the repair of a member that the console knows only by its address. */
  readonly storedId?: string
  /** Returns the shell lines that prove the directory. Throws if the options are another server's. */
  proof(repair: Repair, options: StoredOptions): string
  /** The options that keep a starting server from writing, with their values. All are off by default. */
  readonly fence: Readonly<Record<string, boolean>>
  /** Shell lines that keep persisted variables from overriding those. */
  readonly fencePersisted?: string

  /** What a running server has applied. `judged` is the member that is compared with it. */
  readHeld(context: SqlContext, server: Member, judged?: Member): Promise<GtidRange[]>
  /** What its binary logs no longer have. */
  readPurged(context: SqlContext, server: Member): Promise<GtidRange[]>
  /** Returns the position that a server with these transactions reports. */
  positionOf(ranges: readonly GtidRange[]): Position | undefined
  /** The default of `log_slave_updates`. */
  readonly logsUpdates: boolean
  /** The arguments with which the decoder omits these transactions. */
  exclude(held: readonly GtidRange[]): string[]

  whyNoRejoin(cluster: ClusterSnapshot): Explanation | null
  /** Returns why a member must not be started, null if it may, and undefined unless it belongs to a group. */
  whyNoGroupStart(repair: Repair, options: StoredOptions): Explanation | null | undefined
  /** Returns the step in which a group's member joins it; undefined without a group. */
  join?(cluster: ClusterSnapshot, member: Member): SqlStep | undefined
}
