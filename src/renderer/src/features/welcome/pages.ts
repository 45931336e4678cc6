import type { FeaturePages } from '../../composables'

export default {
  routes: [{ path: '/welcome', name: 'welcome', component: () => import('./Page.vue') }],
} satisfies FeaturePages
