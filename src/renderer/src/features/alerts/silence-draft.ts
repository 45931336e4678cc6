/** Time helpers for the silence form, and a preview of the alerts that a draft would mute. Pure. */
import type { AlertState } from '#contract/health'
import { silenceEndMs, SILENCE_LIMITS, type SilenceScope } from '#contract/silences'
import { dateFormat } from '../../ui/intl'

export const HOUR_MS = 3_600_000
const MORNING_HOUR = 8

/** Returns the next 08:00 in local time. */
export function morningAfter(atMs: number): number {
  const day = new Date(atMs)
  return new Date(
    day.getFullYear(),
    day.getMonth(),
    day.getDate() + (day.getHours() < MORNING_HOUR ? 0 : 1),
    MORNING_HOUR,
  ).getTime()
}

export const fullHourAfter = (atMs: number): number => new Date(atMs + HOUR_MS).setMinutes(0, 0, 0)

/** Validates the time range of a silence. Returns null if the console will accept it. */
export function silenceRangeError(
  fromMs: number,
  untilMs: number,
  nowMs: number,
): 'incomplete' | 'backwards' | 'far' | null {
  if (Number.isNaN(fromMs + untilMs)) return 'incomplete'
  return untilMs <= fromMs ? 'backwards' : untilMs > nowMs + SILENCE_LIMITS.aheadMsMax ? 'far' : null
}

export const unsilencedAlerts = (scope: SilenceScope, alerts: readonly AlertState[]): AlertState[] =>
  alerts.filter((alert) => silenceEndMs([{ ...scope, untilMs: Infinity }], alert) === null)

/** Formats a time as "08:00" for today, "Mon 09:00" within a week, and with the date otherwise. */
export function shortTime(atMs: number, nowMs: number, locale: string): string {
  const isToday = new Date(atMs).toDateString() === new Date(nowMs).toDateString()
  const day: Intl.DateTimeFormatOptions = isToday
    ? {}
    : Math.abs(atMs - nowMs) < 6 * 24 * HOUR_MS
      ? { weekday: 'short' }
      : { month: 'short', day: 'numeric' }
  return dateFormat(locale, { ...day, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' }).format(atMs)
}
