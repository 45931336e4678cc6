/**
 * How a node of Kafka is configured and run, on loopback and on the test bed. A broker has two listeners: APP, without
 * a login and with every right, and SECURE, with SASL PLAIN, SCRAM and ACLs.
 */
import path from 'node:path'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import type { Acl, KafkaClient } from '../integration/engines/support/kafka-client'
import { installed } from '../integration/engines/support/servers'
import type { Command, Place } from './place'

const CLUSTER_ID = 'cXVvcmF0ZS10ZXN0LWJlZA'
export const STARTED = 'Kafka Server started'
/** `stranger` has no ACL. */
const USERS = ['quorate', 'operator', 'stranger']
const MONITOR_ACLS: readonly Acl[] = [
  ['cluster', 'Describe'],
  ['cluster', 'DescribeConfigs'],
  ['topic', 'Describe'],
  ['topic', 'DescribeConfigs'],
  ['group', 'Describe'],
]

export type Roles = 'broker' | 'controller' | 'broker,controller'

export interface NodeLayout {
  readonly id: number
  readonly roles: Roles
  readonly listeners: Readonly<Record<'APP' | 'SECURE' | 'CONTROLLER', string>>
}

export const hasKafka = (version?: string): boolean =>
  installed('maven, then run npm run test:full', 'java', currentPrograms('kafka', version) ?? "Kafka's jars")

/** The command before a class name. `ENGINE_VERSIONS=previous` makes 3.9 the default. */
export const java = (logLevel: 'INFO' | 'OFF', version?: string): Command => [
  'java',
  '-Xmx256m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
  `-Dlog4j.configuration=file:${path.join(import.meta.dirname, 'kafka-log4j.properties')}`,
  `-Dlog.level=${logLevel}`,
  '-cp',
  `${currentPrograms('kafka', version)}/*`,
]

const formatArguments = (file: string, password: string): string[] => [
  'kafka.tools.StorageTool',
  'format',
  `--cluster-id=${CLUSTER_ID}`,
  `--config=${file}`,
  ...USERS.flatMap((user) =>
    [256, 512].flatMap((bits) => ['--add-scram', `SCRAM-SHA-${bits}=[name=${user},password=${password}]`]),
  ),
]

/** Timeouts are Kafka's defaults. A later line overrides an earlier one. */
function properties(node: KafkaNode, all: readonly NodeLayout[], password: string): string[] {
  const voters = all.filter(({ roles }) => roles.includes('controller'))
  const replicas = Math.min(3, all.filter(({ roles }) => roles.includes('broker')).length)
  const listeners = Object.entries(node.listeners)
    .filter(([name]) => node.roles.includes(name === 'CONTROLLER' ? 'controller' : 'broker'))
    .map(([name, endpoint]) => `${name}://${endpoint}`)
  const jaas = (mechanism: string, module: string, options = ''): string =>
    `listener.name.secure.${mechanism}.sasl.jaas.config=org.apache.kafka.common.security.${module} required ${options};`
  return [
    `node.id=${node.id}`,
    `process.roles=${node.roles}`,
    `broker.rack=rack-${node.id}`,
    `controller.quorum.voters=${voters.map((each) => `${each.id}@${each.listeners.CONTROLLER}`).join()}`,
    `listeners=${listeners.join()}`,
    'listener.security.protocol.map=APP:PLAINTEXT,SECURE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'controller.listener.names=CONTROLLER',
    'inter.broker.listener.name=APP',
    'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    jaas('plain', 'plain.PlainLoginModule', USERS.map((user) => `user_${user}="${password}"`).join(' ')),
    jaas('scram-sha-256', 'scram.ScramLoginModule'),
    jaas('scram-sha-512', 'scram.ScramLoginModule'),
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
    `log.dirs=${node.logDir}`,
    `default.replication.factor=${replicas}`,
    `min.insync.replicas=${Math.min(2, replicas)}`,
    `offsets.topic.replication.factor=${replicas}`,
    'offsets.topic.num.partitions=3',
    'transaction.state.log.num.partitions=3',
    'group.initial.rebalance.delay.ms=0',
    'log.cleaner.dedupe.buffer.size=4194304',
    'num.network.threads=1',
    'num.io.threads=2',
    'initial.broker.registration.timeout.ms=300000',
  ]
}

export interface KafkaNode extends NodeLayout {
  readonly place: Place
  readonly file: string
  readonly logDir: string
  /** Further lines of its properties. */
  readonly settings: readonly string[]
}

export async function serveKafka(nodes: readonly KafkaNode[], password: string, version?: string): Promise<void> {
  for (const node of nodes) node.place.write(node.file, [...properties(node, nodes, password), ...node.settings])
  await Promise.all(
    nodes.map(({ place, file }) => place.run([...java('OFF', version), ...formatArguments(file, password)])),
  )
  for (const { place, file } of nodes) await place.serve([...java('INFO', version), 'kafka.Kafka', file])
}

/** For versions without KRaft. `store` is the address of ZooKeeper. */
export async function serveZooKeeperBroker(
  place: Place,
  { id, endpoint, store, logDir }: { id: number; endpoint: string; store: string; logDir: string },
): Promise<void> {
  place.write('server.properties', [
    `broker.id=${id}`,
    `listeners=PLAINTEXT://${endpoint}`,
    `zookeeper.connect=${store}`,
    'zookeeper.connection.timeout.ms=60000',
    `log.dirs=${logDir}`,
    'log.cleaner.enable=false',
    'min.insync.replicas=2',
  ])
  await place.serve([...java('INFO'), 'kafka.Kafka', 'server.properties'])
}

/** The ACLs of the guide. */
export async function grant(client: KafkaClient): Promise<void> {
  await client.allow('quorate', MONITOR_ACLS)
  await client.allow('operator', [...MONITOR_ACLS.filter(([resource]) => resource === 'topic'), ['cluster', 'Alter']])
}

/** One partition for each broker to lead, with up to three replicas. */
export const spreadOver = (brokers: readonly number[]): number[][] =>
  brokers.map((_, at) => [...brokers.slice(at), ...brokers.slice(0, at)].slice(0, 3))
