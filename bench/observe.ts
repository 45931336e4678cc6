/**
 * npm run bench -- observe [--only clusters,queues,partitions,members,redis,etcd,server]: what observing costs.
 * - clusters: `--rounds` of 5 s with `--clusters` (12 hold each page that is read rarely), then a member dies in
 *   `--deaths` of them within one round.
 * - partitions: `quorate serve` with 30 generated brokers and 50,000 partitions, for `--minutes`.
 * - members: derives one cluster of `--members`.
 * - redis, etcd: `--real` real clusters beside Prometheus, for `--minutes`.
 * - server: `quorate serve` with viewers, for `--minutes` with the last of `--sizes` and for a minute with the others.
 *   Each ends with a restart.
 * `--profile` writes CPU profiles into out/bench/profiles. `--built` measures out/ as it is.
 * Exit code 1 if a budget is missed.
 */
import { parseArgs } from 'node:util'
import { say } from './commit/clients'
import { asJson, judged } from './fleet/stage'
import { manyClusters } from './observe/clusters'
import { largeCluster } from './observe/large-cluster'
import { manyPartitions } from './observe/partitions'
import { besidePrometheus } from './observe/prometheus'
import { manyQueues } from './observe/queues'
import { buildApp } from './observe/serve-process'
import { sharedServer } from './observe/server'

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    clusters: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '12' },
    deaths: { type: 'string', default: '11' },
    members: { type: 'string', default: '1000' },
    real: { type: 'string', default: '20' },
    sizes: { type: 'string', default: '100,1000' },
    minutes: { type: 'string', default: '2' },
    built: { type: 'boolean', default: false },
    profile: { type: 'boolean', default: false },
  },
})
const PARTS = new Map<string, () => unknown>([
  [
    'clusters',
    () =>
      judged(() =>
        manyClusters({
          count: Number(values.clusters),
          rounds: Number(values.rounds),
          deaths: Number(values.deaths),
          isProfiled: values.profile,
        }),
      ),
  ],
  ['queues', manyQueues],
  ['partitions', () => judged(() => manyPartitions(Number(values.minutes), values.profile))],
  ['members', () => largeCluster(Number(values.members))],
  ['redis', () => judged(() => besidePrometheus('redis', Number(values.real), Number(values.minutes), values.profile))],
  ['etcd', () => judged(() => besidePrometheus('etcd', Number(values.real), Number(values.minutes), values.profile))],
  [
    'server',
    () => judged(() => sharedServer(values.sizes.split(',').map(Number), Number(values.minutes), values.profile)),
  ],
])

const asked = values.only?.split(',') ?? [...PARTS.keys()]
if (!asked.every((name) => PARTS.has(name))) {
  say(`Parts: ${[...PARTS.keys()].join(', ')}`)
  process.exit(2)
}
if (!values.built && asked.some((name) => ['partitions', 'redis', 'etcd', 'server'].includes(name))) buildApp()
const results: Record<string, unknown> = {}
for (const [name, measure] of PARTS) if (asked.includes(name)) results[name] = await measure()
console.log(asJson(results))
