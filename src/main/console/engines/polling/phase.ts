/** Members that are connected together would all have their costly requests in the same round. */

/** So many cost too little to be spread. */
const TOGETHER_MAX = 1_024
const GOLDEN_RATIO = 0.618_034
let schedules = 0

/** Returns the share of its interval, from 0 to 1, by which a new schedule is shifted. */
export const nextPhase = (): number => (Math.max(0, ++schedules - TOGETHER_MAX) * GOLDEN_RATIO) % 1

/** For tests that share a process. */
export function resetPhases(): void {
  schedules = 0
}
