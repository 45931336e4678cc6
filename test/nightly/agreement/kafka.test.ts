import { renameSync } from 'node:fs'
import path from 'node:path'
import { API } from 'kafka-ts'
import { afterAll } from 'vitest'
import { hasKafka, Kafka, TOPIC } from '../../integration/engines/support/kafka'
import { Relays } from '../../integration/engines/support/relays'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { freePorts } from '../../integration/support/ports'
import { until } from '../../integration/support/until'
import { AFTER_A_FAILOVER } from './incident'
import { agreement, type Outcome } from './table'

/** While a failed broker is still in the ISR, and while the controllers elect. */
const FAILOVER = [
  'quorum-lost',
  'no-leader',
  'kafka.commits-stuck',
  'not-observed',
  'members-disagree',
  'quorum-at-risk',
  'under-replicated',
  'kafka.stale-metadata',
]

/** The topics of a row beside `orders`, with one partition each. */
const extra = new WeakMap<Kafka, string>()

async function create(cluster: Kafka, name: string, replicas: number[], minimum: number): Promise<void> {
  await cluster.on(1, (client) => client.createTopic(name, [replicas], { 'min.insync.replicas': String(minimum) }))
  extra.set(cluster, name)
  await until('a first write', PATIENCE_MS, () => cluster.produce(name))
}

async function tryWrite(cluster: Kafka): Promise<Outcome> {
  const outcomes = await Promise.all([
    ...cluster.brokers.map((_id, partition) => cluster.produce(TOPIC, partition)),
    ...(extra.has(cluster) ? [cluster.produce(extra.get(cluster))] : []),
  ])
  return outcomes.includes(false) ? (outcomes.includes(true) ? 'partial' : 'refused') : 'accepted'
}

const kill = (cluster: Kafka, ...ids: number[]) => Promise.all(ids.map((id) => cluster.servers.kill(String(id))))

async function stop(cluster: Kafka, id: number): Promise<void> {
  process.kill(cluster.servers.pidOf(String(id)) ?? NaN, 'SIGTERM')
  await until('a clean stop', PATIENCE_MS, () => cluster.servers.pidOf(String(id)) === null)
}

async function activeController(cluster: Kafka): Promise<number> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const described = await cluster.on(1, (client) => client.send(API.DESCRIBE_QUORUM, 1, { topics }))
  return described.topics[0]?.partitions[0]?.leaderId ?? -1
}

async function restore(cluster: Kafka): Promise<void> {
  const { servers, nodes } = cluster
  await Promise.all(
    nodes.map(({ id }) => (servers.pidOf(String(id)) === null ? cluster.restart(id) : servers.resume(String(id)))),
  )
  const name = extra.get(cluster)
  if (name !== undefined)
    await cluster.on(1, (client) =>
      client.send(API.DELETE_TOPICS, 6, { topics: [{ name, topicId: null }], timeoutMs: PATIENCE_MS }),
    )
  extra.delete(cluster)
}

/** By default, the alert waits for as long as a row does. */
const HASTENED = { 'under-replicated': 5_000 }

const secondDisk = ({ servers }: Kafka, id: number): string => path.join(servers.directory, `second-${id}`)

agreement<Kafka>('Kafka', {
  isInstalled: hasKafka(),
  start: () =>
    Kafka.start({
      settings: (id, cluster) => [`log.dirs=${cluster.servers.folder(`data-${id}`)},${secondDisk(cluster, id)}`],
    }),
  tryWrite,
  situations: [
    {
      name: 'healthy',
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      arrange: () => Promise.resolve(),
      fail: async (cluster) => kill(cluster, await activeController(cluster)),
      restore,
    },
    {
      name: 'one replica with a minimum of two',
      writes: 'accepted',
      canLose: 0,
      alerts: [],
      arrange: (cluster) => create(cluster, 'lonely', [3], 2),
      restore,
    },
    {
      name: 'a broker is killed',
      writes: 'accepted',
      canLose: 0,
      says: /at the minimum ISR/,
      alerts: ['node-failed'],
      passing: FAILOVER,
      severity: AFTER_A_FAILOVER,
      arrange: (cluster) => kill(cluster, 3),
      restore,
    },
    {
      name: 'the active controller is frozen',
      writes: 'accepted',
      canLose: 0,
      alerts: ['node-failed'],
      passing: FAILOVER,
      severity: AFTER_A_FAILOVER,
      step: 'reach-member',
      arrange: async (cluster) => cluster.servers.pause(String(await activeController(cluster))),
      restore,
    },
    {
      name: 'the only replica of a partition is stopped',
      writes: 'partial',
      says: /offline \(single-0\)/,
      alerts: ['no-leader', 'node-failed'],
      passing: FAILOVER,
      arrange: (cluster) => create(cluster, 'single', [3], 1).then(() => stop(cluster, 3)),
      restore,
    },
    {
      name: 'a partition is below its minimum',
      writes: 'partial',
      says: /below the minimum ISR \(strict-0\)/,
      alerts: ['quorum-lost', 'node-failed'],
      passing: FAILOVER,
      arrange: (cluster) => create(cluster, 'strict', [1, 2, 3], 3).then(() => stop(cluster, 3)),
      restore,
    },
    {
      name: 'two of three nodes are killed, and stay in the ISR',
      writes: 'refused',
      says: /controller quorum is lost/,
      alerts: ['node-failed', 'quorum-lost'],
      passing: FAILOVER,
      arrange: (cluster) => kill(cluster, 2, 3),
      restore,
    },
    {
      name: 'a log directory fails',
      writes: 'accepted',
      canLose: 0,
      says: /log directory on broker-3 has failed/,
      alerts: ['kafka.log-dir-failed', 'under-replicated'],
      passing: FAILOVER,
      severity: 'critical',
      pendingForMs: HASTENED,
      async arrange(cluster, watched) {
        renameSync(secondDisk(cluster, 3), `${secondDisk(cluster, 3)}-gone`)
        // Writes succeed until the broker notices. Then they hang for 30 s where it was a follower.
        await watched.untilFiring('kafka.log-dir-failed')
      },
    },
  ],
})

