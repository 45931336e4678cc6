/**
 * Builders for the parts of an observation that drivers share. Whatever a driver omits is unknown. Pure, except for
 * `timed`.
 */
import { unknown, type Lag, type LogObservation, type Measured } from '../../../../core/observation'
import { provenOffsetMs } from '../../../../core/series'
import type { MemberResponse } from '../engine'

export const NOT_REPORTED = unknown('not-reported')

export const buildObservation = (
  fields: Pick<MemberResponse['report'], 'rttMs' | 'groups' | 'version'> & Partial<MemberResponse['report']>,
): MemberResponse['report'] => ({
  reachability: 'ok',
  links: [],
  alarms: [],
  storage: { usedBytes: NOT_REPORTED, inUseBytes: NOT_REPORTED, quotaBytes: NOT_REPORTED },
  extras: {},
  ...fields,
})

/** Returns the display name of what runs at a member. */
export const engineLabel = (name: string, { label, report: { version } }: MemberResponse): string =>
  label ?? (typeof version === 'string' ? `${name} ${version}` : name)

export const buildLogObservation = (fields: Partial<LogObservation>): LogObservation => ({
  firstAvailable: NOT_REPORTED,
  last: NOT_REPORTED,
  persisted: NOT_REPORTED,
  committed: NOT_REPORTED,
  applied: NOT_REPORTED,
  ...fields,
})

export const buildLag = (fields: Pick<Lag, 'basis'> & Partial<Lag>): Lag => ({
  entries: NOT_REPORTED,
  bytes: NOT_REPORTED,
  seconds: NOT_REPORTED,
  silentForMs: NOT_REPORTED,
  ...fields,
})

export interface Timed<Value> {
  readonly value: Value
  /** When the request was sent, by the console's clock. */
  readonly requestedAtMs: number
  readonly rttMs: number
}

/** Measures the RTT of one cheap request on an open connection. */
export async function timed<Value>(request: () => Promise<Value>): Promise<Timed<Value>> {
  const [requestedAtMs, startedMs] = [Date.now(), performance.now()]
  const value = await request()
  return { value, requestedAtMs, rttMs: Math.round((performance.now() - startedMs) * 1_000) / 1_000 }
}

/**
 * Returns a lower bound for a member's clock offset, given that its clock read `clockMs` during the request. `stepMs`
 * is the resolution of that clock.
 */
export function clockOffsetMs(
  { requestedAtMs, rttMs }: Omit<Timed<unknown>, 'value'>,
  clockMs: number,
  stepMs = 1,
): Measured<number> {
  return Number.isFinite(clockMs)
    ? provenOffsetMs(clockMs - requestedAtMs - rttMs - 1, clockMs + stepMs - requestedAtMs)
    : NOT_REPORTED
}
