/** Compose files in the layouts that are common in public ones. Every password is `PASSWORD`. */
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '#test/integration/support/until'
import { STARTED } from '#test/recipes/kafka'
import { initiateCommand } from '#test/recipes/mongodb'
import { followMariadb, followMysql, SMALL_MARIADB, SMALL_MYSQL } from '#test/recipes/mysql-family'
import { PATIENCE_MS } from '../database'
import { PASSWORD } from '../engine'
import { etcd } from '../engines/etcd'
import { mongodb } from '../engines/mongodb'
import { mariadb } from '../engines/mysql'
import { SHORT_LEASE } from '../engines/patroni'
import { logInTo, postgresClient, STREAMING } from '../engines/postgres'
import { redis, SENTINEL_PORT } from '../engines/sentinel'
import { PGDATA } from './images'
import type { ComposeService, Stack } from './project'

export interface StackOptions {
  /** Which services publish their port: the first of a kind on the engine's own, the next one higher. Default: none. */
  readonly published?: 'all' | 'first' | 'none'
  readonly restart?: string
  /** Of the images. */
  readonly tag?: 'latest' | 'alpine' | 'bare'
}

const NUMBERS = [1, 2, 3]
const TABLE = `create table written (id text); create role app login password '${PASSWORD}'; grant insert on written to app`
const POSTGRES_CLIENT: NonNullable<Stack['client']> = {
  ...postgresClient,
  logIn: logInTo({ database: 'postgres', password: PASSWORD }),
  isPrimary: async (query) => (await query('show transaction_read_only')) === 'off',
}

const namesOf = (prefix: string): string[] => NUMBERS.map((number) => `${prefix}${number}`)

function three(
  prefix: string,
  ports: readonly number[],
  { published = 'none', restart = 'no', tag }: StackOptions,
  define: (name: string, index: number) => ComposeService,
): Stack['services'] {
  return Object.fromEntries(
    namesOf(prefix).map((name, index) => {
      const isPublished = published === 'all' || (published === 'first' && index === 0)
      const service = define(name, index)
      if (tag) service.image += `:${tag}`
      return [name, { restart, ports: isPublished ? ports.map((port) => `${port + index}:${port}`) : [], ...service }]
    }),
  )
}

/** pg1 initialises an empty volume, and pg2 and pg3 copy pg1 into theirs. */
export function postgresStack(options: StackOptions = {}): Stack {
  const server =
    'postgres -c wal_log_hints=on -c shared_buffers=8MB -c wal_keep_size=64MB -c wal_retrieve_retry_interval=500'
  const standby = `if [ ! -s ${PGDATA}/PG_VERSION ]; then
  until PGPASSWORD=$$POSTGRES_PASSWORD pg_basebackup -h pg1 -U postgres -D ${PGDATA} -R -c fast --no-sync; do sleep 1; done
fi
exec docker-entrypoint.sh ${server}`
  return {
    services: three('pg', [5432], options, (name, index) => ({
      image: 'postgres',
      command: index === 0 ? server.split(' ') : ['bash', '-c', standby],
      environment: { POSTGRES_PASSWORD: PASSWORD, POSTGRES_INITDB_ARGS: '--no-sync --wal-segsize=1' },
      volumes: [`${name}:${PGDATA}`, './replication.sh:/docker-entrypoint-initdb.d/replication.sh:ro'],
    })),
    files: { 'replication.sh': `echo 'host replication all all scram-sha-256' >>"$PGDATA/pg_hba.conf"\n` },
    members: namesOf('pg'),
    client: POSTGRES_CLIENT,
    async untilReady(project) {
      await project.until('pg1', STREAMING, /2/)
      await project.query('pg1', TABLE)
    },
  }
}

export function etcdStack(options: StackOptions = {}): Stack {
  return {
    services: three('etcd', [2379], options, (name) => ({
      image: 'etcd',
      command: ['etcd', '--name', name, '--initial-advertise-peer-urls', `http://${name}:2380`],
      environment: {
        ETCD_DATA_DIR: '/etcd-data',
        ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
        ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
        ETCD_ADVERTISE_CLIENT_URLS: `http://${name}:2379`,
        ETCD_INITIAL_CLUSTER: namesOf('etcd')
          .map((peer) => `${peer}=http://${peer}:2380`)
          .join(),
      },
      volumes: [`${name}:/etcd-data`],
    })),
    members: namesOf('etcd'),
    client: { ...etcd, isPrimary: async (query) => (await etcd.identify(query)).isPrimary },
    untilReady: (project) => project.primary(),
  }
}

