/** Resolves a moment for which no previous result is at hand: a past one, or the first after a start. */
import type { DerivationInput } from '../../../contract/groups'
import { UNIT_MS, type Result } from '../../../core/base'
import { resolveCluster, type Resolution, type ResolverInput } from '../../../core/observe'

export type Past = (clusterId: string, atMs: number) => Result<DerivationInput, 'not-found' | 'unavailable'>

const LOOKBACK_MS_MAX = 14 * UNIT_MS.d
const PRECISION_MS = 500

const hasPrimary = ({ isStale, last }: Resolution): boolean => !isStale && last !== null
const seesAll = ({ isStale, members }: Resolution): boolean =>
  !isStale && members.every(({ reason }) => reason.key !== 'resolve.member.unobserved')

/** Searches backwards in growing steps, then bisects. It reads about 30 moments at most. */
function lastBefore(atMs: number, resolveAt: (atMs: number) => Resolution | null): Resolution | null {
  let [found, foundAtMs, missedAtMs]: [Resolution | null, number, number] = [null, atMs, atMs]
  for (let backMs = PRECISION_MS; found === null; backMs *= 4) {
    if (backMs > LOOKBACK_MS_MAX || backMs > atMs) return null
    ;[missedAtMs, foundAtMs] = [foundAtMs, atMs - backMs]
    found = resolveAt(foundAtMs)
  }
  while (missedAtMs - foundAtMs > PRECISION_MS) {
    const middleMs = Math.floor((missedAtMs + foundAtMs) / 2)
    const middle = resolveAt(middleMs)
    if (middle === null) missedAtMs = middleMs
    else [found, foundAtMs] = [middle, middleMs]
  }
  return found
}

/** Where the moment alone does not decide, the last recorded one that did serves as the previous result. */
export function recall(input: ResolverInput, group: string | null, past: Past): Resolution | null {
  const alone = resolveCluster(input, group, null)
  if (alone === null) return null
  const isDecisive = hasPrimary(alone) || alone.reason.key === 'resolve.several-groups' ? seesAll : hasPrimary
  if (isDecisive(alone)) return alone
  const previous = lastBefore(input.moment.atMs, (atMs) => {
    const then = past(input.moment.clusterId, atMs)
    // The recording ends some time before a restart, so each moment counts as of its last observation.
    const observedAtMs = then.ok ? Math.max(0, ...then.value.moment.observations.map((each) => each.atMs)) : 0
    if (!then.ok || observedAtMs === 0) return null
    const moment = { ...then.value.moment, atMs: observedAtMs }
    const resolution = resolveCluster({ ...input, ...then.value, moment }, group, null)
    return resolution !== null && isDecisive(resolution) ? resolution : null
  })
  return previous === null ? alone : resolveCluster(input, group, previous)
}
