import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  clusterPages: [
    {
      name: 'lab',
      label: t`Lab`,
      order: 60,
      component: () => import('./Page.vue'),
      appliesTo: ({ isManaged }) => isManaged,
    },
    {
      name: 'members',
      path: 'settings/members',
      tab: 'cluster-settings',
      order: 81,
      component: () => import('./MembersPage.vue'),
      appliesTo: ({ isManaged }) => isManaged,
      label: t`Members`,
    },
  ],
} satisfies FeaturePages
