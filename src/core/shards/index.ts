export * from './procedure'
export * from './slots'
