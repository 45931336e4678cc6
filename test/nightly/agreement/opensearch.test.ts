import { hasOpenSearch, NODES, OpenSearchCluster } from '../../integration/engines/support/opensearch'
import { AFTER_A_FAILOVER } from './incident'
import { agreement, type Situation } from './table'

type Row = Situation<OpenSearchCluster>

const followersOf = async (cluster: OpenSearchCluster): Promise<string[]> => {
  const manager = await cluster.manager()
  return NODES.filter((name) => name !== manager)
}

async function revive(cluster: OpenSearchCluster): Promise<void> {
  for (const name of NODES) cluster.servers[cluster.running.includes(name) ? 'resume' : 'restart'](name)
  await cluster.untilGreen()
}

const withSettings = (settings: object): Pick<Row, 'arrange' | 'restore'> => ({
  arrange: (cluster) => cluster.set(settings),
  restore: (cluster) => cluster.set(Object.fromEntries(Object.keys(settings).map((name) => [name, null]))),
})

const withIndex = (settings: object): Pick<Row, 'arrange' | 'restore'> => ({
  arrange: (cluster) => cluster.createIndex('extra', 1, settings),
  restore: (cluster) => cluster.deleteIndex('extra'),
})

/** No disk has that much free space. */
const beyond = (...exceeded: string[]) =>
  withSettings(
    Object.fromEntries(
      ['low', 'high', 'flood_stage'].map((name) => [
        `cluster.routing.allocation.disk.watermark.${name}`,
        exceeded.includes(name) ? '1pb' : '1mb',
      ]),
    ),
  )

/** Some rules wait for minutes. */
const withoutDelays = (rows: readonly Row[]): Row[] =>
  rows.map((row) => ({ ...row, pendingForMs: Object.fromEntries(row.alerts.map((code) => [code, 0])) }))

const DURING_A_FAILURE = [
  'quorum-lost',
  'no-leader',
  'quorum-at-risk',
  'under-replicated',
  'members-disagree',
  'not-observed',
  'opensearch.no-manager',
  'opensearch.peer-silent',
]
const DURING_CREATION = ['under-replicated', 'quorum-at-risk', 'opensearch.unassigned']

