/**
 * npm run bench -- observe [--only clusters,queues,members,server] [--clusters 100] [--rounds 12] [--deaths 11]
 * [--members 1000] [--profile]: what observing costs. `--rounds` of 5 s are measured with all clusters (12 hold each
 * page that is read rarely), then a member dies in `--deaths` of them within one round. `--profile` writes a profile of
 * that console into out/bench/profiles. `server` runs `quorate serve` for `--minutes` with the last of `--sizes`
 * 100,1000 clusters, and for a minute with the others. Exit code 1 if a budget of `clusters` or `server` is missed.
 */
import { parseArgs } from 'node:util'
import { say } from './commit/clients'
import { asJson, judged } from './fleet/stage'
import { manyClusters } from './observe/clusters'
import { largeCluster } from './observe/large-cluster'
import { manyQueues } from './observe/queues'
import { sharedServer } from './observe/server'

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    clusters: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '12' },
    deaths: { type: 'string', default: '11' },
    members: { type: 'string', default: '1000' },
    sizes: { type: 'string', default: '100,1000' },
    minutes: { type: 'string', default: '10' },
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
  ['members', () => largeCluster(Number(values.members))],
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
const results: Record<string, unknown> = {}
for (const [name, measure] of PARTS) if (asked.includes(name)) results[name] = await measure()
console.log(asJson(results))
