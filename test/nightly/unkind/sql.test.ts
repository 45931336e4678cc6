/** One `cluster setup` on SQL clusters that allow little: no superuser, TLS required, unusual logs and no systemd. */
import { describe, expect, test } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import { canRun, CLUSTER, DATA, deploy, MEMBERS, PASSWORD, PATIENCE_MS, type Site } from '../../bed'
import { mariadb } from '../../bed/engines/mysql'
import { ADMINISTRATOR, CSV_FOLDER, unkindMariadb, unkindMysql, unkindPostgres } from '../../bed/engines/unkind-sql'
import { built } from '../../integration/support/built'
import { until } from '../../integration/support/until'
import { EVERYTHING, LONG, startConsole, untilHealthy } from '../setup/support'

const PASSWORDS = `${DATA}/passwords`
const WATCHING = ['--yes', '--accept-new']

const argvOf = ({ db, passwordFile }: Site, flags: readonly string[]): string[] => [
  ...['cluster', 'setup', db.engine.address(db), CLUSTER, ...flags],
  ...['--admin-user', ADMINISTRATOR, '--admin-password-file', passwordFile, '--password-dir', PASSWORDS],
]

async function setUp(site: Site, flags: readonly string[]) {
  const { code, json, stdout, stderr } = await site.quorate.cli(...argvOf(site, flags))
  const items = (json['checklist'] ?? []) as readonly { id: string; state: string; text: string }[]
  return {
    code,
    states: Object.fromEntries(items.map(({ id, state }) => [id, state])),
    texts: Object.fromEntries(items.map(({ id, text }) => [id, text])),
    output: stdout + stderr,
  }
}

async function scriptOf(site: Site, flags: readonly string[]): Promise<string> {
  const argv = [...argvOf(site, flags), '--script', '--data', site.quorate.dataDirectory]
  return (await site.quorate.host.exec([process.execPath, built.cliEntry, ...argv])).stdout
}

/** Searches the data, the binary logs and the servers' logs. */
async function expectNoClearPassword({ quorate, db }: Site): Promise<void> {
  const passwords = await quorate.host.run(`awk 1 ${PASSWORDS}/*`)
  expect(passwords.trim().split('\n').length).toBeGreaterThanOrEqual(3)
  for (const host of db.hosts) {
    const found = await host.exec(['grep', '-rlaFf', '-', '-D', 'skip', DATA, '/run/services'], passwords)
    expect(found.stdout).toBe('')
  }
}

async function expectKillDiagnosed({ bed, db, quorate }: Site): Promise<void> {
  const fromMs = Date.now()
  await bed.host('n1').kill(db.engine.service)
  let causes: unknown[] = []
  const isNamed = async (): Promise<boolean> => {
    const incidents = await quorate.call('incidents.list', { clusterId: null, fromMs, toMs: null, limit: 9 })
    causes = incidents.map(({ diagnosis }) => rootCauseOf(diagnosis)?.kind)
    return causes.join() === 'killed'
  }
  await until('one incident, caused by the kill', PATIENCE_MS, isNamed, () => causes.join())
}

