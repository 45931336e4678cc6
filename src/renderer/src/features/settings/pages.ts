import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  sectionPages: [
    {
      section: 'settings',
      name: 'settings',
      label: t`General`,
      path: '',
      order: 10,
      component: () => import('./General.vue'),
    },
    {
      section: 'settings',
      name: 'access',
      label: t`Access`,
      path: 'access',
      order: 30,
      component: () => import('./Access.vue'),
      audience: 'admins',
    },
    {
      section: 'settings',
      name: 'sites',
      label: t`Sites`,
      path: 'sites',
      order: 40,
      component: () => import('./Sites.vue'),
      audience: 'site-admins',
    },
    {
      section: 'settings',
      name: 'system',
      label: t.context('navigation')`System`,
      path: 'system',
      order: 50,
      component: () => import('./System.vue'),
      audience: 'admins',
    },
  ],
} satisfies FeaturePages
