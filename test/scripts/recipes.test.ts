/** Each engine is set up in its recipe alone. A test may still start an odd server of its own. */
import path from 'node:path'
import { expect, test } from 'vitest'
import { read, under } from '../architecture/project'

/** By recipe: what a setup of its engine cannot do without. */
const MARKS = {
  etcd: /initial-cluster['= ]/,
  hashicorp: /bootstrap_expect|disable_mlock/,
  kafka: /kafka\.Kafka\b|StorageTool/,
  mongodb: /--replSet|replSetInitiate/,
  'mysql-family': /mariadb-install-db\W+--|--initialize|wsrep-provider=|group_replication\.so/,
  nats: /store_dir|nats-route:/,
  opensearch: /bootstrap\.OpenSearch/,
  patroni: /connect_address/,
  postgres: /initdb\W+-D|pg_basebackup[^]{0,120}-R\b/,
  rabbitmq: /RABBITMQ_MNESIA_BASE|cluster_formation/,
  redis: /sentinel monitor|repl-diskless-sync-delay|\[\s*'redis-server',/,
  zookeeper: /QuorumPeerMain/,
}
const EXCEPTIONS = [
  // Debian's units, Compose files and a kubelet start these servers, which is what their tests are about.
  'test/bed/docker/stacks.ts',
  'test/bed/systemd/packages.ts',
  'test/nightly/platforms/support/etcd-pods.ts',
  // Redis with a few flags, and no configuration file.
  'bench/observe/real.ts',
  'bench/shards/move.ts',
  'bench/sites.ts',
  'test/integration/engines/support/lone-redis.ts',
]
const sources = [...under('test', /(?<!\.test|\.spec)\.(ts|mjs)$/), ...under('bench', /\.(ts|mjs)$/)]
  .filter(({ name }) => !EXCEPTIONS.includes(name))
  .map(({ name }) => ({ name, text: read(name) }))

test.each(Object.entries(MARKS))('%s has one setup', (recipe, mark) => {
  expect(sources.filter(({ text }) => mark.test(text)).map(({ name }) => name)).toEqual([`test/recipes/${recipe}.ts`])
})

test('every recipe has a mark', () => {
  const recipes = under('test/recipes', /\.ts$/).map(({ name }) => path.basename(name, '.ts'))
  expect(recipes.sort()).toEqual([...Object.keys(MARKS), 'place'].sort())
})
