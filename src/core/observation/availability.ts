/** Evidence on whether writes succeed, and on which members can take over. */

/** The operator has configured a member this way, so the cluster is healthy with it. */
export const INTENDED_REASONS = [
  'priority',
  'tag',
  'delayed',
  'filtered',
  'not-synchronous',
  'other-source',
  'paused',
  'configuration',
] as const
/** A member was meant to be able to take over, and cannot now. */
export const FAULT_REASONS = ['lag', 'diverged', 'replay-stopped', 'syncing', 'disconnected', 'unhealthy'] as const
export type IneligibilityReason = (typeof INTENDED_REASONS)[number] | (typeof FAULT_REASONS)[number]

/** Why the engine would not promote a member, or would lose data by it. */
export interface Ineligibility {
  readonly memberId: string
  readonly reason: IneligibilityReason
  /**
   * The setting or state that decides, in the engine's spelling: "replica-priority 0". It holds no figure that changes
   * from poll to poll.
   */
  readonly setting: string
}

/** What an operator may conclude about writes. `partial`: some groups take them, and others do not. */
export type Writes = 'accepted' | 'refused' | 'partial' | 'unknown'

/** The latest test write. `failed` is a login, grant or connection error, and says nothing about the cluster. */
export type CanaryResult =
  | { readonly outcome: 'confirmed'; readonly atMs: number; readonly latencyMs: number }
  | { readonly outcome: 'blocked'; readonly atMs: number }
  | { readonly outcome: 'refused' | 'failed'; readonly atMs: number; readonly error: string }

/** The state of a cluster that this one needs, such as the store that holds its leader lock. */
export interface DependencyStatus {
  readonly clusterId: string
  readonly name: string
  readonly writes: Writes
  /** Its margin: negative without a quorum, null if it is not known. */
  readonly canLose: number | null
  /** It is worse than it was built. */
  readonly isAtRisk?: true
}
