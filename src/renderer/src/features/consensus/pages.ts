import { t } from '#core/base'
import { watcherIdsOf } from '#core/observe/member-condition'
import type { ClusterContext, FeaturePages } from '../../composables'

/** Where the members elect no leader, the page shows who had which role, as a view of Replication. */
const elects = ({ lastObserved: seen, isManaged }: ClusterContext): boolean =>
  seen === null ? isManaged : seen.rule === undefined && seen.store === undefined && watcherIdsOf(seen).size === 0

export default {
  clusterPages: [
    {
      name: 'consensus',
      isRecorded: true,
      tab: (cluster) => (elects(cluster) ? 'consensus' : 'replication'),
      label: (cluster) => (elects(cluster) ? t.context('shell')`Consensus` : t`Role history`),
      order: 45,
      component: () => import('./Page.vue'),
      isGroupScoped: true,
    },
  ],
} satisfies FeaturePages
