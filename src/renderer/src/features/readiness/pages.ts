import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [{ name: 'readiness', order: 58, component: () => import('./Page.vue') }],
} satisfies FeaturePages
