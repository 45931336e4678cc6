/** The setup's logins on single servers: by version, by the administrator's rights, and through the printed script. */
import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { inspect } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { startRedis } from '../../integration/engines/support/lone-redis'
import { hasMariadb, MariadbCluster } from '../../integration/engines/support/mariadb'
import { hasMongodb, ReplicaSet, ROOT } from '../../integration/engines/support/mongodb'
import { hasMysql } from '../../integration/engines/support/mysql'
import { BINARIES } from '../../integration/engines/support/postgres'
import { installed, PATIENCE_MS, Servers } from '../../integration/engines/support/servers'
import { programsOf } from '../../integration/engines/support/versions'
import { startConsole } from '../../integration/support/console'
import { etcdInstalled, EtcdTestCluster } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import { freePorts } from '../../integration/support/ports'
import { quorate } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'
import { installMariadb, installMysql, serveMariadb, serveMysql } from '../../recipes/mysql-family'
import { PostgresServer, QUICK_INIT, TEST_PARAMETERS } from '../../recipes/postgres'
import { LONG } from '../setup/support'

const ADMIN_PASSWORD = 'admin-sesame'
const ALL = ['--operations', '--canary']
const ROOT_TOO = [...ALL, '--grant-root']

function serversOf(name: string, user?: string): Servers {
  const servers = new Servers(name, user)
  onTestFinished(() => servers.close())
  return servers
}

async function userOf(address: string) {
  const data = temporaryFolder()
  let running = await startConsole(data)
  const folder = path.join(data, 'kept')
  function file(content: string): string {
    const name = path.join(temporaryFolder(), 'file')
    writeFileSync(name, content, { mode: 0o600 })
    return name
  }
  const common = ['--ssh-config', file(''), '--skip-hosts', '--yes', '--password-dir', folder]
  const run = (...flags: string[]) =>
    quorate(['cluster', 'setup', address, 'db', ...flags, ...common, '--data', data], '').ended
  const passwords = () => readdirSync(folder).map((name) => readFileSync(path.join(folder, name), 'utf8').trim())
  return {
    as: (user: string, password = ADMIN_PASSWORD) => ['--admin-user', user, '--admin-password-file', file(password)],
    /** Restarts the console without any of its passwords. */
    async lockOut() {
      await running.service.stop()
      rmSync(folder, { recursive: true })
      running = await startConsole(data)
    },
    cli: (...argv: string[]) => quorate([...argv, '--data', data], '').ended,
    file,
    inClear: (text: string) => passwords().filter((each) => text.includes(each)),
    async setUp(...flags: string[]) {
      const { code, stdout } = await run(...flags, '--json')
      const { checklist, problems, resetLogins } = JSON.parse(stdout) as Record<string, Record<string, string>[]>
      const items = Object.fromEntries((checklist ?? []).map(({ id, state, text }) => [id, `${state}: ${text}`]))
      return {
        code,
        resetLogins,
        ...items,
        problems: problems?.map((each) => each['code']),
        messages: problems?.map((each) => each['message']).join(),
      }
    },
    /** Prints the script, and runs its database part. */
    async runScript(flags: string[], argv: string[], env: NodeJS.ProcessEnv) {
      const script = (await run(...flags, '--script')).stdout
      return new Promise<{ script: string; code: unknown; stderr: string }>((resolve) => {
        const options = { env: { ...process.env, ...env } }
        execFile('sh', [file(script), 'database', ...argv], options, (error, _stdout, stderr) =>
          resolve({ script, code: error?.code ?? 0, stderr }),
        )
      })
    },
  }
}

