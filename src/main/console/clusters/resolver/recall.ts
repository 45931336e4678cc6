/** Resolves a moment for which no previous result is at hand: a past one, or the first after a start. */
import type { DerivationInput } from '#contract/groups'
import { UNIT_MS, type Result } from '#core/base'
import { resolveCluster, type Resolution, type ResolverInput, type Succession, UNKNOWN_LAG } from '#core/observe'

export type Past = (clusterId: string, atMs: number) => Result<DerivationInput, 'not-found' | 'unavailable'>

const LOOKBACK_MS_MAX = 30 * UNIT_MS.d
const PRECISION_MS = 500

export interface Remembered extends Succession {
  readonly last: NonNullable<Succession['last']>
  /** The client address of `last`. */
  readonly address: string | null
}

/** Returns the result with what is remembered in place of its own incumbent. */
export function withMemory(resolution: Resolution, { address, ...succession }: Remembered): Resolution {
  const { id } = succession.last
  const own = resolution.members.find((each) => each.id === id)
  if (resolution.last?.id === id || own?.roles.includes('primary')) {
    const last = resolution.last?.id === id ? { ...resolution.last, ...succession.last } : succession.last
    const members = resolution.members.map((each) =>
      each === own ? { ...each, address: each.address ?? address } : each,
    )
    return { ...resolution, ...succession, last, members }
  }
  const reason = { key: 'resolve.member.stands', parameters: {} }
  const others = resolution.members.filter((each) => each !== own && !each.roles.includes('primary'))
  const incumbent = { id, name: id, address: own?.address ?? address, reason, lag: UNKNOWN_LAG, latencyMs: null }
  return {
    ...resolution,
    ...succession,
    reason,
    members: [...others, { ...incumbent, roles: ['primary', 'any'], isStale: true }],
  }
}

const hasPrimary = ({ isStale, last }: Resolution): boolean => !isStale && last !== null
const seesAll = ({ isStale, members }: Resolution): boolean =>
  !isStale && members.every(({ reason }) => reason.key !== 'resolve.member.unobserved')

interface Found {
  readonly moment: ResolverInput['moment']
  readonly resolution: Resolution
}
type Sample = Found | 'undecided' | 'unrecorded'

/** Searches backwards in growing steps, then bisects. It reads about 30 moments at most. */
function lastBefore(atMs: number, sampleAt: (atMs: number) => Sample): Found | null {
  let [found, earlierMs, undecidedMs]: [Found | null, number | null, number] = [null, null, atMs]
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

const lastWhere = (
  isDecisive: (resolution: Resolution) => boolean,
  input: ResolverInput,
  group: string | null,
  past: Past,
): Found | null =>
  lastBefore(input.moment.atMs, (atMs) => {
    const then = past(input.moment.clusterId, atMs)
    // The recording ends some time before a restart, so each moment counts as of its last observation.
    const observedAtMs = then.ok ? Math.max(0, ...then.value.moment.observations.map((each) => each.atMs)) : 0
    if (!then.ok || observedAtMs === 0) return 'unrecorded'
    const moment = { ...then.value.moment, atMs: observedAtMs }
    const resolution = resolveCluster({ ...input, ...then.value, moment }, group, null)
    return resolution !== null && isDecisive(resolution) ? { moment, resolution } : 'undecided'
  })

/** Where the moment alone does not decide, the last recorded one that did serves as the previous result. */
export function recall(input: ResolverInput, group: string | null, past: Past): Resolution | null {
  const alone = resolveCluster(input, group, null)
  if (alone === null) return null
  const isDecisive = hasPrimary(alone) || alone.reason.key === 'resolve.several-groups' ? seesAll : hasPrimary
  if (isDecisive(alone)) return alone
  const found = lastWhere(isDecisive, input, group, past)
  if (found === null) return alone
  if (alone.authority !== null || !hasPrimary(alone) || found.resolution.last?.id === alone.last?.id)
    return resolveCluster(input, group, found.resolution)
  // The grounds for a move are not recorded. So today's primary counts, unless it has only lost its rival from sight.
  const isDisputed = found.resolution.members.some(
    ({ id, reason }) => id === alone.last?.id && reason.key === 'resolve.member.claims',
  )
  if (!isDisputed) return alone
  const decided = hasPrimary(found.resolution)
    ? found
    : lastWhere(hasPrimary, { ...input, moment: found.moment }, group, past)
  return resolveCluster(input, group, (decided ?? found).resolution)
}
