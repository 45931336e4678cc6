/** Issues of a cluster's hosts, from the hosts' own metrics. The members may not notice them for a long time. */
import type { ClusterMoment } from '../observation'
import type { HealthIssue, Thresholds } from './types'
import { CONSOLE, message } from './message-builders'

/** A host's latest metrics, and whether it still responds. */
export interface HostStatus {
  readonly name: string
  readonly isReachable: boolean
  /** Null if unknown. */
  readonly diskShare: number | null
  readonly memoryShare: number | null
  readonly cpuShare: number | null
  readonly clock: { readonly aheadMs: number; readonly uncertaintyMs: number } | null
}

/** The resources that a host can exhaust. */
const RESOURCE_RULES = [
  {
    code: 'host-disk',
    figure: 'diskShare',
    threshold: 'hostDiskShare',
    cause: 'cause.disk-fills',
    advice: 'advice.free-disk',
  },
  {
    code: 'host-memory',
    figure: 'memoryShare',
    threshold: 'hostMemoryShare',
    cause: 'cause.host-busy',
    advice: 'advice.relieve-host',
  },
  {
    code: 'host-cpu',
    figure: 'cpuShare',
    threshold: 'hostCpuShare',
    cause: 'cause.host-busy',
    advice: 'advice.relieve-host',
  },
] as const

/** Returns the issues of hosts. An unreachable host keeps its issues: missing data is not a recovery. */
export function hostIssuesOf(clusterId: string, hosts: readonly HostStatus[], thresholds: Thresholds): HealthIssue[] {
  const { hostClockMs } = thresholds
  return hosts.flatMap(({ name, isReachable, clock, ...shares }): HealthIssue[] => {
    const found: HealthIssue[] = []
    if (!isReachable) {
      found.push({
        key: `host-away:${name}`,
        code: 'host-away',
        severity: 'warning',
        clusterId,
        by: [CONSOLE],
        sentence: message('issue.host-away', { name }),
        cause: 'cause.tunnel',
        advice: 'advice.see-hosts',
      })
    }
    for (const { code, figure, threshold, cause, advice } of RESOURCE_RULES) {
      const [value, limit] = [shares[figure], thresholds[threshold]]
      if (value === null || value < limit) continue
      found.push({
        key: `${code}:${name}`,
        code,
        severity: 'warning',
        clusterId,
        by: [name],
        cause,
        advice,
        measure: { value, limit, unit: 'share' },
        sentence: message(`issue.${code}`, { name, share: Math.floor(value * 100), limit: Math.round(limit * 100) }),
      })
    }
    const offMs = clock === null ? 0 : Math.abs(clock.aheadMs)
    // An offset that the RTT can explain is not a clock fault.
    if (clock !== null && offMs - clock.uncertaintyMs > hostClockMs) {
      found.push({
        key: `host-clock:${name}`,
        code: 'host-clock',
        severity: 'warning',
        clusterId,
        by: [name],
        sentence: message(`issue.host-clock.${clock.aheadMs > 0 ? 'ahead' : 'behind'}`, {
          name,
          offMs: Math.round(offMs),
          limitMs: hostClockMs,
        }),
        cause: 'cause.clock',
        advice: 'advice.check-clock',
        measure: { value: offMs, limit: hostClockMs, unit: 'ms' },
      })
    }
    return found
  })
}

/**
 * True if the members' observations already show the state of the route to a host. If it is broken, their own issue
 * names the cause, which may cut off other hosts too. If any of them is reached through it, the host is up. Members
 * that run on none of `hosts` are all reached through the same one.
 */
function isRouteKnown(name: string, { expected, observations }: ClusterMoment, hosts: readonly HostStatus[]): boolean {
  return observations.some(({ nodeId, reachability }) => {
    const own = expected.find(({ id }) => id === nodeId)?.host
    const isThere = own === name || !hosts.some((host) => host.name === own)
    return (
      reachability === 'tunnel-down' || (isThere && ['ok', 'refused', 'timeout', 'auth-failed'].includes(reachability))
    )
  })
}

/**
 * Adds the hosts' issues to the members'. A clock offset or broken route that members already show is not repeated for
 * the host.
 */
export function withHostIssues(
  issues: readonly HealthIssue[],
  moment: ClusterMoment,
  hosts: readonly HostStatus[],
  thresholds: Thresholds,
): HealthIssue[] {
  const { clusterId, expected } = moment
  const clocks = issues.filter(({ code }) => code === 'clock-offset' && thresholds.rulesOff?.includes(code) !== true)
  const hostsWithClockIssue = new Set(clocks.map(({ nodeId }) => expected.find(({ id }) => id === nodeId)?.host))
  const deduplicated = hosts.map((host) => ({
    ...host,
    clock: hostsWithClockIssue.has(host.name) ? null : host.clock,
    isReachable: host.isReachable || isRouteKnown(host.name, moment, hosts),
  }))
  return [...issues, ...hostIssuesOf(clusterId, deduplicated, thresholds)]
}