async function startPostgres(programs: string) {
  const servers = serversOf('grants', 'postgres')
  const port = String((await freePorts(1))[0])
  const server = new PostgresServer(servers.place('p1'), programs)
  await server.initialise(['-U', 'postgres', ...QUICK_INIT])
  await server.configure({
    hba: ['local all all trust', 'host all all 127.0.0.1/32 md5'],
    parameters: { ...TEST_PARAMETERS, port, unix_socket_directories: servers.directory, log_statement: 'all' },
  })
  await server.serve([])
  const psql = [path.join(programs, 'psql'), '-XqAt', '-h', servers.directory, '-p', port, '-U', 'postgres', '-c']
  const sql = (statement: string) => servers.run([...psql, statement])
  await until('PostgreSQL to start', PATIENCE_MS, () => sql('select 1').catch(() => false))
  await sql(`alter role postgres password '${ADMIN_PASSWORD}'; create role dba login createrole password '${ADMIN_PASSWORD}';
    revoke create on schema public from public`)
  const user = await userOf(`postgres://127.0.0.1:${port}`)
  const runScript = (admin: string, ...flags: string[]) =>
    user.runScript(flags, ['-h', '127.0.0.1', '-p', port, '-U', admin], { PGPASSWORD: ADMIN_PASSWORD })
  return { ...user, address: `postgres://127.0.0.1:${port}`, sql, runScript, log: () => servers.logOf('p1') }
}

const POSTGRES_14 = currentPrograms('postgresql', '14.1')
const POSTGRES_CURRENT = programsOf('postgresql')
const ROLES = "select string_agg(rolname, ' ' order by rolname) from pg_roles where rolname like 'quorate%'"

test.skipIf(!POSTGRES_14)('PostgreSQL 14 gets what it can grant, and no superuser', LONG, async () => {
  const { setUp, as, sql, log } = await startPostgres(POSTGRES_14 ?? '')
  expect(await setUp(...ALL, ...as('postgres'))).toMatchObject({
    code: 0,
    operations: expect.stringMatching(/^partial: .* for switching or failing over\. Before PostgreSQL 15/),
    canary: expect.stringMatching(/^done/),
  })
  expect(log()).not.toContain('ERROR')
  await sql('alter role quorate_operator superuser')
  expect(await setUp(...ALL)).toMatchObject({ code: 0, operations: expect.stringMatching(/^done/) })
})

test.skipIf(!POSTGRES_CURRENT)('since PostgreSQL 16, CREATEROLE alone creates nothing usable', LONG, async () => {
  const { setUp, as, sql, runScript, log, inClear } = await startPostgres(POSTGRES_CURRENT ?? '')
  expect(await setUp(...ALL, ...as('dba'))).toMatchObject({ code: 5 })
  expect(await runScript('dba')).toMatchObject({ code: 1 })
  expect(await sql(ROLES)).toBe('')

  await sql('grant pg_monitor to dba with admin option')
  const hosted = { code: 1, members: expect.stringMatching(/^done: .* lacks/), problems: ['no-rights'] }
  expect(await setUp(...ALL, ...as('dba'))).toMatchObject({ ...hosted, canary: expect.stringMatching(/^off/) })
  expect(await setUp(...ALL, ...as('dba'))).toMatchObject(hosted)
  expect(await sql(ROLES)).toBe('quorate quorate_operator')

  expect(await setUp(...ALL, ...as('postgres'))).toMatchObject({
    code: 0,
    members: expect.not.stringContaining('lacks'),
    operations: expect.stringMatching(/^done/),
  })
  expect(inClear(log())).toEqual([])
})

test.skipIf(!installed('postgresql', path.join(BINARIES, 'postgres')))('PostgreSQL, by script', LONG, async () => {
  const { setUp, as, sql, runScript, log, inClear } = await startPostgres(BINARIES)
  await sql(`grant pg_monitor to dba with admin option; create role quorate_operator login password 'theirs'`)
  const hosted = await runScript('dba', ...ALL)
  expect(hosted).toMatchObject({ code: 1, stderr: expect.stringContaining('Skipped the optional grants') })
  expect(await setUp()).toMatchObject({ code: 0, members: expect.stringMatching(/^done: .* lacks/) })

  const whole = await runScript('postgres', ...ALL)
  expect(whole).toMatchObject({ code: 0, stderr: expect.stringContaining('quorate_operator exists') })
  expect(await setUp(...ALL, ...as('postgres'))).toMatchObject({
    code: 1,
    members: expect.not.stringContaining('lacks'),
    operations: expect.stringMatching(/^off/),
    canary: expect.stringMatching(/^done/),
    problems: ['auth-failed'],
  })
  // Any grant or membership would make this fail.
  await sql(`do $$ begin assert not exists(select from pg_auth_members where member = 'quorate_operator'::regrole); end $$;
    drop role quorate_operator`)
  expect(await runScript('postgres', ...ALL)).toMatchObject({ code: 0, stderr: '' })
  expect(await setUp(...ALL)).toMatchObject({ code: 0, operations: expect.stringMatching(/^done/) })
  expect(inClear(log() + hosted.script + whole.script)).toEqual([])
})