/** db2 and db3 follow db1 as the user `copier`, and their commands make them read-only. */
export function sqlStack(image: 'mariadb' | 'mysql'): Stack {
  const source = { host: 'db1', port: 3306, password: PASSWORD }
  const { command, follow } = {
    mariadb: {
      command: ['mariadbd', ...SMALL_MARIADB, '--log-slave-updates', '--slave-net-timeout=6'],
      follow: followMariadb(source, 'slave_pos'),
    },
    mysql: {
      command: ['mysqld', ...SMALL_MYSQL, '--gtid-mode=ON', '--enforce-gtid-consistency=ON', '--replica-net-timeout=6'],
      follow: followMysql(source).join('; '),
    },
  }[image]
  const shared =
    '--datadir=/var/lib/mysql --log-bin=log --relay-log=relay --innodb-use-native-aio=0 --skip-name-resolve'
  return {
    services: three('db', [3306], {}, (name, index) => ({
      image,
      command: [...command, ...shared.split(' '), `--server-id=${index + 1}`, ...(index === 0 ? [] : ['--read-only'])],
      environment: { MYSQL_ROOT_PASSWORD: PASSWORD },
      volumes: [`${name}:/var/lib/mysql`],
    })),
    members: namesOf('db'),
    client: { ...mariadb, isPrimary: async (query) => (await mariadb.identify(query)).isPrimary },
    async untilReady(project) {
      for (const name of namesOf('db')) await project.until(name, 'SELECT 1', /1/)
      await project.query(
        'db1',
        `CREATE USER app IDENTIFIED BY '${PASSWORD}', copier IDENTIFIED BY '${PASSWORD}';
        GRANT REPLICATION SLAVE ON *.* TO copier; GRANT ALL ON shop.* TO app;
        CREATE DATABASE shop; CREATE TABLE shop.written (id VARCHAR(32) PRIMARY KEY)`,
      )
      for (const name of ['db2', 'db3']) {
        await project.query(name, follow)
        await project.until(name, 'SELECT COUNT(*) FROM shop.written', /0/)
      }
    },
  }
}

/** Any of patroni1 to patroni3 may become the leader. They announce their addresses, and etcd1 to etcd3 their names. */
export function patroniStack(options: StackOptions = {}): Stack {
  const configuration = {
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: { ...SHORT_LEASE, postgresql: { use_pg_rewind: true } },
      initdb: ['no-sync', { 'wal-segsize': '1' }],
    },
    postgresql: {
      data_dir: `${PGDATA}/pg`,
      basebackup: [{ checkpoint: 'fast' }, 'no-sync'],
      parameters: { shared_buffers: '8MB' },
      pg_hba: ['local all all trust', 'host all,replication all all scram-sha-256'],
    },
  }
  return {
    services: {
      ...etcdStack(options).services,
      ...three('patroni', [8008, 5432], options, (name) => ({
        image: 'patroni',
        hostname: name,
        environment: {
          PATRONI_NAME: name,
          PATRONI_SCOPE: 'shop',
          PATRONI_ETCD3_HOSTS: namesOf('etcd')
            .map((store) => `'${store}:2379'`)
            .join(),
          PATRONI_SUPERUSER_USERNAME: 'postgres',
          PATRONI_SUPERUSER_PASSWORD: PASSWORD,
          PATRONI_REPLICATION_USERNAME: 'replicator',
          PATRONI_REPLICATION_PASSWORD: PASSWORD,
        },
        volumes: [`${name}:${PGDATA}`, './patroni.yml:/etc/patroni.yml:ro'],
      })),
    },
    files: { 'patroni.yml': JSON.stringify(configuration) },
    members: namesOf('patroni'),
    client: POSTGRES_CLIENT,
    async untilReady(project) {
      const primary = await until('a leader with two standbys', PATIENCE_MS, async () => {
        const { members } = project.stack
        const counts = await Promise.all(members.map((member) => project.query(member, STREAMING).catch(() => '')))
        return members[counts.indexOf('2')] ?? delay(500, undefined)
      })
      await project.query(primary, TABLE)
    },
  }
}

