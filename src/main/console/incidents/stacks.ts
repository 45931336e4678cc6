/**
 * One cause makes one incident across a stack: what a cluster suffers while its store takes no writes is part of the
 * store's incident. Pure.
 */
import { DEPENDENCY_DOWN, isBlind, type Holder } from './belonging'
import { isOutage, type Case } from './case'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { stopsWrites, type Scene } from './signs'

/** The latest time in which a cluster took no writes, and the incident that has it. */
interface Outage {
  readonly kept: Case
  readonly sinceMs: number
  readonly seenAtMs: number
}

function followsFrom(kept: Case, { sinceMs, seenAtMs }: Outage): boolean {
  const { family, cause } = kept.head
  const afterMs = kept.sinceMs - sinceMs
  if (isBlind(kept.head) || kept.sinceMs - seenAtMs > LIMITS.aftermathMs) return false
  if (cause === DEPENDENCY_DOWN) return true
  if (family === 'effect' || family === 'other')
    return -afterMs <= (isOutage(kept) ? LIMITS.stackMs : LIMITS.aftermathMs)
  // A member may restart when it is demoted. One that fails long after has a cause of its own.
  return (family === 'member' || family === 'network') && afterMs >= 0 && afterMs <= 2 * LIMITS.stackMs
}

export class Stacks {
  /** By the id of the dependent cluster. */
  private readonly stores = new Map<
    string,
    { readonly clusterId: string; readonly name: string; readonly isWell: boolean }
  >()
  private readonly outages = new Map<string, Outage>()

  step({ moment, derivation: { clusterId, atMs, writes } }: Scene, holders: readonly Holder[]): void {
    const [latest] = moment.observations.toSorted((one, other) => other.atMs - one.atMs)
    const store = latest?.dependency
    if (store === undefined) this.stores.delete(clusterId)
    else
      this.stores.set(clusterId, { clusterId: store.clusterId, name: store.name, isWell: store.writes === 'accepted' })
    // An election that is over before its alert fires disturbs no other cluster.
    const kept =
      writes === 'refused'
        ? holders.findLast((each) => !each.kept.isDraft && each.signs.some(stopsWrites))?.kept
        : undefined
    if (kept === undefined) return
    const known = this.outages.get(clusterId)
    const sinceMs =
      known?.kept === kept ? known.sinceMs : (kept.cost.leaderlessSinceMs ?? kept.refusal?.sinceMs ?? atMs)
    this.outages.set(clusterId, { kept, sinceMs, seenAtMs: atMs })
  }

  dependentsOf(clusterId: string): string[] {
    return this.outages.has(clusterId)
      ? [...this.stores].flatMap(([id, store]) => (store.clusterId === clusterId ? [id] : []))
      : []
  }

  /** The incident of the store that this one follows from, if there is one. */
  causeOf(kept: Case): { readonly kept: Case; readonly storeName: string } | null {
    const store = this.stores.get(kept.clusterId)
    const outage = this.outages.get(store?.clusterId ?? '')
    return store !== undefined && outage !== undefined && followsFrom(kept, outage)
      ? { kept: outage.kept, storeName: store.name }
      : null
  }

  /** The store is in trouble, and its own incident may be about to begin. */
  awaitsCause({ clusterId, sinceMs }: Case, atMs: number): boolean {
    return this.stores.get(clusterId)?.isWell === false && atMs - sinceMs < LIMITS.storeWaitMs
  }

  /** The store has long recovered and writes go on, so what is still wrong has another cause. */
  outlasts(kept: Case, owner: Case, atMs: number): boolean {
    const outage = this.outages.get(owner.clusterId)
    const recoveredAtMs = outage?.kept === owner ? outage.seenAtMs : (owner.untilMs ?? atMs)
    return (
      kept.wellSinceMs === null &&
      !isOutage(kept) &&
      kept.head.cause !== DEPENDENCY_DOWN &&
      atMs - recoveredAtMs > LIMITS.stackMs
    )
  }

  forget(clusterId: string): void {
    this.stores.delete(clusterId)
    this.outages.delete(clusterId)
  }
}
