/**
 * The configuration group as in production: a Raft replica in every node, with its own disk, on the data group's
 * network.
 *
 * The configuration group decides the membership for primary-backup and chain replication, by compare-and-swap on one
 * key. `callIn` schedules a callback in a node's process.
 */
import { assert } from '#core/base'
import type { Reconfiguration } from '../../core/machine'
import type { GroupObservation } from '#core/observation'
import { ConfigurationGroup } from '../../runtime/driver'
import { SimulatedDisk } from '../disk'
import type { SimulatedNode } from '../node'
import { streamOf } from '../streams'
import { ConfigurationService } from './service'

const KEY = 'simulated'

export class RaftGroup extends ConfigurationService {
  readonly #replicas = new Map<SimulatedNode, { readonly disk: SimulatedDisk; readonly group: ConfigurationGroup }>()

  started(node: SimulatedNode): void {
    const { cluster } = this
    const { seed, timing } = cluster.plan
    const before = this.#replicas.get(node)?.disk
    before?.crash()
    const disk = before ?? this.#newDisk(node)
    const recovered = disk.start()
    assert(recovered.ok, 'the disk of the configuration group is not damaged')
    const flush = (): void => {
      this.#replicas.get(node)?.group.flush()
      disk.endTurn()
    }
    const opened = ConfigurationGroup.open({
      nodeId: node.id,
      members: cluster.ids.map((id) => ({ id, name: id, address: id, voter: true })),
      timing,
      keys: [KEY],
      random: streamOf(seed, `configuration ${node.id} ${node.incarnation}`),
      storage: disk.log,
      recovered: recovered.value,
      transport: {
        send: (to, bytes) => {
          this.#send(node.id, cluster.node(to), bytes)
        },
        statistics: () => [],
      },
      requestFlush: () => {
        cluster.callIn(node, cluster.nowMs, flush)
      },
      onBusy: () => {
        cluster.quiescence?.busy(node)
      },
      onConfiguration: (_key, configuration) => {
        this.decided(configuration)
        node.driver?.setConfiguration(configuration)
      },
    })
    assert(opened.ok, 'the configuration group opens its own log')
    this.#replicas.set(node, { disk, group: opened.value })
    const tick = (): void => {
      opened.value.tick()
      cluster.callIn(node, cluster.nowMs + timing.tickMs / node.rate, tick)
    }
    // With quiescence, `QuiescenceHost` ticks both groups.
    if (cluster.quiescence === null) tick()
  }

  override groupOf(node: SimulatedNode): ConfigurationGroup | undefined {
    return this.#replicas.get(node)?.group
  }

  describe(node: SimulatedNode): readonly GroupObservation[] {
    const replica = this.#replicas.get(node)
    return replica ? [replica.group.describe()] : []
  }

  protected submit(node: SimulatedNode, { expected, next }: Reconfiguration): void {
    this.#replicas.get(node)?.group.propose(KEY, expected, next)
  }

  #newDisk(node: SimulatedNode): SimulatedDisk {
    const { cluster } = this
    const name = `${node.id} configuration`
    return new SimulatedDisk(
      name,
      cluster.plan.disk,
      streamOf(cluster.plan.seed, `disk ${name}`),
      () => cluster.nowMs,
      (atMs, run) => {
        cluster.callIn(node, atMs, run)
      },
      () => undefined,
    )
  }

  #send(from: string, to: SimulatedNode, bytes: Uint8Array): void {
    const { cluster } = this
    const sent = cluster.network.send(from, to.id, cluster.nowMs)
    const arrive = (): void => {
      if (!cluster.network.isCut(from, to.id)) this.#replicas.get(to)?.group.driver.receive(from, bytes)
    }
    if (sent.kind === 'sent')
      for (const each of [sent.delivery, sent.duplicate]) if (each !== null) cluster.callIn(to, each.atMs, arrive)
  }
}
