/** Patroni and its etcd on three machines with systemd, with the names and paths of a real installation. */
import { realpathSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { present } from '#core/base'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { etcd, PASSWORD, patroni, type Bed, type Engine } from '../../bed'
import { BedConsole } from '../../bed/console'
import { Database } from '../../bed/database'
import { SHORT_LEASE } from '../../bed/engines/patroni'
import { logInTo, STREAMING } from '../../bed/engines/postgres'
import { Machine, type Cgroup } from '../../bed/systemd/machine'
import { debianRoot } from '../../bed/systemd/root'
import { serveEtcd } from '../../recipes/etcd'
import { servePatroni } from '../../recipes/patroni'
import { fileText, type Place } from '../../recipes/place'

export const HOSTS = ['db1', 'db2', 'db3'] as const
const ETCD = { unit: 'etcd.service', runAs: 'etcd', dataDir: '/var/lib/etcd', binDir: '/usr/local/bin' }
const PATRONI = {
  unit: 'patroni.service',
  runAs: 'postgres',
  pgdata: '/var/lib/postgresql/15/main',
  binDir: '/usr/lib/postgresql/15/bin',
  configFile: '/etc/patroni.yml',
}
type Unit = typeof ETCD | typeof PATRONI

const SCHEMA = `create role app login; create role analyst login; create role deploy login;
  create role quorate login password '${PASSWORD}' in role pg_monitor, pg_signal_backend;
  create table orders (id text primary key, placed_at timestamptz default now());
  alter table orders owner to deploy; grant insert on orders to app; grant select on orders to analyst`

const shop: Engine = {
  ...patroni,
  logIn: logInTo({ database: 'shop', application_name: 'checkout' }),
  write: (query, key) => query(`insert into orders (id) values ('${key}')`),
  keys: async (query) => (await query('select id from orders')).split('\n'),
}

export interface Stack {
  readonly db: Database
  readonly machines: readonly [Machine, Machine, Machine]
  readonly quorate: BedConsole
}

const memberOn = (host: string, prefix: string): string => host.replace('db', prefix)

/** The machines' image has only Debian's older versions. */
function sharedPrograms(): Record<string, string> {
  const programs = (name: string): string => present(currentPrograms(name), `${name} is installed`)
  const python = realpathSync('/usr/bin/python3')
  const library = `/usr/lib/${path.basename(python)}`
  return {
    '/usr/local/bin/etcd': `${programs('etcd')}/etcd`,
    '/opt/patroni': `${programs('patroni')}/../venv`,
    '/usr/bin/python3': python,
    [library]: library,
  }
}

const INSTALL = `install -d -m 700 -o etcd ${ETCD.dataDir}
  sed '1c#!/opt/patroni/bin/python3' /opt/patroni/bin/patroni | install /dev/stdin /usr/local/bin/patroni
  echo 'Defaults !pam_acct_mgmt, !pam_session, !fqdn' >/etc/sudoers.d/bed
  echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops`

/** Like Patroni's own unit, it does not restart a process that was killed. */
const unitOn = (machine: Machine, prefix: string, { unit, runAs }: Unit): Place<Promise<void>> => ({
  name: memberOn(machine.host.name, prefix),
  run: (command) => machine.run(command.join(' ')),
  write: (file, lines) => machine.host.write(`root${file}`, fileText(lines)),
  async serve(command) {
    const lines = ['[Service]', `User=${runAs}`, `ExecStart=${command.join(' ')}`, 'KillMode=process']
    await machine.append(`/etc/systemd/system/${unit}`, lines)
    await machine.run(`systemctl start ${unit}`)
  },
})

function startEtcd(db: Database, machine: Machine): Promise<void> {
  return serveEtcd(unitOn(machine, 'etcd', ETCD), {
    clientUrl: `http://${db.endpoint(machine.host.name, etcd.port)}`,
    peers: Object.fromEntries(HOSTS.map((host) => [memberOn(host, 'etcd'), `http://${db.endpoint(host, 2380)}`])),
    flags: [`--data-dir=${ETCD.dataDir}`, '--heartbeat-interval=200', '--election-timeout=2000'],
  })
}

function startPatroni(db: Database, machine: Machine): Promise<void> {
  const login = (username: string) => ({ username, password: PASSWORD })
  return servePatroni(unitOn(machine, 'pg', PATRONI), {
    file: PATRONI.configFile,
    apiEndpoint: db.endpoint(machine.host.name),
    databaseEndpoint: db.endpoint(machine.host.name, shop.port),
    dcs: SHORT_LEASE,
    etcd3: { hosts: db.endpoints(etcd.port) },
    postgresql: {
      data_dir: PATRONI.pgdata,
      bin_dir: PATRONI.binDir,
      authentication: { superuser: login('postgres'), replication: login('replicator') },
      pg_hba: ['local all all trust', 'host all,replication all all trust'],
      parameters: { shared_buffers: '16MB', log_lock_waits: 'on' },
    },
  })
}

function configOf(db: Database, name: string): object {
  const dbPasswordFile = path.join(db.bed.directory, 'password')
  writeFileSync(dbPasswordFile, PASSWORD, { mode: 0o600 })
  const members = (prefix: string, files: Unit) => {
    const [stop, start] = ['stop', 'start'].map((verb) => `sudo -n systemctl ${verb} ${files.unit}`)
    return Object.fromEntries(
      HOSTS.map((host) => [memberOn(host, prefix), { service: { host, stop, start, ...files } }]),
    )
  }
  const store = { name: `${name}-etcd`, address: `etcd://${db.endpoints(etcd.port)}`, members: members('etcd', ETCD) }
  const cluster = {
    name,
    address: `${shop.address(db)}?database=shop`,
    dbUser: 'quorate',
    dbPasswordFile,
    dependsOn: store.name,
    members: members('pg', PATRONI),
  }
  return {
    clusters: [cluster, store].map((each) => ({ ...each, mode: 'operate' })),
    // Every host of the bed reports the load of the whole machine.
    rules: { 'host-cpu': { enabled: false } },
  }
}

/** The primary is pg1. The console is configured, and not started. */
export async function deployStack(bed: Bed, cgroup: Cgroup, name: string): Promise<Stack> {
  const [db, bare] = [new Database(bed, shop, HOSTS), new Database(bed, patroni, HOSTS)]
  async function boot(host: string): Promise<Machine> {
    const machine = await Machine.boot(bed.host(host), await debianRoot(), cgroup, sharedPrograms())
    await machine.run(INSTALL)
    await startEtcd(db, machine)
    return machine
  }
  const machines = await Promise.all([boot('db1'), boot('db2'), boot('db3')])
  const [first, ...standbys] = machines
  try {
    await startPatroni(db, first)
    await bare.until('db1', 'select pg_is_in_recovery()', /f/)
    await bare.query('db1', 'create database shop')
    await db.query('db1', SCHEMA)
    await Promise.all(standbys.map((machine) => startPatroni(db, machine)))
    await db.until('db1', STREAMING, /2/)
  } catch (cause) {
    throw new Error((await Promise.all(machines.map((machine) => machine.journal()))).join('\n'), { cause })
  }
  return { db, machines, quorate: new BedConsole(bed, 'console', configOf(db, name)) }
}
