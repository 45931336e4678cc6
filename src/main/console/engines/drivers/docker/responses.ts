/** The parts of the daemon's responses that the driver reads. The rest is dropped. */
import * as v from 'valibot'

const count = v.optional(v.number())
const labels = v.nullish(v.record(v.string(), v.unknown()), {})

export const infoSchema = v.object({
  Name: v.string(),
  ServerVersion: v.string(),
  ContainersRunning: count,
  NGoroutines: count,
  NFd: count,
  Swarm: v.object({
    /** Empty while the node is locked. */
    NodeID: v.string(),
    LocalNodeState: v.string(),
    Error: v.optional(v.string(), ''),
    /** True for a manager that runs. */
    ControlAvailable: v.optional(v.boolean(), false),
    RemoteManagers: v.nullish(v.array(v.object({ NodeID: v.string(), Addr: v.string() })), []),
    Nodes: count,
    /** Missing or empty unless the leader has responded. */
    Cluster: v.nullish(v.object({ ID: v.string() })),
  }),
})
export type Info = v.InferOutput<typeof infoSchema>

const nodeSchema = v.object({
  ID: v.string(),
  Spec: v.object({ Labels: labels }),
  Description: v.optional(
    v.object({
      Hostname: v.optional(v.string()),
      Engine: v.optional(v.object({ EngineVersion: v.optional(v.string()), Labels: labels }), {}),
    }),
    {},
  ),
  /** Missing until a promoted node has joined the Raft group. */
  ManagerStatus: v.nullish(
    v.object({
      Leader: v.optional(v.boolean()),
      Reachability: v.optional(v.string(), ''),
      Addr: v.optional(v.string(), ''),
    }),
  ),
})

export const managersSchema = v.pipe(
  v.array(nodeSchema),
  v.transform((nodes) =>
    nodes.flatMap(({ ID: id, Spec, Description: { Hostname, Engine }, ManagerStatus: status }) =>
      status
        ? {
            id,
            name: Hostname ?? id,
            address: status.Addr,
            leads: status.Leader === true,
            /** `Status.State` is no substitute: it is `unknown` for seconds after each election. */
            isReachable: status.Reachability === 'reachable',
            version: Engine.EngineVersion,
            tags: { host: Hostname, ...Engine.Labels, ...Spec.Labels },
          }
        : [],
    ),
  ),
)
export type Manager = v.InferOutput<typeof managersSchema>[number]
