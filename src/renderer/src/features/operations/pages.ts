import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [{ name: 'operations', order: 70, component: () => import('./Page.vue') }],
} satisfies FeaturePages
