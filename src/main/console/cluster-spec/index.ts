/** A cluster, with all of its settings. Its entry is put together from the collections that store them. */
import type { Spec } from '#contract/resources'
import { isMapping } from '#main/config/keys'
import { defineResource, listSection } from '../platform/resources'
import { clusterCollection } from '../clusters/registry'
import { CONNECTION_KEYS } from './connection'
import { clusterSchema, clustersSchema, type ClusterSpec, type DeclaredCluster } from './schema'
import { specOf, type ClusterEntry } from './spec'

const description = 'The clusters to observe.'
const section = listSection('clusters', description, clustersSchema)

/** Takes the key `clusters` from the parsed file, where each has an address. */
export const declaredClusters = (config: object): readonly DeclaredCluster[] =>
  section.read({ ...config }) as DeclaredCluster[]

/** A file cannot name a managed cluster, so a dependency on one is left out. */
function write(stored: readonly Spec[], written: Spec): Spec {
  const declared = [written['clusters']].flat().filter(isMapping)
  const names = new Set([...declared, ...stored].map(({ name }) => name))
  const readable = stored
    .filter((each) => 'address' in each)
    .map((each) => (names.has(each['dependsOn']) ? each : { ...each, dependsOn: undefined }))
  return { clusters: [...declared, ...readable] }
}

export const clusterResource = defineResource<ClusterSpec, ClusterEntry>({
  ...clusterCollection,
  plural: 'clusters',
  description,
  schema: clusterSchema,
  columns: ['address', 'via', 'group', 'mode', 'critical'],
  access: { read: 'read', write: 'admin', scope: 'cluster' },
  canDisable: false,
  asksForSecretFiles: true,
  removal: { done: 'Detached', help: 'detach a cluster; it keeps running, and its history is retained' },
  approval: (changes) => changes === null || ['critical', 'approval'].some((key) => key in changes && !changes[key]),
  relatedKeys: (changed) => [
    'name',
    'critical',
    ...(changed.some((key) => CONNECTION_KEYS.includes(key)) ? CONNECTION_KEYS : ['address']),
  ],
  section: { ...section, write },
  specOf,
})
