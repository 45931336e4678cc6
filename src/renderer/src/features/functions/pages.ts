import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  sectionPages: [
    {
      section: 'functions',
      name: 'functions',
      label: t`Functions`,
      path: '',
      order: 10,
      component: () => import('./Page.vue'),
      audience: 'admins',
    },
  ],
} satisfies FeaturePages
