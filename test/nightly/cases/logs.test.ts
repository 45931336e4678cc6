/** The logs of real engines, read over SSH by an ordinary user, or from the engine itself. */
import { existsSync } from 'node:fs'
import { describe, test } from 'vitest'
import type { LogPage } from '#contract/logs'
import {
  canRun,
  CLUSTER,
  DATA,
  deploy,
  etcd,
  mariadb,
  mongodb,
  mysql,
  patroni,
  postgres,
  sentinel,
  type Site,
} from '../../bed'
import { nats } from '../../bed/engines/nats'
import { zookeeper } from '../../bed/engines/zookeeper'
import { built } from '../../integration/support/built'

const LAYOUT = { hasRoute: false, isDeclared: false, sshUser: 'plain' } as const
const JOURNALD = '/lib/systemd/systemd-journald'

async function logsOf({ quorate }: Site, ...argv: string[]) {
  const reply = await quorate.cli('logs', CLUSTER, ...argv)
  return { ...reply, ...(reply.json as unknown as LogPage) }
}
const setSource = ({ quorate, db }: Site, ...flags: string[]) =>
  quorate.succeed('cluster', 'service', CLUSTER, db.endpoint('n1'), '--host', 'n1', ...flags)

for (const engine of [etcd, sentinel, mariadb, mysql, mongodb, nats, zookeeper])
  test.runIf(canRun(engine)).concurrent(`the log of ${engine.name}`, async ({ expect }) => {
    const serviceOptions = { logFiles: [`/run/services/${engine.service}.log`] }
    await using site = await deploy({ ...engine, serviceOptions }, { ...LAYOUT, isDeclared: true })
    await site.bed.host('n2').run(`chmod 600 ${serviceOptions.logFiles.join()}`)
    if (engine === mysql) await site.db.query('n1', 'GRANT SELECT ON performance_schema.error_log TO quorate')
    const { entries, stdout } = await logsOf(site)
    const own = entries.filter(({ source }) => source === 'file')
    expect(own.filter(({ severity, isTimeEstimated }) => severity && !isTimeEstimated).length).toBeGreaterThan(
      own.length * 0.6,
    )
    expect(stdout).not.toContain('sesame')
    expect(entries.some(({ source, code }) => source === 'engine' && code)).toBe([mysql, mongodb].includes(engine))
  })

test.runIf(canRun(patroni)).concurrent('Patroni, its PostgreSQL and its store are merged', async ({ expect }) => {
  await using site = await deploy(patroni, LAYOUT)
  const { quorate, db } = site
  const store = db.endpoint('store', etcd.port)
  await setSource(site, '--log-file', '/run/services/patroni.log')
  await quorate.succeed('cluster', 'attach', store, 'dcs')
  await quorate.succeed('cluster', 'service', 'dcs', store, '--host', 'store', '--log-file', '/run/services/etcd.log')
  const on = (await quorate.call('clusters.list', {})).find(({ name }) => name === 'dcs')?.id ?? null
  await quorate.call('dependencies.set', { clusterId: await quorate.clusterId(), on })
  const programs = (await logsOf(site)).entries.filter(({ source }) => source === 'file').map(({ program }) => program)
  expect([...new Set(programs)]).toEqual(['etcd', 'patroni', 'postgres'])
})

describe.runIf(canRun(postgres)).concurrent('PostgreSQL', () => {
  test('permissions, formats, following, a hung host and no console', async ({ expect }) => {
    const settings = () => [
      'logging_collector=on',
      `log_destination='stderr,csvlog,jsonlog'`,
      `log_timezone='Asia/Shanghai'`,
      'log_statement=mod',
    ]
    await using site = await deploy(postgres, { ...LAYOUT, settings })
    const { quorate, db, bed } = site
    const file = (format: string): string => `${DATA}/pg/log/postgresql-2020-01-01_000000.${format}`
    await setSource(site, '--log-file', file('log'))
    expect
      .soft(await logsOf(site, db.endpoint('n1')))
      .toMatchObject({ code: 5, stderr: expect.stringContaining('inside the data directory') })
    bed.host('n1').write('/etc/sudoers.d/logs', 'ops ALL=(postgres) NOPASSWD: ALL\n')

    for (const statement of [
      `create role eve password 'sesame'; create table u (a text primary key check (a <> 'sesame2'))`,
      `insert into u values ('sesame'), ('sesame')`,
      `insert into u values ('sesame2')`,
      `select 'sesame'::int`,
      `select '{"a": sesame}'::json`,
      `select 1 'sesame'`,
      `select 1/0, '\n2020-01-01 00:00:00.000 UTC [1] PANIC:  sesame\n'`,
      `do $$ begin raise log 'received fast shutdown request'; end $$`,
    ])
      await db.query('n1', statement).catch(() => undefined)
    for (const format of ['csv', 'json', 'log']) {
      await setSource(site, '--log-file', file(format))
      const { entries, stdout } = await logsOf(site, '--since', '5m')
      expect.soft(stdout.match(/.*sesame.*/g), format).toBeNull()
      expect
        .soft(
          entries.filter(({ message }) => message.startsWith('received fast')),
          format,
        )
        .toMatchObject([{ isClientText: true }])
    }

    await quorate.host.serve('follow', [
      process.execPath,
      built.cliEntry,
      'logs',
      CLUSTER,
      '--follow',
      '--data',
      quorate.dataDirectory,
    ])
    for (const name of ['first', 'second']) {
      await db.query('n1', `create table ${name}_table (); select pg_rotate_logfile()`)
      await expect.poll(() => quorate.host.log('follow')).toContain(`${name}_table`)
    }
    expect(quorate.host.log('follow').match(/first_table/g)).toHaveLength(1)
    await quorate.host.stop('follow')

    const thaw = await bed.host('n1').freeze()
    expect.soft(await logsOf(site)).toMatchObject({ code: 3, stderr: expect.stringContaining('n1 did not respond') })
    await thaw()
    await quorate.host.stop('quorate')
    expect((await logsOf(site, '--grep', 'SECOND_table')).entries).toHaveLength(1)
  })

  test.runIf(existsSync(JOURNALD))('the journal', async ({ expect }) => {
    await using site = await deploy(postgres, LAYOUT)
    const host = site.bed.host('n1')
    await host.run(`mount -t tmpfs none /var/log; printf '%032d\\n' 1 >id; mount --bind id /etc/machine-id
      mkdir -p /run/systemd/journald.conf.d; printf '[Journal]\\nReadKMsg=no\\nAudit=\\n' >/run/systemd/journald.conf.d/test.conf`)
    await host.serve('journald', [JOURNALD])
    await expect.poll(() => host.run('journalctl -q')).toContain('Journal started')
    // Without systemd no process has a unit, but root may log about one.
    for (const text of ['LOG:  first', 'FATAL:  second'])
      await host.run(
        'logger --journald',
        `OBJECT_SYSTEMD_UNIT=db.service\nSYSLOG_IDENTIFIER=postgres\nMESSAGE=${text}\nMESSAGE=more\n`,
      )
    await setSource(site, '--unit', 'db')
    expect.soft((await logsOf(site)).stderr).toContain('to the group systemd-journal')
    host.write('/etc/sudoers.d/logs', 'ops ALL=(root) NOPASSWD: /usr/bin/journalctl\n')
    for (const flags of [[], ['--until', 'now']])
      expect((await logsOf(site, ...flags)).entries.filter(({ source }) => source === 'journal')).toMatchObject([
        { message: 'first' },
        { message: 'second', severity: 'fatal' },
      ])
  })
})
