import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [{ name: 'consensus', order: 40, component: () => import('./Page.vue'), isGroupScoped: true }],
} satisfies FeaturePages
