import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/simulator',
      name: 'simulator',
      component: () => import('./Page.vue'),
      meta: { title: t`Simulator`, ownTime: true },
    },
  ],
} satisfies FeaturePages
