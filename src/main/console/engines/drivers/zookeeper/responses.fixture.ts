/** Recorded from ZooKeeper 3.8.0, and trimmed. */
export const srvr = (
  mode: string,
  zxid: string,
): string => `Zookeeper version: 3.8.0-\${mvngit.commit.id}, built on 2024-12-29 17:54 UTC
Latency min/avg/max: 6/21.6667/35
Received: 8
Sent: 7
Connections: 1
Outstanding: 0
Zxid: ${zxid}
Mode: ${mode}
Node count: 5
${mode === 'leader' ? 'Proposal sizes last/min/max: -1/-1/-1\n' : ''}`

export const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n'
export const notAllowed = (command: string): string =>
  `${command} is not executed because it is not in the whitelist.\n`

export const STATIC = `server.1=zk1:2888:3888:participant
server.2=zk2:2888:3888:participant
server.3=zk3:2888:3888:participant
version=0`

export const DYNAMIC = `server.1=zk1:2888:3888:participant;0.0.0.0:2181
server.2=zk2:2888:3888:participant;zk2:2181
server.3=zk3:2888:3888:participant;0.0.0.0:2181
version=100000000`

export const conf = (serverId: number | string, membership: string): string => `clientPort=2181
secureClientPort=-1
dataDir=/var/lib/zookeeper/version-2
tickTime=500
maxClientCnxns=60
serverId=${serverId}
syncLimit=10
peerType=0
membership: \n${membership}`

export const mntr = (
  syncedFollowers: number,
): string => `zk_version\t3.8.0-\${mvngit.commit.id}, built on 2024-12-29 17:54 UTC
zk_server_state\tleader
zk_peer_state\tleading - broadcast
zk_avg_latency\t0.0
zk_last_client_response_size\t-1
zk_synced_followers\t${syncedFollowers}
zk_watch_count\t0
zk_approximate_data_size\t182
zk_open_file_descriptor_count\t46
zk_digest_mismatches_count\t0
zk_sum_fsynctime\t9
`

/** Server 1's response to a new session, and the header of its reply to getData. */
export const CONNECTED = Buffer.from(
  '00000025' + '0000000000002710' + '01000014f0c40000' + '00000010fe65304cb3d2fa020c541dbdb4d9b15700',
  'hex',
)
export function dataReply(data: string, error = 0): Buffer {
  const reply = Buffer.concat([
    Buffer.from('00000000' + '00000001' + '0000000100000001' + '00000000' + '00000000', 'hex'),
    Buffer.from(data),
    Buffer.alloc(68),
  ])
  reply.writeInt32BE(reply.length - 4, 0)
  reply.writeInt32BE(error, 16)
  reply.writeInt32BE(data.length, 20)
  return reply
}
