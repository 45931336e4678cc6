/** Databases whose replicas never join, on three hosts: each is explained by `diagnose` and by a watching console. */
import { describe, it, type ExpectStatic } from 'vitest'
import {
  Bed,
  canRun,
  CLUSTER,
  MEMBERS,
  mongodb,
  PASSWORD,
  PATIENCE_MS,
  patroni,
  postgres,
  type Engine,
} from '../../bed'
import { BedConsole } from '../../bed/console'
import { galera } from '../../bed/engines/mysql'
import { patroniWith, SHORT_LEASE } from '../../bed/engines/patroni'
import { FOLDERS } from '../../bed/engines/postgres'
import { Site } from '../../bed/site'
import { asUser, DATA } from '../../bed/host'
import { until } from '../../integration/support/until'
import { initiateCommand, serveMongodb } from '../../recipes/mongodb'

const emptySite = async (engine: Engine): Promise<Site> =>
  new Site(await Bed.start([...MEMBERS, 'console', ...(engine.hosts ?? [])]), engine)

/** The start of an engine waits for replicas, which come only once the fault is healed. */
const startInVain = ({ db }: Site): void => void db.engine.start(db, () => []).catch(() => undefined)

const untilLogged = ({ bed }: Site, member: string, service: string, text: string): Promise<unknown> =>
  until(text, PATIENCE_MS, () => bed.host(member).services.has(service) && bed.host(member).log(service).includes(text))

/** `values` are what the cause must name. Returns the console, which goes on watching. */
async function expectExplained(expect: ExpectStatic, site: Site, values: readonly string[]): Promise<BedConsole> {
  const { bed, db, passwordFile } = site
  const quorate = new BedConsole(bed, 'console', {})
  const { monitor } = db.engine.users
  const login = monitor ? ['--user', monitor, '--password-file', passwordFile] : []
  const address = db.engine.address(db)
  const namesAll = (cause: unknown): boolean => values.every((each) => JSON.stringify(cause ?? '').includes(each))

  const { json, stdout } = await quorate.cli('diagnose', address, ...login, '--hosts', MEMBERS.join())
  const incidents = (json['incidents'] ?? []) as { rootCause: unknown }[]
  expect.soft(incidents.map(({ rootCause }) => rootCause)).toSatisfy((causes: unknown[]) => causes.some(namesAll))
  expect.soft(stdout).not.toContain('exited for an unknown reason')

  await quorate.start()
  await quorate.succeed('cluster', 'attach', address, CLUSTER, ...login)
  await quorate.succeed('cluster', 'service', CLUSTER, '--detect', '--yes')
  const causes = async () =>
    (await quorate.call('incidents.list', { clusterId: null, fromMs: Date.now(), toMs: null, limit: 9 })).map(
      ({ judgement }) => judgement.cause,
    )
  let last: unknown[] = []
  await until(
    'the cause',
    PATIENCE_MS,
    async () => (last = await causes()).some(namesAll),
    () => JSON.stringify(last),
  )
  expect(await endpointsOf(quorate)).toEqual(MEMBERS.map((member) => db.endpoint(member)))
  return quorate
}

async function endpointsOf(quorate: BedConsole): Promise<string[]> {
  const { moment } = await quorate.call('clusters.view', { clusterId: await quorate.clusterId() })
  return moment.expected.map(({ endpoint }) => endpoint).sort()
}

async function expectFormed(expect: ExpectStatic, { db }: Site, quorate: BedConsole): Promise<void> {
  const clusterId = await quorate.clusterId()
  await until('three members that vote and respond', PATIENCE_MS, async () => {
    const { moment, derivation } = await quorate.call('clusters.view', { clusterId })
    const responding = moment.observations.filter(({ reachability }) => reachability === 'ok')
    return derivation.state === 'quorate' && responding.length === 3 && moment.expected.every(({ voter }) => voter)
  })
  expect(await endpointsOf(quorate)).toEqual(MEMBERS.map((member) => db.endpoint(member)))
}

it.runIf(canRun(galera))('Galera: the port of the state transfer is dropped', async ({ expect }) => {
  await using site = await emptySite(galera)
  await site.bed.drop('n1', ['n2', 'n3'], { port: 4444 })
  startInVain(site)
  await untilLogged(site, 'n1', 'mariadbd', 'requested state transfer')
  await untilLogged(site, 'n3', 'mariadbd', 'wsrep_sst_rsync')
  await expectExplained(expect, site, ['join-unreachable', ':4444'])
})

it.runIf(canRun(patroni))('Patroni: pg_hba.conf lacks the replicas', async ({ expect }) => {
  const pg_hba = ['local all all trust', 'host all all all trust']
  await using site = await emptySite(patroniWith(SHORT_LEASE, undefined, { pg_hba }))
  startInVain(site)
  await untilLogged(site, 'n3', 'patroni', 'no pg_hba.conf entry')
  const quorate = await expectExplained(expect, site, ['join-rejected', 'replication', 'n1'])
  expect((await quorate.cli('diagnose', CLUSTER)).stdout).toContain('no pg_hba.conf entry')
  await site.bed.host('n1').run('echo host replication all all trust >>pg/pg_hba.conf')
  await site.db.query('n1', 'select pg_reload_conf()')
  await expectFormed(expect, site, quorate)
})

