import { describe, expect, test } from 'vitest'
import { CLUSTER, PATIENCE_MS, ROUTE } from '../../bed'
import { canBoot, debianPostgres, DebianSite } from '../../bed/systemd'
import { until } from '../../integration/support/until'
import { expectNothingLost, LONG, rebootPrimary, rebuildReplica, stopStartRestart, untilActive } from './story'

const [UNIT] = debianPostgres.units

describe.skipIf(!canBoot()).concurrent('under systemd', () => {
  test("Debian's PostgreSQL is stopped, started, restarted, rebuilt and rebooted", LONG, async () => {
    await using debian = await DebianSite.deploy(debianPostgres)
    const writer = await debian.site.startWriter()
    await stopStartRestart(debian, debianPostgres)
    await rebuildReplica(debian, debianPostgres)
    await rebootPrimary(debian, '--stop')
    await rebootPrimary(debian)
    await expectNothingLost(debian, writer)
  })

  test("Quorate's unit survives a reload, a crash and a reboot, and then repairs a failed primary", LONG, async () => {
    await using debian = await DebianSite.deploy(debianPostgres)
    const { quorate, site } = debian
    const { machine } = quorate
    await quorate.succeed(
      'route',
      'add',
      CLUSTER,
      '--to',
      'primary',
      '--host',
      'root@app',
      '--listen',
      site.db.endpoint('app', ROUTE.port),
    )

    const pid = await machine.property('quorate', 'MainPID')
    await machine.run('systemctl reload quorate')
    await debian.untilHealthy()
    expect(await machine.property('quorate', 'MainPID')).toBe(pid)
    await machine.run('systemctl stop quorate')
    expect(await machine.property('quorate', 'Result')).toBe('success')
    await machine.run('systemctl start quorate')
    await quorate.untilServing()
    await machine.run('systemctl kill --kill-whom=main -s KILL quorate')
    await until('its restart', PATIENCE_MS, async () => (await machine.property('quorate', 'NRestarts')) === '1')
    await quorate.untilServing()
    await machine.reboot()
    await quorate.untilServing()
    await debian.untilHealthy()

    const writer = await site.startWriter(ROUTE.port)
    await debian.machine('n1').run(`systemctl kill -s KILL ${UNIT}`)
    await quorate.perform('failover', '--accept-loss')
    await quorate.perform('rejoin', site.db.endpoint('n1'))
    await debian.untilHealthy()
    await writer.untilWriting()
    await untilActive(debian, 'n1', UNIT)
    expect(await site.db.claimants()).not.toContain('n1')
  })
})
