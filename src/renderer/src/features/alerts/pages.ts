import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/log-files',
      name: 'log-files',
      component: () => import('./log-files/Page.vue'),
      meta: { title: t`Diagnose log files`, ownTime: true },
    },
    // Receivers link here.
    {
      path: '/clusters/:clusterId/alerts',
      redirect: ({ params, query: { incident, ...query } }) =>
        typeof incident === 'string' && incident !== ''
          ? { name: 'incident', params: { ...params, incidentId: incident }, query }
          : { name: 'incidents' },
    },
  ],
  sectionPages: [
    {
      section: 'incidents',
      name: 'all-incidents',
      label: t`Incidents`,
      path: '',
      order: 10,
      component: () => import('./Page.vue'),
    },
    {
      section: 'incidents',
      name: 'all-rules',
      label: t`Rules`,
      path: 'rules',
      order: 40,
      component: () => import('./RuleTable.vue'),
      hasClusterFilter: true,
    },
    {
      section: 'incidents',
      name: 'all-silences',
      label: t`Silences`,
      path: 'silences',
      order: 50,
      component: () => import('./SilencesPage.vue'),
      hasClusterFilter: true,
    },
  ],
  clusterPages: [
    {
      name: 'incidents',
      label: t`Incidents`,
      isRecorded: true,
      order: 50,
      component: () => import('./Page.vue'),
      badge: ({ openIncidents }) => openIncidents,
    },
    {
      name: 'incident',
      label: t`Incidents`,
      isRecorded: true,
      path: 'incidents/:incidentId',
      detailOf: 'incidents',
      order: 51,
      component: () => import('./incident/Page.vue'),
    },
    {
      name: 'incident-account',
      label: t`Incidents`,
      isRecorded: true,
      path: 'incidents/:incidentId/account',
      detailOf: 'incidents',
      order: 52,
      component: () => import('./incident/Page.vue'),
    },
  ],
} satisfies FeaturePages
