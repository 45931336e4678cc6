import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'replication',
      label: t`Replication`,
      isRecorded: true,
      order: 40,
      component: () => import('./Page.vue'),
      isGroupScoped: true,
    },
  ],
} satisfies FeaturePages
