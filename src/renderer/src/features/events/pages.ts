import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [{ name: 'events', order: 51, component: () => import('./Page.vue') }],
} satisfies FeaturePages
