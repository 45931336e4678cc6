import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'transactions',
      label: t`Transactions`,
      tab: 'shards',
      order: 21,
      component: () => import('./Page.vue'),
      appliesTo: ({ derivation }) => derivation?.shards !== undefined,
      badge: ({ derivation }) => ({ count: derivation?.shards?.inDoubtCount ?? 0, tone: 'lost' }),
    },
  ],
} satisfies FeaturePages
