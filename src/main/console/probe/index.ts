export { ConsistencyTests } from './probes'
export type { ConsistencyTestTarget } from './target'
