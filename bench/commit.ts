/**
 * Replicated writes: Quorate and etcd, three members each with fsync on, side by side on this machine.
 * Options: --clients 1,64,256  --seconds 3  --rounds 3  --only quorate  --folder DIR (where the data lies)
 *   --profile (CPU profiles of the nodes, in out/bench/profiles)
 */
import fs from 'node:fs'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { clientCredentialsFile } from '../test/integration/support/agent-process'
import { measureChain } from './commit/chain'
import { middle, rounded, runClients, say } from './commit/clients'
import { measureFdatasync } from './commit/fdatasync'
import { startEtcd, startQuorate } from './commit/servers'
import type { Measured } from './commit/task'

const { values } = parseArgs({
  options: {
    clients: { type: 'string', default: '1,64,256' }, seconds: { type: 'string', default: '3' }, rounds: { type: 'string', default: '3' },
    only: { type: 'string' }, folder: { type: 'string', default: 'out/bench' }, profile: { type: 'boolean', default: false },
  },
})
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)]
const clientCounts = values.clients.split(',').map(Number)

async function main(): Promise<number> {
  const folder = fs.mkdtempSync(path.resolve(values.folder, 'data-'))
  const fdatasync = measureFdatasync(folder)
  say(`fdatasync: ${rounded(fdatasync.perSecond)}/s, p50 ${rounded(fdatasync.p50Ms)} ms`)
  const chain = await measureChain(folder)
  say(`chain: ${rounded(chain.opsPerSecond)}/s, p50 ${rounded(chain.p50Ms)} ms  p99 ${rounded(chain.p99Ms)} ms (one client's messages and flushes with no protocol)`)
  const etcd = values.only === 'quorate' ? undefined : await startEtcd(folder)
  if (etcd === undefined && values.only === undefined) {
    say('etcd is not installed, so there is nothing to compare with. Install it: apt-get install etcd-server (Debian, Ubuntu), or from https://etcd.io. Or run with --only quorate.')
    fs.rmSync(folder, { recursive: true })
    return 1
  }
  const quorate = await startQuorate(folder, values.profile)
  try {
    const results = []
    for (const clients of clientCounts) {
      const runs: { etcd: Measured[]; quorate: Measured[] } = { etcd: [], quorate: [] }
      for (let round = 0; round < rounds; round += 1) {
        if (etcd) runs.etcd.push(await runClients({ kind: 'etcd', endpoint: await etcd.leaderEndpoint() }, clients, seconds))
        runs.quorate.push(await runClients({ kind: 'quorate', members: quorate.plan.members, credentialsFile: clientCredentialsFile(quorate.plan) }, clients, seconds))
      }
      const ours = middle(runs.quorate)
      const theirs = middle(runs.etcd)
      const ratios = ours && theirs ? { ratio: rounded(ours.opsPerSecond / theirs.opsPerSecond), p99Ratio: rounded(ours.p99Ms / theirs.p99Ms) } : {}
      results.push({ clients, quorate: ours, etcd: theirs, ...ratios })
    }
    const floor = {
      fdatasync: { perSecond: rounded(fdatasync.perSecond), p50Ms: rounded(fdatasync.p50Ms) },
      chain: { opsPerSecond: rounded(chain.opsPerSecond), p50Ms: rounded(chain.p50Ms), p99Ms: rounded(chain.p99Ms) },
    }
    console.log(JSON.stringify({ ...floor, results }, null, 2))
    return 0
  } finally {
    for (const agent of quorate.running.values()) agent.send({ kind: 'stop' })
    await Promise.all([...quorate.running.values()].map((agent) => agent.exited))
    await etcd?.stop()
    fs.rmSync(folder, { recursive: true, force: true })
  }
}

process.exitCode = await main()
