/** A step that another domain adds to an operation, as plain data. */
import type { PlanStep } from '#contract/plans'

/**
 * - `before`, `after`: around the whole operation.
 * - `before-pause`, `after-pause`: around each write pause, outside its budget.
 * - `in-pause`: just before a pause's point of no return, within the budget. Where the engine pauses and commits in one
 *   command, that is just before the pause.
 * - `before-restart`, `after-restart`: from before a member stops until it has caught up, or around its retirement.
 *
 * The three `after` positions also run after a failure, a cancellation or a rollback, if their span had begun. A run
 * that is continued repeats the steps around the span that it is in, so they must be safe to repeat.
 */
export const POSITIONS = [
  'before',
  'before-restart',
  'before-pause',
  'in-pause',
  'after-pause',
  'after-restart',
  'after',
] as const
export type Position = (typeof POSITIONS)[number]

export interface AddedStep extends Pick<PlanStep, 'title' | 'command' | 'host'> {
  /** Tells the participant what to run. */
  readonly id: string
  readonly at: Position
  /** With `before-restart` and `after-restart`: the member whose restart it surrounds. */
  readonly memberId?: string
  readonly timeoutMs: number
  /**
   * True: its failure rolls the operation back or, in an `after` position, ends it as failed. False: the failure is
   * only reported.
   */
  readonly isRequired: boolean
}

export type Addition = AddedStep & { readonly participant: string }

/** An added step in its procedure. */
export interface Participation {
  readonly addition: Addition
  /** The ids of the first and the last of the verb's steps that it surrounds. */
  readonly span: readonly [string, string]
}

export const isClosing = ({ at }: AddedStep): boolean => at.startsWith('after')
