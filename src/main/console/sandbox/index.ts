export type { ClusterFile } from './cluster-file'
export { placesOf } from './copies'
export { Sandbox } from './sandbox'
