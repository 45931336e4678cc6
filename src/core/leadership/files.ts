/** What the files of a member show about its data, and about the role in which it would start. */
import type { Translations } from '../base'
import type { Epoch, Position } from '../observation'

export interface Amount {
  readonly count: number
  /** `bytes` and `entries` are those of the replication log. */
  readonly unit: 'changes' | 'keys' | Position['unit']
}

/**
 * What one member lacks of another's writes. `some`: the amount is unknown. `diverged`: each has writes that the other
 * lacks, after a common history.
 */
export type Shortfall = 'none' | 'some' | 'diverged' | 'unknown' | Amount

/** An omitted field was not read, and proves nothing. */
export interface Files {
  readonly role?: 'primary' | 'replica'
  /**
   * What it would load. `nothing`: its data is gone. The others are for a server that reports `Persistence`: `all`
   * that it last reported, a `snapshot`, or an `outdated` log.
   */
  readonly data?: 'all' | 'snapshot' | 'outdated' | 'nothing' | 'unknown'
  /** The end of its last whole record, in the lineage and notation of its polls. */
  readonly end?: Position
  /** Where its history leaves each earlier lineage. */
  readonly forks?: readonly Position[]
  readonly epoch?: Epoch
  /** By the id of another member, where the engine compares their data better than positions do. */
  readonly shortfalls?: Readonly<Record<string, Shortfall>>
  /** The members that were found to hold all of its data, by that comparison. */
  readonly heldBy?: readonly string[]
  /** Why its data is incomplete or could not be compared, and what would settle that. */
  readonly why?: Translations
  /** Why nothing could be read. */
  readonly failure?: Translations
}
