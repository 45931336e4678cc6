import type { FeaturePages } from '../../composables'

export default {
  routes: [
    { path: '/hosts', name: 'hosts', component: () => import('./Page.vue'), meta: { title: 'hosts.page.title' } },
  ],
} satisfies FeaturePages
