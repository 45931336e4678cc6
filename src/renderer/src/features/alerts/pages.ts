import type { FeaturePages } from '../../composables'

export default {
  // Notifications link here.
  routes: [{ path: '/clusters/:clusterId/alerts', name: 'alerts', redirect: { name: 'incidents' } }],
  sectionPages: [
    { section: 'incidents', name: 'all-incidents', path: '', order: 10, component: () => import('./FleetPage.vue') },
    {
      section: 'incidents',
      name: 'all-alerts',
      path: 'alerts',
      order: 20,
      component: () => import('./AlertsPage.vue'),
    },
    { section: 'incidents', name: 'all-rules', path: 'rules', order: 40, component: () => import('./RuleTable.vue') },
    {
      section: 'incidents',
      name: 'all-silences',
      path: 'silences',
      order: 50,
      component: () => import('./SilencesPage.vue'),
    },
  ],
  clusterPages: [
    {
      name: 'incidents',
      order: 50,
      component: () => import('./Page.vue'),
      badge: ({ openIncidents }) => ({ count: openIncidents, tone: 'lost' }),
    },
    {
      name: 'active-alerts',
      path: 'incidents/alerts',
      tab: 'incidents',
      order: 51,
      component: () => import('./AlertsPage.vue'),
    },
    { name: 'silences', tab: 'incidents', order: 53, component: () => import('./SilencesPage.vue') },
    {
      name: 'rules',
      path: 'settings/rules',
      tab: 'cluster-settings',
      order: 84,
      component: () => import('./RuleTable.vue'),
    },
  ],
} satisfies FeaturePages
