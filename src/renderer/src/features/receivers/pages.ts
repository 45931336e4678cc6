import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  sectionPages: [
    {
      section: 'incidents',
      name: 'receivers',
      label: t`Receivers`,
      path: 'receivers',
      order: 60,
      component: () => import('./Page.vue'),
      audience: 'admins',
      noTime: true,
    },
  ],
} satisfies FeaturePages
