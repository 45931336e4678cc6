/** Collects the routes and cluster pages that the features declare. The pages themselves load on demand. */
import type { RouteRecordRaw } from 'vue-router'
import type { ClusterPage, FeaturePages, SectionPage } from '../composables/navigation/pages'

const features = Object.values(
  import.meta.glob<FeaturePages>('../features/*/pages.ts', { eager: true, import: 'default' }),
)

export const FEATURE_ROUTES: readonly RouteRecordRaw[] = features.flatMap(({ routes = [] }) => routes)

export const CLUSTER_PAGES: readonly ClusterPage[] = features
  .flatMap(({ clusterPages = [] }) => clusterPages)
  .sort((one, other) => one.order - other.order)

export const SECTION_PAGES: readonly SectionPage[] = features
  .flatMap(({ sectionPages = [] }) => sectionPages)
  .sort((one, other) => one.order - other.order)
