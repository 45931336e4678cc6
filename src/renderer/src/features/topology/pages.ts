import { t } from '#core/base'
import type { FeaturePages } from '../../composables'
import { redirectFormerTab } from './former-tabs'

export default {
  clusterPages: [
    {
      name: 'topology',
      label: t`Topology`,
      isRecorded: true,
      order: 10,
      component: () => import('./Page.vue'),
      beforeEnter: redirectFormerTab,
    },
  ],
} satisfies FeaturePages
