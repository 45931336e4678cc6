/** Tells clusters that the console has lost together from one that hangs. Times are monotonic. Pure. */
import { isLoopbackHost } from '#contract/loopback'
import { splitHostPort } from '#core/base'
import type { NodeObservation } from '#core/observation'

export interface Contact {
  readonly clusterId: string
  /** When a member last responded, if only with a refusal. */
  heardAtMs: number
  /** Since when all its members have been silent; null while one is not. */
  silentSinceMs: number | null
  /** Its next poll has ended by then, unless it is no longer polled. */
  dueAtMs: number
}

export const isSilent = ({ reachability, isOtherCluster, relative, progress }: NodeObservation): boolean =>
  ['timeout', 'tunnel-down', 'unknown'].includes(reachability) &&
  !isOtherCluster &&
  !relative &&
  !progress?.rejectsClients

export const isOnThisMachine = ({ source: { path, endpoint } }: NodeObservation): boolean =>
  path === 'direct' && (endpoint.startsWith('/') || isLoopbackHost(splitHostPort(endpoint, 0).host))

/**
 * Of clusters on one route, returns those since whose silence nothing has been heard on it. `isCertain`: they are
 * at least `countMin`, and no other is left to answer. Until then, the next polls decide.
 */
export function lostTogether<Each extends Contact>(
  contacts: readonly Each[],
  nowMs: number,
  countMin = 2,
): { readonly lost: readonly Each[]; readonly isCertain: boolean } {
  const heardAtMs = Math.max(...contacts.map((each) => each.heardAtMs))
  const lost = contacts.filter(({ silentSinceMs }) => silentSinceMs !== null && silentSinceMs >= heardAtMs)
  if (contacts.some(({ silentSinceMs, dueAtMs }) => silentSinceMs === null && nowMs < dueAtMs))
    return { lost, isCertain: false }
  return lost.length >= countMin ? { lost, isCertain: true } : { lost: [], isCertain: false }
}
