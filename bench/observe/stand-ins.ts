/**
 * Members that give recorded answers over their engines' protocols. Only who they are differs from the recording, and
 * their positions grow as under writes. The first member of each cluster leads. Recorded from etcd 3.4, Redis 7.0,
 * ZooKeeper 3.8 and Patroni 3.0.
 */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createServer, type ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { gzipSync } from 'node:zlib'
import { METHODS } from '#console/engines/drivers/etcd/protocol'

export interface Seat {
  /** Of the cluster, and of the member in it. */
  readonly cluster: number
  readonly member: number
  /** Of all members of the cluster. */
  readonly ports: readonly number[]
  /** Call it at the first question of each round. */
  readonly onAsked: () => void
  /** While true, connections that are already open get no response either. */
  readonly isSilent: () => boolean
}

/** Pages that the real clusters of this run have given. */
export interface Recording {
  readonly etcdMetrics: string
  readonly etcdVars: string
  readonly redisInfo: string
}

type StandIn = (seat: Seat, recording: Recording) => (socket: Socket) => void

const startedMs = Date.now()
/** 100 writes a second. */
const position = (): number => 1_000 + Math.floor((Date.now() - startedMs) / 10)
const endpointAt = (port = 0): string => `127.0.0.1:${port}`

/** By hand: the stand-ins share the machine with what is measured, and servers of Node would need as much of it. */
const page = (body: string | Buffer, headers = ''): Buffer =>
  Buffer.concat([
    Buffer.from(
      `HTTP/1.1 200 OK\r\nDate: ${new Date().toUTCString()}\r\n${headers}Content-Length: ${Buffer.byteLength(body)}\r\n\r\n`,
    ),
    Buffer.from(body),
  ])
const pathOf = (request: Buffer): string | undefined => String(request).split(' ', 2)[1]

/** A gRPC message follows a flag for compression and its length. */
function frame(message: Buffer): Buffer {
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(message.length, 1)
  return Buffer.concat([prefix, message])
}

const packed = new Map<string, Buffer>()
const pack = (text: string): Buffer => packed.get(text) ?? packed.set(text, gzipSync(text)).get(text) ?? Buffer.of()

const etcd: StandIn = ({ cluster, member, ports, onAsked, isSilent }, { etcdMetrics, etcdVars }) => {
  const idOf = (at: number): bigint => 0xa000_0000_0000_0000n + BigInt(100 * cluster + at)
  const header = { cluster_id: String(idOf(99)), member_id: String(idOf(member)), revision: 1, raft_term: 2 }
  const members = ports.map((port, at) => ({
    ID: String(idOf(at)),
    name: `n${at + 1}`,
    peerURLs: [`http://${endpointAt(at + 1)}`],
    clientURLs: [`http://${endpointAt(port)}`],
  }))
  const status = (): object => {
    onAsked()
    return {
      header,
      version: '3.4.23',
      dbSize: 20_480,
      dbSizeInUse: 16_384,
      leader: String(idOf(0)),
      raftIndex: position(),
      raftTerm: 2,
      raftAppliedIndex: position(),
    }
  }
  const list = METHODS.memberList.responseSerialize({ header, members })
  const calls = createServer().on('stream', (stream: ServerHttp2Stream, { ':path': path }) => {
    stream.on('error', () => undefined).resume()
    if (stream.closed || stream.destroyed || isSilent()) return
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true })
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }))
    stream.end(frame(path === METHODS.status.path ? METHODS.status.responseSerialize(status()) : list))
  })
  const pageAt = (path = ''): Buffer => {
    if (path === '/metrics') return page(pack(etcdMetrics), 'Content-Encoding: gzip\r\n')
    if (path !== '/debug/vars') return page('{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}')
    const progress = Object.fromEntries(
      ports.map((_, at) => [
        idOf(at).toString(16),
        { match: position(), next: position() + 1, state: 'StateReplicate' },
      ]),
    )
    const raft = JSON.stringify({ term: 2, raftState: 'StateLeader', progress })
    return page(etcdVars.replace(/"raft\.status": .*/, `"raft.status": ${raft}`))
  }
  // As etcd does, it tells gRPC from HTTP/1 by the first bytes.
  return (socket) =>
    void socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first)
      if (first.toString('latin1', 0, 3) === 'PRI') calls.emit('connection', socket)
      else socket.on('data', (request: Buffer) => isSilent() || socket.write(pageAt(pathOf(request)))).resume()
    })
}

