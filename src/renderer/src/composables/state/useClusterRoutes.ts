import { computed, watch, type ComputedRef } from 'vue'
import type { RouteStatus } from '#contract/routes'
import { leaderOf } from '#core/observe'
import { useInterval } from '../../ui/clock'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useDerivation } from '../moments/moments'
import { useStable } from '../moments/useStable'
import { useTime } from '../time/time'

const EVERY_MS = { known: 5_000, none: 60_000 } as const

/** The enabled routes to a cluster, those to its primary first. Empty while the past is shown. */
export function useClusterRoutes(clusterId: () => string): ComputedRef<readonly RouteStatus[]> {
  const [client, time, derivation] = [useConsole(), useTime(), useDerivation(clusterId)]
  const { run, value: all, busy } = useRequest((signal) => client.call('routes.list', {}, { signal }))
  const routes = useStable(() =>
    (all.value ?? [])
      .filter((route) => time.isLive && route.clusterId === clusterId() && route.enabled !== false)
      .sort((one, other) => Number(other.to === 'primary') - Number(one.to === 'primary')),
  )
  watch([clusterId, computed(() => derivation.value && leaderOf(derivation.value))], () => run(), { immediate: true })
  useInterval(EVERY_MS.known, () => routes.value.length > 0 && !busy.value && void run())
  useInterval(EVERY_MS.none, () => !busy.value && void run())
  return routes
}
