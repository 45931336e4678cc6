/** What is wrong with the machines of a cluster. They say it themselves; the members may not notice for long. */
import type { ClusterMoment } from '../observation'
import type { HealthIssue, Thresholds } from './types'
import { CONSOLE, sentence } from './sentence'

/** What a host said last, and whether it still answers. */
export interface HostWord {
  readonly name: string
  readonly answers: boolean
  /** Null: not known. */
  readonly diskShare: number | null
  readonly memoryShare: number | null
  readonly cpuShare: number | null
  readonly clock: { readonly aheadMs: number; readonly uncertaintyMs: number } | null
}

/** What a host can run out of. */
const SHARES = [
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

/** A host that has fallen silent keeps its issues: silence is no recovery. */
export function hostIssuesOf(clusterId: string, hosts: readonly HostWord[], thresholds: Thresholds): HealthIssue[] {
  const { hostClockMs } = thresholds
  return hosts.flatMap(({ name, answers, clock, ...shares }): HealthIssue[] => {
    const found: HealthIssue[] = []
    if (!answers) {
      found.push({
        key: `host-away:${name}`,
        code: 'host-away',
        severity: 'warning',
        clusterId,
        by: [CONSOLE],
        sentence: sentence('issue.host-away', { name }),
        cause: 'cause.tunnel',
        advice: 'advice.see-hosts',
      })
    }
    for (const { code, figure, threshold, cause, advice } of SHARES) {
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
        sentence: sentence(`issue.${code}`, { name, share: Math.floor(value * 100), limit: Math.round(limit * 100) }),
      })
    }
    const offMs = clock === null ? 0 : Math.abs(clock.aheadMs)
    // What the time of the round trip may explain is no fault of the clock.
    if (clock !== null && offMs - clock.uncertaintyMs > hostClockMs) {
      found.push({
        key: `host-clock:${name}`,
        code: 'host-clock',
        severity: 'warning',
        clusterId,
        by: [name],
        sentence: sentence(`issue.host-clock.${clock.aheadMs > 0 ? 'ahead' : 'behind'}`, {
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
 * Whether the members already show how the route to a host stands. If it is broken, their own issue names the cause,
 * which may cut off further hosts. If one of them is heard through it, the host is not away. Members without a host of
 * their own are all reached through the same one.
 */
function isRouteKnown(name: string, { expected, observations }: ClusterMoment): boolean {
  return observations.some(({ nodeId, reachability }) => {
    const isThere = (expected.find(({ id }) => id === nodeId)?.host ?? name) === name
    return (
      reachability === 'tunnel-down' || (isThere && ['ok', 'refused', 'timeout', 'auth-failed'].includes(reachability))
    )
  })
}

/**
 * Adds the issues of the hosts to those of the members. A wrong clock or a lost route that members show is not told
 * again of a host.
 */
export function withHostIssues(
  issues: readonly HealthIssue[],
  moment: ClusterMoment,
  hosts: readonly HostWord[],
  thresholds: Thresholds,
): HealthIssue[] {
  const { clusterId, expected } = moment
  const clocks = issues.filter(({ code }) => code === 'clock-offset' && thresholds.rulesOff?.includes(code) !== true)
  const told = new Set(clocks.map(({ nodeId }) => expected.find(({ id }) => id === nodeId)?.host))
  const untold = hosts.map((host) => ({
    ...host,
    clock: told.has(host.name) ? null : host.clock,
    answers: host.answers || isRouteKnown(host.name, moment),
  }))
  return [...issues, ...hostIssuesOf(clusterId, untold, thresholds)]
}
