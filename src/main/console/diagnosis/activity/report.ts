/** Compares the writes of a period with those of the time before. */
import type { ActivityReport } from '#contract/activity'
import { BUCKET_MS, hasWrites, SLOW_MS, type Slowdown } from '#core/activity'
import { clientRows } from './clients'
import { latencyOf, lengthOf, writesPerSecondIn, type Period, type SlowFinding } from './period'

const SLOW_FINDINGS_MAX = 5

/**
 * What slowed most writes comes first, then waits for others, and among equals the one that cost the most. The last
 * bucket may outlast `untilMs`.
 */
export function slowFindings(slowdowns: readonly Slowdown[], untilMs: number): SlowFinding[] {
  const rank = ({ holdup, share }: Slowdown): number => 2 * Number(share !== undefined) + Number(holdup === 'own')
  const cost = ({ latencyMs, fromMs, toMs }: Slowdown): number => latencyMs * (toMs - fromMs)
  return slowdowns
    .toSorted((one, other) => rank(one) - rank(other) || cost(other) - cost(one))
    .slice(0, SLOW_FINDINGS_MAX)
    .map((each) => ({ kind: 'slow', ...each, toMs: Math.min(each.toMs, untilMs) }))
}

/** Polls that listed the sessions while writes flowed would have caught slow ones. */
const showsSpeed = (period: Period): boolean =>
  latencyOf(period) !== null || period.buckets.some((each) => each.polls > 0 && hasWrites(each))

function verdictOf(now: Period, before: Period, slow: readonly SlowFinding[]): ActivityReport['verdict'] {
  if (slow.length > 0) return 'slow'
  if (writesPerSecondIn(now.buckets) === 0) return 'no-writes'
  const isFast = (latencyOf(now)?.latencyMs ?? 0) < SLOW_MS
  return showsSpeed(now) && (isFast || showsSpeed(before)) ? 'usual' : 'unknown'
}

export function summaryOf(
  now: Period,
  before: Period,
  slow: readonly SlowFinding[],
): Pick<ActivityReport, 'observedMs' | 'writesPerSecond' | 'latencyMs' | 'verdict' | 'clients' | 'lacks'> {
  const [latency, earlier] = [latencyOf(now), latencyOf(before)]
  const latest = [...Map.groupBy(now.buckets, ({ nodeId }) => nodeId).values()].flatMap((each) => each.slice(-3))
  return {
    observedMs: Math.min(now.toMs - now.fromMs, BUCKET_MS * Math.max(lengthOf(now.buckets), lengthOf(now.commits))),
    writesPerSecond: { now: writesPerSecondIn(now.buckets), before: writesPerSecondIn(before.buckets) },
    latencyMs: {
      now: latency?.latencyMs ?? null,
      before: earlier?.latencyMs ?? null,
      basis: (latency ?? earlier)?.basis ?? 'sampled',
      ...(latency?.statements && { statements: latency.statements }),
    },
    verdict: verdictOf(now, before, slow),
    clients: clientRows(now, slow),
    lacks: [...new Set(latest.flatMap(({ lacks = [] }) => lacks))],
  }
}
