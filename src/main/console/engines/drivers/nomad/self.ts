/** The response of `/v1/agent/self`. */
import * as v from 'valibot'
import { COMMON_STATS, type AgentSelf } from '../hashicorp/agent'

export const AGENT_GRANT = 'agent { policy = "read" }'

export const selfSchema = v.pipe(
  v.object({
    config: v.object({
      Region: v.string(),
      Datacenter: v.optional(v.string()),
      Version: v.object({ Version: v.string() }),
      ACL: v.nullish(v.object({ Enabled: v.optional(v.boolean()) })),
      Server: v.nullish(v.object({ RedundancyZone: v.optional(v.string()) })),
    }),
    member: v.object({ Name: v.string(), Tags: v.nullish(v.object({ id: v.optional(v.string()) })) }),
    stats: v.object({ ...COMMON_STATS, nomad: v.optional(v.object({ leader_addr: v.optional(v.string()) })) }),
  }),
  v.transform(({ config, member, stats }): AgentSelf & { readonly hasAcl: boolean } => ({
    id: member.Tags?.id ?? '',
    name: member.Name.endsWith(`.${config.Region}`) ? member.Name.slice(0, -config.Region.length - 1) : member.Name,
    version: config.Version.Version,
    scope: config.Region,
    leaderAddress: stats.nomad?.leader_addr ?? '',
    // The defaults say nothing about where a server runs.
    tags: {
      zone: config.Server?.RedundancyZone || (config.Datacenter === 'dc1' ? undefined : config.Datacenter),
      region: config.Region === 'global' ? undefined : config.Region,
    },
    stats,
    hasAcl: config.ACL?.Enabled === true,
  })),
)
