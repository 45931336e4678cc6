/** The engines whose oldest version cannot start as the current one does. */
import { PostgresServer, QUICK_INIT } from '../../recipes/postgres'
import { serveEtcd } from '../../recipes/etcd'
import { java, serveZooKeeperBroker, spreadOver } from '../../recipes/kafka'
import { serveZooKeeper } from '../../recipes/zookeeper'
import { until } from '../../integration/support/until'
import { PATIENCE_MS } from '../database'
import { MEMBERS, type Engine } from '../engine'
import { DATA } from '../host'
import { etcd } from './etcd'
import { nomad } from './hashicorp'
import { administer, kafka, PORTS } from './kafka'
import { opensearch, startWith } from './opensearch'
import { patroniWith, SHORT_LEASE } from './patroni'
import { rabbitmq } from './rabbitmq'
import { FOLDERS, HBA, PARAMETERS, postgres, SCHEMA, STREAMING } from './postgres'

const READ_FILES = `grant select on pg_file_settings, pg_hba_file_rules to quorate;
  grant execute on function pg_show_all_file_settings(), pg_hba_file_rules() to quorate`

/** Version 12 has no manifests and no `wal_keep_size`, and operations need a later one. */
export const oldPostgres = (programs: string): Engine => ({
  ...postgres,
  users: { monitor: 'quorate' },
  async start(db) {
    for (const host of db.hosts) {
      const place = host.place('postgres', { user: 'postgres', toolUser: 'postgres' })
      const server = new PostgresServer(place, programs, FOLDERS.pgdata)
      await host.run('chown postgres .')
      await (host.name === 'n1'
        ? server.initialise([...QUICK_INIT, '-E', 'UTF8'])
        : server.copy({
            source: `host=${db.bed.host('n1').address} user=postgres`,
            hasSlot: true,
            flags: ['--no-sync'],
          }))
      const own = { listen_addresses: '*', cluster_name: host.name, password_encryption: 'scram-sha-256' }
      await server.configure({ parameters: { ...PARAMETERS, ...own }, hba: HBA })
      await server.serve([])
      await db.until(host.name, 'select 1', /1/)
    }
    await db.query('n1', `${SCHEMA}; ${READ_FILES}`)
    await db.until('n1', STREAMING, /2/)
  },
})

/** PostgreSQL 12 stores MD5 hashes by default. */
export const oldPatroni = patroniWith(SHORT_LEASE, undefined, {
  parameters: { ...PARAMETERS, password_encryption: 'scram-sha-256' },
})

/** Version 3.1 cannot transfer its leadership to n1. */
export const oldEtcd = (programs: string): Engine => ({
  ...etcd,
  async start(db) {
    const peers = Object.fromEntries(MEMBERS.map((name) => [name, `http://${db.endpoint(name, 2380)}`]))
    const member = {
      program: `${programs}/etcd`,
      peers,
      flags: ['--heartbeat-interval=200', '--election-timeout=2000'],
    }
    for (const host of db.hosts)
      await serveEtcd(host.place('etcd'), { ...member, clientUrl: `http://${db.endpoint(host.name)}` })
    await db.primary()
  },
})

/** Version 3.8 has no gauges by queue. A quorum queue starts on the node that declares it. */
export const oldRabbitMq: Engine = {
  ...rabbitmq,
  async identify(query) {
    const member = await query('node')
    return { member, isPrimary: member === 'n1' }
  },
}

/** Variables came with version 1.4. */
export const oldNomad: Engine = {
  ...nomad,
  write: (query, key) => query(`namespace ${JSON.stringify({ Name: `w-${key.replaceAll(/\W|_/g, '-')}` })}`),
}

/** Version 2.4 runs on ZooKeeper, whose jars it brings. It has no logins here, and n1 leads the written partition. */
export const oldKafka: Engine = {
  ...kafka,
  apiPort: PORTS.APP,
  hosts: ['store'],
  users: {},
  async start(db) {
    const store = db.bed.host('store')
    await serveZooKeeper(store.place('zookeeper'), {
      id: 1,
      dataDir: DATA,
      jvm: java('INFO'),
      settings: ['clientPort=2181'],
    })
    for (const [at, host] of db.hosts.entries())
      await serveZooKeeperBroker(host.place('kafka'), {
        id: at + 1,
        endpoint: db.endpoint(host.name),
        store: `${store.address}:2181`,
        logDir: `${DATA}/kafka`,
      })
    for (const host of db.hosts)
      await until(`${host.name} to start`, PATIENCE_MS, () => /KafkaServer id=\d+\] started/.test(host.log('kafka')))
    // Only the controller creates topics.
    await Promise.any(
      MEMBERS.map((member) => administer(db, member, (client) => client.createTopic('written', spreadOver([1, 2, 3])))),
    )
    await db.until('n1', 'produce written first', /^$/)
  },
  identify: async () => ({ member: 'n1', isPrimary: true }),
  lookUp: async () => 'n1',
}

/** Version 7.10, from which OpenSearch was forked. */
export const oldElasticsearch = (programs: string): Engine => ({
  ...opensearch,
  name: 'elasticsearch',
  isInstalled: () => true,
  start: startWith(async (place, home, settings) => {
    await place.run(['sh', '-ec', `cp -r "$(realpath ${programs})/.." ${home}; mkdir ${home}/tmp`])
    await place.serve([
      ...'java -Xms256m -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlog4j2.disable.jmx=true'.split(' '),
      ...[`java.io.tmpdir=${home}/tmp`, `es.path.home=${home}`, `es.path.conf=${home}/config`].map(
        (each) => `-D${each}`,
      ),
      ...['-Des.distribution.flavor=oss', '-Des.distribution.type=zip', '-cp', `${home}/lib/*`],
      'org.elasticsearch.bootstrap.Elasticsearch',
      ...[`node.name=${place.name}`, `cluster.initial_master_nodes=${MEMBERS.join()}`, ...settings].map(
        (each) => `-E${each}`,
      ),
    ])
  }),
})
