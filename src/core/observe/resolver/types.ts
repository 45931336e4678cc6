/** What the resolver returns. Everything is plain JSON. */
import type { LocalizedMessage } from '../types'

/** `any`: the primary and the qualifying replicas. Without a single leader, every serving member has all three. */
export const SERVICE_ROLES = ['primary', 'replica', 'any'] as const
export type ServiceRole = (typeof SERVICE_ROLES)[number]

export const LAG_UNITS = ['seconds', 'bytes', 'entries'] as const
export type LagUnit = (typeof LAG_UNITS)[number]
/** A replica must be within each limit that is given. */
export type LagLimit = { readonly [Unit in LagUnit]?: number }
/** The lag behind the primary. Null: unknown. */
export type EndpointLag = { readonly [Unit in LagUnit]: number | null }

export const UNKNOWN_LAG: EndpointLag = { seconds: null, bytes: null, entries: null }

/** A member of a cluster, or an instance of a service. */
export interface Candidate {
  readonly id: string
  readonly name: string
  /** The host:port for clients; null if it reports none. */
  readonly address: string | null
  readonly reason: LocalizedMessage
}

export interface Endpoint extends Candidate {
  readonly address: string
  /** `instance`: of a registered service, or a member that has no role in the answer's terms. */
  readonly role: 'primary' | 'replica' | 'instance'
  readonly lag: EndpointLag
  /** The latency of the console's last poll or check. Null: unknown. */
  readonly latencyMs: number | null
  readonly tags: readonly string[]
}

export interface Answer {
  readonly endpoints: readonly Endpoint[]
  /** All others, each with the reason. */
  readonly excluded: readonly Candidate[]
  readonly reason: LocalizedMessage
  /**
   * Current evidence does not confirm the answer. Without endpoints this means that nothing is known, not that nobody
   * qualifies: a consumer keeps what it has.
   */
  readonly isStale: boolean
  /** The SSH destination or Kubernetes context from which the addresses are valid; null for the console's machine. */
  readonly via: string | null
}

export interface ResolvedMember extends Candidate, Pick<Endpoint, 'lag' | 'latencyMs'> {
  /** The roles in which it may be returned, subject to the lag limit. */
  readonly roles: readonly ServiceRole[]
  readonly isStale: boolean
}

/** The verdict on one group, from which every query is answered. It is also the resolver's memory. */
export interface Resolution {
  readonly members: readonly ResolvedMember[]
  /** Why the primary is who it is, or why there is none. */
  readonly reason: LocalizedMessage
  /** Whether that is unconfirmed. */
  readonly isStale: boolean
  /** The last member that was the primary, and its epoch in decimal. They outlast it. */
  readonly last: { readonly id: string; readonly epoch: string | null } | null
  /** The watchers' primary and epoch, for as long as they have not announced that `last` has replaced it. */
  readonly outdatedNaming: string | null
  /** Members that were replaced as the primary, and have not been seen as a replica since. */
  readonly deposedIds: readonly string[]
}
