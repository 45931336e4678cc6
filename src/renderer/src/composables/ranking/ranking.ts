import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { hasOutage } from '../../../../contract/incidents'
import { isSilenceActive, silenceEndMs } from '../../../../contract/silences'
import { diff } from '../../../../core/base'
import type { ClusterDerivation, AttentionLevel } from '../../../../core/observe'
import { useAlerts } from '../alerts/alerts'
import { useSilences } from '../alerts/silences'
import { useClusters } from '../clusters/clusters'
import { useIncidents } from '../incidents/incidents'
import { isOpenAt } from '../incidents/model'
import { useMoments } from '../moments/moments'
import { useStable } from '../moments/useStable'
import { useTime } from '../time/time'
import { sectionOf, debounceRank, worstFirst, type Rank, type RankedCluster, type DebouncedRank } from './model'

export type Status = Pick<ClusterDerivation, 'state' | 'need' | 'sentence' | 'writes' | 'isReadOnly'>
/** A cluster with no data after this time is ranked `watch`. */
const LOADING_MS_MAX = 10_000
const rankOf = (status: Status | null): Rank => ({
  need: status?.need ?? 'watch',
  hasNoQuorum: status !== null && hasOutage(status),
  isStopped: status?.state === 'stopped',
})

/** All clusters at the time bar's moment: worst first, then in the user's order. */
export const useRanking = defineStore('ranking', () => {
  const [clusters, moments, time, alerts, silences, incidents] = [
    useClusters(),
    useMoments(),
    useTime(),
    useAlerts(),
    useSilences(),
    useIncidents(),
  ]
  const firing = computed(() =>
    Map.groupBy(
      (time.isLive ? (alerts.active ?? []) : []).filter(({ phase }) => phase === 'firing'),
      ({ clusterId }) => clusterId,
    ),
  )
  const open = computed(
    () =>
      new Map(
        (clusters.list ?? []).flatMap(({ id }) => {
          const own = incidents.of(id).filter((each) => isOpenAt(each, time.viewMs))
          return own.length === 0 ? [] : [[id, own] as const]
        }),
      ),
  )

  /**
   * Returns the status derived from the members, combined with host alerts. A cluster with an open incident is not
   * healthy. Null until data has arrived.
   */
  function statusOf(clusterId: string): Status | null {
    const found = moments.derivationOf(clusterId).value
    const hostAlert = firing.value.get(clusterId)?.find(({ code }) => code.startsWith('host-'))
    if (found?.need !== 'well' || found.state !== 'quorate') return found
    if (hostAlert === undefined) return open.value.has(clusterId) ? { ...found, need: 'watch' } : found
    return {
      ...found,
      need: 'watch',
      sentence: { ...found.sentence, rest: (found.sentence.rest ?? []).toSpliced(1, 0, hostAlert.sentence) },
    }
  }
  function isSilenced(clusterId: string): boolean {
    const activeSilences = silences.of(clusterId).filter((each) => isSilenceActive(each, time.atMs))
    if (silenceEndMs(activeSilences, { clusterId, nodeId: null, peerId: null, code: null }) !== null) return true
    const silencedFlags =
      firing.value.get(clusterId)?.map(({ silencedUntilMs }) => silencedUntilMs !== null) ??
      (open.value.get(clusterId) ?? []).map((each) => each.isSilenced)
    return silencedFlags.length > 0 && silencedFlags.every(Boolean)
  }

  /**
   * Returns the rank at a past moment. Until that moment is fetched, the rank is inferred from the cluster's incidents.
   */
  function pastRank(clusterId: string): Rank {
    const status = statusOf(clusterId)
    if (moments.statusOf(clusterId).value !== 'loading') return rankOf(status)
    const needs = (open.value.get(clusterId) ?? []).map(({ need }) => need)
    if (needs.length === 0 && status !== null && ['stopped', 'unknown', 'behind'].includes(status.state))
      return rankOf(status)
    return {
      need: needs.includes('needs-you') ? 'needs-you' : (needs[0] ?? 'well'),
      hasNoQuorum: false,
      isStopped: false,
    }
  }

  const ranks = shallowRef<ReadonlyMap<string, DebouncedRank>>(new Map())
  const listedAtMs = new Map<string, number>()
  // Updated once per second, not on every observation.
  watch(
    [() => time.isLive, () => time.nowMs, () => clusters.list],
    ([isLive]) => {
      const next = new Map(
        (clusters.list ?? []).flatMap(({ id }) => {
          const status = isLive ? statusOf(id) : null
          if (!listedAtMs.has(id)) listedAtMs.set(id, time.nowMs)
          const isPending = status === null && (!isLive || time.nowMs - (listedAtMs.get(id) ?? 0) < LOADING_MS_MAX)
          return isPending ? [] : [[id, debounceRank(ranks.value.get(id), rankOf(status), time.nowMs)] as const]
        }),
      )
      if (diff([...ranks.value], [...next]) !== undefined) ranks.value = next
    },
    { immediate: true },
  )

  const ranked = useStable(() =>
    (clusters.list ?? [])
      .map((cluster): RankedCluster => {
        const rank = time.isLive ? (ranks.value.get(cluster.id) ?? rankOf(statusOf(cluster.id))) : pastRank(cluster.id)
        return { ...rank, cluster, isSilenced: rank.need !== 'well' && isSilenced(cluster.id) }
      })
      .sort(worstFirst),
  )
  const byId = computed(() => new Map(ranked.value.map((each) => [each.cluster.id, each])))
  /** True while no data has arrived for the cluster, so that it has no urgency yet. */
  const isLoading = (clusterId: string): boolean =>
    time.isLive && !ranks.value.has(clusterId) && statusOf(clusterId) === null
  const countOf = (need: AttentionLevel): number =>
    ranked.value.filter((each) => sectionOf(each) === need && !isLoading(each.cluster.id)).length
  return {
    ranked,
    of: (clusterId: string): RankedCluster | undefined => byId.value.get(clusterId),
    statusOf,
    isLoading,
    countOf,
  }
})
