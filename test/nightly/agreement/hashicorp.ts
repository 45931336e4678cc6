/** What the tables of Consul, Nomad and Vault have in common. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { onTestFinished } from 'vitest'
import { present } from '#core/base'
import { splitEndpoint } from '#console/engines/connection/transport'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { canStallDisks, stallDisk } from '../../integration/engines/support/hanging'
import { HashiCorpCluster, isInstalled, NAMES, type Product } from '../../integration/engines/support/hashicorp'
import { isClientRejected } from './rejected'
import { agreement, type Outcome, type Situation } from './table'

type Row = Situation<HashiCorpCluster>
const WRITE_TIMEOUT_MS = 4_000

const succeeds = (attempt: Promise<boolean>): Promise<boolean> =>
  withTimeoutOr(
    attempt.catch(() => false),
    WRITE_TIMEOUT_MS,
    false,
  )

async function admitsClient(cluster: HashiCorpCluster, name: string): Promise<boolean> {
  const ca = cluster.target().tls?.ca
  const socket = ca
    ? connectTls({ ...splitEndpoint(cluster.secureEndpointOf(name)), ca, servername: 'localhost' })
    : connect(splitEndpoint(cluster.endpointOf(name)))
  socket.on('error', () => undefined).write('GET /v1/ HTTP/1.0\r\n\r\n')
  return succeeds(once(socket, 'data').then((reply) => !String(reply).includes(' 429 '))).finally(() =>
    socket.destroy(),
  )
}

/** Writes through each running server. It is partial if one of them turns a new client away. */
async function tryWrite(cluster: HashiCorpCluster): Promise<Outcome> {
  const running = NAMES.filter((name) => cluster.servers.pidOf(name) !== null)
  const prefix = { consul: 'kv/w', nomad: 'var/w', vault: 'w' }[cluster.product]
  const writes = running.map(async (name) => {
    const response = await cluster.request(name, `${prefix}/${randomUUID()}`, { Items: { a: 'b' } })
    const text = await response.text()
    if (!response.ok) throw new Error(text)
    return true
  })
  if (!(await succeeds(Promise.any(writes)))) return 'refused'
  if (isClientRejected()) return 'partial'
  return (await Promise.all(running.map((name) => admitsClient(cluster, name)))).includes(false)
    ? 'partial'
    : 'accepted'
}

async function followersOf(cluster: HashiCorpCluster): Promise<string[]> {
  const leader = await cluster.leader()
  return NAMES.filter((name) => name !== leader)
}

export async function stallDisks({ servers }: HashiCorpCluster, ...names: readonly string[]): Promise<void> {
  for (const name of names) onTestFinished(await stallDisk(present(servers.pidOf(name), 'it runs')))
}

const sharedRows = (product: Product): Row[] => [
  {
    name: 'healthy',
    arrange: () => Promise.resolve(),
    writes: 'accepted',
    canLose: 1,
    fail: async (cluster) => cluster.servers.kill(await cluster.leader()),
    alerts: [],
  },
  {
    name: 'both followers are killed',
    arrange: async (cluster) => Promise.all((await followersOf(cluster)).map((name) => cluster.servers.kill(name))),
    writes: 'refused',
    ...(product === 'vault' && { needsHistoryBecause: 'only an active node lists the members' }),
    alerts: ['node-failed', 'quorum-lost'],
    passing: ['quorum-at-risk'],
  },
  {
    name: 'the disk of a follower hangs',
    arrange: async (cluster) => stallDisks(cluster, ...(await followersOf(cluster)).slice(1)),
    writes: 'accepted',
    canLose: 0,
    alerts: ['member-stalled'],
  },
  {
    name: 'the disks of both followers hang',
    arrange: async (cluster) => stallDisks(cluster, ...(await followersOf(cluster))),
    writes: 'refused',
    needsHistoryBecause: 'Raft does not tell how long an entry has waited',
    alerts: ['writes-stalled'],
    step: 'read-log',
  },
]

/** For Consul and Nomad, whose default limits are at most 200 for each address. */
export const CONNECTION_LIMIT: Row = {
  name: 'the leader is at its connection limit',
  async arrange(cluster) {
    const address = splitEndpoint(cluster.endpointOf(await cluster.leader()))
    const open = () =>
      connect(address)
        .on('error', () => undefined)
        .resume()
    const sockets = Array.from({ length: 200 }, open)
    // Takes each place that an idle client gives up.
    const timer = setInterval(() => sockets.push(open()), 100)
    onTestFinished(() => {
      clearInterval(timer)
      for (const socket of sockets) socket.destroy()
    })
  },
  writes: 'partial',
  says: /is not accepting any more connections|is closing new connections/,
  alerts: ['connections-rejected'],
  step: 'admit-clients',
}

export function hashiCorpAgreement(product: Product, own: readonly Row[]): void {
  agreement(product, {
    isInstalled: isInstalled(product) && canStallDisks(),
    start: () => HashiCorpCluster.start(product, undefined, product === 'vault'),
    tryWrite,
    situations: [...sharedRows(product), ...own],
  })
}
