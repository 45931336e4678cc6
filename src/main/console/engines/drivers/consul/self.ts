/** The response of `/v1/agent/self`. */
import * as v from 'valibot'
import { COMMON_STATS, type AgentSelf } from '../hashicorp/agent'

export const AGENT_GRANT = 'agent_prefix "" { policy = "read" }'

export const selfSchema = v.pipe(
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
