/**
 * From a signal to the leader to the next committed write: three real processes, fsync on, the defaults of a local
 * cluster.
 */
import fs from 'node:fs'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { utf8Encode } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import { createClient, write } from '#managed/runtime/client'
import { clientCredentials, type ProcessCluster } from '#test/integration/support/agent-process'
import { until } from '#test/integration/support/until'
import { startQuorate } from './servers'

const TIMEOUT_MS = 10_000

/** Waits until every member takes part again, in every group. */
const leaderOf = (cluster: ProcessCluster): Promise<string> =>
  until('a whole cluster', TIMEOUT_MS, async () => {
    const all = await cluster.observeAll()
    const leader = all.find(({ groups }) => groups[0]?.role === 'leader')?.nodeId
    return (
      all.every(
        ({ groups }) =>
          groups[0]?.leaderId === leader &&
          groups.every(({ role, leaderId }) => role !== 'learner' && leaderId !== null),
      ) && leader
    )
  })

export async function withCluster<Figures>(
  protocol: ProtocolName,
  measure: (cluster: ProcessCluster) => Promise<Figures>,
): Promise<Figures> {
  fs.mkdirSync(path.resolve('out/bench'), { recursive: true })
  const folder = fs.mkdtempSync(path.resolve('out/bench/data-'))
  const cluster = await startQuorate(folder, false, protocol)
  try {
    return await measure(cluster)
  } finally {
    await cluster.killAll()
    fs.rmSync(folder, { recursive: true, force: true })
  }
}

/** `idleMs`: how long nothing is asked before each signal. */
export async function failovers(
  cluster: ProcessCluster,
  { times, signal, idleMs = 0 }: { times: number; signal: 'SIGKILL' | 'SIGSTOP'; idleMs?: number },
) {
  const client = createClient({ credentials: clientCredentials(cluster.plan), members: cluster.plan.members })
  try {
    const opened = await client.openSession(TIMEOUT_MS)
    if (!opened.ok) throw new Error(opened.error.message)
    const put = async (key: string): Promise<void> => {
      const outcome = await write(
        opened.value,
        { kind: 'put', key, value: utf8Encode(key) },
        performance.now() + TIMEOUT_MS,
      )
      if (outcome.kind !== 'done') throw new Error(`a write ended with ${JSON.stringify(outcome)}`)
    }
    const tookMs: number[] = []
    for (let time = 0; time < times; time += 1) {
      await put(`before/${time}`)
      // A little longer by chance, so that the signal meets every phase of the members' timers.
      await sleep(idleMs * (1 + Math.random() / 10))
      const leader = await leaderOf(cluster)
      const agent = cluster.agent(leader)
      const begunMs = performance.now()
      agent.child.kill(signal)
      await put(`after/${time}`)
      tookMs.push(performance.now() - begunMs)
      process.stderr.write(`${cluster.plan.protocol} ${time + 1}: ${Math.round(tookMs.at(-1) ?? 0)} ms\n`)
      await agent.kill()
      await cluster.start(leader)
    }
    const sorted = tookMs.sort((a, b) => a - b).map((each) => Math.round(each * 10) / 10)
    return {
      times: sorted.length,
      medianMs: sorted[Math.floor(sorted.length / 2)] ?? Number.NaN,
      minMs: sorted[0],
      maxMs: sorted.at(-1),
    }
  } finally {
    client.close()
  }
}
