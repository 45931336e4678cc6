/** One cluster's share of a host, and the plans of its verbs for those members. */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import { t, type Translations } from '#core/base'
import type { MaintainedMember } from '#contract/maintenance'
import type { Refusal } from '#contract/operations'
import { isSatisfied, type Explanation, type VerbId, type VerbInput } from '#contract/plans'
import type { Draft } from '../operations/planner'
import type { OperableCluster } from '../operations/ports'
import { handOverRequest } from '../operations/restart/hand-over'
import { responds } from '../operations/restart/readiness'
import type { Verb } from '../operations/verb'
import type { MaintenancePorts } from './ports'
import type { Reservations } from './reservations'
import { maintenanceVerb, type Reboot } from './verb'

export interface Setting {
  readonly ports: MaintenancePorts
  readonly reservations: Reservations
  readonly author: string
  readonly waive: readonly string[]
}

/** Candidates that are tried if the engine's own choice is on a reserved host. */
const CANDIDATES_MAX = 8

export const about = (name: string, text: Translations): Translations => t`${name}: ${text}`
export const explainAbout = (name: string, { message, advice }: Explanation): Explanation => ({
  message: about(name, message),
  ...(advice && { advice }),
})

export class Share {
  readonly cluster: OperableCluster
  readonly info: ClusterInfo
  readonly #members: MaintainedMember[]
  readonly #setting: Setting

  constructor(cluster: OperableCluster, members: MaintainedMember[], setting: Setting) {
    this.cluster = cluster
    this.info = cluster.info
    this.#members = members
    this.#setting = setting
  }

  /** With their current ids. */
  get members(): MaintainedMember[] {
    return this.#setting.reservations.membersOf({ members: this.#members })
  }

  get ids(): string[] {
    return this.members.map(({ id }) => id)
  }

  /** True if the cluster has no member elsewhere. */
  get isWhole(): boolean {
    return this.members.length >= this.#setting.ports.membersOf(this.info.id).length
  }

  leaders(view: Pick<ClusterView, 'moment'> = this.cluster.view()): MaintainedMember[] {
    return this.isWhole ? [] : this.members.filter(({ id }) => handOverRequest(view, id, { waive: [] }) !== null)
  }

  /** Plans this cluster's part in the reboot of a host. */
  reboot(host: string, part: Pick<Reboot, 'successors' | 'unstoppedIds'>): Promise<Draft | Refusal> {
    const verb = maintenanceVerb(this.cluster, { ...part, memberIds: this.ids, isWhole: this.isWhole })
    return this.draft(verb.id, { host }, [], Promise.resolve([verb]))
  }

  /** Plans a verb, with those waivers that it has a condition for. */
  async draft(
    verb: VerbId,
    input: VerbInput,
    checked: readonly string[] = [],
    among?: Promise<readonly Verb<unknown>[]>,
  ): Promise<Draft | Refusal> {
    const { ports, reservations, author, waive } = this.#setting
    const plan = (waived: readonly string[]): Promise<Draft | Refusal> =>
      ports.operations.draft(this.cluster, { verb, input, author, waive: waived }, among)
    const first = await plan([])
    if ('code' in first) return first
    const [{ moment }, reserved] = [first.basis.snapshot, reservations.in(this.info.id)]
    const silent = moment.expected.filter(({ id }) => !responds(moment, id))
    const areAllReserved = silent.length > 0 && silent.every(({ id }) => reserved.has(id))
    const codes = first.header.plan.conditions.flatMap((each) =>
      !isSatisfied(each) &&
      ([...waive, ...checked].includes(each.code) || (areAllReserved && each.code === 'bystanders-respond'))
        ? each.code
        : [],
    )
    return codes.length === 0 ? first : plan(codes)
  }

  async offers(verb: VerbId): Promise<boolean> {
    return (await this.cluster.verbs()).some(({ id }) => id === verb)
  }

  /** If not, only an election can replace a leader. */
  async canHandOver(): Promise<boolean> {
    const verb = (await this.cluster.verbs()).find(({ id }) => id === 'switchover')
    return verb !== undefined && !verb.whyNot?.(this.#setting.ports.operations.snapshotOf(this.cluster))
  }

  /** Plans the switchover from a leader to a member that stays. */
  async handOver(leaderId: string): Promise<Draft | Refusal> {
    const view = this.cluster.view()
    const { waive: _waive, ...input } = handOverRequest(view, leaderId, { waive: [] }) ?? { waive: [] }
    const out = new Set([...this.ids, ...this.#setting.reservations.in(this.info.id).keys()])
    const first = await this.draft('switchover', input)
    if ('code' in first || !out.has(first.header.plan.candidate?.memberId ?? '')) return first
    const groupsOf = (id: string): string[] =>
      view.moment.observations.find(({ nodeId }) => nodeId === id)?.groups.map(({ groupId }) => groupId) ?? []
    const led = new Set(groupsOf(leaderId))
    const staying = view.moment.expected.filter(({ id }) => !out.has(id) && groupsOf(id).some((each) => led.has(each)))
    for (const { id } of staying.slice(0, CANDIDATES_MAX)) {
      const next = await this.draft('switchover', { ...input, to: id })
      if (!('code' in next) && next.header.plan.canApply) return next
    }
    return { code: 'no-candidate', message: t`No member on the remaining hosts can take over.` }
  }
}

/** Leaves out the clusters that were stopped on purpose. */
export async function sharesOf(members: readonly MaintainedMember[], setting: Setting): Promise<Share[]> {
  const ids = [...new Set(members.map(({ clusterId }) => clusterId))]
  const clusters = await Promise.all(ids.map((id) => setting.ports.operations.cluster(id)))
  return clusters.flatMap((cluster) => {
    const own = members.filter(({ clusterId }) => clusterId === cluster?.info.id)
    return cluster === null || cluster.info.paused ? [] : new Share(cluster, own, setting)
  })
}

/** A store precedes the clusters that depend on it. */
export async function orderedShares(members: readonly MaintainedMember[], setting: Setting): Promise<Share[]> {
  const found = await Promise.all(
    (await sharesOf(members, setting)).map(async (share) => {
      const chain = new Set([share.info.id])
      for (const id of chain) chain.add((await setting.ports.storeOf(id)) ?? id)
      return { share, depth: chain.size }
    }),
  )
  return found.sort((one, other) => one.depth - other.depth).map(({ share }) => share)
}
