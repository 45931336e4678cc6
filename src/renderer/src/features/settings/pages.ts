import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/settings',
      name: 'settings',
      component: () => import('./Page.vue'),
      meta: { title: 'shell.rail.settings' },
    },
  ],
} satisfies FeaturePages
