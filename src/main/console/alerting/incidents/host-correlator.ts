/** Correlates incidents across the clusters that share a host, so that its failure is one incident. Pure. */
import { rootCauseOf } from '#contract/diagnosis'
import { isDown, type ExpectedMember } from '#core/observation'
import { createLocator, type LocalizedMessage, type TopologyNode } from '#core/observe'
import type { Account } from './account'
import { incidentMessage, type IncidentRecord } from './incident-record'
import { isOutage } from './write-stops'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { foretoldCause } from './merging'
import { isStanding, type IncidentSnapshot } from './symptoms'

interface Cluster {
  readonly expected: readonly ExpectedMember[]
  readonly nodes: readonly TopologyNode[]
}

interface Resident {
  readonly clusterId: string
  readonly nodeId: string
  readonly host: string
}

const HOST_RULE = /^host-(?!away)/
const HOST_CAUSES = ['disk-full', 'slow-disk', 'out-of-memory', 'rebooted']

export const diagnosedHostCauseOf = ({ diagnosis }: Account): string | undefined =>
  HOST_CAUSES.find((kind) => kind === rootCauseOf(diagnosis)?.kind)

/** Returns the incident's cause if that is its host's own, and thus the same in each cluster there. */
export function hostCauseOf(record: Account): string | undefined {
  const { head } = record
  return HOST_RULE.test(head.cause) ? (foretoldCause(head) ?? head.cause) : diagnosedHostCauseOf(record)
}

function shareHostCause(one: IncidentRecord, other: IncidentRecord): boolean {
  const [mount, otherMount] = [one, other].map(({ head }) => head.sentence.parameters['mount'])
  return hostCauseOf(one) === hostCauseOf(other) && (mount ?? otherMount) === (otherMount ?? mount)
}

const fails = (node: TopologyNode | undefined): boolean =>
  node !== undefined && node.heardAtMs !== null && node.reachability !== 'ok' && node.reachability !== 'auth-failed'

/** The incident that has paged stays the parent, so that its page goes on. */
const precedence = (record: IncidentRecord): number =>
  4 * Number(record.dependents !== undefined) + 2 * Number(record.alertIds.length > 0) + Number(isOutage(record))

export class HostCorrelator {
  readonly #clusters = new Map<string, Cluster>()
  #residents: Readonly<Record<'byHost' | 'byCluster', ReadonlyMap<string, readonly Resident[]>>> | null = null
  /** When the host of each linked incident was last seen to fail. */
  readonly #failedAtMs = new WeakMap<IncidentRecord, number>()

  step({ moment: { clusterId, expected }, derivation }: IncidentSnapshot): void {
    const before = this.#clusters.get(clusterId)?.expected
    if (before?.length !== expected.length || before.some((each, at) => each !== expected[at])) this.#residents = null
    this.#clusters.set(clusterId, { expected, nodes: derivation.topology.nodes })
  }

  /**
   * Returns the incidents that have the same host for their cause, the parent first. `openIn` returns the incidents of
   * a cluster that are part of no other.
   */
  groupOf(
    record: IncidentRecord,
    openIn: (clusterId: string) => readonly IncidentRecord[],
    atMs: number,
  ): { readonly host: string; readonly records: readonly IncidentRecord[] } | null {
    const hasHostCause = hostCauseOf(record) !== undefined
    const hosts = new Set(
      this.#index()
        .byCluster.get(record.clusterId)
        ?.map(({ host }) => host),
    )
    for (const host of hosts) {
      const belongs = (each: IncidentRecord): boolean =>
        hasHostCause
          ? shareHostCause(record, each) && this.#isOn(host, each)
          : this.#followsFailure(host, each) && Math.abs(each.struckAtMs - record.struckAtMs) <= 2 * LIMITS.stackMs
      if (!belongs(record) || !(hasHostCause || this.#hasFailed(host, record, atMs))) continue
      const records = [...new Set(this.#on(host).map(({ clusterId }) => clusterId))]
        .flatMap(openIn)
        .filter(belongs)
        .sort((one, other) => precedence(other) - precedence(one) || one.sinceMs - other.sinceMs)
      if (records.length > 1) return { host, records }
    }
    return null
  }

  /** Null unless every member on the host fails now. */
  describe(host: string): LocalizedMessage | null {
    const nodes = this.#nodesOn(host)
    if (nodes.length < 2 || !nodes.every(fails)) return null
    const areDown = nodes.every((node) => node && isDown(node.reachability))
    return incidentMessage(areDown ? 'incident.host-down' : 'incident.host-silent', { host, total: nodes.length })
  }

  /** True if the host has been back for a while, so that what is left is the cluster's own problem. */
  outlasts(record: IncidentRecord, host: string, atMs: number): boolean {
    const isFailing = (hostCauseOf(record) ?? 'rebooted') !== 'rebooted' || this.#nodesOn(host).every(fails)
    if (isFailing || !this.#failedAtMs.has(record)) this.#failedAtMs.set(record, atMs)
    const hasOnlyWarnings = (record.calmAtMs ?? 0) > (record.graveAtMs ?? Infinity)
    const isRecovering =
      record.wellSinceMs !== null || hasOnlyWarnings || (record.recovery?.areBack === true && !isOutage(record))
    return !isRecovering && atMs - (this.#failedAtMs.get(record) ?? atMs) > 2 * LIMITS.stackMs
  }

  forget(clusterId: string): void {
    this.#clusters.delete(clusterId)
    this.#residents = null
  }

  /** Timeouts differ by engine, so on a silent host it is enough that no member has responded lately. */
  #hasFailed(host: string, { sinceMs, head }: IncidentRecord, atMs: number): boolean {
    const nodes = this.#nodesOn(host)
    const isSilent = head.cause !== 'refused' && atMs - sinceMs >= LIMITS.needMs
    return (
      nodes.filter(fails).length > 1 &&
      nodes.every((node) => fails(node) || (isSilent && (node?.heardAtMs ?? 0) < atMs - LIMITS.needMs))
    )
  }

  #followsFailure(host: string, record: IncidentRecord): boolean {
    const { head, faultIds, wellSinceMs } = record
    if (faultIds.length > 0 || wellSinceMs !== null || isStanding(head) || HOST_RULE.test(head.cause)) return false
    // An election may be seen before its cause.
    return head.nodeIds.length === 0 || this.#isOn(host, record)
  }

  #isOn(host: string, { clusterId, head: { nodeIds } }: IncidentRecord): boolean {
    const there =
      this.#index()
        .byCluster.get(clusterId)
        ?.filter((each) => each.host === host) ?? []
    return nodeIds.some((id) => there.some(({ nodeId }) => nodeId === id))
  }

  #on(host: string): readonly Resident[] {
    return this.#index().byHost.get(host) ?? []
  }

  #nodesOn(host: string): (TopologyNode | undefined)[] {
    return this.#on(host).map(({ clusterId, nodeId }) =>
      this.#clusters.get(clusterId)?.nodes.find(({ id }) => id === nodeId),
    )
  }

  #index() {
    if (this.#residents !== null) return this.#residents
    const locate = createLocator([...this.#clusters.values()].flatMap(({ expected }) => expected))
    const all = [...this.#clusters].flatMap(([clusterId, { expected }]) =>
      expected.flatMap((member) => {
        // The address of a pod names no machine.
        const host = member.host && locate(member).host
        return host ? { clusterId, nodeId: member.id, host } : []
      }),
    )
    return (this.#residents = {
      byHost: Map.groupBy(all, ({ host }) => host),
      byCluster: Map.groupBy(all, ({ clusterId }) => clusterId),
    })
  }
}