const redis: StandIn = ({ cluster, member, ports, onAsked, isSilent }, { redisInfo }) => {
  const info = (): string => {
    const offset = 100 * position()
    const replication =
      member === 0
        ? [
            'role:master',
            `connected_slaves:${ports.length - 1}`,
            ...ports
              .slice(1)
              .map((port, at) => `slave${at}:ip=127.0.0.1,port=${port},state=online,offset=${offset},lag=0`),
          ]
        : [
            'role:slave',
            'master_host:127.0.0.1',
            `master_port:${ports[0] ?? 0}`,
            'master_link_status:up',
            `slave_read_repl_offset:${offset}`,
            `slave_repl_offset:${offset}`,
            'connected_slaves:0',
          ]
    const nowMs = Date.now()
    const own = {
      run_id: createHash('sha1').update(`${cluster} ${member}`).digest('hex'),
      tcp_port: ports[member],
      server_time_usec: 1_000 * nowMs,
      uptime_in_seconds: Math.floor(nowMs / 1_000) - Math.floor(startedMs / 1_000),
      master_repl_offset: offset,
    }
    return Object.entries(own)
      .reduce(
        (text, [name, value]) => text.replace(new RegExp(`^${name}:.*`, 'm'), `${name}:${value ?? ''}`),
        redisInfo,
      )
      .replace(/role:master[^]*?(?=\r\nmaster_(failover_state|replid))/, replication.join('\r\n'))
  }
  return (socket) =>
    void socket.on('data', (asked: Buffer) => {
      if (isSilent()) return
      if (!/info/i.test(String(asked))) return void socket.write('+PONG\r\n')
      if (String(asked).startsWith('*1')) onAsked()
      const text = info()
      socket.write(`$${Buffer.byteLength(text)}\r\n${text}\r\n`)
    })
}

const zookeeper: StandIn = ({ member, ports, onAsked }) => {
  const mode = member === 0 ? 'leader' : 'follower'
  const mntr = readFileSync(`bench/observe/recorded/zookeeper-${mode}-mntr.txt`, 'utf8')
    .replace(/^(zk_synced_followers|zk_learners)\t2/gm, `$1\t${ports.length - 1}`)
    .replace('zk_quorum_size\t3', `zk_quorum_size\t${ports.length}`)
  const servers = ports
    .map((port, at) => `server.${at + 1}=127.0.0.1:${port + 10_000}:${port + 20_000}:participant;${endpointAt(port)}\n`)
    .join('')
  const conf = `clientPort=${ports[member] ?? 0}\ntickTime=500\nmaxClientCnxns=60\nserverId=${member + 1}\ninitLimit=60\nsyncLimit=20\npeerType=0\nmembership: \n${servers}version=100000000`
  const srvr = (): string => {
    onAsked()
    return `Zookeeper version: 3.8.0, built on 2024-12-29 17:54 UTC\nLatency min/avg/max: 0/0.0/0\nReceived: ${position()}\nSent: ${position()}\nConnections: 1\nOutstanding: 0
Zxid: 0x${(2 ** 32 + position()).toString(16)}\nMode: ${mode}\nNode count: 5\n`
  }
  return (socket) =>
    void socket.once('data', (word: Buffer) =>
      socket.end(String(word) === 'mntr' ? mntr : String(word) === 'conf' ? conf : srvr()),
    )
}

const patroni: StandIn = ({ cluster, member, ports, onAsked }) => {
  const members = ports.map((port, at) => ({
    name: `p${at + 1}`,
    role: at === 0 ? 'leader' : 'replica',
    state: 'running',
    api_url: `http://${endpointAt(port)}/patroni`,
    host: '127.0.0.1',
    port: 5_432 + at,
    timeline: 1,
    ...(at > 0 && { lag: 0 }),
  }))
  const replication = members
    .slice(1)
    .map(({ name }) => ({
      usename: 'replicator',
      application_name: name,
      client_addr: '127.0.0.1',
      state: 'streaming',
      sync_state: 'async',
      sync_priority: 0,
    }))
  const own = (location = 100 * position()): object => {
    onAsked()
    return {
      state: 'running',
      postmaster_start_time: '2026-12-25 19:00:34.219874+00:00',
      server_version: 150_020,
      timeline: 1,
      dcs_last_seen: Math.floor(Date.now() / 1_000),
      database_system_identifier: `77233185566328${cluster}`,
      patroni: { version: '3.0.2', scope: 'shop' },
      ...(member === 0
        ? { role: 'master', xlog: { location }, replication }
        : {
            role: 'replica',
            xlog: { received_location: location, replayed_location: location, replayed_timestamp: null, paused: false },
          }),
    }
  }
  // Patroni speaks HTTP/1.0, so each page takes a new connection.
  const bodyAt = (path = ''): object =>
    path === '/cluster' ? { members } : path === '/config' ? { ttl: 30, loop_wait: 10, retry_timeout: 10 } : own()
  return (socket) =>
    void socket.once('data', (request: Buffer) =>
      socket.end(page(JSON.stringify(bodyAt(pathOf(request))), 'Connection: close\r\n')),
    )
}

export const STAND_INS = { etcd, redis, zookeeper, patroni } as const