const relays = new Relays()
afterAll(() => relays.close())

/** If its address is the one that broker 2 names, the relay still accepts connections, so it seems to hang. */
const FOR_DEAD_CONTROLLER = ['start-by-hand', 'reach-member']

/** Brokers replicate through the relay `replication`, and broker 2 reaches the controllers through `control`. */
async function startSeparate(): Promise<Kafka> {
  const ports = await freePorts(5)
  const relayed = await Promise.all(ports.map((port, at) => relays.through(at < 2 ? 'replication' : 'control', port)))
  const voters = (all: readonly number[]): string => [3, 4, 5].map((id) => `${id}@127.0.0.1:${all[id - 1]}`).join()
  relays.heal()
  return Kafka.start({
    roles: ['broker', 'broker', 'controller', 'controller', 'controller'],
    settings(id, cluster) {
      const listeners = (all: readonly number[]): string =>
        `APP://${cluster.endpointOf(id, 'APP')},SECURE://${cluster.endpointOf(id)},PEERS://127.0.0.1:${all[id - 1]}`
      return [
        'min.insync.replicas=1',
        'replica.lag.time.max.ms=600000',
        `controller.quorum.voters=${voters(id === 2 ? relayed : ports)}`,
        ...(id > 2
          ? [`listeners=CONTROLLER://127.0.0.1:${ports[id - 1]}`]
          : [
              `listeners=${listeners(ports)}`,
              `advertised.listeners=${listeners(relayed)}`,
              'listener.security.protocol.map=APP:PLAINTEXT,SECURE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,PEERS:PLAINTEXT',
              'inter.broker.listener.name=PEERS',
            ]),
      ]
    },
  })
}

agreement<Kafka>('Kafka with separate controllers', {
  isInstalled: hasKafka(),
  start: startSeparate,
  tryWrite,
  situations: [
    {
      name: 'followers cannot fetch, while the metadata looks healthy',
      writes: 'refused',
      says: /acks=all are hanging/,
      alerts: ['kafka.commits-stuck'],
      needsHistoryBecause: 'Kafka does not tell how long a record has waited',
      arrange: async () => relays.cut('replication'),
      restore: async () => relays.heal(),
    },
    {
      name: 'a broker is cut off from the controllers',
      writes: 'accepted',
      canLose: 0,
      says: /fenced/,
      alerts: ['kafka.fenced', 'under-replicated'],
      passing: FAILOVER,
      severity: 'critical',
      pendingForMs: HASTENED,
      arrange: async () => relays.cut('control'),
      restore: async () => relays.heal(),
    },
    {
      name: 'the active controller is killed',
      writes: 'accepted',
      canLose: 0,
      says: /no voter to spare/,
      alerts: ['node-failed'],
      passing: FAILOVER,
      severity: AFTER_A_FAILOVER,
      step: FOR_DEAD_CONTROLLER,
      arrange: async (cluster) => kill(cluster, await activeController(cluster)),
      restore,
    },
    {
      name: 'the controllers lose their quorum',
      writes: 'accepted',
      canLose: 0,
      says: /^Writes go on\. The controller quorum is lost/,
      alerts: ['node-failed', 'quorum-lost'],
      passing: FAILOVER,
      severity: 'critical',
      step: FOR_DEAD_CONTROLLER,
      arrange: (cluster) => kill(cluster, 4, 5),
      restore,
    },
    {
      name: 'a broker dies while there is no quorum',
      writes: 'refused',
      alerts: ['node-failed', 'quorum-lost'],
      passing: FAILOVER,
      arrange: (cluster) => kill(cluster, 2, 4, 5),
    },
  ],
})
