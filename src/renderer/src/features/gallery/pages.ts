import type { FeaturePages } from '../../composables'

export default {
  routes:
    import.meta.env.DEV || import.meta.env.MODE === 'gallery'
      ? [{ path: '/gallery', name: 'gallery', component: () => import('./Page.vue') }]
      : [],
} satisfies FeaturePages
