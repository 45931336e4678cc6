import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

export default {
  routes: [{ path: '/hosts', name: 'hosts', component: () => import('./Page.vue'), meta: { title: t`Hosts` } }],
  clusterPages: [
    {
      name: 'recorded-hosts',
      path: 'hosts',
      order: 60,
      isRecorded: true,
      label: t`Hosts`,
      appliesTo: ({ recording }) => Boolean(recording?.hosts.length),
      component: () => import('./RecordedHosts.vue'),
    },
  ],
} satisfies FeaturePages
