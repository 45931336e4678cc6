import { rmSync } from 'node:fs'
import path from 'node:path'
import { expect } from 'vitest'
import {
  ADMIN,
  APP,
  CONNECTIONS_MAX,
  hasNats,
  isCurrentNats,
  LEAST,
  NAMES,
  Nats,
  SMALL,
  SPARES,
} from '../../integration/engines/support/nats'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { watch } from '../../integration/engines/support/watched'
import { until } from '../../integration/support/until'
import { AFTER_A_FAILOVER } from './incident'
import { COUNTED_LIMIT, isClientRejected, keepAsking } from './rejected'
import { agreement, type Situation } from './table'

const PAYLOAD = 'x'.repeat(20_000)
const LARGE = 'x'.repeat(500_000)

/** The streams that take publishes, each with its user. A stream's subject is its name in lower case. */
let streams = new Map<string, string>()
/** Where applications connect. */
let entrance: string = NAMES[0]
/** A server that further applications try. */
let crowded: string | null = null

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

/** A small limit gives a stream blocks of 32 kB. */
const SMALL_BLOCKS = { max_bytes: 120_000 }

const OF_CURRENT: Situation<Nats>[] = [
  {
    name: 'the files of a stream with one replica are deleted',
    writes: 'partial',
    says: /APP\/FROZEN/,
    alerts: ['nats.write-error'],
    step: 'repair-disk',
    async arrange(cluster) {
      await create(cluster, 'FROZEN', { ...SMALL_BLOCKS, num_replicas: 1 })
      rmSync(cluster.blocksOf(await leaderOf(cluster, 'FROZEN'), 'FROZEN'), { recursive: true })
      await fill(cluster, 'FROZEN')
      // A login that is denied HEALTHZ finds it at the monitoring port.
      await (await watch({ ...cluster.target(), auth: LEAST })).untilFiring('nats.write-error')
    },
  },
  {
    name: 'the files of the leading replica are deleted',
    writes: 'accepted',
    canLose: 0,
    alerts: ['nats.write-error', 'quorum-at-risk'],
    passing: ELECTION,
    severity: 'critical',
    step: 'repair-disk',
    async arrange(cluster) {
      await create(cluster, 'MOVED', SMALL_BLOCKS)
      rmSync(cluster.blocksOf(await leaderOf(cluster, 'MOVED'), 'MOVED'), { recursive: true })
      await fill(cluster, 'MOVED')
    },
  },
  {
    name: 'a replica returns without some of its messages',
    writes: 'accepted',
    canLose: 0,
    alerts: ['member-diverged'],
    passing: ['node-failed', ...ELECTION],
    severity: 'critical',
    async arrange(cluster) {
      await create(cluster, 'HOLED', SMALL_BLOCKS)
      for (let count = 0; count < 3; count += 1) await publish(cluster, 'HOLED')
      streams.delete('HOLED')
      const follower = (await leaderOf(cluster, 'HOLED')) === 'n3' ? 'n2' : 'n3'
      process.kill(cluster.servers.pidOf(follower) ?? Number.NaN, 'SIGINT')
      await until('a clean shutdown', PATIENCE_MS, () => cluster.servers.pidOf(follower) === null)
      rmSync(path.join(cluster.blocksOf(follower, 'HOLED'), '2.blk'))
      cluster.servers.restart(follower)
    },
  },
  {
    name: 'two of five servers are retired, and then removed as advised',
    writes: 'accepted',
    canLose: 1,
    alerts: [],
    passing: ['node-failed', 'quorum-lost', 'quorum-at-risk', 'cannot-take-over', ...ELECTION],
    async arrange(cluster, { untilSeen, untilFiring }) {
      for (const name of SPARES) cluster.run(name)
      await create(cluster, 'OUTER', { placement: { tags: ['outer'] } })
      await cluster.request('$JS.API.STREAM.UPDATE.OUTER', { name: 'OUTER', subjects: ['outer'], num_replicas: 3 })
      await until('three current replicas', PATIENCE_MS, async () => {
        const { replicas = [] } = (await cluster.request('$JS.API.STREAM.INFO.OUTER')).cluster ?? {}
        return replicas.filter(({ current }) => current).length === 2
      })
      const five = await untilSeen('five servers', ({ moment }) => moment.observations.length === 5)
      await untilSeen('enough polls of them for a tape', ({ moment }) => moment.atMs > five.moment.atMs + 8_000)
      for (const name of SPARES) await cluster.servers.kill(name)
      await untilFiring('quorum-lost')
      const { derivation } = await untilSeen('no quorum', (seen) => seen.derivation.writes === 'partial')
      expect(derivation.issues.map(({ advice }) => advice)).toContain('advice.nats.lost-servers')
      for (const peer of SPARES) await cluster.request('$JS.API.SERVER.REMOVE', { peer }, { user: ADMIN })
    },
  },
  {
    name: 'a mirror has no origin',
    writes: 'accepted',
    alerts: ['nats.source-failing'],
    arrange: (cluster) => cluster.request('$JS.API.STREAM.CREATE.ORPHAN', { name: 'ORPHAN', mirror: { name: 'GONE' } }),
  },
]

