import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    { path: '/services', name: 'services', component: () => import('./Page.vue'), meta: { title: t`Services` } },
  ],
} satisfies FeaturePages
