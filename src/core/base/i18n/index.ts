export * from './localized'
export * from './remedies'
export * from './template'
export * from './translations'