agreement('opensearch', {
  isInstalled: hasOpenSearch(),
  start: () => OpenSearchCluster.start(),
  tryWrite: (cluster) => cluster.tryWrite(),
  situations: withoutDelays([
    {
      name: 'allocation is left limited',
      ...withSettings({ 'cluster.routing.allocation.enable': 'primaries' }),
      writes: 'accepted',
      canLose: 1,
      alerts: ['opensearch.allocation-limited'],
    },
    {
      name: 'the cluster is read-only',
      ...withSettings({ 'cluster.blocks.read_only': true }),
      writes: 'refused',
      says: /cluster read-only/,
      alerts: ['opensearch.cluster-blocked'],
    },
    {
      name: 'one index has a write block',
      ...withIndex({ 'blocks.write': true }),
      writes: 'partial',
      says: /is rejecting writes to extra/,
      alerts: ['opensearch.index-blocked'],
      passing: DURING_CREATION,
      step: 'lift-read-only',
    },
    {
      name: 'the shard limit is reached',
      async arrange(cluster) {
        await cluster.set({ 'cluster.max_shards_per_node': 2 })
        cluster.alsoWriteTo('tomorrow')
      },
      restore: (cluster) =>
        cluster.deleteIndex('tomorrow').then(() => cluster.set({ 'cluster.max_shards_per_node': null })),
      writes: 'partial',
      says: /No index can be created: 6 of 6/,
      alerts: ['limit-reached'],
    },
    {
      name: 'a system index has a write block',
      arrange: (cluster) =>
        cluster.request('PUT /.kibana_1?wait_for_active_shards=all', { settings: { 'blocks.write': true } }),
      restore: (cluster) => cluster.deleteIndex('.kibana_1'),
      writes: 'accepted',
      alerts: [],
      passing: DURING_CREATION,
    },
    {
      name: 'a replica has no node',
      ...withIndex({ number_of_replicas: 3 }),
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      passing: DURING_CREATION,
    },
    {
      name: 'writes wait for more copies than there are',
      ...withIndex({ number_of_replicas: 3, 'write.wait_for_active_shards': 'all' }),
      writes: 'partial',
      alerts: ['opensearch.unassigned', 'quorum-lost'],
      step: 'quorum-lost',
    },
    {
      name: 'a filter leaves a primary no node',
      ...withIndex({ 'routing.allocation.require.zone': 'nowhere' }),
      writes: 'partial',
      alerts: ['no-leader', 'opensearch.unassigned'],
      step: 'no-leader',
    },
    {
      name: 'an exclusion shrinks the voters to one',
      arrange: async (cluster) =>
        cluster.request(`POST /_cluster/voting_config_exclusions?node_names=${(await followersOf(cluster))[0]}`),
      restore: (cluster) => cluster.request('DELETE /_cluster/voting_config_exclusions?wait_for_removal=false'),
      writes: 'accepted',
      canLose: 0,
      alerts: ['opensearch.voters-excluded'],
      passing: ['members-disagree'],
    },
    {
      name: 'a follower is frozen',
      arrange: async (cluster) => cluster.servers.pause((await followersOf(cluster))[1] ?? ''),
      restore: revive,
      writes: 'partial',
      unknownBecause: 'a primary that does not respond may still serve others',
      alerts: ['node-failed', 'writes-stalled'],
      passing: DURING_A_FAILURE,
      severity: 'critical',
      step: 'reach-member',
    },
    {
      name: 'the only copy of a shard is lost',
      async arrange(cluster) {
        await cluster.createIndex('extra', 1, { number_of_replicas: 0, 'routing.allocation.require._name': 'n3' })
        await cluster.untilGreen()
        await cluster.servers.kill('n3')
      },
      restore: (cluster) => cluster.deleteIndex('extra').then(() => revive(cluster)),
      writes: 'partial',
      alerts: ['no-leader', 'node-failed', 'opensearch.unassigned'],
      passing: DURING_A_FAILURE,
    },
    {
      name: 'the cluster manager is killed',
      arrange: async (cluster) => cluster.servers.kill(await cluster.manager()),
      restore: revive,
      writes: 'accepted',
      canLose: 0,
      alerts: ['node-failed'],
      passing: DURING_A_FAILURE,
      severity: AFTER_A_FAILOVER,
    },
    {
      name: 'two nodes are killed',
      arrange: (cluster) => Promise.all(['n2', 'n3'].map((name) => cluster.servers.kill(name))),
      restore: revive,
      writes: 'refused',
      needsHistoryBecause: 'a dead node has no HTTP address in the cluster state',
      alerts: ['node-failed', 'opensearch.no-manager', 'quorum-lost'],
      passing: DURING_A_FAILURE,
    },
    {
      name: 'the only voter is killed, and one shard has no copy on it',
      async arrange(cluster) {
        await cluster.createIndex('extra', 1, { 'routing.allocation.exclude._name': 'n3' })
        await cluster.request('POST /_cluster/voting_config_exclusions?node_names=n1,n2')
        await cluster.untilGreen()
        await cluster.tryWrite()
        await cluster.servers.kill('n3')
      },
      async restore(cluster) {
        await revive(cluster)
        await cluster.deleteIndex('extra')
        await cluster.request('DELETE /_cluster/voting_config_exclusions?wait_for_removal=false')
      },
      writes: 'partial',
      needsHistoryBecause: 'a dead node has no HTTP address in the cluster state',
      alerts: ['node-failed', 'opensearch.no-manager', 'opensearch.voters-excluded', 'quorum-lost'],
      passing: [...DURING_A_FAILURE, ...DURING_CREATION],
    },
    {
      name: 'healthy',
      arrange: () => Promise.resolve(),
      fail: async (cluster) => cluster.servers.kill(await cluster.manager()),
      restore: revive,
      writes: 'accepted',
      canLose: 1,
      alerts: [],
    },
    {
      name: 'all disks are beyond the low watermark',
      ...beyond('low'),
      writes: 'accepted',
      alerts: ['opensearch.watermark'],
    },
    {
      name: 'all disks are beyond the flood stage',
      arrange: beyond('low', 'high', 'flood_stage').arrange,
      writes: 'refused',
      says: /flood stage watermark is blocking writes to orders/,
      alerts: ['opensearch.creation-blocked', 'opensearch.flood-stage', 'opensearch.watermark'],
      step: 'free-disk',
    },
  ]),
})
