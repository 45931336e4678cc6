import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'readiness',
      label: t`Readiness`,
      order: 58,
      badge: ({ openFindings }) => ({ count: openFindings, tone: 'plain' }),
      component: () => import('./Page.vue'),
    },
  ],
} satisfies FeaturePages
