import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { useClusters, useIncidents, useMoments, type ClusterContext, type PageBadge } from '../../composables'
import { CLUSTER_PAGES } from '../pages'

export interface PageLink {
  readonly name: string
  readonly text: string
  readonly isGroupScoped: boolean
  readonly badge: PageBadge | undefined
}

/** Returns the pages that apply to a cluster. The open page stays listed even when it has nothing to show. */
export function useClusterPages(clusterId: () => string): ComputedRef<readonly PageLink[]> {
  const { t } = useI18n({ useScope: 'global' })
  const route = useRoute()
  const clusters = useClusters()
  const incidents = useIncidents()
  const moments = useMoments()
  return computed(() => {
    const cluster: ClusterContext = {
      isManaged: clusters.byId(clusterId())?.isManaged === true,
      derivation: moments.derivationOf(clusterId()).value,
      openIncidents: incidents.countOf(clusterId()),
    }
    return CLUSTER_PAGES.filter((page) => page.name === route.name || page.appliesTo?.(cluster) !== false).map(
      (page) => ({
        name: page.name,
        text: t(page.label?.(cluster) ?? `shell.tabs.${page.name}`),
        isGroupScoped: page.isGroupScoped === true,
        badge: page.badge?.(cluster),
      }),
    )
  })
}
