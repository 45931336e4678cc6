import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/**
 * Of one half, less a little for headers. Left alone, V8 lets both grow beyond 100 MB while many members answer, and
 * the console gains no speed by that.
 */
const YOUNG_HALF_BYTES_MAX = 15.5 * 1024 * 1024
/**
 * Old objects are collected once they take this much more than after the last collection. On a large machine V8 would
 * wait for four times as much.
 */
const OLD_GROWTH_PERCENT = 100
let isHeld: boolean | null = null

/**
 * Keeps V8's heap near what the console needs. Call it each second. The flags for its sizes work only on the command
 * line, which a package does not have.
 */
export function holdYoungHeap(): void {
  const isFull = getHeapSpaceStatistics().some(
    (space) =>
      space.space_name === 'new_space' && space.space_used_size + space.space_available_size >= YOUNG_HALF_BYTES_MAX,
  )
  // V8 shrinks the space in a calm time. It may grow again then. A space so small costs less time to collect on one
  // thread than on several.
  if (isFull !== isHeld)
    setFlagsFromString(
      `--semi-space-growth-factor=${isFull ? 1 : 2} --heap-growing-percent=${OLD_GROWTH_PERCENT} --no-parallel-scavenge`,
    )
  isHeld = isFull
}
