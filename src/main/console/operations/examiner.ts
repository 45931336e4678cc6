/** Examines the members that are down while their cluster is faulty, so that the next step knows what a plan would. */
import { unreadHolderIds } from '#core/leadership'
import { isDown, type ClusterMoment } from '#core/observation'
import { examine } from './gate/examine'
import type { Situation } from './gate/situation'
import type { OperationsPorts } from './ports'
import { snapshotOf, withDeployments } from './snapshot'

/** An operator may restore a member's files, or change its options, during the outage. */
const READ_EVERY_MS = 30_000
const MEMBERS_MAX = 16

interface Reading {
  /** Changes with the members' states and with host access. */
  readonly key: string
  /** By the monotonic clock. */
  readonly atMs: number
  /** The files have yet to be read under this key. */
  isPending: boolean
  starts: Situation['starts']
}

export class Examiner {
  readonly #ports: OperationsPorts
  readonly #readings = new Map<string, Reading>()

  constructor(ports: OperationsPorts) {
    this.#ports = ports
  }

  /** Returns the latest readings of starts, and begins the next examination if one is due. */
  startsIn(moment: ClusterMoment): Situation['starts'] {
    const { clusterId, observations } = moment
    const { services, mode } = this.#ports.settings(clusterId)
    const states = observations.map(({ nodeId, reachability, groups }) => [nodeId, reachability, groups[0]?.role])
    const key = JSON.stringify([states, services, mode])
    const last = this.#readings.get(clusterId)
    if (last?.key === key && performance.now() - last.atMs < READ_EVERY_MS) return last.starts
    const fileIds = unreadHolderIds(moment, this.#ports.fleet.leadershipOf(clusterId)).slice(0, MEMBERS_MAX)
    const isPending = last?.key !== key && fileIds.some((id) => id in services)
    const reading = { key, atMs: performance.now(), isPending, starts: last?.starts ?? new Map() }
    this.#readings.set(clusterId, reading)
    void this.#examine(moment, fileIds)
      .catch(() => new Map())
      .then((starts) => Object.assign(reading, { starts, isPending: false }))
    return reading.starts
  }

  isPending(clusterId: string): boolean {
    return this.#readings.get(clusterId)?.isPending === true
  }

  forget(clusterId: string): void {
    this.#readings.delete(clusterId)
  }

  async #examine({ clusterId, observations }: ClusterMoment, fileIds: readonly string[]): Promise<Situation['starts']> {
    const { services, mode } = this.#ports.settings(clusterId)
    const starts = observations
      .filter(({ nodeId, reachability }) => isDown(reachability) && nodeId in services)
      .map(({ nodeId }) => ({ kind: 'starts', memberId: nodeId }) as const)
      .slice(0, MEMBERS_MAX)
    // The files of a stopped container take a temporary one, which mere watching does not permit.
    const isForbidden = mode === 'read-only' && Object.values(services).some(({ daemon }) => daemon !== undefined)
    const cluster = isForbidden || starts.length + fileIds.length === 0 ? null : await this.#ports.cluster(clusterId)
    if (cluster === null) return new Map()
    const snapshot = await withDeployments(snapshotOf(cluster, this.#ports), cluster, this.#ports)
    return examine(cluster, this.#ports, { starts, fileIds, services: 'code' in snapshot ? {} : snapshot.services })
  }
}
