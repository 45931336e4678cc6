/**
 * Replicated writes: Quorate, etcd and PostgreSQL (one of two standbys synchronous), three members each with fsync on,
 * side by side on this machine. Options: --clients 1,64,256  --seconds 3  --rounds 3  --only quorate  --folder DIR
 * (where the data lies) --profile (CPU profiles of the nodes, in out/bench/profiles)
 */
import fs from 'node:fs'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { clientCredentialsFile } from '#test/integration/support/agent-process'
import { measureChain } from './commit/chain'
import { middle, ratio, rounded, runClients, say, VALUE_BYTES } from './commit/clients'
import { measureFdatasync } from './commit/fdatasync'
import { startPostgres, type Postgres } from './commit/postgres'
import { startEtcd, startQuorate } from './commit/servers'
import type { Measured } from './commit/task'

/** For one client: the least ratio of our rate to that of each. */
const ONE_CLIENT_MIN = { etcd: 3, postgresql: 1.5, chain: 0.8 }

const { values } = parseArgs({
  options: {
    clients: { type: 'string', default: '1,64,256' },
    seconds: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string' },
    folder: { type: 'string', default: '/var/tmp' },
    profile: { type: 'boolean', default: false },
  },
})
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)]
const clientCounts = values.clients.split(',').map(Number)

async function main(): Promise<number> {
  const folder = fs.mkdtempSync(path.resolve(values.folder, 'quorate-bench-'))
  // PostgreSQL may run as another user.
  fs.chmodSync(folder, 0o755)
  const fdatasync = measureFdatasync(folder)
  say(`fdatasync: ${rounded(fdatasync.perSecond)}/s, p50 ${rounded(fdatasync.p50Ms)} ms`)
  const etcd = values.only === 'quorate' ? undefined : await startEtcd(folder)
  if (etcd === undefined && values.only === undefined) {
    say(
      'etcd is not installed, so there is nothing to compare with. Install it: apt-get install etcd-server (Debian, Ubuntu), or from https://etcd.io. Or run with --only quorate.',
    )
    fs.rmSync(folder, { recursive: true })
    return 1
  }
  const quorate = await startQuorate(folder, values.profile)
  let postgres: Postgres | undefined
  try {
    if (etcd) postgres = await startPostgres(path.join(folder, 'postgresql'), VALUE_BYTES, 1)
    if (etcd && !postgres) say('PostgreSQL is not installed (package postgresql), so its row is not measured.')
    const results = []
    const chains: Measured[] = []
    for (const clients of clientCounts) {
      const runs: Record<'etcd' | 'postgresql' | 'quorate', Measured[]> = { etcd: [], postgresql: [], quorate: [] }
      for (let round = 0; round < rounds; round += 1) {
        if (etcd)
          runs.etcd.push(await runClients({ kind: 'etcd', endpoint: await etcd.leaderEndpoint() }, clients, seconds))
        runs.quorate.push(
          await runClients(
            { kind: 'quorate', members: quorate.plan.members, credentialsFile: clientCredentialsFile(quorate.plan) },
            clients,
            seconds,
          ),
        )
        if (clients === 1 && postgres) runs.postgresql.push(postgres.run(clients, seconds))
        if (clients === 1 || chains.length === 0) chains.push(await measureChain(folder, 'any'))
      }
      const [ours, theirs] = [middle(runs.quorate), middle(runs.etcd)]
      const ratios = ours &&
        theirs && { ratio: ratio(ours.opsPerSecond, theirs.opsPerSecond), p99Ratio: ratio(ours.p99Ms, theirs.p99Ms) }
      const beside = (others: readonly Measured[], min: number) => ({
        ratio: others.length === 0 ? 'not measured' : ratio(ours?.opsPerSecond, middle(others)?.opsPerSecond),
        min,
      })
      const alone = clients === 1 && {
        postgresql: middle(runs.postgresql) ?? 'not measured',
        budgets: {
          ofEtcd: beside(runs.etcd, ONE_CLIENT_MIN.etcd),
          ofPostgresql: beside(runs.postgresql, ONE_CLIENT_MIN.postgresql),
          ofChain: beside(chains, ONE_CLIENT_MIN.chain),
        },
      }
      results.push({ clients, quorate: ours, etcd: theirs, ...ratios, ...alone })
    }
    console.log(
      JSON.stringify(
        {
          fdatasync: { perSecond: rounded(fdatasync.perSecond), p50Ms: rounded(fdatasync.p50Ms) },
          chain: middle(chains),
          results,
        },
        null,
        2,
      ),
    )
    return 0
  } finally {
    for (const agent of quorate.running.values()) agent.send({ kind: 'stop' })
    await Promise.all([...quorate.running.values()].map((agent) => agent.exited))
    await etcd?.stop()
    postgres?.stop()
    fs.rmSync(folder, { recursive: true, force: true })
  }
}

process.exitCode = await main()
