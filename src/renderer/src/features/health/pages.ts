import { t } from '#core/base'
import type { ClusterPage, FeaturePages } from '../../composables'
import { PAGE_VIEW_LABELS } from '../../composables/labels/navigation'
import type { MemberView } from '../../composables/navigation/pages'

const memberView = (name: MemberView): Omit<ClusterPage, 'order' | 'component'> => ({
  name,
  label: PAGE_VIEW_LABELS[name],
  path: `health/${name}`,
  tab: 'health',
  hasMemberFilter: true,
  appliesTo: ({ memberViews }) => memberViews.includes(name),
})

export default {
  clusterPages: [
    {
      name: 'health',
      isRecorded: true,
      tabLabel: t`Health`,
      label: t`Activity`,
      order: 30,
      hasMemberFilter: true,
      component: () => import('./activity/Page.vue'),
    },
    { ...memberView('sessions'), isRecorded: true, order: 31, component: () => import('./sessions/Page.vue') },
    { ...memberView('logs'), isRecorded: true, order: 32, component: () => import('./logs/Page.vue') },
    { ...memberView('parameters'), order: 33, component: () => import('./parameters/Page.vue') },
    {
      name: 'metrics',
      label: t`All metrics`,
      isRecorded: true,
      path: 'health/metrics',
      tab: 'health',
      order: 34,
      hasMemberFilter: true,
      component: () => import('./MetricsPage.vue'),
    },
  ],
} satisfies FeaturePages
