/** The Consul driver: the servers of one datacenter. */
import * as v from 'valibot'
import { COMMON_STATS, createAgentDriver, type AgentSelf } from '../hashicorp/agent'
import { CONSUL } from './description'

const selfSchema = v.pipe(
  v.object({
    Config: v.object({ NodeID: v.string(), NodeName: v.string(), Datacenter: v.string(), Version: v.string() }),
    Meta: v.nullish(v.record(v.string(), v.unknown())),
    Stats: v.object({ ...COMMON_STATS, consul: v.object({ leader_addr: v.optional(v.string(), '') }) }),
  }),
  v.transform(({ Config, Meta, Stats }): AgentSelf => ({
    id: Config.NodeID,
    name: Config.NodeName,
    version: Config.Version,
    scope: Config.Datacenter,
    leaderAddress: Stats.consul.leader_addr,
    tags: Meta ?? {},
    stats: Stats,
  })),
)

export const { connect, testConnection } = createAgentDriver({
  spec: CONSUL,
  selfSchema,
  agentGrant: 'agent_prefix "" { policy = "read" }',
})
