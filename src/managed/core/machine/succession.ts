/** Staggered elections after a hint that the leader's process has exited. */

/** Ticks between two members' turns to campaign: enough for the first one's request to reach the second. */
export const TURN_TICKS = 2

/**
 * Returns the ticks until `id` may campaign. All voters get the hint at once, so they take turns to avoid a split vote.
 */
export const ticksUntilTurn = (order: readonly string[], id: string): number =>
  1 + TURN_TICKS * Math.max(0, order.indexOf(id))
