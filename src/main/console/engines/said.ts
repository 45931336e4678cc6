/** Parts of an observation that drivers share. Whatever a driver leaves out is unknown. Pure, but for `timed`. */
import { unknown, type Lag, type LogObservation, type Measured } from '../../../core/observation'
import { provenOffsetMs } from '../../../core/series'
import type { Answer } from './engine'

export const NOT_REPORTED = unknown('not-reported')

export const saidWith = (
  told: Pick<Answer['said'], 'rttMs' | 'groups' | 'version'> & Partial<Answer['said']>,
): Answer['said'] => ({
  reachability: 'ok',
  links: [],
  alarms: [],
  storage: { usedBytes: NOT_REPORTED, inUseBytes: NOT_REPORTED, quotaBytes: NOT_REPORTED },
  extras: {},
  ...told,
})

/** What runs at a member, for people. */
export const labelOf = (name: string, { label, said: { version } }: Answer): string =>
  label ?? (typeof version === 'string' ? `${name} ${version}` : name)

export const logWith = (told: Partial<LogObservation>): LogObservation => ({
  firstAvailable: NOT_REPORTED,
  last: NOT_REPORTED,
  persisted: NOT_REPORTED,
  committed: NOT_REPORTED,
  applied: NOT_REPORTED,
  ...told,
})

export const lagWith = (told: Pick<Lag, 'basis'> & Partial<Lag>): Lag => ({
  entries: NOT_REPORTED,
  bytes: NOT_REPORTED,
  seconds: NOT_REPORTED,
  silentForMs: NOT_REPORTED,
  ...told,
})

export interface Timed<Value> {
  readonly value: Value
  /** By the console's clock. */
  readonly askedAtMs: number
  readonly rttMs: number
}

/** Times one cheap question on a standing connection. */
export async function timed<Value>(ask: () => Promise<Value>): Promise<Timed<Value>> {
  const [askedAtMs, startedMs] = [Date.now(), performance.now()]
  const value = await ask()
  return { value, askedAtMs, rttMs: Math.round((performance.now() - startedMs) * 1_000) / 1_000 }
}

/**
 * How far a member's clock is at least off, if it read `clockMs` during the question. `stepMs` is how coarsely it tells
 * the time.
 */
export function clockOffsetMs(
  { askedAtMs, rttMs }: Omit<Timed<unknown>, 'value'>,
  clockMs: number,
  stepMs = 1,
): Measured<number> {
  return Number.isFinite(clockMs)
    ? provenOffsetMs(clockMs - askedAtMs - rttMs - 1, clockMs + stepMs - askedAtMs)
    : NOT_REPORTED
}