/** The commands of redis2 and redis3 make them replicas of redis1. The sentinels keep their state in volumes. */
export function sentinelStack(options: StackOptions = {}): Stack {
  const sentinel = (name: string): string => `[ -f sentinel.conf ] || cat >sentinel.conf <<END
requirepass $$REDIS_PASSWORD
sentinel resolve-hostnames yes
sentinel announce-hostnames yes
sentinel announce-ip ${name}
sentinel monitor shop redis1 6379 2
sentinel auth-pass shop $$REDIS_PASSWORD
sentinel down-after-milliseconds shop 5000
sentinel failover-timeout shop 10000
END
exec docker-entrypoint.sh redis-server /data/sentinel.conf --sentinel`
  const shared = (name: string): ComposeService => ({
    image: 'redis',
    environment: { REDIS_PASSWORD: PASSWORD },
    volumes: [`${name}:/data`],
  })
  return {
    services: {
      ...three('redis', [6379], options, (name, index) => ({
        ...shared(name),
        command: [
          ...['redis-server', '--appendonly', 'yes', '--repl-diskless-sync-delay', '0', '--replica-announce-ip', name],
          ...['--requirepass', PASSWORD, '--masterauth', PASSWORD],
          ...(index === 0 ? [] : ['--replicaof', 'redis1', '6379']),
        ],
      })),
      ...three('sentinel', [SENTINEL_PORT], options, (name) => ({
        ...shared(name),
        command: ['sh', '-c', sentinel(name)],
        depends_on: namesOf('redis'),
      })),
    },
    members: namesOf('redis'),
    client: { ...redis, isPrimary: async (query) => (await query('role')).startsWith('master') },
    async lookUp(project) {
      const reply = await project.query('sentinel3', 'sentinel get-master-addr-by-name shop', SENTINEL_PORT)
      return reply.split('\n')[0] ?? ''
    },
    async untilReady(project) {
      for (const name of namesOf('sentinel'))
        await project.until(name, 'info sentinel', /slaves=2,sentinels=3/, SENTINEL_PORT)
    },
  }
}

/** mongo1 to mongo3, without access control. */
export function mongodbStack(options: StackOptions = {}): Stack {
  const members = namesOf('mongo')
  const hello = '{"hello":1}'
  return {
    services: three('mongo', [27017], options, (name) => ({
      image: 'mongo',
      command: [
        ...'mongod --replSet rs --bind_ip_all --quiet --wiredTigerCacheSizeGB 0.25 --oplogSize 64'.split(' '),
        '--setParameter=diagnosticDataCollectionEnabled=false',
        '--setParameter=shutdownTimeoutMillisForSignaledShutdown=100',
      ],
      volumes: [`${name}:/data/db`],
    })),
    members,
    client: {
      ...mongodb,
      async keys(query) {
        const command = { distinct: 'written', key: '_id', $db: 'shop', $readPreference: { mode: 'nearest' } }
        return JSON.parse(await query(JSON.stringify(command))).values
      },
      isPrimary: async (query) => JSON.parse(await query(hello)).isWritablePrimary,
    },
    async untilReady(project) {
      for (const name of members) await project.until(name, hello, /"ok":1/)
      const hosts = members.map((name) => ({ host: `${name}:27017` }))
      await project.query(
        'mongo1',
        JSON.stringify(initiateCommand(hosts, { electionTimeoutMillis: 5_000, heartbeatIntervalMillis: 1_000 })),
      )
      for (const name of members) await project.until(name, hello, /"primary":/)
    },
  }
}

/** Three combined nodes. Each announces `kafka-N:19092` to its peers, and a published port of localhost to clients. */
export function kafkaStack(): Stack {
  const members = namesOf('kafka-')
  return {
    services: three('kafka-', [], {}, (name, index) => ({
      image: 'apache/kafka',
      hostname: name,
      ports: [`${29092 + index}:9092`],
      environment: {
        CLUSTER_ID: 'cXVvcmF0ZS10ZXN0LWJlZA',
        KAFKA_NODE_ID: String(index + 1),
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_CONTROLLER_QUORUM_VOTERS: NUMBERS.map((id) => `${id}@kafka-${id}:9093`).join(),
        KAFKA_LISTENERS: 'PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092',
        KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${name}:19092,PLAINTEXT_HOST://localhost:${29092 + index}`,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
        KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_LOG_DIRS: '/var/lib/kafka/data',
        KAFKA_LOG_CLEANER_DEDUPE_BUFFER_SIZE: '4194304',
      },
    })),
    members,
    async untilReady(project) {
      for (const name of members)
        await until(`${name} to start`, PATIENCE_MS, async () => (await project.docker('logs', name)).includes(STARTED))
    },
  }
}
