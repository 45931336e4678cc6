import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'conflicts',
      label: t`Conflicts`,
      tab: 'replication',
      order: 42,
      component: () => import('./Page.vue'),
      appliesTo: ({ derivation }) => derivation?.store !== undefined,
      badge: ({ derivation }) => ({ count: derivation?.store?.conflicts ?? 0, tone: 'risk' }),
    },
  ],
} satisfies FeaturePages
