/** A server logs each rejected login or handshake, and may lock the account or block the host. */
import { nextBackoff } from '#core/base'
import type { ConnectionError } from '../connection/errors'
import type { EngineSpec, MemberClient, PollResult } from '../engine'

/** `max` is also how long a member that has died meanwhile can appear to reject logins. */
export const LOGIN_BACKOFF_MS = { first: 500, max: 30_000, blocking: 10 * 60_000 } as const

/** The longest wait before another attempt; 0 if the failure is no rejection. */
export function rejectionWaitMsMax(
  { blocksHosts }: Pick<EngineSpec, 'blocksHosts'>,
  { code, step, reachability, needsPassword, isOwnLimit }: ConnectionError,
): number {
  const isRejected = reachability === 'auth-failed' || code === 'auth-failed' || code === 'certificate-rejected'
  const endsHandshake =
    code === 'wrong-engine' || (isRejected && (step === 'tls' || (code === 'auth-failed' && !needsPassword)))
  if (blocksHosts && endsHandshake) return LOGIN_BACKOFF_MS.blocking
  return isRejected || isOwnLimit ? LOGIN_BACKOFF_MS.max : 0
}

/** Repeats a recent rejection without asking the member. New credentials get a new client, so they never wait. */
export function withLoginBackoff(
  spec: Pick<EngineSpec, 'blocksHosts'>,
  poll: MemberClient['poll'],
): MemberClient['poll'] {
  let rejection: { readonly result: PollResult; readonly waitMs: number; readonly atMs: number } | null = null
  return async (timeoutMs, known) => {
    const last = rejection
    if (last !== null && performance.now() - last.atMs < last.waitMs) return last.result
    const result = await poll(timeoutMs, known)
    const waitMsMax = result.ok ? 0 : rejectionWaitMsMax(spec, result.connectionError)
    const waitMs = Math.min(waitMsMax, last === null ? LOGIN_BACKOFF_MS.first : nextBackoff(last.waitMs))
    rejection = waitMs === 0 ? null : { result, waitMs, atMs: performance.now() }
    return result
  }
}
