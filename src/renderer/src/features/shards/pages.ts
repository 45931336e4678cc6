import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'shards',
      label: t`Shards`,
      isRecorded: true,
      order: 20,
      component: () => import('./Page.vue'),
      appliesTo: ({ derivation }) => derivation?.shards !== undefined,
    },
  ],
} satisfies FeaturePages
