/** Trimmed responses of RabbitMQ 3.10.8 and 4.2.5. The queue in `shop` has a quote and a backslash in its name. */
export const [RB1, RB2, RB3] = ['rb1@localhost', 'rb2@localhost', 'rb3@localhost']
export const SPECIAL_CHARACTER_NAME = 'pay"m\\ents 中'

export const overview = (node: string, version = '3.10.8') => ({
  rabbitmq_version: version,
  node,
  object_totals: { queues: 4, exchanges: 14, connections: 0 },
})

export const node = (name: string, running = true) =>
  running
    ? {
        partitions: [],
        fd_total: 20000,
        mem_limit: 10109412966,
        disk_free_limit: 50000000,
        name,
        running,
        mem_used: 135319552,
        fd_used: 45,
        disk_free: 82179416064,
      }
    : { name, running }

export const listener = (name: string, protocol: string, port: number) => ({
  node: name,
  protocol,
  ip_address: '::',
  port,
  socket_opts: protocol === 'clustering' ? [] : { cowboy_opts: { sendfile: false }, ip: '127.0.0.1', port },
})

export const quorumQueue = (vhost: string, name: string, leader: string | null, online: readonly string[]) => ({
  leader,
  members: [RB1, RB3, RB2],
  name,
  online,
  type: 'quorum',
  vhost,
})

export const queues = (leader: string | null, online: readonly string[] = [RB1, RB3, RB2]) => [
  { name: 'classic', type: 'classic', vhost: '/' },
  quorumQueue('/', 'orders', leader, online),
  { name: 'str', type: 'stream', vhost: '/' },
  quorumQueue('shop', SPECIAL_CHARACTER_NAME, leader, online),
]

export const ALARMS = {
  alarms: [
    { node: RB2, resource: 'file descriptors' },
    { node: RB2, resource: 'disk space' },
    { node: RB2, resource: 'memory' },
  ],
  reason: 'There are alarms in effect on the node',
  status: 'failed',
}

export function gauges(name: string, term: number, index: number | bigint, countsMessages: boolean): string {
  const family = (metric: string, value: number | bigint): string => `# TYPE rabbitmq_detailed_${metric} gauge
rabbitmq_detailed_${metric}{vhost="/",queue="orders"} ${value}
rabbitmq_detailed_${metric} 0
rabbitmq_detailed_${metric}{vhost="shop",queue="${SPECIAL_CHARACTER_NAME}"} ${value}
`
  return [
    family('raft_term_total', term),
    family('raft_log_snapshot_index', 0),
    ...['last_applied', 'commit', 'last_written'].map((each) => family(`raft_log_${each}_index`, index)),
    family('raft_entry_commit_latency_seconds', 0.004),
    countsMessages ? family('queue_messages', 0) : '',
    `rabbitmq_identity_info{rabbitmq_node="${name}",rabbitmq_cluster="${name.replace('localhost', 'vm')}",rabbitmq_cluster_permanent_id="rabbitmq-cluster-id-vL_A_V_e34u5BtOUGkU_9w"} 1\n`,
  ].join('')
}

/** The remaining fixtures are from 4.2.5. A stopped member retains these gauges. */
export function currentGauges(name: string, index = '11.0', written = index): string {
  const family = (
    metric: string,
    value: string,
    khepri: string,
  ): string => `# TYPE rabbitmq_detailed_raft_${metric} gauge
rabbitmq_detailed_raft_${metric}{module="rabbit_khepri",ra_system="coordination"} ${khepri}
rabbitmq_detailed_raft_${metric}{module="rabbit_stream_coordinator",ra_system="coordination"} 15.0
rabbitmq_detailed_raft_${metric}{queue="orders",vhost="/"} ${value}
`
  return [
    family('term_and_voted_for_updates', '7.0', '7.0'),
    family('term', '1.0', '2.0'),
    family('snapshot_index', '-1.0', '-1.0'),
    family('commit_index', index, '128.0'),
    family('last_applied', index, '128.0'),
    family('last_written_index', written, '128.0'),
    name === RB1
      ? 'rabbitmq_detailed_queue_messages_ready{vhost="/",queue="orders"} 2\nrabbitmq_detailed_queue_messages{vhost="/",queue="orders"} 2\n'
      : '',
    `rabbitmq_detailed_queue_info{vhost="/",queue="orders",queue_type="rabbit_quorum_queue",membership="${name === RB1 ? 'leader' : 'follower'}"} 1\n`,
    `rabbitmq_identity_info{rabbitmq_node="${name}",rabbitmq_cluster="rb1@vm",rabbitmq_cluster_permanent_id="rabbitmq-cluster-id-HYpTMxrEyb5JS-OFQsOfbg",rabbitmq_endpoint="detailed"} 1\n`,
  ].join('')
}

const LISTED = {
  arguments: {},
  auto_delete: false,
  durable: true,
  effective_policy_definition: [],
  exclusive: false,
  node: RB1,
  policy: null,
  state: 'running',
  vhost: '/',
}
export const classic = (name: string, overrides: object = {}) => ({ ...LISTED, name, type: 'classic', ...overrides })
export const replicated = (name: string, overrides: object = {}) => ({
  ...LISTED,
  name,
  type: 'quorum',
  leader: RB1,
  members: [RB1, RB2, RB3],
  online: [RB1, RB2, RB3],
  ...overrides,
})

export const CRITICAL = {
  reason: 'There are quorum queues that would lose their quorum if the target node is shut down',
  status: 'failed',
  queues: [
    { name: 'orders', readable_name: "queue 'orders' in vhost '/'", type: 'rabbit_quorum_queue', virtual_host: '/' },
  ],
}

/** The state and the membership of each member. */
export const status = (...rows: readonly (readonly [string, string])[]) =>
  rows.map(([state, membership], at) => ({
    'Node Name': [RB1, RB2, RB3][at],
    'Raft State': state,
    Membership: membership,
    'Commit Index': 11,
    Term: 1,
  }))
