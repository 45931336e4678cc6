import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/attach',
      name: 'attach',
      component: () => import('./Page.vue'),
      meta: { title: 'shell.rail.attach', isForAdmins: true },
    },
    {
      path: '/clusters/:clusterId/credentials',
      name: 'credentials',
      component: () => import('./Page.vue'),
      props: true,
    },
  ],
} satisfies FeaturePages
