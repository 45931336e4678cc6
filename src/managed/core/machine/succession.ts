/** Ticks between the turns of two members: time enough for the first one's request to reach the second. */
export const TURN_TICKS = 2

/**
 * When a leader is gone, all voters notice at once. They stand in turns, so that they do not split the vote. Returns
 * the ticks until the turn of `id`.
 */
export const ticksUntilTurn = (order: readonly string[], id: string): number =>
  1 + TURN_TICKS * Math.max(0, order.indexOf(id))