test.skipIf(!installed('postgresql', path.join(BINARIES, 'postgres')))(
  'the administrator need not monitor',
  LONG,
  async () => {
    const { setUp, as, sql } = await startPostgres(BINARIES)
    // Version 16 requires the admin option, which need not be inherited.
    if (Number(await sql('show server_version_num')) >= 160_000)
      await sql('grant pg_monitor to dba with admin true, inherit false')
    expect(await setUp(...as('dba'))).toMatchObject({ code: 0, members: expect.stringMatching(/^done/) })
  },
)

test.skipIf(!installed('postgresql', path.join(BINARIES, 'postgres')))(
  'PostgreSQL, after a lockout',
  LONG,
  async () => {
    const { setUp, as, sql, runScript, lockOut, cli, file, address } = await startPostgres(BINARIES)
    const readsFiles = "select has_function_privilege('quorate_operator', 'pg_read_binary_file(text)', 'execute')"
    const done = { code: 0, operations: expect.stringMatching(/^done/), canary: expect.stringMatching(/^done/) }
    expect(await setUp(...ALL, ...as('postgres'))).toMatchObject({ ...done, resetLogins: [] })
    expect(await sql(readsFiles)).toBe('f')
    expect(await setUp(...ROOT_TOO, ...as('postgres'))).toMatchObject({ ...done, resetLogins: [] })
    expect(await sql(readsFiles)).toBe('t')
    const mistyped = await cli('cluster', 'set', 'db', `operator.passwordFile=${file('mistyped')}`, '--json')
    expect(JSON.parse(mistyped.stdout)).toMatchObject({ error: { code: 'auth-failed' } })

    const all = ['quorate', 'quorate_canary', 'quorate_operator']
    await lockOut()
    expect(await setUp(...as('postgres'))).toMatchObject({ ...done, resetLogins: all })
    await lockOut()
    expect(await runScript('postgres', ...ALL)).toMatchObject({ code: 0 })
    expect(await setUp(...ALL)).toMatchObject(done)

    // Another console has to be asked, and leaves a login that has other rights.
    const other = await userOf(address)
    expect(await other.setUp(...ALL, ...as('postgres'))).toMatchObject({ code: 5, resetLogins: [] })
    await sql('create table orders (id int); grant select on orders to quorate_canary')
    expect(await other.setUp(...ALL, '--reset-logins', ...as('postgres'))).toMatchObject({
      problems: ['auth-failed'],
      resetLogins: ['quorate', 'quorate_operator'],
    })
  },
)

test.skipIf(!hasMariadb())('MariaDB switches over without SUPER, also after a lockout', LONG, async () => {
  const cluster = await MariadbCluster.start(() => ['--report-host=127.0.0.1'])
  onTestFinished(() => cluster.close())
  await cluster.sql(
    1,
    `DROP USER quorate; GRANT ALL ON *.* TO boss IDENTIFIED BY '${ADMIN_PASSWORD}' WITH GRANT OPTION`,
  )
  for (const n of [2, 3]) await cluster.catchUp(n, 1)
  const { setUp, as, cli, lockOut } = await userOf(`mariadb://${[1, 2, 3].map((n) => cluster.endpoint(n)).join()}`)
  async function switchTo(n: number): Promise<void> {
    let output = ''
    const plan = async () => {
      const { code, stdout } = await cli(
        'plan',
        'db',
        'switchover',
        '--to',
        cluster.endpoint(n),
        '--waive',
        'exempt-accounts-unused',
        '--json',
      )
      output = stdout
      return code === 0 && (JSON.parse(stdout) as { plan: { id: string } }).plan
    }
    const { id } = await until('a plan', PATIENCE_MS, plan, () => output)
    expect(await cli('apply', id, '--yes')).toMatchObject({ code: 0 })
  }
  expect(await setUp('--operations', ...as('boss'))).toMatchObject({ code: 0 })
  await switchTo(2)

  await lockOut()
  expect(await setUp(...as('boss'))).toMatchObject({ code: 0, resetLogins: { length: 3 } })
  // The former primary replicates with the password from before the reset.
  await cluster.sql(1, 'STOP SLAVE; START SLAVE')
  await cluster.sql(2, 'CREATE DATABASE afterwards')
  await cluster.catchUp(1, 2)
  await switchTo(3)
  await cluster.sql(3, 'DROP DATABASE afterwards')
  await cluster.catchUp(2, 3)
})

