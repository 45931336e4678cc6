export * from './observation'
export * from './vitals'
export * from './shards'
export * from './availability'
