/** The discovery domain: the answers for clusters and services, and their publication. */
export { Discovery } from './discovery'
export { labelOf } from './labels'
export { NOTHING_PUBLISHED, storedPublishingSchema, type DeclaredPublishing } from './publishers'
export { storedInstancesSchema } from './services'
