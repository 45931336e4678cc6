/**
 * Primary-backup and chain beside our Raft and PostgreSQL, in turns: three members, fsync on, the round with the median
 * rate. And what the head of a chain of five sends. `ofRaftWithoutProtocol` is what the route itself costs: the same
 * ratio for processes that only pass the writes on and flush them. Options: --seconds 2  --rounds 5  --folder DIR
 * (where the data lies; on a real disk)
 */
import fs from 'node:fs'
import path from 'node:path'
import { parseArgs } from 'node:util'
import type { ProtocolName } from '#managed/core/machine'
import { clientCredentialsFile, type ProcessCluster } from '#test/integration/support/agent-process'
import { measureChain, type Route } from './commit/chain'
import { middle, ratio, runClients, say, VALUE_BYTES } from './commit/clients'
import { startPostgres } from './commit/postgres'
import { startQuorate } from './commit/servers'
import type { Measured } from './commit/task'

/** For 64 writers and for one: the least share of Raft's rate. */
const BUDGETS = [
  { clients: 64, shares: { 'primary-backup': 0.9, chain: 0.9 } },
  { clients: 1, shares: { 'primary-backup': 0.8, chain: 0.35 } },
]
const ROUTES: Readonly<Record<string, Route>> = { raft: 'majority', 'primary-backup': 'all', chain: 'line' }
const BARE_BATCHES = 900
const HEAD_VALUES_MAX = 1.2

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '2' },
    rounds: { type: 'string', default: '5' },
    folder: { type: 'string', default: '/var/tmp' },
  },
})
const seconds = Number(values.seconds)
const folder = fs.mkdtempSync(path.resolve(values.folder, 'quorate-bench-'))
fs.chmodSync(folder, 0o755)
const clusters: ProcessCluster[] = []
async function start(protocol: ProtocolName, size = 3): Promise<ProcessCluster> {
  const cluster = await startQuorate(fs.mkdtempSync(path.join(folder, protocol)), false, protocol, size)
  clusters.push(cluster)
  return cluster
}
const load = ({ plan }: ProcessCluster, clients: number): Promise<Measured> =>
  runClients({ kind: 'quorate', members: plan.members, credentialsFile: clientCredentialsFile(plan) }, clients, seconds)

const postgres = await startPostgres(path.join(folder, 'postgresql'), VALUE_BYTES, 2)
try {
  if (postgres === undefined) say('PostgreSQL is not installed (package postgresql), so its row is not measured.')
  const ours = {
    raft: await start('raft'),
    'primary-backup': await start('primary-backup'),
    chain: await start('chain'),
  }
  const results = []
  for (const { clients, shares } of BUDGETS) {
    const runs: Record<string, Measured[]> = {}
    for (let round = 0; round < Number(values.rounds); round += 1) {
      for (const [name, cluster] of Object.entries(ours)) (runs[name] ??= []).push(await load(cluster, clients))
      for (const [name, route] of Object.entries(ROUTES))
        (runs[`bare ${name}`] ??= []).push(await measureChain(folder, route, clients, BARE_BATCHES))
      if (postgres && clients > 1) (runs['postgresql'] ??= []).push(postgres.run(clients, seconds))
    }
    const [raft, theirs] = [middle(runs['raft'] ?? []), middle(runs['postgresql'] ?? [])]
    const bare = (name: string): number | undefined => middle(runs[`bare ${name}`] ?? [])?.opsPerSecond
    const kinds = Object.entries(shares).map(([kind, ofRaftMin]) => {
      const run = middle(runs[kind] ?? [])
      const beside = theirs && {
        ofPostgresql: ratio(run?.opsPerSecond, theirs.opsPerSecond),
        p99OfPostgresql: ratio(run?.p99Ms, theirs.p99Ms),
      }
      return {
        kind,
        ...run,
        ofRaft: ratio(run?.opsPerSecond, raft?.opsPerSecond),
        ofRaftMin,
        ofRaftWithoutProtocol: ratio(bare(kind), bare('raft')),
        ...beside,
      }
    })
    results.push({ clients, raft, postgresql: theirs ?? 'not measured', kinds })
  }
  // A member that was left out makes the others faster: the epoch tells whether that happened.
  const epochs = await Promise.all(
    Object.values(ours).map(async (cluster) => (await cluster.observeAll())[0]?.groups[0]?.fence),
  )
  const five = await start('chain', 5)
  await load(five, 64)
  const head = (await five.observeAll()).find(({ groups }) => groups[0]?.role === 'leader')?.extras
  const headOfFive = {
    valuesPerWrite: ratio(Number(head?.['bytesSent']), Number(head?.['entriesApplied']) * VALUE_BYTES),
    max: HEAD_VALUES_MAX,
  }
  console.log(
    JSON.stringify(
      { results, epochs: epochs.map((fence) => (fence && 'value' in fence ? Number(fence.value) : null)), headOfFive },
      null,
      2,
    ),
  )
} finally {
  await Promise.all(clusters.map((cluster) => cluster.killAll()))
  postgres?.stop()
  fs.rmSync(folder, { recursive: true, force: true })
}
