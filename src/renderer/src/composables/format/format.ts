/** Formats numbers and times in the user's locale, with units and suitable precision. */
import { computed, type ComputedRef } from 'vue'
import { locale } from '../../ui/i18n'
import { dateFormat, numberFormat } from '../../ui/intl'
import { unitText } from '../../ui/span'

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const
const SECOND_MS = 1_000
const MINUTE_MS = 60_000
const HOUR_MS = 3_600_000
const DAY_MS = 86_400_000

export function createFormat(locale: string, unit: (name: 'ms' | 's' | 'min' | 'h' | 'd') => string) {
  const numbers = new Map<number, Intl.NumberFormat>()
  const number = (value: number | bigint, decimals = 0): string => {
    let format = numbers.get(decimals)
    if (!format)
      numbers.set(
        decimals,
        (format = numberFormat(locale, { minimumFractionDigits: decimals, maximumFractionDigits: decimals })),
      )
    return format.format(value)
  }
  const clockFormat = dateFormat(locale, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' })
  const dateTimeFormat = dateFormat(locale, {
    year: 'numeric',
    month: 'short',
    day: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
  })
  const twoUnits = (ms: number, big: number, bigName: string, small: number, smallName: string): string => {
    const rest = Math.floor((ms % big) / small)
    return `${number(Math.floor(ms / big))} ${bigName}${rest > 0 ? ` ${rest} ${smallName}` : ''}`
  }
  /** Formats a duration in up to two units: 12 s, 3 min 4 s, 2 h 10 min. */
  const span = (spanMs: number): string => {
    const ms = Math.max(0, Math.round(spanMs))
    if (ms < SECOND_MS) return `${ms} ${unit('ms')}`
    if (ms < MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} ${unit('s')}`
    if (ms < HOUR_MS) return twoUnits(ms, MINUTE_MS, unit('min'), SECOND_MS, unit('s'))
    if (ms < DAY_MS) return twoUnits(ms, HOUR_MS, unit('h'), MINUTE_MS, unit('min'))
    return twoUnits(ms, DAY_MS, unit('d'), HOUR_MS, unit('h'))
  }
  return {
    locale,
    number,
    span,
    /** Formats a duration in one unit, rounded down: 12 s, 119 s, 3 min. */
    duration: (ms: number): string =>
      ms < SECOND_MS
        ? `${Math.max(0, Math.round(ms))} ${unit('ms')}`
        : ms < 2 * MINUTE_MS
          ? `${Math.floor(ms / SECOND_MS)} ${unit('s')}`
          : ms < 2 * HOUR_MS
            ? `${Math.floor(ms / MINUTE_MS)} ${unit('min')}`
            : ms < 2 * DAY_MS
              ? `${Math.floor(ms / HOUR_MS)} ${unit('h')}`
              : `${Math.floor(ms / DAY_MS)} ${unit('d')}`,
    /** 1 KiB is 1,024 bytes. */
    bytes: (value: number | bigint): string => {
      let rest = Number(value)
      let at = 0
      while (rest >= 1024 && at < BYTE_UNITS.length - 1) {
        rest /= 1024
        at += 1
      }
      return `${number(rest, at === 0 || rest >= 100 ? 0 : rest >= 10 ? 1 : 2)} ${BYTE_UNITS[at]}`
    },
    percent: (share: number, decimals = 0): string => `${number(share * 100, decimals)} %`,
    /** 3.2 ms, 480 ms, 1.25 s. */
    milliseconds: (value: number): string =>
      value === 0
        ? `0 ${unit('ms')}`
        : value < 1
          ? `${number(value, 2)} ${unit('ms')}`
          : value < 10
            ? `${number(value, 1)} ${unit('ms')}`
            : value < SECOND_MS
              ? `${number(value)} ${unit('ms')}`
              : `${number(value / SECOND_MS, 2)} ${unit('s')}`,
    /** Formats a configured duration without padding: 250 ms, 2.5 s, 5 s. */
    exact: (ms: number): string =>
      ms < SECOND_MS
        ? `${number(ms)} ${unit('ms')}`
        : `${numberFormat(locale, { maximumFractionDigits: 3 }).format(ms / SECOND_MS)} ${unit('s')}`,
    /** 12:04:07 */
    clock: (atMs: number): string => clockFormat.format(atMs),
    /** Formats a time, with the date unless it is today. */
    when: (atMs: number, nowMs = Date.now()): string =>
      new Date(atMs).toDateString() === new Date(nowMs).toDateString()
        ? clockFormat.format(atMs)
        : dateTimeFormat.format(atMs),
    dateTime: (atMs: number): string => dateTimeFormat.format(atMs),
  }
}

export function useFormat(): ComputedRef<ReturnType<typeof createFormat>> {
  return computed(() => createFormat(locale.value, unitText))
}
