import { siteOf } from '#contract/sites'
import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/attach',
      name: 'attach',
      component: () => import('./Page.vue'),
      meta: { title: t`Attach a cluster`, isForAdmins: true, noTime: true },
    },
    {
      path: '/clusters/:clusterId/credentials',
      name: 'credentials',
      component: () => import('./Page.vue'),
      props: true,
      meta: { noTime: true },
      beforeEnter: ({ params }) =>
        Boolean(siteOf(String(params['clusterId']))) || {
          name: 'cluster-settings',
          params,
          query: { edit: 'credentials' },
        },
    },
  ],
} satisfies FeaturePages
