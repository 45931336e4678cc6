import type { FeaturePages } from '../../composables'

export default {
  routes: [{ path: '/welcome', name: 'welcome', component: () => import('./Page.vue'), meta: { isForAdmins: true } }],
} satisfies FeaturePages
