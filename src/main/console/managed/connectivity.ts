/**
 * Checks connectivity between all hosts before members start on them. A firewall between two hosts would otherwise look
 * like a broken cluster.
 */
import { bySurface, fail, listed, ok, t, type Result } from '#core/base'
import type { HostCode } from '../hosts'
import type { ClusterFileMember, HostOf } from './cluster-file'

/**
 * Returns the highest RTT in milliseconds, or fails with every blocked route and its direction. `running` lists the
 * existing members that the new ones join.
 */
export async function checkConnectivity(
  members: readonly ClusterFileMember[],
  hostOf: HostOf,
  running: readonly ClusterFileMember[] = [],
): Promise<Result<number, HostCode>> {
  const held = await Promise.all(members.map((each) => hostOf(each).holdPort(each.port, true)))
  try {
    const taken = held.find((each) => !each.ok)
    if (taken !== undefined) return taken
    const all = [...members, ...running]
    const routes = all.flatMap((from) =>
      all
        .filter((to) => hostOf(to) !== hostOf(from) && (members.includes(from) || members.includes(to)))
        .map((to) => ({ from: hostOf(from), to: hostOf(to), port: to.port })),
    )
    const results = await Promise.all(
      routes.map(async ({ from, to, port }) => ({
        from,
        to,
        port,
        ...(await from.checkReachability(to.address, port)),
      })),
    )
    const blocked = results.flatMap(({ from, to, port, why }) =>
      why === null ? [] : t`${from.name} to ${to.name} (${to.address} port ${port}): ${why}`,
    )
    return blocked.length === 0
      ? ok(Math.max(0, ...results.map(({ tookMs }) => tookMs)))
      : fail(
          'unreachable',
          t`These hosts cannot reach each other. ${listed(blocked, 'clauses')}.`,
          bySurface(
            'Open these ports between them, or specify the addresses that they use among themselves: --hosts db1=10.0.0.5',
            t`Open these ports between the hosts, or specify the addresses that they use to reach each other.`,
          ),
        )
  } finally {
    await Promise.all(members.map((each) => hostOf(each).holdPort(each.port, false)))
  }
}
