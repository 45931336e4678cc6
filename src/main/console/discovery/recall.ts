/** Resolves a moment for which no previous result is at hand: a past one, or the first after a start. */
import type { DerivationInput } from '../../../contract/groups'
import { UNIT_MS, type Result } from '../../../core/base'
import { resolveCluster, type Resolution, type ResolverInput } from '../../../core/observe'

export type Past = (clusterId: string, atMs: number) => Result<DerivationInput, 'not-found' | 'unavailable'>

const LOOKBACK_MS_MAX = 30 * UNIT_MS.d
const PRECISION_MS = 500

const hasPrimary = ({ isStale, last }: Resolution): boolean => !isStale && last !== null
const seesAll = ({ isStale, members }: Resolution): boolean =>
  !isStale && members.every(({ reason }) => reason.key !== 'resolve.member.unobserved')

type Sample = Resolution | 'undecided' | 'unrecorded'

/** Searches backwards in growing steps, then bisects. It reads about 30 moments at most. */
function lastBefore(atMs: number, sampleAt: (atMs: number) => Sample): Resolution | null {
  let [found, earlierMs, undecidedMs]: [Resolution | null, number | null, number] = [null, null, atMs]
  for (let backMs = PRECISION_MS; earlierMs === null || undecidedMs - earlierMs > PRECISION_MS; backMs *= 4) {
    if (earlierMs === null && backMs > LOOKBACK_MS_MAX) return null
    const nextMs: number = earlierMs === null ? Math.max(0, atMs - backMs) : Math.floor((earlierMs + undecidedMs) / 2)
    const sample = sampleAt(nextMs)
    if (sample === 'undecided') undecidedMs = nextMs
    else earlierMs = nextMs
    if (typeof sample === 'object') found = sample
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
    if (!then.ok || observedAtMs === 0) return 'unrecorded'
    const moment = { ...then.value.moment, atMs: observedAtMs }
    const resolution = resolveCluster({ ...input, ...then.value, moment }, group, null)
    return resolution !== null && isDecisive(resolution) ? resolution : 'undecided'
  })
  return previous === null ? alone : resolveCluster(input, group, previous)
}
