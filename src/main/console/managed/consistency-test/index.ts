export { ConsistencyTests } from './consistency-tests'
export type { ConsistencyTestTarget } from './target'
