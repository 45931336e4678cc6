/**
 * From kill -9 of the leader to the next committed write: three real processes, fsync on, the defaults of a local cluster. Raft first, then the
 * primary and the head beside it.
 * Options: --times 50
 */
import fs from 'node:fs'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { utf8Encode } from '../src/core/base'
import { createClient, write } from '../src/runtime/client'
import type { ProtocolName } from '../src/core/machine'
import { clientCredentials, type ProcessCluster } from '../test/integration/support/agent-process'
import { until } from '../test/integration/support/until'
import { rounded } from './commit/clients'
import { startQuorate } from './commit/servers'

const TIMEOUT_MS = 10_000
const OF_RAFT_MAX = 1.5

const { values } = parseArgs({ options: { times: { type: 'string', default: '50' } } })

/** Waits until every member takes part again, in every group. */
const leaderOf = (cluster: ProcessCluster): Promise<string> => until('a whole cluster', TIMEOUT_MS, async () => {
  const all = await cluster.observeAll()
  const leader = all.find(({ groups }) => groups[0]?.role === 'leader')?.nodeId
  return all.every(({ groups }) => groups[0]?.leaderId === leader && groups.every(({ role, leaderId }) => role !== 'learner' && leaderId !== null)) && leader
})

async function measure(protocol: ProtocolName) {
  fs.mkdirSync(path.resolve('out/bench'), { recursive: true })
  const folder = fs.mkdtempSync(path.resolve('out/bench/data-'))
  const cluster = await startQuorate(folder, false, protocol)
  const client = createClient({ credentials: clientCredentials(cluster.plan), members: cluster.plan.members })
  try {
    const opened = await client.openSession(TIMEOUT_MS)
    if (!opened.ok) throw new Error(opened.error.message)
    const put = async (key: string): Promise<void> => {
      const outcome = await write(opened.value, { kind: 'put', key, value: utf8Encode(key) }, performance.now() + TIMEOUT_MS)
      if (outcome.kind !== 'done') throw new Error(`a write ended with ${JSON.stringify(outcome)}`)
    }
    const tookMs: number[] = []
    for (let time = 0; time < Number(values.times); time += 1) {
      await put(`before/${time}`)
      const leader = await leaderOf(cluster)
      const begunMs = performance.now()
      const killed = cluster.agent(leader).kill()
      await put(`after/${time}`)
      tookMs.push(performance.now() - begunMs)
      process.stderr.write(`${protocol} ${time + 1}: ${Math.round(tookMs.at(-1) ?? 0)} ms\n`)
      await killed
      await cluster.start(leader)
    }
    const sorted = tookMs.sort((a, b) => a - b).map((each) => Math.round(each * 10) / 10)
    return { times: sorted.length, medianMs: sorted[Math.floor(sorted.length / 2)] ?? Number.NaN, minMs: sorted[0], maxMs: sorted.at(-1) }
  } finally {
    client.close()
    await cluster.killAll()
    fs.rmSync(folder, { recursive: true, force: true })
  }
}

const raft = await measure('raft')
const kinds = []
for (const kind of ['primary-backup', 'chain'] as const) {
  const measured = await measure(kind)
  kinds.push({ kind, ...measured, ofRaft: rounded(measured.medianMs / raft.medianMs), ofRaftMax: OF_RAFT_MAX })
}
console.log(JSON.stringify({ ...raft, kinds }))
