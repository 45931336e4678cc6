import { t } from '#core/base'
import { controlsIsr } from '#core/observe/groups'
import type { FeaturePages } from '../../composables'
import { displayedGroupKind } from '../../composables/groups/group-kind'
import { GROUP_TAB_LABELS } from './labels'

export default {
  clusterPages: [
    {
      name: 'groups',
      isRecorded: true,
      tab: 'replication',
      order: 41,
      component: () => import('./Page.vue'),
      appliesTo: ({ derivation }) => (derivation?.totals?.total ?? 0) > 1,
      label: ({ derivation }) =>
        derivation?.totals && !derivation.shards ? GROUP_TAB_LABELS[displayedGroupKind(derivation.totals)] : t`Groups`,
      badge: ({ derivation }) =>
        derivation?.totals && !derivation.shards
          ? {
              count: derivation.totals.total - derivation.totals.kinds.filter(({ kind }) => controlsIsr(kind)).length,
              tone: 'plain',
            }
          : undefined,
    },
  ],
} satisfies FeaturePages
