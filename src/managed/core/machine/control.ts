/** Administrative requests to a running group (leadership transfer, membership change), and their outcomes. */

/** A voter is a full member. A learner is in no quorum. A witness votes and acknowledges, but stores no data. */
export const MEMBER_KINDS = ['voter', 'learner', 'witness'] as const
export type MemberKind = (typeof MEMBER_KINDS)[number]

export type MemberChange =
  /** Adds or updates a member. `promote`: a learner is promoted to voter automatically once it has caught up. */
  | {
      readonly kind: 'set'
      readonly id: string
      readonly address: string
      readonly member: MemberKind
      readonly promote: boolean
    }
  /** `isRunning`: the member's process is alive, so a leaderless group does not treat its silence as loss. */
  | { readonly kind: 'remove'; readonly id: string; readonly isRunning?: boolean }

export type Control =
  /** If `to` is null, the most up-to-date voter is chosen. */
  | { readonly kind: 'transfer-leadership'; readonly to: string | null }
  /** `joint` makes any number of changes at once, `single` exactly one; `auto` picks the simplest safe mode. */
  | {
      readonly kind: 'change-members'
      readonly changes: readonly MemberChange[]
      readonly mode: 'auto' | 'joint' | 'single'
    }

export type ControlOutcome =
  | { readonly kind: 'done' }
  | { readonly kind: 'not-leader'; readonly leaderId: string | null }
  | {
      readonly kind: 'refused'
      readonly code:
        | 'change-in-flight'
        | 'not-supported'
        | 'no-such-member'
        | 'not-a-voter'
        | 'would-lose-quorum'
        | 'nothing-to-do'
        | 'not-ready'
      /** Human-readable reason. */
      readonly message: string
    }
  /** The request was started, but this node does not know its outcome. */
  | { readonly kind: 'unknown'; readonly why: 'leadership-lost' | 'stopped' | 'timed-out' }
