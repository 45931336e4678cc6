/** The wording of findings and forecasts. The templates are in core/observe/foresight-messages.ts. */
import { UNIT_MS } from '../base'
import { LEVEL_SAMPLES, type Anomaly } from './anomalies'

interface Message {
  readonly key: string
  readonly parameters: Readonly<Record<string, string | number>>
}

const DIGITS = [4, 6, 9, 12, 17]

/** Returns a format with enough significant digits to show that the value is outside its range. */
function distinguishing({ value, usual }: Anomaly): (number: number) => string {
  const round = (number: number, digits = 17): number => Number(number.toPrecision(digits))
  const digits = DIGITS.find((each) => [usual.low, usual.high].every((end) => round(end, each) !== round(value, each)))
  return (number) => String(round(number, digits))
}

/** `format` adds the unit of a known metric. */
export function describeAnomaly(anomaly: Anomaly, format = distinguishing(anomaly)): Message {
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
