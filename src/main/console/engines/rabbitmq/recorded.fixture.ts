/** Answers of RabbitMQ 3.10.8, trimmed. The queue in `shop` has a quote and a backslash in its name. */
export const [RB1, RB2, RB3] = ['rb1@localhost', 'rb2@localhost', 'rb3@localhost']
export const ODD = 'pay"m\\ents 中'

export const overview = (node: string, version = '3.10.8') => ({ rabbitmq_version: version, node, object_totals: { queues: 4, exchanges: 14, connections: 0 } })

export const node = (name: string, running = true) => (running
  ? { partitions: [], fd_total: 20000, mem_limit: 10109412966, disk_free_limit: 50000000, name, running, mem_used: 135319552, fd_used: 45, disk_free: 82179416064 }
  : { name, running })

export const listener = (name: string, protocol: string, port: number) =>
  ({ node: name, protocol, ip_address: '::', port, socket_opts: protocol === 'clustering' ? [] : { cowboy_opts: { sendfile: false }, ip: '127.0.0.1', port } })

export const quorumQueue = (vhost: string, name: string, leader: string | null, online: readonly string[]) => ({ leader, members: [RB1, RB3, RB2], name, online, type: 'quorum', vhost })

export const queues = (leader: string | null, online: readonly string[] = [RB1, RB3, RB2]) => [
  { name: 'classic', type: 'classic', vhost: '/' }, quorumQueue('/', 'orders', leader, online), { name: 'str', type: 'stream', vhost: '/' }, quorumQueue('shop', ODD, leader, online),
]

export const ALARMS = {
  alarms: [{ node: RB2, resource: 'file descriptors' }, { node: RB2, resource: 'disk space' }, { node: RB2, resource: 'memory' }], reason: 'There are alarms in effect on the node', status: 'failed',
}

export function gauges(name: string, term: number, index: number | bigint, countsMessages: boolean): string {
  const family = (metric: string, value: number | bigint): string => `# TYPE rabbitmq_detailed_${metric} gauge
rabbitmq_detailed_${metric}{vhost="/",queue="orders"} ${value}
rabbitmq_detailed_${metric} 0
rabbitmq_detailed_${metric}{vhost="shop",queue="${ODD}"} ${value}
`
  return [
    family('raft_term_total', term), family('raft_log_snapshot_index', 0), ...['last_applied', 'commit', 'last_written'].map((each) => family(`raft_log_${each}_index`, index)),
    family('raft_entry_commit_latency_seconds', 0.004), countsMessages ? family('queue_messages', 0) : '',
    `rabbitmq_identity_info{rabbitmq_node="${name}",rabbitmq_cluster="${name.replace('localhost', 'vm')}",rabbitmq_cluster_permanent_id="rabbitmq-cluster-id-vL_A_V_e34u5BtOUGkU_9w"} 1\n`,
  ].join('')
}
