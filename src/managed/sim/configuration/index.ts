import type { GroupEnvironment, ConfigurationService } from './service'
import { RaftGroup } from './raft-group'
import { Register } from './register'

export type { GroupEnvironment, ConfigurationService }

/** Returns null if the plan's protocol has no configuration group. */
export function configurationGroupOf(cluster: GroupEnvironment): ConfigurationService | null {
  const { configuration } = cluster.plan
  if (configuration === undefined) return null
  return configuration.by === 'raft' ? new RaftGroup(cluster) : new Register(cluster)
}
