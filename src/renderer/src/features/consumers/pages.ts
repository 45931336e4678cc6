import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'consumers',
      label: t`Consumer groups`,
      isRecorded: true,
      tab: 'replication',
      order: 42,
      component: () => import('./Page.vue'),
      appliesTo: ({ lastObserved }) => lastObserved?.consumerGroups !== undefined,
      badge: ({ derivation }) => ({ count: derivation?.consumerGroups ?? 0, tone: 'plain' }),
    },
  ],
} satisfies FeaturePages
