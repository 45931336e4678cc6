export { Probes } from './probes'
export type { Target } from './target'