agreement<Nats>('NATS', {
  isInstalled: hasNats(),
  async start() {
    ;[streams, entrance, crowded] = [new Map([['ORDERS', APP]]), NAMES[0], null]
    return Nats.start()
  },
  async tryWrite(cluster) {
    const confirmed = await Promise.all(
      [...streams.keys()].map((stream) => publish(cluster, stream, stream === 'ORDERS' ? 'x' : PAYLOAD)),
    )
    if (crowded !== null) confirmed.push((await cluster.tryOnce('orders', 'x', { at: crowded })) !== null)
    if (isClientRejected()) confirmed.push(false)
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
      step: 'raise-account-limit',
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
      step: 'raise-memory-limit',
      arrange: (cluster) =>
        create(cluster, 'CACHE', { storage: 'memory', num_replicas: 1 }).then(() => fill(cluster, 'CACHE', LARGE)),
      restore: (cluster) => remove(cluster, 'CACHE'),
    },
    {
      name: 'the file store of every server is full',
      writes: 'refused',
      says: /file store/,
      alerts: ['nats.file-store-full', ...(isCurrentNats() ? ['no-leader'] : [])],
      passing: ELECTION,
      step: 'raise-quota',
      arrange: (cluster) => fill(cluster, 'ORDERS', LARGE),
    },
    {
      name: 'a server in lame duck mode',
      writes: 'accepted',
      canLose: 0,
      says: /lame duck/,
      alerts: [],
      passing: ['nats.lame-duck'],
      late: {
        because: 'only open connections learn of the mode: the port is closed, and the peers report the server offline',
        alerts: ['node-failed'],
        steps: ['start-by-hand'],
      },
      arrange: async (cluster) => cluster.enterLameDuckMode(leaving(await leaderOf(cluster, 'ORDERS'))),
    },
    {
      name: 'a server comes back without JetStream',
      writes: 'accepted',
      canLose: 0,
      says: /JetStream/,
      alerts: ['nats.jetstream-off', 'nats.replica-silent', 'quorum-at-risk'],
      passing: ['node-failed', ...ELECTION],
      severity: 'critical',
      step: 'read-log',
      async arrange(cluster) {
        // A leader that is elected afterwards has never heard from it, and so reports no time of silence.
        const follower = (await leaderOf(cluster, 'ORDERS')) === 'n3' ? 'n2' : 'n3'
        await cluster.servers.kill(follower)
        cluster.run(follower, { hasJetStream: false })
      },
    },
    ...(isCurrentNats() ? OF_CURRENT : []),
    {
      name: 'a connected consumer acknowledges nothing',
      writes: 'accepted',
      canLose: 1,
      alerts: ['delivery-stalled'],
      step: 'check-consumers',
      async arrange(cluster) {
        await cluster.request('$JS.API.CONSUMER.DURABLE.CREATE.ORDERS.stuck', {
          stream_name: 'ORDERS',
          config: { durable_name: 'stuck', ack_policy: 'explicit', max_ack_pending: 1, deliver_subject: 'stuck' },
        })
        cluster.hold('n1', 'SUB stuck 1\r\n')
        await cluster.request('orders')
      },
    },
    {
      name: 'the leader is at max_connections',
      writes: 'partial',
      says: /holder/,
      alerts: ['connections-rejected'],
      step: 'admit-clients',
      async arrange(cluster) {
        crowded = leaving(await leaderOf(cluster, 'ORDERS'))
        for (let count = 0; count < CONNECTIONS_MAX; count += 1) cluster.hold(crowded)
      },
    },
    {
      name: 'a client exceeds max_payload',
      ...COUNTED_LIMIT,
      says: /is rejecting some requests: max_payload/,
      async arrange(cluster) {
        const at = await leaderOf(cluster, 'ORDERS')
        keepAsking(async () => (await cluster.tryOnce('orders', LARGE.repeat(3), { at })) === null)
      },
    },
    {
      name: 'streams have reserved the whole store',
      writes: 'accepted',
      alerts: [],
      arrange: (cluster) => create(cluster, 'SIZED', { max_bytes: 4_000_000 }),
      restore: (cluster) => remove(cluster, 'SIZED'),
    },
    {
      name: 'a replica hangs',
      writes: 'accepted',
      canLose: 0,
      alerts: ['node-failed'],
      passing: ELECTION,
      severity: AFTER_A_FAILOVER,
      step: 'reach-member',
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
