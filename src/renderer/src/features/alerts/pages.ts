import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'alerts',
      tabLabel: 'navigation.alerts',
      order: 50,
      component: () => import('./Page.vue'),
      badge: ({ openIncidents }) => ({ count: openIncidents, tone: 'lost' }),
    },
  ],
} satisfies FeaturePages
