/** Clusters of Debian's packages, with their own units, users, paths and defaults. */
import { grantsOf, operatorGrantsOf, redisOperatorGrants } from '../../integration/engines/support/grants'
import { serveEtcd } from '../../recipes/etcd'
import { servePatroni } from '../../recipes/patroni'
import { fileText, type Place } from '../../recipes/place'
import type { Database } from '../database'
import { MEMBERS, PASSWORD, type Engine } from '../engine'
import { mariadb } from '../engines/mysql'
import { patroni, SHORT_LEASE } from '../engines/patroni'
import { HBA, postgres, SCHEMA, STREAMING } from '../engines/postgres'
import { sentinel, SENTINEL_PORT } from '../engines/sentinel'
import type { Machine } from './machine'

export interface Package {
  /** For its client and its logins. */
  readonly engine: Engine
  /** The owner of the data. */
  readonly user: string
  readonly storeUser?: string
  /** The first is the server's. */
  readonly units: readonly [string, ...string[]]
  /** The first machine becomes the primary. */
  install(db: Database, machines: readonly Machine[]): Promise<void>
}

const PG = { unit: 'postgresql@15-main.service', data: '/var/lib/postgresql/15/main', etc: '/etc/postgresql/15/main' }

export const debianPostgres: Package = {
  engine: postgres,
  user: 'postgres',
  units: [PG.unit],
  async install(db, machines) {
    const source = `host=${db.bed.host('n1').address} user=postgres`
    for (const machine of machines) {
      const { name } = machine.host
      await machine.run(`pg_createcluster 15 main -- --no-sync --wal-segsize=1; : >${PG.etc}/pg_hba.conf`)
      await machine.append(`${PG.etc}/pg_hba.conf`, HBA)
      await machine.append(`${PG.etc}/conf.d/bed.conf`, [
        "listen_addresses = '*'",
        'wal_log_hints = on',
        'wal_keep_size = 64MB',
      ])
      if (name !== 'n1')
        await machine.run(
          `rm -r ${PG.data}; runuser -u postgres -- pg_basebackup -d '${source}' -D ${PG.data} -R -C -S ${name} -c fast`,
        )
      await machine.run(`systemctl daemon-reload; systemctl start ${PG.unit}`)
    }
    await db.query('n1', SCHEMA + operatorGrantsOf('postgres', PASSWORD).join('\n'))
    await db.until('n1', STREAMING, /2/)
  },
}

/** Debian's unit starts the server. That of etcd takes its flags from DAEMON_ARGS. */
const inUnit = (machine: Machine): Place<Promise<void>> => ({
  name: machine.host.name,
  run: (command) => machine.run(command.join(' ')),
  write: (file, lines) => machine.host.write(`root${file}`, fileText(lines)),
  async serve([program, ...flags]) {
    const others = flags.filter((flag) => !flag.startsWith('--name='))
    await machine.append(`/etc/default/${program}`, [`DAEMON_ARGS=${others.join(' ')}`])
    await machine.run(`systemctl start --no-block ${program}`)
  },
})

/** It has no login for Quorate, and only the bed's switch may log in without a password. */
export const debianPatroni: Package = {
  engine: patroni,
  user: 'postgres',
  storeUser: 'etcd',
  units: ['patroni.service', 'etcd.service'],
  async install(db, machines) {
    for (const machine of machines)
      await serveEtcd(inUnit(machine), {
        clientUrl: `http://${db.endpoint(machine.host.name, 2379)}`,
        peers: Object.fromEntries(MEMBERS.map((name) => [name, `http://${db.endpoint(name, 2380)}`])),
        flags: ['--heartbeat-interval=300', '--election-timeout=3000'],
      })
    await Promise.all(machines.map((machine) => machine.run('systemctl start etcd')))
    for (const machine of machines) {
      const login = (username: string) => ({ username, password: PASSWORD })
      await servePatroni(inUnit(machine), {
        file: '/etc/patroni/config.yml',
        apiEndpoint: db.endpoint(machine.host.name),
        databaseEndpoint: db.endpoint(machine.host.name, patroni.port),
        dcs: { ...SHORT_LEASE, retry_timeout: 9 },
        etcd3: { hosts: db.endpoints(2379) },
        postgresql: {
          data_dir: PG.data,
          bin_dir: '/usr/lib/postgresql/15/bin',
          authentication: { superuser: login('postgres'), replication: login('copier') },
          pg_hba: HBA.with(1, `host all all ${db.bed.switch.address}/32 trust`),
          parameters: { shared_buffers: '16MB' },
        },
      })
      await db.until('n1', 'select pg_is_in_recovery()', /f/)
    }
    await db.until('n1', STREAMING, /2/)
  },
}

