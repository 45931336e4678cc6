/** The cluster breaks first, and Quorate arrives afterwards. */
import { existsSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, it } from 'vitest'
import {
  canRun,
  CLUSTER,
  DATA,
  deploy,
  MEMBERS,
  PATIENCE_MS,
  mariadb,
  redis,
  patroni,
  postgres,
  type Site,
} from '../../bed'
import { declareWithLogs, deployForCauses } from '../../bed/causes/prepare'
import { BedConsole } from '../../bed/console'
import { patroniWith, SHORT_LEASE } from '../../bed/engines/patroni'
import { FOLDERS, PARAMETERS } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { until } from '../../integration/support/until'

const HOSTS = ['--hosts', MEMBERS.join()]

const copiesOfLogs = ({ db, bed }: Site): string[] =>
  db.hosts.map((host) => {
    const file = path.join(bed.directory, `${host.name}.log`)
    writeFileSync(file, host.log(db.engine.service))
    return file
  })

describe.runIf(canRun(postgres, patroni)).concurrent('after the page', () => {
  it('a cluster whose members cannot start is diagnosed, attached, and seen to recover', async ({ expect }) => {
    await using site = await deploy(postgres, { consoles: 0 })
    const { db, bed } = site
    for (const host of db.hosts) {
      await host.run('echo "hots all all all trust" >>pg/pg_hba.conf')
      await host.stop('postgres')
      await host.start('postgres')
      await until('a failed start', PATIENCE_MS, () => host.log('postgres').includes('could not load'))
    }
    const quorate = new BedConsole(bed, 'console', {})
    const login = ['--user', 'quorate', '--password-file', site.passwordFile]
    const recording = path.join(bed.directory, 'down.qrec')
    const down = {
      title: 'Cluster down: none of its 3 members is running',
      rootCause: { kind: 'bad-setting' },
      nextStep: { code: 'correct-setting' },
    }
    const [seen, blind, logged] = await Promise.all([
      quorate.cli('diagnose', `postgres://${db.endpoint('n1')}`, ...login, ...HOSTS, '--save', recording),
      quorate.cli('diagnose', postgres.address(db), ...login),
      quorate.cli('diagnose', '--logs', ...copiesOfLogs(site)),
    ])
    expect.soft(seen).toMatchObject({ code: 4, json: { incidents: [down], recording } })
    expect.soft(blind).toMatchObject({ code: 1, json: { cluster: { summary: { state: 'unknown' } } } })
    expect.soft(blind.stdout).toContain('--hosts')
    expect.soft(logged.json).toMatchObject({ incidents: [{ rootCause: down.rootCause }] })
    expect.soft(existsSync(quorate.dataDirectory)).toBe(false)
    expect.soft(await quorate.host.run('ls /tmp')).not.toContain('quorate-diagnose')

    await quorate.start()
    expect.soft((await quorate.cli('open', recording)).json).toMatchObject({ incident: down })
    const attach = ['cluster', 'attach', postgres.address(db), CLUSTER, ...login]
    expect
      .soft(await quorate.cli(...attach))
      .toMatchObject({ code: 3, stdout: expect.stringContaining('--allow-down') })
    await quorate.succeed(...attach, '--allow-down')
    const open = () => quorate.call('incidents.list', { clusterId: null, fromMs: Date.now(), toMs: null, limit: 9 })
    await until('an incident', PATIENCE_MS, async () => (await open()).length > 0)
    await quorate.succeed('cluster', 'service', CLUSTER, '--detect', '--yes')
    const isExplained = async () =>
      (await open()).some(
        ({ judgement }) =>
          judgement.cause?.kind === 'bad-setting' &&
          judgement.writes.state === 'stopped' &&
          judgement.nextStep?.code === down.nextStep.code,
      )
    await until('the cause', PATIENCE_MS, isExplained)
    expect.soft(await quorate.cli('diagnose', CLUSTER)).toMatchObject({ code: 4, json: { incidents: [down] } })

    for (const host of db.hosts) {
      await host.run('sed -i /^hots/d pg/pg_hba.conf')
      await host.start('postgres')
    }
    await site.startWriter()
    await until('the end of the incident', PATIENCE_MS, async () => (await open()).length === 0)
    await quorate.host.stop('quorate')
    const after = await quorate.cli('diagnose', CLUSTER)
    expect(after).toMatchObject({ code: 0, json: { incidents: [{ rootCause: down.rootCause }] } })
  })

  it('the collector’s log of a PostgreSQL that Patroni cannot start is found', async ({ expect }) => {
    const engine = patroniWith(SHORT_LEASE, undefined, { parameters: { ...PARAMETERS, logging_collector: 'on' } })
    await using site = await deploy(engine, { consoles: 0 })
    const { db, bed } = site
    await bed.host('n1').run(`chmod g+w pg; kill -QUIT $(head -n 1 ${FOLDERS.pgdata}/postmaster.pid)`)
    await until('a failover', PATIENCE_MS, () => db.hosts.some((host) => host.log('patroni').includes('promoted self')))
    const quorate = new BedConsole(bed, 'console', {})
    const found = await quorate.cli('diagnose', `patroni://${db.endpoint('n1')}`, ...HOSTS)
    expect(found.stdout).not.toContain('probably killed')
    expect(found.stdout).toContain('received immediate shutdown request')
    expect(found.json).toMatchObject({
      incidents: [{ rootCause: { kind: 'no-permission' }, nextStep: { code: 'correct-permissions' } }],
    })
  })
})

