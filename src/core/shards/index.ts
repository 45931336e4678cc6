export * from './procedure'
export * from './slots'
export * from './sagas'
export * from './transactions'
