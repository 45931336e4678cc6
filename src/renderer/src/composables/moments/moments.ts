/**
 * Every cluster at the moment that the time bar shows: live as the console sees it, past from recordings. Derivations
 * are shared by all that show the cluster.
 */
import { defineStore } from 'pinia'
import {
  computed,
  hasInjectionContext,
  inject,
  toValue,
  watch,
  type ComputedRef,
  type InjectionKey,
  type MaybeRefOrGetter,
} from 'vue'
import type { ClusterView } from '../../../../contract/clusters'
import type { ClusterMoment } from '../../../../core/observation'
import { asOf, DEFAULT_THRESHOLDS, derive, type ClusterDerivation } from '../../../../core/observe'
import { useTime } from '../time/time'
import { holding, momentAt, type MomentView } from './recording'
import { useLiveViews } from './useLiveViews'
import { usePastViews } from './usePastViews'
import { useRecordings, type Sight } from './useRecordings'

export type ViewStatus = 'loading' | 'ready' | 'unavailable'

/**
 * Around a page that speaks of one group of several: that group, which then stands for the cluster. Its view is null
 * while it loads.
 */
type ShownGroup = ComputedRef<{ readonly groupId: string; readonly view: ClusterView | null } | null>
export const SHOWN_GROUP: InjectionKey<ShownGroup> = Symbol('shown group')
export const useShownGroup = (): ShownGroup =>
  (hasInjectionContext() ? inject(SHOWN_GROUP, null) : null) ?? computed(() => null)

/** One of each per cluster, made when it is first asked for. */
function perCluster<Value>(make: (clusterId: string) => ComputedRef<Value>): (clusterId: string) => ComputedRef<Value> {
  const made = new Map<string, ComputedRef<Value>>()
  return (clusterId) => {
    const known = made.get(clusterId) ?? make(clusterId)
    made.set(clusterId, known)
    return known
  }
}

export const useMoments = defineStore('moments', () => {
  const time = useTime()
  const live = useLiveViews()
  const recordings = useRecordings((clusterId) => live.get(clusterId)?.moment.observations.length ?? 1)
  const lacksGroups = (clusterId: string): boolean => recordings.of(clusterId).some(({ lacksGroups: lacks }) => lacks)
  const past = usePastViews(() => (time.isLive ? [] : [...live.keys()].filter(lacksGroups)))

  const statusOf = perCluster((clusterId) =>
    computed<ViewStatus>(() => {
      if (time.isLive) return live.has(clusterId) ? 'ready' : 'loading'
      if (lacksGroups(clusterId) && !past.isShown(clusterId))
        return past.failures.has(clusterId) ? 'unavailable' : 'loading'
      return holding(recordings.of(clusterId), time.atMs)
        ? 'ready'
        : recordings.failures.has(clusterId)
          ? 'unavailable'
          : 'loading'
    }),
  )
  const viewOf = perCluster((clusterId) => {
    // Until the moment is fetched, the nearest moment of the last fetch stands in.
    const recording = computed(() => holding(recordings.of(clusterId), time.atMs) ?? recordings.of(clusterId).at(-1))
    const atMs = computed(() =>
      Math.max(recording.value?.fromMs ?? 0, Math.min(recording.value?.untilMs ?? 0, time.atMs)),
    )
    return computed<ClusterView | MomentView | null>(
      () =>
        (time.isLive
          ? live.get(clusterId)
          : lacksGroups(clusterId)
            ? past.views.get(clusterId)
            : recording.value && momentAt(recording.value, atMs.value)) ?? null,
    )
  })
  const thresholdsOf = perCluster((clusterId) => computed(() => live.get(clusterId)?.thresholds ?? DEFAULT_THRESHOLDS))
  const derivationOf = perCluster((clusterId) =>
    computed<ClusterDerivation | null>(() => {
      const now = viewOf(clusterId).value
      if (!now) return null
      if ('derivation' in now) return time.isLive ? asOf(now.derivation, time.nowMs, now.thresholds) : now.derivation
      // One function derives in the console and here, so that scrubbing waits for no answer. The limits are those of
      // the console.
      return derive(now.moment, now.moment.atMs, thresholdsOf(clusterId).value, now.earlier)
    }),
  )
  const liveMoment = (clusterId: string): ClusterMoment | null => live.get(clusterId)?.moment ?? null
  return { statusOf, viewOf, derivationOf, liveMoment, sights: recordings.sights, failures: recordings.failures }
})

/** Has the past of a cluster fetched for as long as the component lives. */
export function useSight(clusterId: MaybeRefOrGetter<string>, as: Sight['as']): void {
  const { sights } = useMoments()
  watch(
    () => toValue(clusterId),
    (id, _before, onEnd) => {
      const sight = { clusterId: id, as }
      sights.add(sight)
      onEnd(() => sights.delete(sight))
    },
    { immediate: true },
  )
}

/**
 * The cluster at the moment of the time bar. While a past stretch loads the last moment shown stays, with status
 * `loading`.
 */
export function useClusterMoment(clusterId: MaybeRefOrGetter<string>) {
  const [moments, group] = [useMoments(), useShownGroup()]
  return {
    moment: computed(() => (group.value ? group.value.view : moments.viewOf(toValue(clusterId)).value)?.moment ?? null),
    status: computed(() => (group.value?.view === null ? 'loading' : moments.statusOf(toValue(clusterId)).value)),
    failure: computed(() => moments.failures.get(toValue(clusterId)) ?? null),
  }
}

/** What the derivations make of the cluster at the moment of the time bar; null until something is known. */
export function useDerivation(clusterId: MaybeRefOrGetter<string>): ComputedRef<ClusterDerivation | null> {
  const [moments, group] = [useMoments(), useShownGroup()]
  return computed(() =>
    group.value ? (group.value.view?.derivation ?? null) : moments.derivationOf(toValue(clusterId)).value,
  )
}
