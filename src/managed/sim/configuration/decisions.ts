/** What the configuration group has decided, and what it may still decide. */
import { present } from '#core/base'
import type { Reconfiguration } from '../../core/machine'
import type { GroupObservation } from '#core/observation'
import { decodeConfiguration, type Configuration } from '../../core/replication/ordered'
import type { ConfigurationGroup } from '../../runtime/driver'
import type { Network } from '../network'
import type { SimulatedNode } from '../node'
import type { SimulationPlan } from '../plan'

/** The simulated cluster as a configuration group sees it. */
export interface Around {
  readonly plan: SimulationPlan
  readonly ids: readonly string[]
  readonly nodes: readonly SimulatedNode[]
  readonly network: Network
  readonly nowMs: number
  readonly rests: { busy(node: SimulatedNode): void } | null
  node(id: string): SimulatedNode
  call(atMs: number, run: () => void): void
  /** Runs in the node's process, if it is still the same one; after a pause, if it is paused. */
  callIn(node: SimulatedNode, atMs: number, run: () => void): void
}

const read = (bytes: Uint8Array): Configuration =>
  present(decodeConfiguration(bytes), 'a member asks for a sound configuration')
const idsOf = (list: readonly { readonly id: string }[]): readonly string[] => list.map(({ id }) => id)

export abstract class Decisions {
  epoch = 0
  members: readonly string[]
  roster: readonly string[]
  readonly witnesses: readonly string[]
  /** The members, and all that a request of this epoch names: such a request may take effect at any time. */
  possibleMembers: readonly string[] = []
  protected readonly cluster: Around

  constructor(cluster: Around) {
    const { ids, plan } = cluster
    this.cluster = cluster
    this.members = this.roster = ids.slice(0, plan.nodes)
    this.witnesses = plan.configuration?.hasWitnesses === true ? ids.slice(plan.nodes) : []
  }

  /** A node's process has started. */
  abstract started(node: SimulatedNode): void
  /** What the node says of its part in the configuration group. */
  abstract describe(node: SimulatedNode): readonly GroupObservation[]
  protected abstract submit(node: SimulatedNode, request: Reconfiguration): void

  /** The node's part in the group; undefined unless the group runs in the nodes. */
  groupOf(_node: SimulatedNode): ConfigurationGroup | undefined {
    return undefined
  }

  propose(node: SimulatedNode, request: Reconfiguration): void {
    const { epoch, members } = read(request.next)
    if (epoch > this.epoch) this.possibleMembers = [...new Set([...this.possibleMembers, ...idsOf(members)])]
    this.submit(node, request)
  }

  /** True if these nodes can go on by themselves: a majority of the votes, and one that holds the data. */
  suffice(ids: ReadonlySet<string>): boolean {
    return this.isMajority((id) => ids.has(id)) && this.members.some((id) => ids.has(id))
  }

  protected isMajority(has: (id: string) => boolean): boolean {
    const voters = [...this.roster, ...this.witnesses]
    return 2 * voters.filter(has).length > voters.length
  }

  protected decided(bytes: Uint8Array): void {
    const { epoch, members, roster } = read(bytes)
    if (epoch <= this.epoch) return
    this.epoch = epoch
    this.possibleMembers = this.members = idsOf(members)
    this.roster = idsOf(roster)
  }
}
