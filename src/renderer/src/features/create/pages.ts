import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/create',
      name: 'create',
      component: () => import('./Page.vue'),
      meta: { title: t`Create a cluster`, isForAdmins: true, noTime: true },
    },
  ],
} satisfies FeaturePages
