import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [{ name: 'health', order: 30, component: () => import('./Page.vue') }],
} satisfies FeaturePages
