/** Handlers of contract/groups.ts. */
import { deriveView, type groupsContract, type DerivationInput } from '#contract/groups'
import { fail, ok, t, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { listGroups, INITIAL_DERIVATION_STATE, advanceDerivationState, type Thresholds } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { Live } from './live'
import type { Registry } from './registry'

/** A group whose members are all unreachable is taken from the moment this long before. */
const LOOKBACK_MS = 10 * 60_000

export interface GroupHandlersOptions {
  readonly registry: Pick<Registry, 'get'>
  readonly live: Pick<Live, 'whole'>
  /** Returns a recorded moment with all of its groups. */
  readonly past: (clusterId: string, atMs: number) => Result<ClusterMoment, 'unavailable'>
}

/** Returns a recorded moment with what its derivation needs. */
export function pastDerivationInput(
  past: GroupHandlersOptions['past'],
  clusterId: string,
  atMs: number,
  thresholds: Thresholds,
): Result<DerivationInput, 'unavailable'> {
  const moment = past(clusterId, atMs)
  if (!moment.ok) return moment
  const before = moment.value.observations.some(({ reachability }) => reachability !== 'ok')
    ? past(clusterId, Math.max(0, atMs - LOOKBACK_MS))
    : null
  const priorState = {
    ...INITIAL_DERIVATION_STATE,
    ranking: before?.ok ? advanceDerivationState(INITIAL_DERIVATION_STATE, before.value, thresholds).ranking : null,
  }
  return ok({ moment: moment.value, thresholds, prior: advanceDerivationState(priorState, moment.value, thresholds) })
}

export function groupHandlers({ registry, live, past }: GroupHandlersOptions): Handlers<typeof groupsContract> {
  /** The last past moment. A page requests the same one repeatedly: for its list, its drawer and its summary. */
  let cached: DerivationInput | null = null

  function fullMomentAt(clusterId: string, atMs: number | null): Result<DerivationInput, 'not-found' | 'unavailable'> {
    if (!registry.get(clusterId)) return fail('not-found', t`There is no such cluster.`)
    const now = live.whole(clusterId)
    if (atMs === null) return ok(now)
    if (cached?.moment.clusterId === clusterId && cached.moment.atMs === atMs) return ok(cached)
    const then = pastDerivationInput(past, clusterId, atMs, now.thresholds)
    if (then.ok) cached = then.value
    return then
  }

  return {
    'groups.list': ({ clusterId, atMs, ...query }) => {
      const whole = fullMomentAt(clusterId, atMs)
      return whole.ok ? ok(listGroups(query, whole.value.moment, whole.value.thresholds, whole.value.prior)) : whole
    },
    'groups.view': ({ clusterId, atMs, groupId }) => {
      const whole = fullMomentAt(clusterId, atMs)
      return whole.ok ? deriveView(whole.value, groupId) : whole
    },
  }
}
