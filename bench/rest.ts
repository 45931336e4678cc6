/**
 * What three idle members cost together, unasked and while a console polls them, and how soon a leader that hangs or
 * dies in the rest is replaced. Linux only. Options: --protocol raft --seconds 10 --times 5 --after 60 (seconds from
 * the start: a new process costs up to twice as much)
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { ProtocolName } from '#managed/core/machine'
import type { ProcessCluster } from '#test/integration/support/agent-process'
import { rounded } from './commit/clients'
import { failovers, withCluster } from './commit/failovers'
import { usedBy } from './commit/used'

const POLL_MS = 500
/** Longer than members wait before they rest. */
const IDLE_MS = 4_000

const { values } = parseArgs({
  options: {
    protocol: { type: 'string', default: 'raft' },
    seconds: { type: 'string', default: '10' },
    times: { type: 'string', default: '5' },
    after: { type: 'string', default: '60' },
  },
})

const used = (cluster: ProcessCluster) =>
  usedBy(cluster.plan.members.map(({ nodeId }) => cluster.agent(nodeId).child.pid))

async function cost(cluster: ProcessCluster, isPolled: boolean) {
  const before = used(cluster)
  while (performance.now() - before.atMs < Number(values.seconds) * 1000)
    await Promise.all([sleep(POLL_MS), isPolled && cluster.observeAll()])
  const after = used(cluster)
  const seconds = (after.atMs - before.atMs) / 1000
  return {
    cpuPercent: rounded((after.cpuNs - before.cpuNs) / seconds / 1e7),
    wakesPerSecond: Math.round((after.wakes - before.wakes) / seconds),
    bytesWritten: after.bytes - before.bytes,
  }
}

console.log(
  JSON.stringify(
    await withCluster(values.protocol as ProtocolName, async (cluster) => {
      await sleep(Number(values.after) * 1000)
      const each = { times: Number(values.times), idleMs: IDLE_MS }
      return {
        unasked: { ...(await cost(cluster, false)), budget: { cpuPercent: 1, bytesWritten: 0 } },
        polled: await cost(cluster, true),
        hung: { ...(await failovers(cluster, { ...each, signal: 'SIGSTOP' })), budget: { maxMs: 1_000 } },
        killed: {
          ...(await failovers(cluster, { ...each, signal: 'SIGKILL' })),
          budget: { medianMs: 100, maxMs: 300 },
        },
      }
    }),
  ),
)
