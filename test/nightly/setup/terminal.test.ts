/** From one host's name to a repaired cluster, on Debian's units, past each thing that can go wrong on the way. */
import { describe, expect, test } from 'vitest'
import { MEMBERS, PASSWORD, PATIENCE_MS, SENTINEL_PORT } from '../../bed'
import { canBoot, debianMariadb, debianPostgres, debianRedis, DebianSite, type Package } from '../../bed/systemd'
import { until } from '../../integration/support/until'
import { COMPLETE, EVERYTHING, LONG, printedBy, setUp, startConsole, untilHealthy } from './support'

/** The installations have logins with the usual names, whose passwords the setup does not know. */
const FRESH = ['--login-prefix', 'fresh']

/** Runs it twice, which must be harmless. */
const runScript = (debian: DebianSite, name: string, script: string, command: string): Promise<string> =>
  debian.machine(name).run(`cd /tmp; cat >grants.sh; ${command}; ${command}`, script)

const runOnHosts = (debian: DebianSite, script: string): Promise<unknown> =>
  Promise.all(MEMBERS.map((name) => runScript(debian, name, script, `sh grants.sh host ${name}`)))

async function killAndRepair(debian: DebianSite, { units: [unit] }: Package, failOver?: () => Promise<unknown>) {
  const { site } = debian
  await untilHealthy(site)
  await debian.machine('n1').override(unit, 'Restart=no')
  await debian.machine('n1').run(`systemctl kill --signal KILL ${unit}`)
  await failOver?.()
  await until('another primary', PATIENCE_MS, async () => (await site.db.primary()) !== 'n1')
  const writer = await site.startWriter()
  await site.quorate.perform('rejoin', site.db.endpoint('n1'))
  await untilHealthy(site)
  expect(await writer.finish()).toMatchObject({ lost: 0 })
}

describe.skipIf(!canBoot()).concurrent('cluster setup', () => {
  test('Sentinel, after a wrong password, an existing login and missing sudo rights', LONG, async () => {
    await using debian = await DebianSite.install(debianRedis)
    const { site } = debian
    const admin = ['--admin-password-file', site.passwordFile]
    for (const name of MEMBERS) await debian.machine(name).run('rm -r /etc/sudoers.d/ops /var/lib/redis.quorate')
    await startConsole(site)

    expect(await setUp(site, ...EVERYTHING, '--admin-user', 'nobody')).toMatchObject({ code: 5 })
    const passwords = async () => (await site.db.query('n2', 'acl getuser quorate')).match(/[\da-f]{64}/g)
    const before = await passwords()
    expect((await setUp(site, ...EVERYTHING, ...admin)).problems).toContain('its password was not changed')
    expect(await passwords()).toEqual([before?.[0]])

    expect(await setUp(site, '--yes', '--accept-new', '--operations', ...FRESH, ...admin)).toEqual({
      code: 1,
      open: ['logs: partial', 'commands: missing', 'canary: off'],
      problems: expect.stringMatching(/^n1, n2 and n3: The SSH user lacks permission to/),
    })
    const script = await printedBy(site, ...EVERYTHING, ...FRESH, '--script')
    await runOnHosts(debian, script)
    for (const name of MEMBERS)
      for (const port of [site.db.engine.port, SENTINEL_PORT])
        await runScript(debian, name, script, `REDISCLI_AUTH=${PASSWORD} sh grants.sh database -p ${port}`)
    expect(await setUp(site, ...EVERYTHING, ...FRESH)).toEqual(COMPLETE)
    await killAndRepair(debian, debianRedis)
  })

  test('Sentinel, only watched, with no right to run other commands', LONG, async () => {
    await using debian = await DebianSite.install(debianRedis)
    const { site } = debian
    const watching = ['--yes', '--accept-new', '--user', 'quorate', '--password-file', site.passwordFile]
    for (const name of MEMBERS) await debian.machine(name).run('rm /etc/sudoers.d/ops; usermod -G "" ops')
    await startConsole(site)

    for (let round = 0; round < 2; round += 1) {
      const script = await printedBy(site, ...watching, '--script')
      if (script !== '') await runOnHosts(debian, script)
      // New groups apply to new SSH connections.
      await site.quorate.host.stop('quorate')
      await site.quorate.start()
    }
    // Redis keeps no log open, and names it only in its private configuration file.
    expect(await setUp(site, ...watching)).toEqual({
      ...COMPLETE,
      open: ['logs: partial', 'commands: missing', 'operations: off', 'canary: off'],
    })
    expect(await debian.machine('n1').run('cat /etc/sudoers.d/quorate')).not.toMatch(/: ALL|systemctl/)
  })

  test('MariaDB, after an unreachable host', LONG, async () => {
    await using debian = await DebianSite.install(debianMariadb)
    const { site } = debian
    const admin = ['--admin-password-file', site.passwordFile]
    await startConsole(site)

    const heal = await site.bed.reject('console', 'n3', { port: 22 })
    expect(await setUp(site, '--yes', '--accept-new', '--operations', ...FRESH, ...admin)).toEqual({
      code: 1,
      open: ['logs: partial', 'commands: partial', 'canary: off', 'userstat: off'],
      problems: expect.stringMatching(/^n3: /m),
    })
    await heal()
    const script = await printedBy(site, ...EVERYTHING, ...FRESH, '--script')
    await runOnHosts(debian, script)
    await expect(runScript(debian, 'n2', script, 'sh grants.sh database')).rejects.toThrow('This server is a replica')
    await runScript(debian, 'n1', script, 'sh grants.sh database')
    expect(await setUp(site, ...EVERYTHING, ...FRESH)).toEqual({ ...COMPLETE, open: ['userstat: off'] })
    expect(await site.bed.switch.exec(['grep', '-rl', PASSWORD, site.quorate.dataDirectory])).toMatchObject({
      stdout: '',
    })
    await killAndRepair(debian, debianMariadb, () => site.quorate.perform('failover', '--accept-loss'))
  })

  test('PostgreSQL, after stopping at the first question', LONG, async () => {
    await using debian = await DebianSite.install(debianPostgres)
    const { site } = debian
    await startConsole(site)

    const login = ['--user', 'quorate', '--password-file', site.passwordFile]
    expect(await setUp(site, '--accept-new', ...login)).toEqual({
      code: 1,
      open: ['members: partial', 'logs: missing', 'commands: missing', 'operations: off', 'canary: off'],
      problems: '',
    })
    expect(await debian.machine('n2').run('journalctl -qu ssh')).not.toContain(site.bed.host('console').address)

    const script = await printedBy(site, ...EVERYTHING, ...FRESH, '--script')
    await runScript(debian, 'n1', script, 'runuser -u postgres sh grants.sh database')
    expect(await setUp(site, ...EVERYTHING, ...FRESH)).toEqual(COMPLETE)
    site.quorate.host.write('printed.yaml', await printedBy(site, '--yaml'))
    expect(site.quorate.host.read('printed.yaml').match(/unit: postgresql@/g)).toHaveLength(3)
  })
})
