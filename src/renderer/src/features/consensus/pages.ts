import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    { name: 'consensus', tab: 'replication', order: 41, component: () => import('./Page.vue'), isGroupScoped: true },
  ],
} satisfies FeaturePages
