/** The readiness checks of a node's settings, and of the cluster's indices. */
import { listFirstNames, t } from '#core/base'
import type { EngineReadiness } from '../../engine'
import { HARMS, isSet, listOf, named, type Check } from '../../readiness'
import type { Api } from './api'
import { indicesOf, type Shard } from './cluster-state'
import { ALLOCATION, AWARENESS, HEAD, PEERS, settingsRequest, SHARD_LIMIT } from './responses'
import { readClusterState } from './state-cache'
import { dataNodeCountOf, surplusOf } from './surplus'
import { DISK_THRESHOLDS } from './watermarks'

const SECTIONS = ['action', 'cluster', 'discovery', 'gateway', 'http', 'indices', 'path.repo', 'script', 'search']
const SETTINGS = settingsRequest(SECTIONS.map((each) => `*.${each}`).join(' '))
const SHARD_LIMIT_SHARE = 0.9
const [CLUSTER, INDEX] = ['cluster-settings/', 'index-settings/']

const copiesOf = ({ inSync, inactive }: Shard): number => inSync.length + inactive.length

const put = (name: string, value: string | number | null): string =>
  `PUT /_cluster/settings\n${JSON.stringify({ persistent: { [name]: value }, transient: { [name]: null } })}`
const putOnIndices =
  (settings: object) =>
  (_: unknown, indices: string): string =>
    `PUT /${listOf(indices.replace(/, …$/, '')).map(encodeURIComponent).join()}/_settings\n${JSON.stringify(settings)}`

const OF_CLUSTER: readonly Check[] = [
  {
    code: 'no-replicas',
    area: 'durability',
    of: ['indices without replicas'],
    when: isSet,
    title: t`No replica is configured for {value}`,
    harm: t`A restart would stop writes to these indices, and a disk failure would lose their data`,
    needs: t`Another data node must have room for the copies.`,
    fix: putOnIndices({ 'index.number_of_replicas': 1 }),
    source: INDEX,
  },
  {
    code: 'surplus-replicas',
    area: 'durability',
    of: ['indices with more copies than data nodes', 'data nodes'],
    when: isSet,
    title: t`More copies of {value} are configured than there are data nodes`,
    harm: t`The surplus replicas protect nothing, and keep the cluster’s health yellow, which can hide a real loss`,
    needs: t`To keep that many copies, add data nodes instead.`,
    fix: (it, indices) => putOnIndices({ 'index.number_of_replicas': it.number('data nodes') - 1 })(it, indices),
    source: INDEX,
  },
  {
    code: 'waits-for-all-copies',
    area: 'failover',
    of: ['indices that wait for all copies'],
    when: isSet,
    title: t`Writes to {value} require every shard copy to be active`,
    harm: t`Losing one node would stop writes to these indices`,
    fix: putOnIndices({ 'index.write.wait_for_active_shards': 1 }),
    source: INDEX,
  },
  {
    code: 'async-translog',
    area: 'durability',
    of: ['indices with an async translog'],
    when: isSet,
    title: t`The translog of {value} is synced only at intervals`,
    harm: HARMS.crash,
    fix: putOnIndices({ 'index.translog.durability': 'request' }),
    source: INDEX,
  },
  {
    code: 'allocation-limited',
    area: 'failover',
    of: [ALLOCATION],
    when: (_, value) => value.toLowerCase() !== 'all',
    title: t`{name} is {value}`,
    harm: t`Replicas will stay unassigned after a failure or restart`,
    needs: t`Wait until no restart or upgrade is in progress.`,
    fix: ({ sheet }) => put(ALLOCATION, sheet.setting(ALLOCATION)?.origin ? null : 'all'),
    source: CLUSTER,
  },
  {
    code: 'voters-excluded',
    area: 'failover',
    of: ['voting_config_exclusions'],
    when: isSet,
    title: t`Excluded from voting: {value}`,
    harm: t`The quorum tolerates fewer failures than it could`,
    needs: t`First stop any excluded nodes that you are removing, because all remaining nodes will be able to vote again.`,
    fix: () => 'DELETE /_cluster/voting_config_exclusions?wait_for_removal=false',
    source: 'discovery-gateway-settings/',
  },
  {
    code: 'no-watermarks',
    area: 'capacity',
    of: [DISK_THRESHOLDS],
    when: 'false',
    title: t`The disk watermarks are off`,
    harm: t`Disks can fill up until shards fail`,
    needs: t`First free up space on any node above the flood stage watermark, or its indices will become read-only.`,
    fix: () => put(DISK_THRESHOLDS, 'true'),
    source: CLUSTER,
  },
  {
    code: 'no-awareness',
    area: 'placement',
    of: [AWARENESS, 'zone'],
    when({ cluster }, value) {
      const zones = cluster.flatMap((each) => each.get('zone') ?? [])
      return value === '' && new Set(zones).size > 1 && new Set(zones).size < zones.length
    },
    title: t`Shard allocation is not zone-aware`,
    harm: t`All copies of a shard can end up in one zone`,
    needs: t`First set node.attr.zone on every data node: a node without it gets no shards.`,
    fix: () => put(AWARENESS, 'zone'),
    source: CLUSTER,
  },
  {
    code: 'shard-limit',
    area: 'capacity',
    of: ['shards per data node', SHARD_LIMIT],
    when: (it, value) => Number(value) >= SHARD_LIMIT_SHARE * it.number(SHARD_LIMIT),
    title: t`The cluster is at or near its shard limit, with {value} shards per data node`,
    harm: t`Once the shard limit is reached, no index can be created or rolled over`,
    fix: t`Delete old indices, or add nodes. Raise ${SHARD_LIMIT} only if the heaps have room for more shards.`,
    source: CLUSTER,
  },
]

