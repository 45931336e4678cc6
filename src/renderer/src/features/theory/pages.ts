import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/theory/:id(.*)?',
      name: 'theory',
      component: () => import('./Page.vue'),
      meta: { title: t`Theory`, ownTime: true, ownAddress: true },
    },
  ],
} satisfies FeaturePages
