/**
 * Built-in messages of the UI components ("close", units, states). The app provides them in the user's language;
 * without a provider they are English, so that a component can be rendered standalone.
 */
import { computed, inject, type ComputedRef, type InjectionKey, type Ref } from 'vue'

export const ENGLISH_UI_MESSAGES = {
  locale: 'en',
  units: { ms: 'ms', s: 's', min: 'min', h: 'h', d: 'd' },
  states: {
    quorate: 'Quorate',
    'at-risk': 'At risk',
    'no-quorum': 'No quorum',
    starting: 'Starting',
    stopping: 'Stopping',
    stopped: 'Stopped',
    unknown: 'Unknown',
    behind: 'Console lagging',
  },
  unknownBecause: {
    unreachable: 'Unknown: the member is not responding.',
    'not-reported': 'Unknown: the member does not report it.',
    'not-supported': 'Unknown: this engine or version does not have this metric.',
    'not-measured': 'Unknown: not measured yet.',
    refused: 'Unknown: the member refused the request.',
  },
  unknown: 'Unknown',
  close: 'Close',
  cancel: 'Cancel',
  dismiss: 'Dismiss',
  loading: 'Loading',
  required: 'required',
  more: 'Increase',
  less: 'Decrease',
  notDuration: 'Enter a duration, such as 90 s or 5 min.',
  outOfRange: 'Enter a value from {min} to {max}.',
  retry: 'Try again',
  notifications: 'Notifications',
  ago: '{age} ago',
  now: 'now',
  epoch: 'Term {term}',
  saidBy: 'Reported by {name}',
  saidAt: 'at {time}, {age}',
  staleFor: 'Stale: last seen {age}',
  copy: 'Copy',
  copied: 'Copied',
  notCopied: 'Not copied',
  typeToConfirm: 'Type “{name}” to confirm',
}

/** The type of a translated catalogue: exactly the keys of the English one. */
export type Translated<English> = {
  readonly [Key in keyof English]: English[Key] extends string ? string : Translated<English[Key]>
}
export type UiMessages = Translated<typeof ENGLISH_UI_MESSAGES>
export type StateName = keyof UiMessages['states']
export type UnknownReasonKey = keyof UiMessages['unknownBecause']

export const UI_MESSAGES: InjectionKey<Ref<UiMessages>> = Symbol('ui-words')

export function useUiMessages(): ComputedRef<UiMessages> {
  const provided = inject(UI_MESSAGES, null)
  return computed(() => provided?.value ?? ENGLISH_UI_MESSAGES)
}

/** Replaces {name} placeholders with values. */
export function interpolate(template: string, values: Readonly<Record<string, string | number>>): string {
  return template.replace(/\{(\w+)\}/g, (whole, name: string) => (name in values ? String(values[name]) : whole))
}

const SECOND_MS = 1000
const MINUTE_MS = 60 * SECOND_MS
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/** Formats a duration in at most two units: "12 s", "3 min 4 s", "2 h 10 min", "4 d". */
export function spanText(spanMs: number, units: UiMessages['units']): string {
  const ms = Math.max(0, Math.round(spanMs))
  if (ms < SECOND_MS) return `${ms} ${units.ms}`
  if (ms < MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} ${units.s}`
  const pair = (big: number, bigUnit: string, small: number, smallUnit: string): string => {
    const rest = Math.floor((ms % big) / small)
    return `${Math.floor(ms / big)} ${bigUnit}${rest > 0 ? ` ${rest} ${smallUnit}` : ''}`
  }
  if (ms < 10 * MINUTE_MS) return pair(MINUTE_MS, units.min, SECOND_MS, units.s)
  if (ms < HOUR_MS) return `${Math.floor(ms / MINUTE_MS)} ${units.min}`
  if (ms < DAY_MS) return pair(HOUR_MS, units.h, MINUTE_MS, units.min)
  return `${Math.floor(ms / DAY_MS)} ${units.d}`
}
