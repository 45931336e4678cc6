/** What the drivers of message brokers share. Pure. */
import type { EngineMetric } from '../../../contract/engines'
import type { EngineMetricName } from '../../../core/observation'

const NAMED_MAX = 3

/** The first few of possibly thousands of queues or streams, as the detail of one reading. */
export const firstOf = (names: readonly string[]): string =>
  [...names.slice(0, NAMED_MAX), ...(names.length > NAMED_MAX ? ['…'] : [])].join(', ')

type Words = readonly [title: string, help: string]
type MetricRow = readonly [
  EngineMetricName,
  EngineMetric['unit'],
  EngineMetric['whole'],
  english: Words,
  chinese: Words,
  rule?: EngineMetric['rule'],
]

export const metricsOf = (rows: readonly MetricRow[]): EngineMetric[] =>
  rows.map(([name, unit, whole, english, chinese, rule]) => ({
    name,
    unit,
    whole,
    ...(rule && { rule }),
    words: { en: { title: english[0], help: english[1] }, 'zh-CN': { title: chinese[0], help: chinese[1] } },
  }))

/** Leaves out what was not measured. Fractions keep three digits, so that the history stays small. */
export const measured = (
  values: Readonly<Record<EngineMetricName, number | undefined>>,
): Record<EngineMetricName, number> =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value = Number.NaN]) =>
      Number.isFinite(value) ? [[name, Number.isInteger(value) ? value : Number(value.toPrecision(3))]] : [],
    ),
  )
