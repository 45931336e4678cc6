/** Compares the messages of a period with those of a healthy one. */

/** How often each template was logged in a healthy period. It is plain JSON. */
export interface Baseline {
  readonly counts: Readonly<Record<string, number>>
  readonly spanMs: number
}

/** A known template surges at this multiple of its healthy rate, once it has occurred this often. */
const SURGE = { factor: 10, countMin: 10 } as const

interface Rate {
  readonly count: number
  readonly spanMs: number
}

/** Compares the rate of one message with its healthy rate. Null: the message is usual. */
export function noveltyOf(now: Rate, healthy: Rate): 'new' | 'surging' | null {
  if (healthy.count === 0) return 'new'
  const isSurging =
    now.count >= SURGE.countMin && now.count * healthy.spanMs >= SURGE.factor * healthy.count * now.spanMs
  return isSurging ? 'surging' : null
}