test.skipIf(!hasMariadb())('a replica’s own login gets nothing, and replication goes on', LONG, async () => {
  const cluster = await MariadbCluster.start(() => ['--report-host=127.0.0.1'])
  onTestFinished(() => cluster.close())
  await cluster.sql(
    1,
    `DROP USER quorate; CREATE USER boss IDENTIFIED BY '${ADMIN_PASSWORD}'; GRANT ALL ON *.* TO boss WITH GRANT OPTION;
    CREATE USER blind IDENTIFIED BY '${ADMIN_PASSWORD}'; GRANT CREATE USER, PROCESS, CONNECTION ADMIN ON *.* TO blind WITH GRANT OPTION`,
  )
  await cluster.catchUp(2, 1)
  await cluster.sql(2, "SET sql_log_bin = 0; CREATE USER quorate_operator IDENTIFIED BY 'theirs'")
  const { setUp, as, runScript } = await userOf(`mariadb://${cluster.endpoint(1)}`)
  const expectUntouched = async (): Promise<void> => {
    await cluster.catchUp(2, 1)
    expect(await cluster.sql(2, 'SHOW GRANTS FOR quorate_operator')).toMatch(/^GRANT USAGE ON [^\n]*$/)
  }
  expect(await setUp(...as('boss'))).toMatchObject({ code: 0 })

  // This one may neither look for accounts nor grant replication.
  const refused = { code: 1, operations: expect.stringMatching(/^off/) }
  expect(await setUp('--operations', ...as('blind'))).toMatchObject({
    ...refused,
    problems: ['auth-failed', 'no-rights'],
    messages: expect.stringContaining('GRANT OPTION'),
  })
  await expectUntouched()
  await cluster.sql(1, 'SET sql_log_bin = 0; DROP USER quorate_operator')
  await cluster.sql(3, 'SET sql_log_bin = 0; DROP USER quorate_operator')

  const client = ['-h127.0.0.1', `-P${cluster.port(1)}`, '-uboss']
  expect(await runScript(['--operations'], client, { MYSQL_PWD: ADMIN_PASSWORD })).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(cluster.endpoint(2)),
  })
  expect(await setUp('--operations', ...as('boss'))).toMatchObject({ ...refused, problems: ['auth-failed'] })
  await expectUntouched()
  expect(await cluster.sql(1, "SELECT user FROM mysql.user WHERE user = 'quorate_operator'")).toBe('')
})

