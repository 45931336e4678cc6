import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    { name: 'topology', label: t`Topology`, isRecorded: true, order: 10, component: () => import('./Page.vue') },
  ],
} satisfies FeaturePages
