import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'health',
      isRecorded: true,
      tabLabel: 'shell.tabs.health',
      label: () => 'activity.title',
      order: 30,
      component: () => import('./activity/Page.vue'),
      // Published links name a metric's chart by `?row=`.
      beforeEnter: ({ params, query }) => query['row'] === undefined || { name: 'metrics', params, query },
    },
    {
      name: 'metrics',
      isRecorded: true,
      path: 'health/metrics',
      tab: 'health',
      order: 31,
      component: () => import('./MetricsPage.vue'),
    },
  ],
} satisfies FeaturePages