const bootstrapsAgain = (name: string): Check => ({
  code: `bootstraps-again.${name}`,
  severity: 'info',
  area: 'restart',
  of: [name],
  when: isSet,
  harm: t`Nodes that start without their data can form a second cluster`,
  fix: '',
  source: 'discovery-gateway-settings/',
})

export const READINESS: EngineReadiness<Api> = {
  checks: [
    ...OF_CLUSTER.map((check): Check => ({ ...check, isClusterWide: true })),
    ...['cluster.initial_cluster_manager_nodes', 'cluster.initial_master_nodes'].map(bootstrapsAgain),
  ],
  isUniform: true,
  docs: 'https://docs.opensearch.org/latest/install-and-configure/configuring-opensearch/',
  comment: '#',
  expected: named('cluster.initial_* discovery.seed_* http.*host http.*port'),
  // Many defaults follow a node's heap, processors and roles.
  harmless: named('indices.* search.* http.netty.* cluster.*'),
  harms: [
    [
      named('cluster.routing.* cluster.fault_detection.* cluster.max_shards_per_node'),
      'failover',
      t`Only the cluster manager's value applies, so electing another node can change the effective setting`,
    ],
    [named('path.repo'), 'backups', t`Snapshots will fail for the shards on that node`],
  ],
  needs: [[named('path.repo'), t`The repository must first be mounted at that path on the node’s host.`]],
  assign: (name, value) =>
    value === ''
      ? t`Remove ${name} from the node’s configuration file.`
      : [t`in its configuration file`, `${name}: ${JSON.stringify(value)}`],
  async read({ control, observation }, sheet) {
    const [settings, head, peers] = await Promise.all([control.get(SETTINGS), control.get(HEAD), control.get(PEERS)])
    for (const [name, value] of Object.entries(settings.defaults)) sheet.set(name, value)
    for (const origin of ['persistent', 'transient'] as const)
      for (const [name, value] of Object.entries(settings[origin])) sheet.set(name, value, { origin })
    const state = await readClusterState(control, head.state_uuid)
    const { shards, nodes, coordination } = state
    const dataNodeCount = dataNodeCountOf(state, peers.nodes)
    sheet.note('data nodes', dataNodeCount)
    const noteIndices = (name: string, holds: (shard: Shard) => boolean): void =>
      sheet.note(name, listFirstNames(indicesOf(shards.filter(holds))))
    noteIndices('indices without replicas', (shard) => copiesOf(shard) === 1)
    noteIndices('indices with more copies than data nodes', (each) => surplusOf(each, state, dataNodeCount).length > 0)
    noteIndices('indices that wait for all copies', ({ wanted, minimum }) => wanted > 1 && minimum >= wanted)
    noteIndices('indices with an async translog', ({ isAsync }) => isAsync)
    const excluded = coordination?.voting_config_exclusions.map(({ node_name }) => node_name) ?? []
    sheet.note('voting_config_exclusions', excluded.join(', '))
    const holders = new Set(shards.flatMap(({ inSync }) => inSync))
    const zone = nodes[observation.nodeId]?.attributes['zone']
    if (zone !== undefined && holders.has(observation.nodeId)) sheet.note('zone', zone)
    const copies = shards.reduce((sum, shard) => sum + copiesOf(shard), 0)
    if (holders.size > 0) sheet.note('shards per data node', Math.ceil(copies / holders.size))
  },
}
