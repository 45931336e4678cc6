/**
 * Before members start on several hosts, each host tries each other: a firewall between two of them would otherwise
 * look like a broken cluster.
 */
import { fail, ok, type Result } from '../../../core/base'
import type { HostCode } from '../hosts'
import type { ClusterFileMember, HostOf } from './cluster-file'

/**
 * Returns the longest round trip in milliseconds. Fails with each way that is blocked, and its direction. `running`:
 * members that the new ones join.
 */
export async function hearEachOther(
  members: readonly ClusterFileMember[],
  hostOf: HostOf,
  running: readonly ClusterFileMember[] = [],
): Promise<Result<number, HostCode>> {
  const held = await Promise.all(members.map((each) => hostOf(each).holdPort(each.port, true)))
  try {
    const taken = held.find((each) => !each.ok)
    if (taken !== undefined) return taken
    const all = [...members, ...running]
    const ways = all.flatMap((from) =>
      all
        .filter((to) => hostOf(to) !== hostOf(from) && (members.includes(from) || members.includes(to)))
        .map((to) => ({ from: hostOf(from), to: hostOf(to), port: to.port })),
    )
    const tried = await Promise.all(
      ways.map(async ({ from, to, port }) => ({ from, to, port, ...(await from.tryReach(to.address, port)) })),
    )
    const blocked = tried
      .filter(({ why }) => why !== null)
      .map(({ from, to, port, why }) => `${from.name} to ${to.name} (${to.address} port ${port}): ${why}`)
    return blocked.length === 0
      ? ok(Math.max(0, ...tried.map(({ tookMs }) => tookMs)))
      : fail(
          'unreachable',
          `These hosts do not reach each other. ${blocked.join('; ')}.`,
          'Open these ports between them, or name the addresses that they use among themselves: --hosts db1=10.0.0.5',
        )
  } finally {
    await Promise.all(members.map((each) => hostOf(each).holdPort(each.port, false)))
  }
}
