/** An attached cluster may depend on one other cluster, such as the DCS that holds its leader lock. */
import * as v from 'valibot'
import { call } from './define'
import { clusterId } from './fields'
import { marked } from './marks'

export interface Dependency {
  /** The id of the cluster that it depends on; null if there is none. */
  readonly on: string | null
  /** If no dependency is set: an attached cluster detected as its DCS. Otherwise null. */
  readonly suggested: string | null
}

export const dependenciesContract = {
  'dependencies.get': call<Dependency>('read', {
    scope: ({ on, suggested }, sees) => ({ on, suggested: sees(suggested) ? suggested : null }),
  })(v.object({ clusterId }), []),
  'dependencies.set': call<null>('admin', { configuresCluster: true })(
    v.object({ clusterId, on: v.nullable(marked(clusterId, 'audited')) }),
    ['circular-dependency'],
  ),
} as const
