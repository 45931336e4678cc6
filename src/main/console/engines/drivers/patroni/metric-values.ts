/** The values of the charts. They stand apart from the description, which every console loads. */
import type { NodeObservation } from '#core/observation'
import { acceptsWrites, walEndOf } from './responses'
import { dcsAgeMs, type ApiPollResult } from './poll-result'
import type { METRICS } from './metrics'

export function metricsOf(result: ApiPollResult): NonNullable<NodeObservation['metrics']> {
  const {
    own,
    own: { xlog },
  } = result
  const [end, replayed] = [walEndOf(own), acceptsWrites(own) ? null : xlog?.replayed_location]
  const values: Record<(typeof METRICS)[number]['name'] | 'patroni.timeline', number | bigint | null | undefined> = {
    'patroni.wal-rate': result.walBytesPerSecond,
    'patroni.lag': result.lag,
    'patroni.store-age': dcsAgeMs(result),
    // It is recorded and exported, and has no chart.
    'patroni.timeline': own.timeline,
    'patroni.replay-backlog': end && replayed ? end - replayed : null,
    'patroni.streaming': xlog && own.replication.filter(({ state }) => state === 'streaming').length,
  }
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) =>
      value === null || value === undefined ? [] : [[name, Number(value)]],
    ),
  )
}
