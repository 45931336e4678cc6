import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/** Both halves together. Left alone, V8 lets them grow beyond 100 MB while many members answer, and the console gains no speed by that. */
const YOUNG_HEAP_BYTES_MAX = 16 * 1024 * 1024
let isHeld = false

/** Stops the growth of V8's space for new objects at its limit. Call it each second. The flag for that size works only on the command line, which a package does not have. */
export function holdYoungHeap(): void {
  const isFull = getHeapSpaceStatistics().some(({ space_name, space_size }) => space_name === 'new_space' && space_size >= YOUNG_HEAP_BYTES_MAX)
  // V8 shrinks the space in a calm time. It may grow again then.
  if (isFull !== isHeld) setFlagsFromString(`--semi-space-growth-factor=${isFull ? 1 : 2}`)
  isHeld = isFull
}
