import type { ClusterContext, FeaturePages } from '../../composables'

/** Where the members elect no leader, the page shows who had which role, as a view of Replication. */
const elects = ({ derivation }: ClusterContext): boolean =>
  derivation !== null && derivation.rule === undefined && derivation.store === undefined

export default {
  clusterPages: [
    {
      name: 'consensus',
      tab: (cluster) => (elects(cluster) ? 'consensus' : 'replication'),
      label: (cluster) => (elects(cluster) ? undefined : 'shell.tabs.roles'),
      order: 45,
      component: () => import('./Page.vue'),
      isGroupScoped: true,
    },
  ],
} satisfies FeaturePages
