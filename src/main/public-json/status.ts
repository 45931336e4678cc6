/** The documented JSON of `status`. It loads no catalog. */
import type { ClusterStatus } from '#contract/clusters'

export const publicClusterStatus = ({ cluster, section, hasOpenIncident, summary }: ClusterStatus): object => ({
  id: cluster.id,
  name: cluster.name,
  ...(cluster.site !== undefined && { site: cluster.site }),
  engine: cluster.engine,
  isManaged: cluster.isManaged,
  isSilenced: section === 'silenced',
  hasOpenIncident,
  summary,
})
