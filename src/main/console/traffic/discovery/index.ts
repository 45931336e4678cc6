/** The discovery domain: the answers for clusters and services, and their publication. */
export { Discovery } from './discovery'
export { NOTHING_PUBLISHED, storedPublishingSchema, type DeclaredPublishing, type StoredPublishing } from './publishers'
