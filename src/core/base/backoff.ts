/** Exponential backoff, in any unit of time. A caller that needs jitter draws it from its own randomness. */

/** The wait before a retry: `first`, doubled for each earlier retry, up to `max`. */
export const backoff = (first: number, retries: number, max = Infinity): number => Math.min(max, first * 2 ** retries)

/** For a caller that remembers its last wait instead of a count. */
export const nextBackoff = (last: number, max?: number): number => backoff(last, 1, max)
