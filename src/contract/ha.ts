/** High availability: several servers with one configuration file, which elect an active one through etcd. */
import type * as v from 'valibot'
import type { Localized, Result } from '#core/base'

/**
 * - `active`: it holds the lease, notifies and runs operations.
 * - `standby`: another server does.
 * - `electing`: it does not know yet which server does. This lasts seconds.
 * - `isolated`: it cannot use etcd, so it notifies whatever the others do.
 */
export const HA_ROLES = ['active', 'standby', 'electing', 'isolated'] as const
export type HaRole = (typeof HA_ROLES)[number]

export interface HaServer {
  /** Its host name and data directory. */
  readonly name: string
  /** Its own address, not that of a load balancer. Null until it listens. */
  readonly url: string | null
  readonly version: string
  readonly isActive: boolean
}

export interface HaStatus extends Localized<'reason'> {
  /** Of this server. */
  readonly name: string
  readonly role: HaRole
  /** Why it is isolated; otherwise null. */
  readonly reason: string | null
  /** The other servers that hold a lease. Null while they are unknown. */
  readonly peers: readonly HaServer[] | null
}

/** The condition of a plan that must be waived while etcd is unreachable. */
export const HA_CONDITION = 'ha-election'

/**
 * A stored list that all servers share, entry by entry. A removal always takes effect, and a change of an entry that
 * another server has removed is dropped. Without high availability it is a local file.
 */
export interface SharedList<Entry> {
  /** True if the file did not exist yet. */
  readonly isNew: boolean
  get(): readonly Entry[]
  /** Saves locally. The differences reach the other servers in the background. */
  set(entries: Entry[]): Result<null>
  /** Subscribes to the changes that other servers make. Returns the unsubscribe function. */
  onChange(listener: () => void): () => void
}

export type OpenSharedList = <Entry extends { readonly id: string }>(
  name: string,
  schema: v.GenericSchema<unknown, Entry[]>,
  /** `isEdited`: users edit it, so of two concurrent edits the first wins. Otherwise the last does. */
  options?: { readonly isEdited?: boolean },
) => SharedList<Entry>
