/** The wording of findings and forecasts. The templates are in core/observe/foresight-messages.ts. */
import { UNIT_MS } from '../base'
import { LEVEL_SAMPLES } from './anomalies'
import { SIGNALS, type SignalName } from './signals'
import type { MetricAnomaly } from './watch'

interface Message {
  readonly key: string
  readonly parameters: Readonly<Record<string, string | number>>
}

type Described = Pick<MetricAnomaly, 'kind' | 'value' | 'usual'>

const DIGITS = [4, 6, 9, 12, 17]

/** Returns a format with enough significant digits to tell the value and the ends of its range apart. */
function distinguishing({ value, usual }: Described): (number: number) => string {
  const round = (number: number, digits = 17): number => Number(number.toPrecision(digits))
  const numbers = [...new Set([value, usual.low, usual.high])]
  const digits = DIGITS.find((each) => new Set(numbers.map((number) => round(number, each))).size === numbers.length)
  return (number) => String(round(number, digits))
}

/** `format` adds the unit of a known metric. */
export function describeAnomaly(anomaly: Described, format = distinguishing(anomaly)): Message {
  const { kind, value, usual } = anomaly
  return {
    key: `anomaly.${kind}${kind === 'spike' ? (value > usual.high ? '.above' : '.below') : ''}`,
    parameters: {
      value: format(value),
      low: format(usual.low),
      high: format(usual.high),
      ...(kind === 'level-shift' && { samples: LEVEL_SAMPLES }),
    },
  }
}

/** Durations are shown rounded down, which would narrow the end of a range. */
export function roundUp(ms: number): number {
  const unit = [UNIT_MS.d, UNIT_MS.h, UNIT_MS.min].find((each) => ms >= 2 * each) ?? UNIT_MS.s
  return Math.ceil(ms / unit) * unit
}

/** The size of the unit that is shown, and its symbol. */
const UNITS = {
  ms: [1, ' ms'],
  seconds: [1, ' s'],
  rate: [1, '/s'],
  count: [1, ''],
  bytes: [1, ' B'],
  share: [0.01, ' %'],
} as const

const BYTE_UNITS = [
  [1024 ** 3, ' GiB'],
  [1024 ** 2, ' MiB'],
  [1024, ' KiB'],
] as const

export function formatSignal(signal: SignalName, value: number): string {
  const { unit } = SIGNALS[signal]
  const larger = unit === 'bytes' ? BYTE_UNITS.find(([bytes]) => value >= bytes) : undefined
  const [size, symbol] = unit === 'ms' && value >= 1_000 ? [1_000, ' s'] : (larger ?? UNITS[unit])
  return `${Number((value / size).toPrecision(3))}${symbol}`
}

/** `name` is that of its member. The parameters also hold the finding's data, for programs and charts. */
export function describeMetricAnomaly(anomaly: MetricAnomaly, name: string | null): Message {
  const { kind, metric, signal, noticedAtMs } = anomaly
  const { key: findingKey, parameters } = describeAnomaly(anomaly, (value) => formatSignal(signal, value))
  return {
    key: name === null ? 'anomaly.of-cluster' : 'anomaly.of-member',
    parameters: {
      ...parameters,
      ...(name !== null && { name }),
      metricKey: `anomaly.metric.${signal}`,
      findingKey,
      kind,
      metric,
      noticedAtMs,
    },
  }
}
