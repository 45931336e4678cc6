/**
 * Every cluster at the moment that the time bar shows: live as the console sees it, past from recordings. Derivations are shared by all
 * that show the cluster.
 */
import { defineStore } from 'pinia'
import { computed, toValue, type ComputedRef, type MaybeRefOrGetter } from 'vue'
import type { ClusterView } from '../../../../contract/clusters'
import type { ClusterMoment } from '../../../../core/observation'
import { asOf, DEFAULT_THRESHOLDS, derive, type ClusterDerivation } from '../../../../core/observe'
import { useTime } from '../time/time'
import { momentAt, type MomentView } from './recording'
import { useLiveViews } from './useLiveViews'
import { useRecordings } from './useRecordings'

export type ViewStatus = 'loading' | 'ready' | 'unavailable'
interface View {
  readonly status: ViewStatus
  readonly view: ClusterView | MomentView | null
}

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
  const recordings = useRecordings()
  /** While a stretch is being fetched the last moment shown stays. */
  const shown = new Map<string, MomentView>()

  const viewOf = perCluster((clusterId) => computed<View>(() => {
    if (time.isLive) {
      const now = live.get(clusterId)
      return { status: now ? 'ready' : 'loading', view: now ?? null }
    }
    const recording = recordings.at(clusterId, time.atMs)
    if (!recording) return { status: recordings.failures.has(clusterId) ? 'unavailable' : 'loading', view: shown.get(clusterId) ?? null }
    const past = momentAt(recording, time.atMs)
    shown.set(clusterId, past)
    return { status: 'ready', view: past }
  }))
  const derivationOf = perCluster((clusterId) => computed<ClusterDerivation | null>(() => {
    const now = viewOf(clusterId).value.view
    if (!now) return null
    if ('derivation' in now) return asOf(now.derivation, time.nowMs, now.thresholds)
    // One function derives in the console and here, so that scrubbing waits for no answer. The limits are those of the console.
    return derive(now.moment, now.moment.atMs, live.get(clusterId)?.thresholds ?? DEFAULT_THRESHOLDS, now.earlier)
  }))
  const liveMoment = (clusterId: string): ClusterMoment | null => live.get(clusterId)?.moment ?? null
  return { viewOf, derivationOf, liveMoment, failures: recordings.failures }
})

/** The cluster at the moment of the time bar. While a past stretch loads the last moment shown stays, with status `loading`. */
export function useClusterMoment(clusterId: MaybeRefOrGetter<string>) {
  const moments = useMoments()
  const view = computed(() => moments.viewOf(toValue(clusterId)).value)
  return {
    moment: computed(() => view.value.view?.moment ?? null),
    status: computed(() => view.value.status),
    failure: computed(() => moments.failures.get(toValue(clusterId)) ?? null),
  }
}

/** What the derivations make of the cluster at the moment of the time bar; null until something is known. */
export function useDerivation(clusterId: MaybeRefOrGetter<string>): ComputedRef<ClusterDerivation | null> {
  const moments = useMoments()
  return computed(() => moments.derivationOf(toValue(clusterId)).value)
}
