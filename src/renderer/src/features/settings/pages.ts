import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/settings/:section(receivers|functions|sites)?',
      name: 'settings',
      component: () => import('./Page.vue'),
      props: true,
      meta: { title: 'shell.rail.settings' },
    },
  ],
} satisfies FeaturePages
