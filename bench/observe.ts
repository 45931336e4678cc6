/**
 * npm run bench -- observe [--only PART,PART]: what observing costs.
 * - clusters: `--rounds` of 5 s with `--clusters` (12 hold each page that is read rarely), then a member dies in
 *   `--deaths` of them within one round.
 * - partitions: `quorate serve` with 30 generated brokers and 50,000 partitions, for `--minutes`.
 * - members: derives one cluster of `--members`.
 * - past: the longest pause while a past moment of `--partitions` is read, after `--warm-up` seconds.
 * - redis, etcd: `--real` real clusters beside Prometheus.
 * - postgres-clients, redis-clients: `--real` real clusters with six clients each, whose activity is recorded.
 * - postgres-entries, redis-entries: the same clusters, with and without one entry point each.
 * - viewers: the CPU time of `quorate serve` with 20 viewers, for each of `--sizes`, polled every `--interval` seconds.
 * - server: the same at a larger size, for its missed polls, memory and incidents. It ends with a restart,
 *   unless `--no-restart` is given. `--kills` primaries die meanwhile, and their pages are timed.
 * - unreachable: like server, but a third of the clusters stop responding. After server, the two are compared.
 * From past on, parts measure for `--minutes`, after `--warm-up` seconds. `--against COMMIT` applies from past to
 * viewers. `--profile` prints the CPU time by stage, and writes the profiles into out/bench/profiles; it distorts the
 * figures. `--built` measures out/ as it is.
 * Exit code 1 if a budget is missed.
 */
import { parseArgs } from 'node:util'
import { say } from './commit/clients'
import { asJson, judged, type Figure } from './fleet/stage'
import { withClients, withEntryPoints } from './observe/clients'
import { manyClusters } from './observe/clusters'
import { largeCluster } from './observe/large-cluster'
import { manyPartitions, pastMoment } from './observe/partitions'
import { besidePrometheus } from './observe/prometheus'
import { manyQueues } from './observe/queues'
import { buildApp } from './observe/serve-process'
import { costOfOutage, forEachSize, sharedServer, type FleetOptions } from './observe/server'
import { withViewers } from './observe/viewers'

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    clusters: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '12' },
    deaths: { type: 'string', default: '11' },
    members: { type: 'string', default: '1000' },
    partitions: { type: 'string', default: '50000' },
    real: { type: 'string' },
    sizes: { type: 'string' },
    interval: { type: 'string' },
    minutes: { type: 'string' },
    'warm-up': { type: 'string', default: '60' },
    kills: { type: 'string', default: '0' },
    'no-restart': { type: 'boolean', default: false },
    built: { type: 'boolean', default: false },
    profile: { type: 'boolean', default: false },
  },
})

/** A minute at 5 s holds each request that is sent in only every twelfth poll. */
const optionsOr = ({ minutes = 1, intervalS = 5 } = {}): FleetOptions => ({
  intervalMs: 1_000 * Number(values.interval ?? intervalS),
  warmUpMs: 1_000 * Number(values['warm-up']),
  forMs: 60_000 * Number(values.minutes ?? minutes),
  isProfiled: values.profile,
})
const sizesOr = (...sizes: number[]): number[] => values.sizes?.split(',').map(Number) ?? sizes
const largeFleet = (silentShare: number) =>
  forEachSize(sizesOr(1_000), (recording, count) =>
    sharedServer(recording, count, optionsOr({ minutes: 10, intervalS: 10 }), {
      silent: Math.round(silentShare * count),
      kills: Number(values.kills),
      endsWithRestart: silentShare === 0 && !values['no-restart'],
    }),
  )

let withoutOutage: readonly Figure[] | undefined

async function largeOutage(): Promise<readonly Figure[]> {
  const figures = await largeFleet(1 / 3)
  return withoutOutage ? [...figures, ...costOfOutage(withoutOutage, figures)] : figures
}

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
  ['partitions', () => judged(() => manyPartitions(optionsOr({ minutes: 2 })))],
  ['past', () => judged(() => pastMoment(Number(values.partitions), optionsOr()))],
  ['members', () => largeCluster(Number(values.members))],
  ['redis', () => judged(() => besidePrometheus('redis', Number(values.real ?? 20), optionsOr()))],
  ['etcd', () => judged(() => besidePrometheus('etcd', Number(values.real ?? 10), optionsOr()))],
  ['postgres-clients', () => judged(() => withClients('postgres', Number(values.real ?? 8), optionsOr()))],
  ['redis-clients', () => judged(() => withClients('redis', Number(values.real ?? 20), optionsOr()))],
  ['postgres-entries', () => judged(() => withEntryPoints('postgres', Number(values.real ?? 8), optionsOr()))],
  ['redis-entries', () => judged(() => withEntryPoints('redis', Number(values.real ?? 20), optionsOr()))],
  [
    'viewers',
    () =>
      judged(() => forEachSize(sizesOr(100, 400), (recording, count) => withViewers(recording, count, optionsOr()))),
  ],
  ['server', () => judged(async () => (withoutOutage = await largeFleet(0)))],
  ['unreachable', () => judged(largeOutage)],
])

const asked = values.only?.split(',') ?? [...PARTS.keys()]
if (!asked.every((name) => PARTS.has(name))) {
  say(`Parts: ${[...PARTS.keys()].join(', ')}`)
  process.exit(2)
}
if (!values.built && asked.some((name) => !['clusters', 'queues', 'members'].includes(name))) buildApp()
const results: Record<string, unknown> = {}
for (const [name, measure] of PARTS) if (asked.includes(name)) results[name] = await measure()
console.log(asJson(results))