/** Moves the data directory to `copy`, and gives a new one these files. */
function initialiseAgain(files: string): string {
  const asOwner = `${asUser('postgres')} ${FOLDERS.binDir}`
  return `mv pg copy; ${asOwner}/initdb -D pg -A trust --no-sync --wal-segsize=1
    echo "create role quorate login password '${PASSWORD}' in role pg_monitor" | ${asOwner}/postgres --single -D pg postgres
    cp -a ${files} pg`
}

describe.runIf(canRun(postgres))('PostgreSQL', () => {
  /** Leaves no trace of the time in which the standbys have streamed. */
  async function restartedWith(scripts: Readonly<Record<string, string>>): Promise<Site> {
    const site = await emptySite(postgres)
    await postgres.start(site.db, () => [])
    for (const host of site.db.hosts) await host.stop('postgres')
    for (const host of site.db.hosts) {
      await host.run(`${scripts[host.name] ?? ''}\n: >/run/services/postgres.log`)
      await host.start('postgres')
      await untilLogged(site, host.name, 'postgres', 'ready to accept')
    }
    return site
  }

  it('the primary listens on loopback', async ({ expect }) => {
    await using site = await restartedWith({ n1: `echo "listen_addresses = '127.0.0.1'" >>pg/postgresql.conf` })
    await expectExplained(expect, site, ['10.77.0.1:5432', '127.0.0.1:5432'])
  })

  it('primary_conninfo has the wrong port', async ({ expect }) => {
    await using site = await restartedWith({ n3: 'sed -i s/port=5432/port=5433/ pg/postgresql.auto.conf' })
    await expectExplained(expect, site, ['10.77.0.1:5433', '10.77.0.1:5432'])
  })

  it('a standby was initialised instead of copied', async ({ expect }) => {
    await using site = await restartedWith({ n3: initialiseAgain('copy/*.conf copy/standby.signal') })
    const identifiers = ['n1', 'n3'].map((member) =>
      site.db.query(member, 'select system_identifier from pg_control_system()'),
    )
    const quorate = await expectExplained(expect, site, await Promise.all(identifiers))
    const host = site.bed.host('n3')
    await host.stop('postgres')
    await host.run('rm -r pg; mv copy pg')
    await host.start('postgres')
    await expectFormed(expect, site, quorate)
  })
})

describe.runIf(canRun(mongodb))('MongoDB', () => {
  /** Nothing is initiated, since `rs.initiate()` needs every member. */
  async function startedWith(config: (member: string) => readonly string[]): Promise<Site> {
    const site = await emptySite(mongodb)
    for (const host of site.db.hosts) {
      const place = host.place('mongod')
      place.write('mongod.conf', config(host.name))
      // The name of the set is in the file.
      const serve = ([program = '', _flag, _name, ...rest]: readonly string[]) => place.serve([program, ...rest])
      await serveMongodb({ ...place, serve }, DATA, ['--config', `${DATA}/mongod.conf`])
    }
    for (const member of MEMBERS) await untilLogged(site, member, 'mongod', 'Waiting for connections')
    return site
  }
  const configOf = (bindIp: string, name: string) => [
    'net:',
    `  bindIp: ${bindIp}`,
    'replication:',
    `  replSetName: ${name}`,
  ]

  it('a member is bound to loopback', async ({ expect }) => {
    await using site = await startedWith((member) => configOf(member === 'n3' ? '127.0.0.1' : '0.0.0.0', 'rs'))
    await expectExplained(expect, site, ['10.77.0.3:27017', '127.0.0.1:27017'])
  })

  it('a member has another replSetName', async ({ expect }) => {
    await using site = await startedWith((member) => configOf('0.0.0.0', member === 'n3' ? 'shop' : 'rs'))
    const quorate = await expectExplained(expect, site, ['replSetName', 'shop'])
    const { bed, db } = site
    await bed.host('n3').stop('mongod')
    await bed.host('n3').run('sed -i s/shop/rs/ mongod.conf')
    await bed.host('n3').start('mongod')
    const members = MEMBERS.map((member) => ({ host: db.endpoint(member) }))
    await db.until('n1', JSON.stringify(initiateCommand(members, { electionTimeoutMillis: 2_000 })), /"ok":1/)
    await expectFormed(expect, site, quorate)
  })
})

it.runIf(canRun(postgres))('two primaries are refused, and setup keeps members that are silent', async ({ expect }) => {
  await using site = await emptySite(postgres)
  const { bed, db, passwordFile } = site
  await postgres.start(db, () => [])
  await bed.host('n3').stop('postgres')
  await bed.host('n3').run(initialiseAgain('copy/postgresql.conf copy/pg_hba.conf'))
  await bed.host('n3').start('postgres')
  await db.until('n3', 'select 1', /1/)
  const quorate = new BedConsole(bed, 'console', {})
  await quorate.start()
  const target = [postgres.address(db), CLUSTER, '--user', 'quorate', '--password-file', passwordFile]
  expect((await quorate.cli('cluster', 'attach', ...target)).json).toMatchObject({
    error: { code: 'different-clusters' },
  })
  for (const host of db.hosts) await host.stop('postgres')
  expect((await quorate.cli('cluster', 'setup', ...target, '--yes')).json).toMatchObject({ complete: false })
  expect(await endpointsOf(quorate)).toEqual(MEMBERS.map((member) => db.endpoint(member)))
})
