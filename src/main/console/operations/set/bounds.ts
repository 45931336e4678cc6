/** What the catalogues and hooks of engines with dynamic settings ask of a value. Pure. */
import { t } from '#core/base'
import type { Refused } from './catalogue'
import type { Move, Objection, SettingState } from './hook'

/** Room for a burst of clients, for replicas that reconnect, and for Quorate. */
const SPARE_CONNECTIONS = { share: 0.1, count: 10 }

/** Accepts the values that `accepted` matches. */
export const only =
  (accepted: RegExp, refused: Refused) =>
  (value: string): Refused | null =>
    accepted.test(value) ? null : refused

/** For a timeout, in its own unit. The engine rejects what is no number. */
export const timeoutFrom =
  (least: number, { mayBeOff = false } = {}) =>
  (value: string): Refused | null =>
    Number(value) < least && !(mayBeOff && Number(value) === 0)
      ? { kind: 'cuts-off', detail: t`A timeout below ${least} would cut off working clients or members.` }
      : null

export const WEAKER: Refused = {
  kind: 'durability',
  detail: t`With this value, a failure could lose more acknowledged writes.`,
}

export const invalid = (name: string, expected: string | readonly string[]): Objection => ({
  name,
  kind: 'invalid',
  message: t`The value of ${name} must be ${typeof expected === 'string' ? expected : expected.join(' | ')}.`,
})

export const outOfRange = (name: string, least: string, most: string): Objection => ({
  name,
  kind: 'invalid',
  message: t`${name} must be a number from ${least} to ${most}.`,
})

export const isLowered = ({ running, wanted }: Move): boolean => Number(wanted) < Number(running)

/** For a limit on what clients may already send or hold. */
export const whyNotLower = (setting: Move): Objection | null =>
  isLowered(setting)
    ? {
        name: setting.name,
        kind: 'cuts-off',
        detail: t`Clients or replicas may rely on the current limit, ${setting.running}, and Quorate cannot tell.`,
      }
    : null

/** 0 is no limit. */
export function whyTooFew(
  member: string,
  { name, running, wanted }: SettingState,
  connected: number,
): Objection | null {
  const needed = Math.ceil(connected * (1 + SPARE_CONNECTIONS.share)) + SPARE_CONNECTIONS.count
  const limit = Number(wanted)
  if (limit === 0 || limit >= (Number(running) || Infinity) || limit >= needed) return null
  const detail = t`${member} has ${connected} connections, so a limit below ${needed} could turn clients away.`
  return { name, kind: 'cuts-off', detail }
}
