import { describe, test } from 'vitest'
import { CLUSTER, MEMBERS } from '../../bed'
import { canBoot, debianMariadb, debianPostgres, debianRedis, DebianSite } from '../../bed/systemd'
import { PASSWORD_FILE } from '../../bed/systemd/console'
import { LONG } from './story'

describe.skipIf(!canBoot()).concurrent('a stopped unit is detected as it was while it ran', () => {
  test.for([debianPostgres, debianMariadb, debianRedis])('$engine.name', LONG, async (installation, { expect }) => {
    await using debian = await DebianSite.deploy(installation)
    const service = ['cluster', 'service', CLUSTER, debian.site.db.endpoint('n3')]
    const detect = async () => {
      const [found] = (await debian.quorate.succeed(...service, '--detect', '--yes')).json['services']
      return [found.unit, found.start, found.dataDir, found.logFiles]
    }
    const running = await detect()
    await debian.machine('n3').run(`systemctl stop ${installation.units[0]}`)
    await debian.quorate.succeed(...service, '--none')
    expect(await detect()).toEqual(running)
  })
})

test
  .skipIf(!canBoot())
  .concurrent('a cluster of failed units is diagnosed from one address', LONG, async ({ expect }) => {
    await using debian = await DebianSite.deploy(debianPostgres)
    const [unit] = debianPostgres.units
    const primary = debian.site.db.endpoint('n1')
    await debian.quorate.machine.run('systemctl stop quorate')
    for (const machine of MEMBERS.map((name) => debian.machine(name))) {
      await machine.append('/etc/postgresql/15/main/pg_hba.conf', ['hots all all all trust'])
      await machine.exec(['systemctl', 'restart', unit])
      expect(await machine.property(unit, 'ActiveState')).toBe('failed')
    }
    const login = ['--user', 'quorate', '--password-file', PASSWORD_FILE]
    const { code, json, stdout } = await debian.quorate.cli(
      'diagnose',
      `postgres://${primary}`,
      ...login,
      '--hosts',
      MEMBERS.join(),
    )
    expect(stdout).toContain(`Treat ${primary} as the most advanced member`)
    expect({ code, ...json }, stdout).toMatchObject({ code: 4, incidents: [{ rootCause: { kind: 'bad-setting' } }] })
  })
