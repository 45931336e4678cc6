/** Helpers shared by the message broker drivers. Pure. */
import type { EngineMetric } from '#contract/engines'
import type { Translations } from '#core/base'
import type { EngineMetricName } from '#core/observation'

/** Returns the client with the most connections as `38 × billing 10.0.0.5`; undefined if there is none. */
export function mostFrequent(clients: readonly string[]): string | undefined {
  const counts = new Map<string, number>()
  for (const client of clients) counts.set(client, (counts.get(client) ?? 0) + 1)
  const [most] = [...counts].sort(([, one], [, other]) => other - one)
  return most && `${most[1]} × ${most[0]}`
}

type MetricRow = readonly [
  EngineMetricName,
  EngineMetric['unit'],
  EngineMetric['whole'],
  title: Translations,
  help: Translations,
  rule?: EngineMetric['rule'],
  exhausted?: EngineMetric['exhausted'],
]

export const defineBrokerMetrics = (rows: readonly MetricRow[]): EngineMetric[] =>
  rows.map(([name, unit, whole, title, help, rule, exhausted]) => ({
    name,
    unit,
    whole,
    ...(rule && { rule }),
    ...(exhausted && { exhausted }),
    title,
    help,
  }))

/**
 * Omits values that were not measured. Rounds fractions to three significant digits, so that the history stays small.
 */
export const compactMetricValues = (
  values: Readonly<Record<EngineMetricName, number | undefined>>,
): Record<EngineMetricName, number> =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value = Number.NaN]) =>
      Number.isFinite(value) ? [[name, Number.isInteger(value) ? value : Number(value.toPrecision(3))]] : [],
    ),
  )
