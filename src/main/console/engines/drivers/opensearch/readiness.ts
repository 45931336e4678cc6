/** The readiness checks of a node's settings, and of the cluster's indices. */
import { listFirstNames } from '#core/base'
import type { EngineReadiness } from '../../engine'
import { HARMS, isSet, listOf, named, note, type Check } from '../../readiness'
import type { Api } from './api'
import { indicesOf, type Shard } from './cluster-state'
import { ALLOCATION, AWARENESS, HEAD, settingsRequest } from './responses'
import { readClusterState } from './state-cache'
import { DISK_THRESHOLDS } from './watermarks'

const SECTIONS = ['action', 'cluster', 'discovery', 'gateway', 'http', 'indices', 'path.repo', 'script', 'search']
const SETTINGS = settingsRequest(SECTIONS.map((each) => `*.${each}`).join(' '))
const SHARD_LIMIT = 'cluster.max_shards_per_node'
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
    title: ['No replica is configured for {value}', '{value} 未配置副本'],
    harm: ['A restart stops their writes, and a lost disk loses their data', '重启会中断其写入，磁盘损坏会丢失其数据'],
    needs: ['Another data node must have room for the copies.', '必须有另一个数据节点能容纳这些副本。'],
    fix: putOnIndices({ 'index.number_of_replicas': 1 }),
    source: INDEX,
  },
  {
    code: 'waits-for-all-copies',
    area: 'failover',
    of: ['indices that wait for all copies'],
    when: isSet,
    title: ['Writes to {value} need every copy', '对 {value} 的写入需要全部副本'],
    harm: ['The loss of one node stops their writes', '失去一个节点就会中断其写入'],
    fix: putOnIndices({ 'index.write.wait_for_active_shards': 1 }),
    source: INDEX,
  },
  {
    code: 'async-translog',
    area: 'durability',
    of: ['indices with an async translog'],
    when: isSet,
    title: ['The translog of {value} is synced only at intervals', '{value} 的事务日志仅定期同步'],
    harm: HARMS.crash,
    fix: putOnIndices({ 'index.translog.durability': 'request' }),
    source: INDEX,
  },
  {
    code: 'allocation-limited',
    area: 'failover',
    of: [ALLOCATION],
    when: (_, value) => value.toLowerCase() !== 'all',
    title: ['{name} is {value}', '{name} 为 {value}'],
    harm: ['Replicas stay unassigned after a failure or restart', '故障或重启后副本将保持未分配状态'],
    needs: ['Wait until no restart or upgrade is in progress.', '请等到没有正在进行的重启或升级。'],
    fix: ({ sheet }) => put(ALLOCATION, sheet.setting(ALLOCATION)?.origin ? null : 'all'),
    source: CLUSTER,
  },
  {
    code: 'voters-excluded',
    area: 'failover',
    of: ['voting_config_exclusions'],
    when: isSet,
    title: ['Excluded from voting: {value}', '已被排除在投票之外：{value}'],
    harm: ['The quorum tolerates fewer failures than it could', '法定人数可容忍的故障数低于应有水平'],
    needs: [
      'First stop the excluded nodes that are to leave: all others can vote again.',
      '请先停止将要移除的被排除节点：其余节点都会恢复投票资格。',
    ],
    fix: () => 'DELETE /_cluster/voting_config_exclusions?wait_for_removal=false',
    source: 'discovery-gateway-settings/',
  },
  {
    code: 'no-watermarks',
    area: 'capacity',
    of: [DISK_THRESHOLDS],
    when: 'false',
    title: ['The disk watermarks are off', '磁盘水位线已关闭'],
    harm: ['Disks fill up until shards fail', '磁盘会被写满，直至分片失败'],
    needs: [
      'First free space on any node above the flood stage, or its indices become read-only.',
      '请先为超过洪水水位线的节点释放空间，否则其索引会变为只读。',
    ],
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
    title: ['Shard allocation ignores the zones', '分片分配未考虑可用区'],
    harm: ['All copies of a shard can end up in one zone', '一个分片的全部副本可能落在同一可用区'],
    needs: [
      'Every data node first needs node.attr.zone, or it gets no shards.',
      '每个数据节点都需要先设置 node.attr.zone，否则不会分配到分片。',
    ],
    fix: () => put(AWARENESS, 'zone'),
    source: CLUSTER,
  },
  {
    code: 'shard-limit',
    area: 'capacity',
    of: ['shards per data node', SHARD_LIMIT],
    when: (it, value) => Number(value) >= SHARD_LIMIT_SHARE * it.number(SHARD_LIMIT),
    title: ['With {value} shards per data node, the limit is near', '每个数据节点有 {value} 个分片，已接近上限'],
    harm: ['At the limit no index can be created or rolled over', '达到上限后无法创建或滚动索引'],
    fix: note(
      `Delete old indices, or add nodes. Raise ${SHARD_LIMIT} only if the heaps have room for more shards.`,
      `请删除旧索引或增加节点。只有堆内存足以容纳更多分片时，才可调高 ${SHARD_LIMIT}。`,
    ),
    source: CLUSTER,
  },
]

const bootstrapsAgain = (name: string): Check => ({
  code: `bootstraps-again.${name}`,
  severity: 'info',
  area: 'restart',
  of: [name],
  when: isSet,
  harm: ['Nodes that start without their data can form a second cluster', '丢失数据后启动的节点可能组成第二个集群'],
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
      ["The cluster manager's value applies, so an election changes it", '以集群管理节点的值为准，因此选举会改变它'],
    ],
    [named('path.repo'), 'backups', ['Snapshots fail for the shards on that node', '该节点上分片的快照会失败']],
  ],
  needs: [
    [
      named('path.repo'),
      ['The repository must first be mounted at that path on its host.', '必须先在其主机的该路径上挂载仓库。'],
    ],
  ],
  assign: (name, value) =>
    value === ''
      ? note(`Remove ${name} from its configuration file.`, `请从其配置文件中删除 ${name}。`)
      : [note('in its configuration file', '在其配置文件中'), `${name}: ${JSON.stringify(value)}`],
  async read({ control, observation }, sheet) {
    const [settings, head] = await Promise.all([control.get(SETTINGS), control.get(HEAD)])
    for (const [name, value] of Object.entries(settings.defaults)) sheet.set(name, value)
    for (const origin of ['persistent', 'transient'] as const)
      for (const [name, value] of Object.entries(settings[origin])) sheet.set(name, value, { origin })
    const { shards, nodes, coordination } = await readClusterState(control, head.state_uuid)
    const noteIndices = (name: string, holds: (shard: Shard) => boolean): void =>
      sheet.note(name, listFirstNames(indicesOf(shards.filter(holds))))
    noteIndices('indices without replicas', (shard) => copiesOf(shard) === 1)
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
