import type { Around, Decisions } from './decisions'
import { RaftGroup } from './raft-group'
import { Register } from './register'

export type { Around, Decisions }

/** Returns null if the plan's protocol has no configuration group. */
export function configurationGroupOf(cluster: Around): Decisions | null {
  const { configuration } = cluster.plan
  if (configuration === undefined) return null
  return configuration.by === 'raft' ? new RaftGroup(cluster) : new Register(cluster)
}
