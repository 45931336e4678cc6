import { APP, hasNats, NAMES, Nats, SMALL } from '../../integration/engines/support/nats'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { until } from '../../integration/support/until'
import { agreement } from './table'

const PAYLOAD = 'x'.repeat(20_000)
const LARGE = 'x'.repeat(500_000)

/** The streams that take publishes, each with its user. A stream's subject is its name in lower case. */
let streams = new Map<string, string>()
/** Where applications connect. */
let entrance: string = NAMES[0]

const publish = async (cluster: Nats, stream: string, payload = PAYLOAD): Promise<boolean> => {
  const reply = await cluster.tryOnce(stream.toLowerCase(), payload, { at: entrance, user: streams.get(stream) ?? APP })
  return reply !== null && reply.error === undefined
}

async function create(cluster: Nats, name: string, config: object = {}, user = APP): Promise<void> {
  await cluster.request(
    `$JS.API.STREAM.CREATE.${name}`,
    { name, subjects: [name.toLowerCase()], num_replicas: 3, ...config },
    { user },
  )
  streams.set(name, user)
  await until(`${name} to take a message`, PATIENCE_MS, () => publish(cluster, name))
}

async function remove(cluster: Nats, ...names: readonly string[]): Promise<void> {
  for (const name of names) {
    await cluster.request(`$JS.API.STREAM.DELETE.${name}`, {}, { user: streams.get(name) ?? APP })
    streams.delete(name)
  }
}

const fill = (cluster: Nats, stream: string, payload = PAYLOAD) =>
  until(`${stream} to be full`, PATIENCE_MS, async () => !(await publish(cluster, stream, payload)))
const leaderOf = async (cluster: Nats, stream: string): Promise<string> =>
  (await cluster.request(`$JS.API.STREAM.INFO.${stream}`, {}, { at: entrance })).cluster?.leader ?? ''

/** Returns the server, after sending applications to another one. */
function leaving(name: string): string {
  entrance = NAMES.find((each) => each !== name) ?? ''
  return name
}

const ELECTION = ['no-leader', 'members-disagree']

agreement<Nats>('NATS', {
  isInstalled: hasNats(),
  async start() {
    ;[streams, entrance] = [new Map([['ORDERS', APP]]), NAMES[0]]
    return Nats.start()
  },
  async tryWrite(cluster) {
    const confirmed = await Promise.all(
      [...streams.keys()].map((stream) => publish(cluster, stream, stream === 'ORDERS' ? 'x' : PAYLOAD)),
    )
    return confirmed.every(Boolean) ? 'accepted' : confirmed.some(Boolean) ? 'partial' : 'refused'
  },
  situations: [
    {
      name: 'a stream at max_msgs that discards old messages',
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      arrange: (cluster) => create(cluster, 'RING', { max_msgs: 1 }),
      restore: (cluster) => remove(cluster, 'RING'),
    },
    {
      name: 'a stream at max_msgs with discard new',
      writes: 'partial',
      says: /APP\/JOBS/,
      alerts: ['nats.stream-full'],
      arrange: (cluster) => create(cluster, 'JOBS', { max_msgs: 1, discard: 'new' }),
      restore: (cluster) => remove(cluster, 'JOBS'),
    },
    {
      name: 'a stream at max_bytes with discard new',
      writes: 'partial',
      says: /APP\/BLOBS/,
      alerts: ['nats.stream-full'],
      arrange: (cluster) =>
        create(cluster, 'BLOBS', { max_bytes: 70_000, discard: 'new' }).then(() => fill(cluster, 'BLOBS')),
      restore: (cluster) => remove(cluster, 'BLOBS'),
    },
    {
      name: 'an account at its limit',
      writes: 'partial',
      says: /SMALL/,
      alerts: ['nats.account-full'],
      arrange: (cluster) => create(cluster, 'LOGS', {}, SMALL).then(() => fill(cluster, 'LOGS')),
      restore: (cluster) => remove(cluster, 'LOGS'),
    },
    {
      name: 'a sealed stream and a mirror',
      writes: 'accepted',
      canLose: 1,
      says: /by design/,
      alerts: [],
      async arrange(cluster) {
        await create(cluster, 'OLD')
        await cluster.request('$JS.API.STREAM.UPDATE.OLD', {
          name: 'OLD',
          subjects: ['old'],
          num_replicas: 3,
          sealed: true,
        })
        await cluster.request('$JS.API.STREAM.CREATE.COPY', {
          name: 'COPY',
          num_replicas: 3,
          mirror: { name: 'ORDERS' },
        })
        streams.delete('OLD')
      },
      restore: (cluster) => remove(cluster, 'OLD', 'COPY'),
    },
    {
      name: 'a stream with one replica',
      writes: 'accepted',
      canLose: 0,
      alerts: [],
      arrange: (cluster) => create(cluster, 'SINGLE', { num_replicas: 1 }),
      restore: (cluster) => remove(cluster, 'SINGLE'),
    },
    {
      name: 'healthy, then the leader is killed',
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      arrange: () => Promise.resolve(),
      fail: async (cluster) => cluster.servers.kill(leaving(await leaderOf(cluster, 'ORDERS'))),
    },
    {
      name: 'the memory store of one server is full',
      writes: 'partial',
      says: /memory store/,
      alerts: ['nats.memory-store-full'],
      passing: ELECTION,
      arrange: (cluster) =>
        create(cluster, 'CACHE', { storage: 'memory', num_replicas: 1 }).then(() => fill(cluster, 'CACHE', LARGE)),
      restore: (cluster) => remove(cluster, 'CACHE'),
    },
    {
      name: 'the file store of every server is full',
      writes: 'refused',
      says: /file store/,
      alerts: ['nats.file-store-full'],
      passing: ELECTION,
      arrange: (cluster) => fill(cluster, 'ORDERS', LARGE),
    },
    {
      name: 'a server in lame duck mode',
      writes: 'accepted',
      canLose: 0,
      says: /lame duck/,
      alerts: [],
      passing: ['nats.lame-duck'],
      arrange: async (cluster) => cluster.enterLameDuckMode(leaving(await leaderOf(cluster, 'ORDERS'))),
    },
    {
      name: 'a server comes back without JetStream',
      writes: 'accepted',
      canLose: 0,
      says: /JetStream/,
      alerts: ['nats.jetstream-off', 'nats.replica-silent', 'quorum-at-risk'],
      passing: ['node-failed', ...ELECTION],
      async arrange(cluster) {
        await cluster.servers.kill('n3')
        cluster.run('n3', { hasJetStream: false })
      },
    },
    {
      name: 'a replica hangs',
      writes: 'accepted',
      canLose: 0,
      alerts: ['node-failed'],
      passing: ELECTION,
      arrange: (cluster) => Promise.resolve(cluster.servers.pause('n3')),
    },
    {
      name: 'two of three servers are killed',
      writes: 'refused',
      alerts: ['node-failed', 'quorum-lost'],
      needsHistoryBecause:
        'for some seconds the last server still names its leader, and it does not tell the addresses of the dead',
      arrange: (cluster) => Promise.all([cluster.servers.kill('n2'), cluster.servers.kill('n3')]),
    },
  ],
})
