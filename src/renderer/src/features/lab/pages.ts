import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    { name: 'lab', order: 60, component: () => import('./Page.vue'), appliesTo: ({ isManaged }) => isManaged },
  ],
} satisfies FeaturePages