for (const engine of ['mariadb', 'mysql'] as const) {
  const clients = engine === 'mysql' ? programsOf('mysql-client') : '/usr/bin'
  test.skipIf(!(engine === 'mysql' ? hasMysql() && clients : hasMariadb()))(`${engine}, by script`, LONG, async () => {
    const servers = serversOf('grants')
    const port = String((await freePorts(1))[0])
    const [place, dataDir] = [servers.place('m1'), path.join(servers.directory, 'm1')]
    const socket = `--socket=${servers.directory}/socket`
    const options = ['--user=root', '--innodb-use-native-aio=OFF', `--datadir=${dataDir}`]
    const serving = [...options, socket, `--port=${port}`, '--bind-address=127.0.0.1', '--log-bin=log', '--server-id=1']
    if (engine === 'mysql') await installMysql(place, { dataDir, options, password: 'theirs', statements: [] })
    else await installMariadb(place, options)
    ;(engine === 'mysql' ? serveMysql : serveMariadb)(place, { options: [...serving, '--skip-name-resolve'] })
    const sql = (statement: string) => servers.run([`${clients}/${engine}`, socket, '-uroot', '-Ne', statement])
    await until('the server to start', PATIENCE_MS, () => sql('SELECT 1').catch(() => false))
    await sql(`DROP USER IF EXISTS quorate, quorate_operator, quorate_canary; CREATE USER quorate_operator IDENTIFIED BY 'theirs';
      CREATE USER dba IDENTIFIED BY '${ADMIN_PASSWORD}'; CREATE USER root IDENTIFIED BY '${ADMIN_PASSWORD}';
      GRANT SELECT, CREATE USER, ${engine === 'mysql' ? 'REPLICATION CLIENT' : 'SLAVE MONITOR'} ON *.* TO dba WITH GRANT OPTION;
      GRANT ALL ON *.* TO root WITH GRANT OPTION; SET GLOBAL general_log = 1`)
    const user = await userOf(`${engine}://127.0.0.1:${port}${engine === 'mysql' ? '?sslMode=required' : ''}`)
    const env = { MYSQL_PWD: ADMIN_PASSWORD, PATH: `${clients}:${process.env['PATH']}` }
    const runScript = (admin: string) => user.runScript(ALL, ['-h127.0.0.1', `-P${port}`, `-u${admin}`], env)

    const hosted = await runScript('dba')
    expect(hosted).toMatchObject({ code: 1, stderr: expect.stringContaining('quorate_operator exists') })
    expect(await sql("SELECT user FROM mysql.user WHERE user LIKE 'quorate%' ORDER BY 1")).toBe(
      'quorate\nquorate_operator',
    )
    expect(await user.setUp(...ALL, ...user.as('root'))).toMatchObject({ code: 1, problems: ['auth-failed'] })
    expect(await sql('SHOW GRANTS FOR quorate_operator')).toMatch(/^GRANT USAGE ON [^\n]*$/)

    await sql('DROP USER quorate_operator')
    const whole = await runScript('root')
    expect(whole).toMatchObject({ code: 0 })
    expect(await user.setUp(...ALL)).toMatchObject({
      code: 0,
      members: expect.not.stringContaining('lacks'),
      operations: expect.stringMatching(/^done/),
    })
    const logs = readdirSync(dataDir).filter((name) => /^log\.\d+$|\.log$/.test(name))
    const logged = logs.map((name) => readFileSync(path.join(dataDir, name), 'latin1')).join()
    expect(logged).toContain('quorate_replication')
    expect(user.inClear(logged + servers.logOf('m1') + hosted.script + whole.script)).toEqual([])

    const amountsToRoot = /SUPER|SYSTEM_VARIABLES_ADMIN|plugin/
    expect(await sql('SHOW GRANTS FOR quorate_operator')).not.toMatch(amountsToRoot)
    await user.lockOut()
    const back = { code: 0, problems: [], operations: expect.stringMatching(/^done/), resetLogins: { length: 4 } }
    expect(await user.setUp('--grant-root', ...user.as('root'))).toMatchObject(back)
    expect(await sql('SHOW GRANTS FOR quorate_operator')).toMatch(amountsToRoot)
    await user.lockOut()
    expect(await runScript('root')).toMatchObject({ code: 0, stderr: expect.stringContaining('new password') })
    expect(await user.setUp()).toMatchObject({ members: expect.stringMatching(/^done/) })
  })
}

test.skipIf(!installed('redis-server', 'redis-server'))('Redis that cannot save users is watched', LONG, async () => {
  const settings = (port: string) => ['--port', port, '--requirepass', ADMIN_PASSWORD]
  const address = `redis://${await startRedis(serversOf('grants'), 'r1', settings)}`
  const { setUp, as, runScript, inClear } = await userOf(address)
  expect(await setUp(...ALL, ...as('default'))).toMatchObject({
    code: 1,
    members: expect.stringMatching(/^partial: .*aclfile/),
    problems: ['no-rights', 'no-rights'],
  })
  const { code, script } = await runScript(ALL, ['-u', address], { REDISCLI_AUTH: ADMIN_PASSWORD })
  expect([code, inClear(script)]).toEqual([1, []])
})

