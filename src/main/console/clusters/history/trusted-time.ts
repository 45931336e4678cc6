/**
 * The time by which history ages. It follows running time, and the wall clock only as far as that has stayed ahead for
 * hours of running. It is stored, because a restart cannot tell a wrong clock from a long pause. Pure.
 */
import { HISTORY_LIMITS } from './limits'

export interface TrustedTime {
  readonly atMs: number
  /** The least by which the wall clock has been ahead, and for how much running time. */
  readonly lead: { readonly byMs: number; readonly forMs: number } | null
}

export function advanceTrustedTime({ atMs, lead }: TrustedTime, ranMs: number, wallMs: number): TrustedTime {
  const expectedMs = atMs + ranMs
  if (wallMs - expectedMs <= HISTORY_LIMITS.clockLeadMsMax) return { atMs: wallMs, lead: null }
  const byMs = Math.min(wallMs - expectedMs, lead?.byMs ?? Infinity)
  const forMs = lead === null ? 0 : lead.forMs + ranMs
  return forMs < HISTORY_LIMITS.clockTrustedAfterMs
    ? { atMs: expectedMs, lead: { byMs, forMs } }
    : { atMs: expectedMs + byMs, lead: null }
}
