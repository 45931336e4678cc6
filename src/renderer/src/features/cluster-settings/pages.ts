import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/clusters/:clusterId/settings/operations',
      name: 'operation-settings',
      redirect: ({ query }) => ({ name: 'cluster-settings', query: { ...query, section: 'permissions' } }),
    },
  ],
  clusterPages: [
    {
      name: 'cluster-settings',
      path: 'settings',
      tabLabel: t`Settings`,
      label: t`General`,
      order: 80,
      component: () => import('./Page.vue'),
    },
  ],
} satisfies FeaturePages
