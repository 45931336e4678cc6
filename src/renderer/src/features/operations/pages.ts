import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'operations',
      isRecorded: true,
      tabLabel: t`Operations`,
      label: t`History`,
      order: 70,
      component: () => import('./Page.vue'),
    },
    { name: 'audit', tab: 'operations', label: t`Audit log`, order: 71, component: () => import('./Page.vue') },
  ],
} satisfies FeaturePages
