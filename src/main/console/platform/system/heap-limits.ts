import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

const MB = 1024 * 1024
/**
 * Size of one semi-space, minus a little for headers. By default V8 grows both beyond 100 MB when many members are
 * polled, with no gain in speed.
 */
const SEMI_SPACE_BYTES_MAX = { smallHeap: 3.5 * MB, largeHeap: 15.5 * MB } as const
const LARGE_OLD_SPACE_BYTES = 64 * MB
/**
 * The old generation is collected once it has grown this much since the last collection. On a large machine V8 would
 * let it grow to four times its size.
 */
const OLD_GROWTH_PERCENT = 50
/** Longer than desktop/code-cache.ts waits before it saves. */
const POSTPONED_MS = 8_000

let isPostponed = false

/** For a process with a code cache, which V8 accepts only under the flags with which it was saved. */
export function postponeHeapLimits(): void {
  isPostponed = true
  setTimeout(() => (isPostponed = false), POSTPONED_MS).unref()
}

/** Loading code would double the young generation several times between two calls. */
const LOADING_S = 10

function mayYoungGenerationGrow(): boolean {
  const spaces = getHeapSpaceStatistics()
  const [young, old] = ['new_space', 'old_space'].map((name) => spaces.find(({ space_name }) => space_name === name))
  if (young === undefined || old === undefined) return true
  const youngBytes = young.space_used_size + young.space_available_size
  return old.space_used_size >= LARGE_OLD_SPACE_BYTES
    ? youngBytes < SEMI_SPACE_BYTES_MAX.largeHeap
    : youngBytes < SEMI_SPACE_BYTES_MAX.smallHeap && process.uptime() > LOADING_S
}

/**
 * Keeps V8's heap close to what the console needs. Call it before loading much code, which would grow the young
 * generation for good, and then every second. The heap size flags work only on the command line, which a packaged app
 * cannot set.
 */
export function limitHeapGrowth(): void {
  if (isPostponed) return
  const factor = mayYoungGenerationGrow() ? 2 : 1
  // Set each time, because a new worker thread may reset the factor. A small space is collected faster on one thread.
  setFlagsFromString(
    `--semi-space-growth-factor=${factor} --heap-growing-percent=${OLD_GROWTH_PERCENT} --no-parallel-scavenge`,
  )
}
