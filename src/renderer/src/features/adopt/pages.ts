import type { FeaturePages } from '../../composables'

export default {
  routes: [
    { path: '/take-up', name: 'take-up', component: () => import('./Page.vue'), meta: { title: 'hosts.takeUp.title' } },
  ],
} satisfies FeaturePages
