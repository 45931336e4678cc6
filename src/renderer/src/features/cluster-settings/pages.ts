import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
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
