/** The responses of Vault's `sys/` endpoints. Go may omit any field that has its zero value. */
import * as v from 'valibot'
import { MEMBERS_MAX } from '../../limits'
import { memberIdFromName } from '../../polling/membership'
import { durationMs } from '../hashicorp/api'
import type { RaftServer } from '../hashicorp/raft'

/** A standby sends a heartbeat every 5 s at most, and autopilot's state is a few seconds old. */
const CONTACT_MS = { up: 8_000, down: 10_000 } as const

const index = v.pipe(
  v.union([v.pipe(v.number(), v.integer()), v.bigint()]),
  v.transform((value) => BigInt(value)),
)

const flag = v.optional(v.boolean(), false)

/** Yields the host:port of a URL; empty if it is none. */
const hostPort = v.pipe(
  v.optional(v.string(), ''),
  v.transform((text) => {
    if (!URL.canParse(text)) return ''
    const { hostname, port, protocol } = new URL(text)
    return `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`
  }),
)

export const healthSchema = v.object({
  initialized: flag,
  sealed: flag,
  version: v.optional(v.string(), ''),
  /** Vault has it since 1.16. OpenBao forked before, and counts its versions from 2. */
  enterprise: v.optional(v.boolean()),
  /** Missing while it is sealed. */
  cluster_id: v.optional(v.string()),
  cluster_name: v.optional(v.string()),
  ha_connection_healthy: v.optional(v.boolean()),
  echo_duration_ms: v.optional(v.number()),
  last_request_forwarding_heartbeat_ms: v.optional(v.number()),
})
export type Health = v.InferOutput<typeof healthSchema>

export const leaderSchema = v.object({
  is_self: flag,
  leader_address: hostPort,
  leader_cluster_address: hostPort,
  /** Despite its name, the last index that the member has stored. */
  raft_committed_index: v.optional(index),
  raft_applied_index: v.optional(index),
})
export type Leader = v.InferOutput<typeof leaderSchema>

export interface VaultServer extends RaftServer {
  /** 0 while autopilot does not know it. */
  readonly term: bigint
  /** The host:port of its `api_addr`, if the token may read that. */
  readonly api?: string
}

export const autopilotSchema = v.pipe(
  v.object({
    data: v.object({
      servers: v.record(
        v.string(),
        v.object({
          id: v.string(),
          address: v.string(),
          status: v.optional(v.string(), ''),
          healthy: v.optional(v.boolean()),
          last_contact: v.optional(v.string(), ''),
          last_term: v.optional(index, 0),
        }),
      ),
    }),
  }),
  v.transform(({ data }) =>
    Object.values(data.servers)
      .slice(0, MEMBERS_MAX)
      .map(({ id, address, status, healthy, last_contact, last_term }): VaultServer => {
        // Its `node_status` stays alive after a kill, and a new leader has heard from nobody yet.
        const silentMs = last_term === 0n ? NaN : durationMs(last_contact)
        return {
          id: memberIdFromName(id),
          name: id,
          address,
          voter: status === 'leader' || status === 'voter',
          term: last_term,
          isUnhealthy: healthy === false,
          ...(silentMs > CONTACT_MS.down ? { status: 'down' } : silentMs < CONTACT_MS.up && { status: 'up' }),
        }
      }),
  ),
)

export const haStatusSchema = v.object({
  nodes: v.pipe(v.array(v.object({ api_address: hostPort, cluster_address: hostPort })), v.maxLength(MEMBERS_MAX)),
})