test.skipIf(!installed('redis-server', 'redis-server'))('a Redis operator gets its grants back', LONG, async () => {
  const servers = serversOf('grants')
  const users = path.join(servers.directory, 'users.acl')
  writeFileSync(users, `user default on >${ADMIN_PASSWORD} ~* &* +@all\nuser dba on >${ADMIN_PASSWORD} +acl\n`)
  const address = `redis://${await startRedis(servers, 'r1', (port) => ['--port', port, '--aclfile', users])}`
  const { setUp, as } = await userOf(address)
  const done = { code: 0, operations: expect.stringMatching(/^done/) }
  expect(await setUp('--operations', ...as('dba'))).toMatchObject(done)
  for (const rule of ['-@all', '-replicaof']) {
    await servers.run(['redis-cli', '-u', address, '-a', ADMIN_PASSWORD, 'acl', 'setuser', 'quorate-operator', rule])
    expect(await setUp('--operations')).toMatchObject({ operations: expect.stringMatching(/^partial/) })
    expect(await setUp('--operations', ...as('dba'))).toMatchObject(done)
  }
})

test.skipIf(!etcdInstalled())('etcd’s script resets lost logins, and grants root only on request', LONG, async () => {
  const etcd = await EtcdTestCluster.start({ members: 1 })
  onTestFinished(() => etcd.close())
  const client = [`--endpoints=${etcd.endpoints.join()}`, `--user=root:${ADMIN_PASSWORD}`]
  const servers = serversOf('grants')
  const etcdctl = (command: string, options = client) => servers.run(['etcdctl', ...options, ...command.split(' ')])
  for (const command of [
    `user add root:${ADMIN_PASSWORD}`,
    'role add root',
    'user grant-role root root',
    'auth enable',
  ])
    await etcdctl(command, client.slice(0, 1))
  const { setUp, runScript, lockOut } = await userOf(`etcd://${etcd.endpoints.join()}`)
  const done = { code: 0, operations: expect.stringMatching(/^done/), canary: expect.stringMatching(/^done/) }
  expect(await runScript(ALL, client, {})).toMatchObject({ code: 0 })
  expect(await setUp(...ALL)).toMatchObject(done)
  expect(await etcdctl('user get quorate-operator')).not.toContain('root')
  expect(await runScript(ROOT_TOO, client, {})).toMatchObject({ code: 0 })
  expect(await etcdctl('user get quorate-operator')).toContain('root')
  await lockOut()
  expect(await runScript(ALL, client, {})).toMatchObject({ code: 0 })
  expect(await setUp(...ALL)).toMatchObject(done)
})

test.skipIf(!hasMongodb())('MongoDB grants nothing to a user with another password', LONG, async () => {
  const set = await ReplicaSet.start({ members: [{}] })
  const [name = ''] = set.names
  await set.ask(name, { dropUser: 'quorate' })
  await set.ask(name, { dropUser: 'quorate_canary' })
  await set.ask(name, { createUser: 'quorate_operator', pwd: 'theirs', roles: [] })
  const { setUp, as, inClear, lockOut } = await userOf(`mongodb://${name}`)
  const admin = as(ROOT.user, ROOT.password)
  expect(await setUp(...ALL, ...admin)).toMatchObject({ code: 1, problems: ['auth-failed'] })
  expect(await set.ask(name, { usersInfo: 'quorate_operator' })).toMatchObject({ users: [{ roles: [] }] })

  await set.ask(name, { dropUser: 'quorate_operator' })
  expect(await setUp(...ALL, ...admin)).toMatchObject({ code: 0, operations: expect.stringMatching(/^done/) })
  await set.ask(name, { revokeRolesFromUser: 'quorate_operator', roles: ['quorateOperator'] })
  expect(await setUp(...ALL)).toMatchObject({ operations: expect.stringMatching(/^partial/) })
  expect(await setUp(...ALL, ...admin)).toMatchObject({ operations: expect.stringMatching(/^done/) })
  const oplog = await set.ask(name, { find: 'oplog.rs', filter: { ns: 'admin.system.users' } }, 'local')
  expect(inClear(inspect(oplog, { depth: null }) + set.servers.logOf(name))).toEqual([])
  await lockOut()
  expect(await setUp(...admin)).toMatchObject({ code: 0, resetLogins: { length: 3 } })
})
