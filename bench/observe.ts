/**
 * npm run bench -- observe [--only clusters,queues,members] [--clusters 100] [--rounds 12] [--deaths 11] [--members
 * 1000] [--profile]: what observing costs. `--rounds` of 5 s are measured with all clusters (12 hold each page that is
 * read rarely), then a member dies in `--deaths` of them within one round. `--profile` writes a profile of that console
 * into out/bench/profiles. Exit code 1 if a budget of the part `clusters` is missed.
 */
import { parseArgs } from 'node:util'
import { say } from './commit/clients'
import { asJson, judged } from './fleet/stage'
import { manyClusters } from './observe/clusters'
import { largeCluster } from './observe/large-cluster'
import { manyQueues } from './observe/queues'

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    clusters: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '12' },
    deaths: { type: 'string', default: '11' },
    members: { type: 'string', default: '1000' },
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
])

const asked = values.only?.split(',') ?? [...PARTS.keys()]
if (!asked.every((name) => PARTS.has(name))) {
  say(`Parts: ${[...PARTS.keys()].join(', ')}`)
  process.exit(2)
}
const results: Record<string, unknown> = {}
for (const [name, measure] of PARTS) if (asked.includes(name)) results[name] = await measure()
console.log(asJson(results))
