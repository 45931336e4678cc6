/**
 * The nemesis of a sharded simulation: injects each fault at its time or protocol step, and undoes it when it ends.
 *
 * A fault hits its target (`whom`) at a time, or `after` a named step of a slot move, commit or saga. A target is a
 * node id, or a group and `who` of its members. `cluster.call` schedules a callback in virtual time.
 */
import { NetworkFaultInjector } from '../network'
import type { ShardCluster } from './cluster'
import type { ShardNode } from './node'
import type { ShardFault, FaultTarget } from './plan'
import { describeShardFault } from './describe'

type Undo = () => void
type NodeFault = Extract<ShardFault, { whom: FaultTarget }>

const allOf =
  (undos: readonly Undo[]): Undo =>
  () => {
    for (const undo of undos) undo()
  }

export class ShardNemesis {
  /** When the last of the faults that have begun ends. */
  endsAtMs = 0
  readonly #cluster: ShardCluster
  readonly #networkFaults: NetworkFaultInjector
  readonly #crashClients: () => Undo

  constructor(cluster: ShardCluster, crashClients: () => Undo) {
    this.#cluster = cluster
    this.#crashClients = crashClients
    this.#networkFaults = new NetworkFaultInjector(
      cluster.network,
      cluster.nodes.map(({ id }) => id),
    )
    for (const [index, fault] of cluster.plan.faults.entries())
      cluster.steps.schedule(fault, () => {
        this.#inject(fault, index)
      })
  }

  #inject(fault: ShardFault, index: number): void {
    const cluster = this.#cluster
    const nodes = 'whom' in fault ? this.#nodesOf(fault.whom) : cluster.nodes
    if (nodes.length === 0) return
    const description = describeShardFault(
      fault,
      nodes.map(({ id }) => id),
    )
    const group = 'whom' in fault && typeof fault.whom !== 'string' ? cluster.steps.groupOf(fault.whom.group) : null
    const details = group === null ? {} : { group, fault: { kind: fault.kind, nodes: nodes.map(({ id }) => id) } }
    cluster.emit('fault', description, details)
    const undo = this.#begin(fault, index, nodes)
    if (undo === null || !('untilMs' in fault)) return
    const endsAtMs = cluster.nowMs + fault.untilMs - fault.atMs
    this.endsAtMs = Math.max(this.endsAtMs, endsAtMs)
    cluster.call(endsAtMs, () => {
      cluster.emit('healed', `This is over: ${description}`, details)
      undo()
    })
  }

  #nodesOf(whom: FaultTarget): readonly ShardNode[] {
    const cluster = this.#cluster
    if (typeof whom === 'string') return cluster.nodes.filter(({ id }) => id === whom)
    const group = cluster.steps.groupOf(whom.group)
    if (group === null) return []
    const leader = cluster.leaderOf(group)
    const groupCountOf = ({ member }: ShardNode): number =>
      member?.table.groups.filter(({ id }) => member.driverOf(id) !== undefined).length ?? 0
    // Prefer members of few groups, so that the fault affects other groups as little as possible.
    const followers = cluster
      .votersOf(group)
      .filter((node) => node !== leader)
      .sort((one, other) => groupCountOf(one) - groupCountOf(other))
    const all = leader === null ? followers : [leader, ...followers]
    switch (whom.who) {
      case 'leader':
        return all.slice(0, 1)
      case 'follower':
        return all.slice(1, 2)
      case 'majority':
        return all.slice(0, Math.floor(all.length / 2) + 1)
      case 'all':
        return all
    }
  }

  #begin(fault: ShardFault, index: number, nodes: readonly ShardNode[]): Undo | null {
    const cluster = this.#cluster
    switch (fault.kind) {
      case 'blackout':
        return allOf(nodes.map((node) => this.#takeDown(node, true)))
      case 'client-crash':
        return this.#crashClients()
      case 'late-requests':
      case 'late-answers':
      case 'late-copies':
        cluster.delayFaults.add(fault)
        return () => {
          cluster.delayFaults.delete(fault)
        }
      case 'cut': {
        const others = cluster.addresses.filter((id) => !nodes.some((node) => node.id === id))
        return this.#networkFaults.cut(
          nodes.flatMap(({ id }) =>
            others.flatMap(
              (other) =>
                [
                  [id, other],
                  [other, id],
                ] as const,
            ),
          ),
        )
      }
      default:
        return 'whom' in fault
          ? allOf(nodes.map((node) => this.#applyToNode(fault, node)))
          : this.#networkFaults.begin(fault, index, cluster.nowMs)
    }
  }

  #takeDown(node: ShardNode, losesPower: boolean): Undo {
    node.activeFaults.down++
    this.#cluster.crash(node)
    if (losesPower) for (const disk of node.disks.values()) disk.losePower()
    return () => {
      if (--node.activeFaults.down === 0) this.#cluster.start(node)
    }
  }

  #applyToNode(fault: NodeFault, node: ShardNode): Undo {
    const { activeFaults, rate } = node
    const onlyGroup = typeof fault.whom === 'string' ? null : this.#cluster.steps.groupOf(fault.whom.group)
    switch (fault.kind) {
      case 'pause':
        activeFaults.paused++
        return () => {
          if (--activeFaults.paused === 0) node.resume()
        }
      case 'disk-low':
        activeFaults.low++
        return () => {
          activeFaults.low--
        }
      case 'disk-lies':
        return allOf(
          [...node.disks].filter(([group]) => (onlyGroup ?? group) === group).map(([, disk]) => disk.fakeFlushes()),
        )
      case 'disk-stall':
        for (const disk of node.disks.values()) disk.stalledUntilMs = this.#cluster.nowMs + fault.untilMs - fault.atMs
        return () => undefined
      case 'clock-jump':
        node.setClock(rate, fault.byMs)
        return () => undefined
      case 'clock-drift':
        node.setClock(fault.rate)
        return () => {
          node.setClock(rate)
        }
      default:
        return this.#takeDown(node, fault.kind === 'power-loss')
    }
  }
}
