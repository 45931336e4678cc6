/**
 * Finds changes of leader by comparing the answers with the last known leaders. These are stored, so a change while the
 * console was down is found too.
 */
import { leadersIn, memberIn, type Cluster, type Member, type Occurrence, type View } from './events'
import type { Store } from './store'

export interface LeaderPorts {
  readonly store: Pick<Store, 'leaders' | 'setLeader' | 'forgetLeaders'>
  /** The resolver's answer. Null unless it is confirmed, and undefined if the cluster as a whole has none. */
  readonly primaryOf: (clusterId: string, group: string) => string | null | undefined
  /** Stores the event and runs `save` in the same transaction. */
  readonly emit: (occurrence: Occurrence, options: { readonly isFirst: boolean; readonly also: () => void }) => void
}

export const leaderChange = (
  cluster: Cluster,
  atMs: number,
  { group = '', oldLeader, newLeader }: { group?: string; oldLeader: Member | null; newLeader: Member | null },
): Occurrence => ({
  trigger: 'leader.changed',
  cluster,
  atMs,
  subject: group,
  data: {
    message: `${newLeader?.name ?? 'No member'} leads${oldLeader ? ` instead of ${oldLeader.name}` : ''}.`,
    group: group || null,
    oldLeader,
    newLeader,
  },
})

/** Some engines give a member a new id at each start. */
const isSame = (one: Member, other: Member): boolean =>
  one.id === other.id || (one.name === other.name && one.address === other.address)

export class Leaders {
  readonly #ports: LeaderPorts
  /** By cluster and group. */
  readonly #known = new Map<string, Map<string, Member>>()
  /** By cluster: the groups whose known leader the latest view confirms. */
  readonly #confirmed = new Map<string, Set<string>>()
  /** By cluster: the groups whose leader this server has sent since it got the lease. */
  #announced = new Map<string, Set<string>>()

  constructor(ports: LeaderPorts) {
    this.#ports = ports
    for (const { clusterId, groupId, member } of ports.store.leaders())
      this.#of(clusterId).set(groupId, JSON.parse(member) as Member)
  }

  /** Sends the leaders of these clusters as soon as they are known, whether they have changed or not. */
  announce(clusterIds: readonly string[]): void {
    this.#announced = new Map(clusterIds.map((id) => [id, new Set()]))
  }

  observe(cluster: Cluster, view: View): void {
    const { store, emit, primaryOf } = this.#ports
    const [known, announced, confirmed] = [this.#of(cluster.id), this.#announced.get(cluster.id), new Set<string>()]
    this.#confirmed.set(cluster.id, confirmed)
    const shown = leadersIn(view)
    for (const group of new Set(['', ...shown.keys()])) {
      const answer = primaryOf(cluster.id, group)
      const id = answer === undefined ? (shown.get(group) ?? null) : answer
      if (id === null) continue
      const old = known.get(group)
      const leader = memberIn(view.moment, cluster, id, old?.id === id ? old.address : null)
      const also = (): void => store.setLeader(cluster.id, group, JSON.stringify(leader))
      const oldLeader = old === undefined || isSame(old, leader) ? null : old
      const isFirst = announced?.has(group) === false
      if (oldLeader !== null || isFirst)
        emit(leaderChange(cluster, view.derivation.atMs, { group, oldLeader, newLeader: leader }), { isFirst, also })
      else if (old?.id !== id || old.address !== leader.address) also()
      known.set(group, leader)
      announced?.add(group)
      confirmed.add(group)
    }
  }

  isConfirmed(clusterId: string, group: string): boolean {
    return this.#confirmed.get(clusterId)?.has(group) === true
  }

  unconfirm(clusterId: string): void {
    this.#confirmed.delete(clusterId)
  }

  forget(clusterId: string): void {
    this.unconfirm(clusterId)
    if (this.#known.delete(clusterId)) this.#ports.store.forgetLeaders(clusterId)
  }

  #of(clusterId: string): Map<string, Member> {
    const known = this.#known.get(clusterId) ?? new Map<string, Member>()
    this.#known.set(clusterId, known)
    return known
  }
}
