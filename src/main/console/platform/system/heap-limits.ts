import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/**
 * Size of one semi-space, minus a little for headers. By default V8 grows both beyond 100 MB when many members are
 * polled. Only a large fleet gains speed by more than the least.
 */
const semiSpaceBytesMax = (clusters: number): number => (clusters > 100 ? 15.5 : 1.9) * 1024 * 1024
/**
 * The old generation is collected once it has grown this much since the last collection. On a large machine V8 would
 * wait for four times as much.
 */
const OLD_GROWTH_PERCENT = 50
let isCapped: boolean | null = null

/**
 * Keeps V8's heap close to what the console needs. Call it every second, and with 0 before loading the console, which
 * would grow the young generation for good. The heap size flags work only on the command line,
 * which a packaged app cannot set.
 */
export function limitHeapGrowth(clusters: number): void {
  const isFull =
    clusters === 0 ||
    getHeapSpaceStatistics().some(
      (space) =>
        space.space_name === 'new_space' &&
        space.space_used_size + space.space_available_size >= semiSpaceBytesMax(clusters),
    )
  // V8 shrinks the space while idle, after which it may grow again. Such a small space is collected faster on one
  // thread than on several.
  if (isFull !== isCapped)
    setFlagsFromString(
      `--semi-space-growth-factor=${isFull ? 1 : 2} --heap-growing-percent=${OLD_GROWTH_PERCENT} --no-parallel-scavenge`,
    )
  isCapped = isFull
}
