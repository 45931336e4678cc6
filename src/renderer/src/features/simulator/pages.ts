import type { FeaturePages } from '../../composables'

export default {
  routes: [
    {
      path: '/simulator',
      name: 'simulator',
      component: () => import('./Page.vue'),
      meta: { title: 'simulator.title', ownTime: true },
    },
  ],
} satisfies FeaturePages
