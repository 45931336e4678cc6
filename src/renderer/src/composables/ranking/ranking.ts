import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { isClusterSilenced, rankOf, withOpenRecords, type OpenRecords, type Status } from '#contract/ranking'
import { isSilenceActive } from '#contract/silences'
import { statusWithoutLink } from '#contract/sites'
import { diff } from '#core/base'
import { besideEvidence, conditionOf, type Condition, type LocalizedMessage } from '#core/observe'
import { useAlerts } from '../alerts/alerts'
import { useSilences } from '../alerts/silences'
import { useClusters } from '../clusters/clusters'
import { useIncidents } from '../incidents/incidents'
import { isOpenAt } from '../incidents/model'
import { useMoments } from '../moments/moments'
import { useStable } from '../moments/useStable'
import { useSites } from '../sites/sites'
import { useTime } from '../time/time'
import { debounceRank, worstFirst, type Rank, type RankedCluster, type DebouncedRank } from './model'

export type { Status }
/** A cluster with no data after this time is ranked `watch`. */
const LOADING_MS_MAX = 10_000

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
  const sites = useSites()
  const firing = computed(() =>
    Map.groupBy(
      (time.isFleetLive ? (alerts.active ?? []) : []).filter(({ phase }) => phase === 'firing'),
      ({ clusterId }) => clusterId,
    ),
  )
  const open = computed(
    () =>
      new Map(
        [...(clusters.list ?? []), ...clusters.recorded].flatMap(({ id }) => {
          const own = incidents.partsOf(id).filter((each) => isOpenAt(each, time.isLiveFor(id) ? null : time.viewMs))
          return own.length === 0 ? [] : [[id, own] as const]
        }),
      ),
  )

  const recordsOf = (clusterId: string): OpenRecords => ({
    alerts: firing.value.get(clusterId) ?? [],
    incidents: open.value.get(clusterId) ?? [],
  })

  /** Null until data has arrived. */
  function statusOf(clusterId: string): Status | null {
    const [summary, site] = [moments.summaryOf(clusterId).value, sites.of(clusterId)]
    if (site !== null && site.state !== 'connected' && (time.isFleetLive || summary === null))
      return statusWithoutLink(site, time.nowMs)
    return summary && withOpenRecords(summary.status, recordsOf(clusterId))
  }
  function shownSentenceOf(clusterId: string): LocalizedMessage | null {
    const status = statusOf(clusterId)
    return status && besideEvidence(status.sentence, moments.summaryOf(clusterId).value?.evidenceKey)
  }
  /** A cluster is not shown as healthy while its headline says that writes are still being checked. */
  function shownConditionOf(clusterId: string): Condition {
    const condition = conditionOf(statusOf(clusterId))
    return condition === 'healthy' && shownSentenceOf(clusterId)?.key === 'writes.checking' ? 'unknown' : condition
  }
  function isSilenced(clusterId: string): boolean {
    // A site's silence does not cover the link to it.
    if (sites.of(clusterId)?.server === null) return false
    const activeSilences = silences
      .of(clusterId)
      .filter((each) => isSilenceActive(each, time.isFleetLive ? time.nowMs : time.atMs))
    return isClusterSilenced(clusterId, activeSilences, recordsOf(clusterId))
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
      condition: needs.length > 0 ? 'degraded' : 'healthy',
      isStopped: false,
    }
  }

  const ranks = shallowRef<ReadonlyMap<string, DebouncedRank>>(new Map())
  const listedAtMs = new Map<string, number>()
  // Updated once per second, not on every observation.
  watch(
    [() => time.isFleetLive, () => time.nowMs, () => clusters.list, () => sites.list],
    ([isLive]) => {
      const next = new Map(
        (clusters.list ?? []).flatMap(({ id }) => {
          const status = isLive ? statusOf(id) : null
          if (!listedAtMs.has(id)) listedAtMs.set(id, time.nowMs)
          const isPending = status === null && (!isLive || time.nowMs - (listedAtMs.get(id) ?? 0) < LOADING_MS_MAX)
          // A cluster whose site is cut off must not stay among the healthy ones.
          const previous = sites.of(id)?.server === null ? undefined : ranks.value.get(id)
          return isPending ? [] : [[id, debounceRank(previous, rankOf(status), time.nowMs)] as const]
        }),
      )
      if (diff([...ranks.value], [...next]) !== undefined) ranks.value = next
    },
    { immediate: true },
  )

  const ranked = useStable(() =>
    (clusters.list ?? [])
      .map((cluster): RankedCluster => {
        const rank = time.isFleetLive
          ? (ranks.value.get(cluster.id) ?? rankOf(statusOf(cluster.id)))
          : pastRank(cluster.id)
        return { ...rank, cluster, isSilenced: rank.need !== 'well' && isSilenced(cluster.id) }
      })
      .sort(worstFirst)
      // Only a row's place waits for a change to last. Its state is the same everywhere at once.
      .map((each) => (time.isFleetLive ? { ...each, condition: shownConditionOf(each.cluster.id) } : each)),
  )
  const byId = computed(() => new Map(ranked.value.map((each) => [each.cluster.id, each])))
  /** True while no data has arrived for the cluster, so that it has no urgency yet. */
  const isLoading = (clusterId: string): boolean =>
    time.isLiveFor(clusterId) && !ranks.value.has(clusterId) && statusOf(clusterId) === null
  return {
    ranked,
    of: (clusterId: string): RankedCluster | undefined => byId.value.get(clusterId),
    statusOf,
    shownConditionOf,
    shownSentenceOf,
    isLoading,
  }
})
