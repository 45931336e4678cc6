import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/guide/:page(.*)?',
      name: 'guide',
      component: () => import('./Page.vue'),
      props: true,
      meta: { title: t`Guide`, noTime: true },
    },
  ],
} satisfies FeaturePages