it.runIf(canRun(mariadb)).concurrent('failed logins alone are quoted, and are no incident', async ({ expect }) => {
  await using site = await deployForCauses(mariadb)
  const { db, bed } = site
  await bed.host('app').serve('client', ['sh', '-c', 'while sleep 0.5; do mariadb -h n1 -u app -poutdated; done'])
  const quorate = new BedConsole(bed, 'console', { clusters: declareWithLogs(site) })
  await until('a failed login', PATIENCE_MS, () => bed.host('n1').log(db.engine.service).includes('Access denied'))
  const { json } = await quorate.cli('diagnose', CLUSTER, '--config', `${DATA}/quorate.yaml`)
  expect(json).toMatchObject({
    incidents: [],
    failedLogins: expect.arrayContaining([expect.objectContaining({ text: expect.stringContaining("user 'app'") })]),
  })
})

describe.concurrent('the files of a declared cluster that is down show its newest member', () => {
  const rows = [
    { engine: postgres, dataDir: FOLDERS.pgdata },
    { engine: mariadb, dataDir: `${DATA}/db` },
    { engine: REPAIRABLE.mysql, dataDir: `${DATA}/db` },
    { engine: redis, dataDir: DATA, settings: ['appendonly no', 'save 3600 1'] },
  ]
  for (const { engine, dataDir, settings = [] } of rows)
    it.runIf(canRun(engine))(engine.name, async ({ expect }) => {
      await using site = await deploy(engine, {
        consoles: 0,
        sshUser: 'sudoer',
        settings: (name) => (engine.port === 3306 && name === 'n1' ? ['read_only=0'] : settings),
      })
      const { db, bed } = site
      const writer = await site.startWriter()
      await Promise.all(['n2', 'n3'].map((name) => bed.host(name).stop(engine.service)))
      await writer.untilWriting()
      await writer.stop()
      // Redis records its offset only when it saves.
      await bed.host('n1')[engine === redis ? 'stop' : 'kill'](engine.service)
      const members = Object.fromEntries(
        MEMBERS.map((name) => [name, { service: { ...site.serviceOf(name), dataDir } }]),
      )
      const quorate = new BedConsole(bed, 'console', { clusters: [{ ...site.declaration(), members }] })
      const { code, stdout } = await quorate.cli('diagnose', CLUSTER, '--config', `${DATA}/quorate.yaml`, '--for', '3s')
      expect(stdout).toContain(`Treat ${db.endpoint('n1')} as the most advanced member`)
      expect(code).toBe(4)
      expect(existsSync(quorate.dataDirectory)).toBe(false)
    })
})
