export * from './observation'
export * from './member-metrics'
export * from './shards'
export * from './availability'
