export { declaredSchema } from './declared'
export { createRegistry, type Listing, type Registry } from './registry'
export { clusterCollection, detachedSchema, type StoredCluster } from './stored'