describe.concurrent('an unkind cluster', () => {
  test.skipIf(!canRun(unkindPostgres))('PostgreSQL', LONG, async () => {
    await using site = await deploy(unkindPostgres, { consoles: 0 })
    await startConsole(site, 'root')

    const first = await setUp(site, EVERYTHING)
    expect(first, first.output).toMatchObject({
      code: 0,
      states: { members: 'done', logs: 'done', commands: 'missing', operations: 'partial', canary: 'done' },
      texts: {
        members: expect.stringContaining('checking the configuration files'),
        operations: expect.stringMatching(/failing over and managing replication slots\..*rewinding members/),
      },
    })
    await untilHealthy(site)
    expect(await setUp(site, EVERYTHING)).toMatchObject({ code: 0, states: first.states })
    await site.db.query('n1', 'select * from no_such_table').catch(() => undefined)
    await until('the error in the log', PATIENCE_MS, async () =>
      (await site.quorate.cli('logs', CLUSTER)).stdout.includes('no_such_table'),
    )
    await expectNoClearPassword(site)
    await expectKillDiagnosed(site)
  })

  test.skipIf(!canRun(unkindPostgres))('PostgreSQL, watched by an SSH user without rights', LONG, async () => {
    await using site = await deploy(unkindPostgres, { consoles: 0, sshUser: 'plain' })
    await startConsole(site)
    expect(await setUp(site, WATCHING)).toMatchObject({ code: 1, states: { members: 'done' } })

    // The first run shows Quorate where the logs are, and the second lets it read them.
    for (const round of [1, 2]) {
      const script = await scriptOf(site, WATCHING)
      for (const name of script === '' ? [] : MEMBERS)
        await site.bed.host(name).run(`cat >grants${round}.sh; sh grants${round}.sh host ${name}`, script)
    }
    const done = await setUp(site, WATCHING)
    expect(done, done.output).toMatchObject({ code: 0, states: { logs: 'done', operations: 'off' } })
    const asOps = (command: string) => site.bed.host('n1').exec(['runuser', '-u', 'ops', '--', 'sh', '-c', command])
    expect(await asOps(`cat ${CSV_FOLDER}/*.csv`)).toMatchObject({ code: 0 })
    for (const command of ['sudo -nu postgres true', `cat ${DATA}/pg/pg_hba.conf`])
      expect((await asOps(command)).code, command).not.toBe(0)
    expect(await scriptOf(site, EVERYTHING)).toContain('ops ALL=(postgres) NOPASSWD: ALL')
    await expectKillDiagnosed(site)
  })

  test.skipIf(!canRun(mariadb))('MariaDB, watched, with its log inside the data directory', LONG, async () => {
    const settings = () => ['user=mysql', `pid-file=${DATA}/db/pid`, `log-error=${DATA}/db/error.log`]
    await using site = await deploy(mariadb, { consoles: 0, sshUser: 'plain', settings })
    await site.db.query(
      'n1',
      `DROP USER quorate; GRANT ALL ON *.* TO ${ADMINISTRATOR} IDENTIFIED BY '${PASSWORD}' WITH GRANT OPTION`,
    )
    for (const name of MEMBERS) await site.db.until(name, 'SELECT user FROM mysql.user', new RegExp(ADMINISTRATOR))
    await startConsole(site)
    await setUp(site, WATCHING)
    const script = await scriptOf(site, WATCHING)
    for (const name of MEMBERS) await site.bed.host(name).run(`cat >grants.sh; sh grants.sh host ${name}`, script)

    // No script can help, so none is offered again.
    const { states, output } = await setUp(site, WATCHING)
    expect(states, output).toMatchObject({ members: 'done', logs: expect.not.stringMatching('done') })
    expect(output).toContain('inside the data directory')
    expect(script + output).not.toContain('NOPASSWD: ALL')
    expect(await scriptOf(site, WATCHING)).toBe('')
  })

  for (const engine of [unkindMysql, unkindMariadb])
    test.skipIf(!canRun(engine))(engine.name, LONG, async () => {
      await using site = await deploy(engine, {
        consoles: 0,
        settings: () => [`general-log-file=${DATA}/general.log`, 'general-log=1'],
      })
      await startConsole(site, 'root')

      const first = await setUp(site, EVERYTHING)
      expect(first, first.output).toMatchObject({
        code: 0,
        states: { members: 'done', logs: 'done', commands: 'missing', operations: 'partial', canary: 'done' },
        texts: { operations: expect.stringContaining('switching or failing over') },
      })
      await untilHealthy(site)
      expect(await setUp(site, EVERYTHING)).toMatchObject({ code: 0, states: first.states })
      await expectNoClearPassword(site)
      await expectKillDiagnosed(site)
    })
})
