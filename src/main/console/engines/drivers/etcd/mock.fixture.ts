/**
 * Mock members of etcd 3.5 and 3.6 on loopback, with authentication enabled. Authorization follows etcd's source:
 * v3rpc/maintenance.go (Status), v3rpc/util.go (learners), etcdserver/v3_server.go (Authenticate), etcdhttp/health.go
 * and embed/serve.go.
 */
import { once } from 'node:events'
import { createServer as createHttpServer, type RequestListener } from 'node:http'
import { createServer, type AddressInfo, type Server as TcpServer, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { Server, ServerCredentials, status as Code, type sendUnaryData, type ServerUnaryCall } from '@grpc/grpc-js'
import { SERVICES } from './protocol'

export const MOCK_LOGIN = { user: 'quorate', password: 'right' } as const
const CLUSTER_ID = '51966'

export interface MockState {
  /** 3.6.11 allows Status only for root, 3.6.12 for every user. */
  version: '3.6.11' | '3.6.12'
  /** The members are 1, 2 and 3; a learner is 4. 0: there is no quorum. */
  leader: number
  committed: number
  applied: number
  alarm: 'NOSPACE' | null
  /** HTTP has a port of its own, as with --listen-client-http-urls. */
  isGrpcOnly: boolean
  /** As at a port of --listen-metrics-urls. */
  lacksDebugVars: boolean
  readonly tokens: Set<string>
}

type Call = ServerUnaryCall<{ readonly password?: string }, object>
interface Refusal {
  readonly code: Code
  readonly details: string
}
const refusal = (code: Code, text: string): Refusal => ({ code, details: `etcdserver: ${text}` })
const unary =
  (answer: (call: Call) => object) =>
  (call: Call, done: sendUnaryData<object>): void => {
    const result = answer(call)
    if ('details' in result) done(result as Refusal)
    else done(null, result)
  }

function grpcOf(id: number, state: MockState, members: () => readonly object[]): Server {
  const header = { cluster_id: CLUSTER_ID, member_id: id }
  const ofLearner = id === 4 ? refusal(Code.FAILED_PRECONDITION, 'rpc not supported for learner') : null
  const withoutLogin = ({ metadata }: Call): Refusal | null => {
    const [token] = metadata.get('token')
    if (token === undefined) return refusal(Code.INVALID_ARGUMENT, 'user name is empty')
    return state.tokens.has(String(token)) ? null : refusal(Code.UNAUTHENTICATED, 'invalid auth token')
  }
  let issued = 0
  const server = new Server()
  server.addService(SERVICES.auth, {
    Authenticate: unary(({ request }) => {
      if (ofLearner !== null) return ofLearner
      if (state.leader === 0) return refusal(Code.UNAVAILABLE, 'no leader')
      if (request.password !== MOCK_LOGIN.password)
        return refusal(Code.INVALID_ARGUMENT, 'authentication failed, invalid user ID or password')
      const token = `${id}.${(issued += 1)}`
      state.tokens.add(token)
      return { header, token }
    }),
  })
  server.addService(SERVICES.cluster, {
    MemberList: unary((call) => ofLearner ?? withoutLogin(call) ?? { header, members: members() }),
  })
  server.addService(SERVICES.maintenance, {
    Status: unary(
      (call) =>
        withoutLogin(call) ??
        (state.version === '3.6.11'
          ? refusal(Code.PERMISSION_DENIED, 'permission denied')
          : {
              header,
              version: state.version,
              leader: state.leader,
              raftTerm: 2,
              raftIndex: state.committed,
              raftAppliedIndex: state.applied,
              dbSize: 20_480,
              dbSizeInUse: 16_384,
              dbSizeQuota: 2 ** 31,
              isLearner: id === 4,
              errors: state.alarm ? [`alarm:${state.alarm}`] : [],
            }),
    ),
  })
  return server
}

const pagesOf =
  (id: number, state: MockState): RequestListener =>
  ({ url = '' }, response) => {
    const { version, leader, committed, applied, alarm } = state
    if (url === '/metrics')
      return void response.end(`etcd_server_id{server_id="${id}"} 1
etcd_server_version{server_version="${version}"} 1
etcd_server_has_leader ${Number(leader !== 0)}
etcd_server_is_leader ${Number(leader === id)}
etcd_server_is_learner ${Number(id === 4)}
etcd_server_proposals_committed_total ${committed}
etcd_server_proposals_applied_total ${applied}
etcd_server_quota_backend_bytes 2.147483648e+09
etcd_mvcc_db_total_size_in_bytes 20480
process_open_fds ${10 * id}
`)
    if (url.startsWith('/health')) {
      return void response
        .writeHead(alarm ? 503 : 200)
        .end(JSON.stringify({ health: String(!alarm), reason: alarm ? `ALARM ${alarm}` : '' }))
    }
    if (url === '/version') return void response.end(JSON.stringify({ etcdserver: version }))
    if (url !== '/debug/vars' || state.lacksDebugVars) return void response.writeHead(404).end()
    const progress = Object.fromEntries(
      (leader === id ? [1, 2, 3] : []).map((each) => [
        each,
        { match: committed, next: committed + 1, state: 'StateReplicate' },
      ]),
    )
    const raftState = leader === id ? 'StateLeader' : leader === 0 ? 'StatePreCandidate' : 'StateFollower'
    response.end(
      JSON.stringify({
        'raft.status': { id: String(id), term: 2, lead: String(leader), raftState, progress, leadtransferee: '0' },
      }),
    )
  }

export async function mockEtcd(
  onCleanup: (end: () => void) => void,
  overrides: Partial<MockState> & { readonly hasLearner?: true } = {},
) {
  const state: MockState = {
    version: '3.6.12',
    leader: 1,
    committed: 9,
    applied: 9,
    alarm: null,
    isGrpcOnly: false,
    lacksDebugVars: false,
    tokens: new Set(),
    ...overrides,
  }
  const listen = async (
    accept: (socket: Socket) => void,
  ): Promise<{ readonly port: number; readonly stop: () => void }> => {
    const sockets = new Set<Socket>()
    const server: TcpServer = createServer((socket) => {
      sockets.add(socket.on('error', () => undefined))
      accept(socket)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const stop = (): void => {
      server.close()
      for (const socket of sockets) socket.destroy()
    }
    onCleanup(stop)
    return { port: (server.address() as AddressInfo).port, stop }
  }
  const listed = (): object[] =>
    members.map(({ id, endpoint }) => ({
      ID: id,
      name: `n${id}`,
      clientURLs: [`http://${endpoint}`],
      isLearner: id === 4,
    }))
  const members = await Promise.all(
    (overrides.hasLearner ? [1, 2, 3, 4] : [1, 2, 3]).map(async (id) => {
      const calls = grpcOf(id, state, listed).createConnectionInjector(ServerCredentials.createInsecure())
      const pages = createHttpServer(pagesOf(id, state))
      // Like etcd, distinguish gRPC from HTTP/1 by the first bytes.
      const client = await listen(
        (socket) =>
          void socket.once('data', (first: Buffer) => {
            socket.pause().unshift(first)
            if (state.isGrpcOnly || first.toString('latin1', 0, 3) === 'PRI') calls.injectConnection(socket)
            else pages.emit('connection', Duplex.from({ readable: socket, writable: socket } as never))
          }),
      )
      const http = await listen((socket) => void pages.emit('connection', socket))
      return { id, endpoint: `127.0.0.1:${client.port}`, httpPort: http.port, stop: client.stop }
    }),
  )
  return { state, members }
}
