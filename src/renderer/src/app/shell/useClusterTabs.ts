import { computed, type ComputedRef } from 'vue'
import { useRoute } from 'vue-router'
import { present } from '#core/base'
import type { PageLink } from '../../components/navigation/page-link'
import {
  useClusters,
  useIncidents,
  useMoments,
  useTime,
  type ClusterContext,
  type ClusterPage,
} from '../../composables'
import { useMemberViews } from '../../composables/navigation/member-views'
import { useReadinessSummaries } from '../../composables/readiness/summaries'
import { translate } from '../../ui/i18n'
import { CLUSTER_PAGES } from '../pages'

export interface ClusterTab extends PageLink {
  /** The pages under this tab; the tab opens the first. */
  readonly views: readonly PageLink[]
}

/** Returns the tabs that apply to a cluster. The open page stays listed even when it has nothing to show. */
export function useClusterTabs(clusterId: () => string): ComputedRef<readonly ClusterTab[]> {
  const route = useRoute()
  const clusters = useClusters()
  const incidents = useIncidents()
  const readiness = useReadinessSummaries()
  const moments = useMoments()
  const time = useTime()
  const memberViewsOf = useMemberViews()
  const observed = computed<{ id: string; derivation: ClusterContext['derivation'] }>((before) => {
    const id = clusterId()
    const derivation = moments.derivationOf(id).value
    if (derivation && (derivation.margin.answering > 0 || derivation.isr)) return { id, derivation }
    return before?.id === id ? before : { id, derivation: null }
  })

  function linkTo(page: ClusterPage, cluster: ClusterContext): PageLink {
    const { group, member } = route.query
    return {
      name: page.name,
      text: translate(typeof page.label === 'function' ? page.label(cluster) : page.label),
      to: {
        name: page.name,
        params: { clusterId: clusterId() },
        query: { ...(page.isGroupScoped && group && { group }), ...(page.hasMemberFilter && member && { member }) },
      },
      isCurrent: page.name === route.name,
      badge: page.badge?.(cluster),
    }
  }
  return computed(() => {
    if (clusterId() === '') return []
    const cluster: ClusterContext = {
      isManaged: clusters.byId(clusterId())?.isManaged === true,
      derivation: moments.derivationOf(clusterId()).value,
      recording: time.recording,
      lastObserved: observed.value.derivation,
      openFindings: readiness.of(clusterId())?.count ?? 0,
      memberViews: memberViewsOf(clusterId()),
      openIncidents: incidents.badgeOf(clusterId()),
    }
    const pages = CLUSTER_PAGES.filter(
      (page) =>
        !page.detailOf &&
        (page.isRecorded ?? !cluster.recording) &&
        (page.name === route.name || page.appliesTo?.(cluster) !== false),
    )
    const parent = CLUSTER_PAGES.find(({ name }) => name === route.name)?.detailOf
    return [
      ...Map.groupBy(pages, ({ name, tab = name }) => (typeof tab === 'string' ? tab : tab(cluster))).values(),
    ].map((own) => {
      const first = present(own[0], 'a tab has a page')
      const views = own.map((page) => linkTo(page, cluster))
      return {
        ...linkTo(first, cluster),
        ...(first.tabLabel && { text: translate(first.tabLabel) }),
        isCurrent: views.some(({ name, isCurrent }) => isCurrent || name === parent),
        badge: views.find(({ badge }) => badge?.count && (badge.tone !== 'plain' || views.length === 1))?.badge,
        views,
      }
    })
  })
}
