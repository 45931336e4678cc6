/** Trimmed responses of NATS 2.9.10. n2 leads the stream and its consumer, and n3 the meta group. */
export const ID = 'NB6JLAJBPXW2NXXZVSFB2JYQWZJJXGLLNFWBB2NBVIDXMETSIQMTE65T'
const PEERS = { n1: 'fjFyEjc1', n2: '44jzkV9D', n3: 'BXScrY9i' }
type Name = keyof typeof PEERS

export const replica = (name: Name, overrides: object = {}) => ({
  name,
  current: true,
  active: 396809759,
  peer: PEERS[name],
  ...overrides,
})
/** How a restarted server lists a replica that it has not seen since. */
export const unnamedReplica = (name: Name) => ({
  name: `Server name unknown at this time (peerID: ${PEERS[name]})`,
  current: false,
  offline: true,
  active: 0,
  peer: PEERS[name],
})

/** What each server reports in a healthy cluster. */
export const STREAM = {
  n1: { leader: 'n2', replicas: [replica('n2', { lag: 2 }), replica('n3', { current: false, active: 0, lag: 141 })] },
  n2: { leader: 'n2', replicas: [replica('n1'), replica('n3')] },
  n3: { leader: 'n2', replicas: [replica('n1', { current: false, active: 0, lag: 141 }), replica('n2', { lag: 2 })] },
}
export const META = {
  n1: { leader: 'n3' },
  n2: { leader: 'n3' },
  n3: { leader: 'n3', replicas: [replica('n1'), replica('n2')] },
}

export const jsz = (meta: object, cluster: object, lastSequence = '300'): string =>
  JSON.stringify({
    server_id: ID,
    config: { max_memory: 18955149312, max_storage: 61822715904 },
    memory: 0,
    storage: 38,
    meta_cluster: { name: 'east', cluster_size: 3, ...meta },
    account_details: [
      {
        name: 'APP',
        reserved_memory: 'ALL',
        stream_detail: [
          {
            name: 'ORDERS',
            cluster: { name: 'east', ...cluster },
            state: { messages: 300, first_seq: 1, last_seq: 'LAST' },
            consumer_detail: [
              { name: 'billing', config: { durable_name: 'billing' }, cluster: { name: 'east', ...cluster } },
              { name: 'hZ3kQ1aB', config: { ack_policy: 'none' }, cluster: { name: 'east', leader: 'n1' } },
            ],
          },
        ],
      },
    ],
  })
    .replace('"ALL"', '18446744073709551615')
    .replace('"LAST"', lastSequence)

/** One stream on three servers with stores of 4 MiB and 2 MiB. It holds three messages of 20,038 bytes. */
export const limited = (
  name: Name,
  { server = {}, account = {}, config = {}, cluster = STREAM[name] }: Readonly<Record<string, object>>,
): string =>
  JSON.stringify({
    config: { max_memory: 2097152, max_storage: 4194304 },
    memory: 0,
    storage: 60114,
    meta_cluster: { name: 'east', cluster_size: 3, ...META[name] },
    ...server,
    account_details: [
      {
        name: 'APP',
        memory: 0,
        storage: 180342,
        reserved_memory: 'ALL',
        reserved_storage: 'ALL',
        ...account,
        stream_detail: [
          {
            name: 'ORDERS',
            cluster,
            state: { messages: 3, bytes: 60114, last_seq: 3 },
            config: {
              max_msgs: -1,
              max_bytes: -1,
              max_msgs_per_subject: -1,
              discard: 'old',
              storage: 'file',
              num_replicas: 3,
              sealed: false,
              ...config,
            },
          },
        ],
      },
    ],
  }).replaceAll('"ALL"', '18446744073709551615')

export const varz = (overrides: object = {}): string =>
  JSON.stringify({
    server_id: ID,
    server_name: 'n1',
    version: '2.9.10',
    port: 4222,
    auth_required: true,
    connect_urls: ['10.0.0.2:4222', '10.0.0.3:4223'],
    cluster: { name: 'east' },
    gateway: {},
    jetstream: { config: { max_memory: 18955149312 } },
    now: new Date().toISOString().replace('Z', '271682Z'),
    mem: 15421440,
    routes: 2,
    remotes: 2,
    slow_consumers: 0,
    ...overrides,
  })
