import { t } from '#core/base'
import { labelIn } from './i18n'

const UNIT_LABELS = { ms: t`ms`, s: t`s`, min: t`min`, h: t`h`, d: t`d` }

const SECOND_MS = 1000
const MINUTE_MS = 60 * SECOND_MS
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

export const unitText = (unit: 'ms' | 's' | 'min' | 'h' | 'd'): string => labelIn(UNIT_LABELS, unit)

/** Formats a duration in at most two units: "12 s", "3 min 4 s", "2 h 10 min", "4 d". */
export function spanText(spanMs: number): string {
  const ms = Math.max(0, Math.round(spanMs))
  if (ms < SECOND_MS) return `${ms} ${unitText('ms')}`
  if (ms < MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} ${unitText('s')}`
  const pair = (big: number, bigUnit: string, small: number, smallUnit: string): string => {
    const rest = Math.floor((ms % big) / small)
    return `${Math.floor(ms / big)} ${bigUnit}${rest > 0 ? ` ${rest} ${smallUnit}` : ''}`
  }
  if (ms < 10 * MINUTE_MS) return pair(MINUTE_MS, unitText('min'), SECOND_MS, unitText('s'))
  if (ms < HOUR_MS) return `${Math.floor(ms / MINUTE_MS)} ${unitText('min')}`
  if (ms < DAY_MS) return pair(HOUR_MS, unitText('h'), MINUTE_MS, unitText('min'))
  return `${Math.floor(ms / DAY_MS)} ${unitText('d')}`
}
