import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [{ path: '/settings/functions', redirect: '/functions' }],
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
