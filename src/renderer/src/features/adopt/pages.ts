import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/adopt',
      name: 'adopt',
      component: () => import('./Page.vue'),
      meta: { title: t`Adopt a cluster`, isForAdmins: true, noTime: true },
    },
  ],
} satisfies FeaturePages
