/**
 * Base class of the simulated configuration group, which decides the membership for primary-backup and chain
 * replication (Vertical Paxos's configuration master). Tracks the decided configuration and the pending proposals.
 */
import { present } from '#core/base'
import type { Reconfiguration } from '../../core/machine'
import type { GroupObservation } from '#core/observation'
import { decodeConfiguration, type Configuration } from '../../core/replication/ordered'
import type { ConfigurationGroup } from '../../runtime/driver'
import type { Network } from '../network'
import type { SimulatedNode } from '../node'
import type { SimulationPlan } from '../plan'

/** The simulated cluster as a configuration group sees it. */
export interface GroupEnvironment {
  readonly plan: SimulationPlan
  readonly ids: readonly string[]
  readonly nodes: readonly SimulatedNode[]
  readonly network: Network
  readonly nowMs: number
  readonly quiescence: { busy(node: SimulatedNode): void } | null
  node(id: string): SimulatedNode
  call(atMs: number, run: () => void): void
  /** Schedules a callback in a node's process: delayed by a pause, dropped by a crash. */
  callIn(node: SimulatedNode, atMs: number, run: () => void): void
}

const decode = (bytes: Uint8Array): Configuration =>
  present(decodeConfiguration(bytes), 'a member asks for a sound configuration')
const idsOf = (list: readonly { readonly id: string }[]): readonly string[] => list.map(({ id }) => id)

export abstract class ConfigurationService {
  epoch = 0
  members: readonly string[]
  /** All nodes that should hold data, including those currently excluded from `members`. */
  roster: readonly string[]
  readonly witnesses: readonly string[]
  /** The members, plus all that a proposal of this epoch names, since it may take effect at any time. */
  possibleMembers: readonly string[] = []
  protected readonly cluster: GroupEnvironment

  constructor(cluster: GroupEnvironment) {
    const { ids, plan } = cluster
    this.cluster = cluster
    this.members = this.roster = ids.slice(0, plan.nodes)
    this.witnesses = plan.configuration?.hasWitnesses === true ? ids.slice(plan.nodes) : []
  }

  /** A node's process has started. */
  abstract started(node: SimulatedNode): void
  /** The node's status in the configuration group. */
  abstract describe(node: SimulatedNode): readonly GroupObservation[]
  protected abstract submit(node: SimulatedNode, request: Reconfiguration): void

  /** The node's replica of the group; undefined unless the group runs in the nodes. */
  groupOf(_node: SimulatedNode): ConfigurationGroup | undefined {
    return undefined
  }

  propose(node: SimulatedNode, request: Reconfiguration): void {
    const { epoch, members } = decode(request.next)
    if (epoch > this.epoch) this.possibleMembers = [...new Set([...this.possibleMembers, ...idsOf(members)])]
    this.submit(node, request)
  }

  /** True if these nodes include a majority of the voters and a member that holds the data. */
  canProgress(ids: ReadonlySet<string>): boolean {
    return this.isMajority((id) => ids.has(id)) && this.members.some((id) => ids.has(id))
  }

  protected isMajority(has: (id: string) => boolean): boolean {
    const voters = [...this.roster, ...this.witnesses]
    return 2 * voters.filter(has).length > voters.length
  }

  protected decided(bytes: Uint8Array): void {
    const { epoch, members, roster } = decode(bytes)
    if (epoch <= this.epoch) return
    this.epoch = epoch
    this.possibleMembers = this.members = idsOf(members)
    this.roster = idsOf(roster)
  }
}