const mariadbUsers = (): string[] => [
  'SET sql_log_bin = 0;',
  ...['root', 'app', 'copier'].map((user) => `CREATE USER ${user} IDENTIFIED BY '${PASSWORD}';`),
  'GRANT ALL ON *.* TO root WITH GRANT OPTION;',
  'GRANT REPLICATION SLAVE ON *.* TO copier;',
  'GRANT ALL ON shop.* TO app;',
  ...grantsOf('mariadb', /^CREATE USER quorate |^GRANT .* TO quorate;/, PASSWORD),
  ...operatorGrantsOf('mariadb', PASSWORD),
]

const mariadbWith = (enabled: string): Package => ({
  engine: mariadb,
  user: 'mysql',
  units: ['mariadb.service'],
  async install(db, machines) {
    const source = `MASTER_HOST = '${db.bed.host('n1').address}', MASTER_USER = 'copier', MASTER_PASSWORD = '${PASSWORD}'`
    const options =
      'bind-address=0.0.0.0 skip-name-resolve log-bin=log log-slave-updates read_only=1 innodb-log-file-size=8M'
    for (const [at, machine] of machines.entries()) {
      await machine.append('/etc/mysql/mariadb.conf.d/90-bed.cnf', [
        '[mysqld]',
        `server-id=${at + 1}`,
        `report-host=${machine.host.address}`,
        ...options.split(' '),
      ])
      await machine.run(`mariadb-install-db --user=mysql --skip-test-db --skip-log-bin
        install -d -m 700 -o mysql /var/lib/mysql.quorate
        systemctl disable --now mariadb.socket
        systemctl enable --now ${enabled}`)
      await machine.run(
        'mariadb',
        [
          ...mariadbUsers(),
          at === 0
            ? 'SET GLOBAL read_only = 0;'
            : `CHANGE MASTER TO ${source}, MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1; START SLAVE;`,
        ].join('\n'),
      )
    }
    await db.query('n1', 'CREATE DATABASE shop; CREATE TABLE shop.written (id VARCHAR(32) PRIMARY KEY)')
    for (const member of MEMBERS) await db.until(member, 'SHOW TABLES FROM shop', /written/)
  },
})

export const debianMariadb = mariadbWith('mariadb.service')
/** As the package of 10.11.18 installs it. */
export const debianMariadbWithSocket = mariadbWith('mariadb.socket mariadb.service')

function redisAccess(monitor: RegExp, at: number): string[] {
  const grants = [...grantsOf('redis', monitor, PASSWORD), redisOperatorGrants(PASSWORD)[at] ?? '']
  return [`requirepass ${PASSWORD}`, ...grants.map((line) => line.replace('ACL SETUSER', 'user'))]
}

export const debianRedis: Package = {
  engine: sentinel,
  user: 'redis',
  units: ['redis-server.service', 'redis-sentinel.service'],
  async install(db, machines) {
    const primary = `${db.bed.host('n1').address} ${sentinel.port}`
    for (const machine of machines) {
      const { name, address } = machine.host
      await machine.append('/etc/redis/redis.conf', [
        `bind ${address} 127.0.0.1`,
        `masterauth ${PASSWORD}`,
        'repl-diskless-sync-delay 0',
        ...redisAccess(/^ACL .*\+psubscribe/, 0),
        ...(name === 'n1' ? [] : [`replicaof ${primary}`]),
      ])
      await machine.run(`sed -i '/mymaster/d; /^user /d; /^sentinel myid/d' /etc/redis/sentinel.conf`)
      await machine.append('/etc/redis/sentinel.conf', [
        `bind ${address} 127.0.0.1`,
        `sentinel monitor shop ${primary} 2`,
        `sentinel auth-pass shop ${PASSWORD}`,
        'sentinel down-after-milliseconds shop 5000',
        'sentinel failover-timeout shop 10000',
        ...redisAccess(/^ACL .*\+sentinel\|/, 1),
      ])
      await machine.run('install -d -m 700 -o redis /var/lib/redis.quorate; systemctl enable --now redis-server')
      await db.until(name, 'info replication', /role:master|master_link_status:up/)
    }
    for (const machine of machines) await machine.run('systemctl enable --now redis-sentinel')
    for (const member of MEMBERS) await db.until(member, 'info sentinel', /slaves=2,sentinels=3/, SENTINEL_PORT)
  },
}
