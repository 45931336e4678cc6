export * from './observation'
export * from './vitals'
