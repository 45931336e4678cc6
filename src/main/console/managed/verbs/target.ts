/** What the verbs of a managed cluster act on. */
import type { Explanation } from '#contract/plans'
import type { ManagedMemberChange, MemberChanged, OptionsPlan } from '#contract/managed'
import type { ShardChange, ShardsPlan } from '#contract/shards'
import { assert, t, type Result } from '#core/base'
import type { Operation } from '#managed/core/machine'
import { supported } from '#managed/core/protocols'
import type { ClusterSnapshot, Context, Verb } from '../../operations/verb'
import type { HostSpec } from '../../hosts'
import type { Cluster } from '../cluster'
import type { Recovered } from '../recovery'
import { explain, orThrow } from './failures'

/** Records the events of changes, also of those whose outcome is unknown. */
export interface ChangeEvents {
  /** `isLossy`: the member that leaves may hold the only copies of acknowledged writes. */
  member(change: ManagedMemberChange, result: Result<MemberChanged>, isLossy: boolean): void
  recovery(result: Result<Recovered>): void
  terms(result: Result<unknown>): void
  options(plan: OptionsPlan): void
  upgrade(): void
  shards(change: ShardChange, plan: ShardsPlan): void
}

export interface Target {
  /** Returns the current one: a change by another console replaces it. Throws if the cluster was deleted. */
  readonly cluster: () => Cluster
  /** Resolves once the cluster file holds the changes so far. */
  readonly saved: () => Promise<void>
  readonly resolveHost: (host: { readonly name: string; readonly address?: string }) => Promise<Result<HostSpec>>
  readonly events: ChangeEvents
}

/** Keeps other consoles from changing the cluster, from `acquire` until the run ends. */
export interface RunLock {
  acquire(): Promise<void>
  close(): void
}

export const openLock = ({ cluster }: Target, mayChange: boolean): RunLock => ({
  async acquire() {
    assert(mayChange, 'only a run locks a cluster')
    orThrow(await cluster().operations.lock())
  },
  close: () => undefined,
})

export type ManagedVerb<Facts = unknown> = Verb<RunLock, Facts>

/** The guard of every step. One lock serves all members. */
export const locking =
  ({ moment }: ClusterSnapshot) =>
  async (context: Context<RunLock>): Promise<null> => {
    await context.control(moment.expected[0]?.id ?? '').acquire()
    return null
  }

/** Returns why the cluster offers no verb that needs this of its protocol, or null. */
export function whyUnavailable(cluster: Cluster, needed?: Operation): Explanation | null {
  const possible = needed === undefined ? null : supported(cluster.protocol, needed)
  if (possible?.ok === false) return explain(possible.error)
  if (cluster.phase === 'running') return null
  return cluster.phase === 'starting'
    ? explain(cluster.notRunningError(t`Wait until the cluster has started.`).error)
    : { message: t`The cluster is not running.`, advice: t`Start the cluster first.` }
}
