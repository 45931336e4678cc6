/** Starts a member again that went down with the stop command of another on its host. */
import { isControlled } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { isDown } from '#core/observation'
import { waitUntil } from '../../platform/time/wait'
import type { OperableCluster, OperationsPorts } from '../ports'
import { groupsLedBy, observationOf, responds } from '../restart/readiness'
import { joined, remedy, t } from '#core/base'
import { isSameServer } from './commands'
import { labelOf, type Server } from './situation'

const START = { timeoutMs: 60_000, intervalMs: 200 }

export interface BystanderPorts extends OperationsPorts {
  /** True while a run on the cluster has a step on the member. */
  readonly isOperatedOn: (clusterId: string, memberId: string) => boolean
  /** True if the conditions of `start` hold, such as the role in which it starts. Null if that cannot be planned. */
  readonly mayStart: (cluster: OperableCluster, memberId: string) => Promise<boolean | null>
}

export class Bystanders {
  readonly #ports: BystanderPorts
  #stopped: Server | undefined
  /** The other members on its host that ran before its stop command. */
  #running = new Set<Server>()

  constructor(ports: BystanderPorts) {
    this.#ports = ports
  }

  /** Right before a stop command. */
  note(clusterId: string, memberId: string): void {
    const { fleet } = this.#ports
    const servers = fleet.serversBeside(clusterId, memberId)
    const own = servers.find((each) => each.clusterId === clusterId && each.id === memberId)
    this.#stopped = own
    this.#running = new Set(servers.filter((each) => each.state === 'up' && !(own && isSameServer(own, each))))
  }

  /** Starts those that have gone down, and resolves to what happened; null if all run. */
  check(): Promise<Explanation | null> {
    return this.#check([...this.#running]).catch(() => null)
  }

  /** The last check, once the command has ended. */
  release(): Promise<Explanation | null> {
    const checking = this.check()
    this.#running = new Set()
    return checking
  }

  async #check(noted: readonly Server[]): Promise<Explanation | null> {
    const running = this.#running
    const ports = this.#ports
    const fallen = await Promise.all(
      [...Map.groupBy(noted, ({ clusterId }) => clusterId)].map(async ([clusterId, servers]) => {
        const cluster = await ports.cluster(clusterId)
        const view = await cluster?.observe()
        const isFallen = ({ id }: Server): boolean =>
          view !== undefined &&
          isDown(observationOf(view.moment, id)?.reachability) &&
          !ports.fleet.outIn(clusterId).has(id) &&
          (clusterId === this.#stopped?.clusterId || !ports.isOperatedOn(clusterId, id))
        return cluster === null ? [] : servers.filter(isFallen).map((server) => ({ cluster, server }))
      }),
      // Of two checks at once, only one starts a member.
    ).then((each) => each.flat().filter(({ server }) => running.delete(server)))
    if (fallen.length === 0) return null
    const areBack = await Promise.all(fallen.map(({ cluster, server }) => this.#start(cluster, server)))
    const names = labelOf(fallen.map(({ server }) => server))
    const name = this.#stopped?.name
    return {
      message: joined(
        t`The stop command for ${String(name)} also stopped ${names}.`,
        areBack.every(Boolean)
          ? t`Each affected member was started again.`
          : t`At least one affected member could not be started again: check the members now.`,
      ),
      advice: t`Correct the host commands ${remedy.with('cluster service')}`,
    }
  }

  /** Where its own command may not be used, the start command of the member that still runs is the way back. */
  async #start(cluster: OperableCluster, { id, service, report }: Server): Promise<boolean> {
    const ports = this.#ports
    const { moment } = cluster.view()
    const led = report?.groups.filter(({ role, rule }) => role === 'primary' && rule === 'primary') ?? []
    const isReplaced = moment.expected.some((each) =>
      groupsLedBy(moment, each.id).some(({ groupId }) => led.some((group) => group.groupId === groupId)),
    )
    const mayUseOwn =
      service !== undefined && isControlled(service) && ports.settings(cluster.info.id).mode === 'operate'
    const stopped = this.#stopped
    const own = stopped && (await ports.cluster(stopped.clusterId))
    const starter = mayUseOwn
      ? service
      : own && responds((await own.observe()).moment, stopped.id)
        ? stopped.service
        : undefined
    if (starter?.start === undefined || !((await ports.mayStart(cluster, id)) ?? !isReplaced)) return false
    // A start command may stay in the foreground.
    ports
      .shell(starter, starter.start, AbortSignal.timeout(START.timeoutMs), () => Promise.resolve(''))
      .catch(() => null)
    return waitUntil(async () => responds((await cluster.observe()).moment, id), START)
  }
}
