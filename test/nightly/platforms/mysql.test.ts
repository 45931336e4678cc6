import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { isUnverifiedStep, type Target } from '#contract/engines'
import { findCandidates, hostScanScript, parseScanOutput } from '#console/engines/attach/host-scan'
import { MYSQL } from '#console/engines/drivers/mysql/description'
import { DISCOVERY } from '#console/engines/drivers/mysql/discovery'
import { testWithFirewall } from '../../integration/engines/support/firewall'
import { hasMysql, MysqlCluster, OPERATOR, REPLICATION } from '../../integration/engines/support/mysql'
import { blockersOf, CLUSTER, OperatedConsole } from '../../integration/engines/support/operations'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { expectOneIncident, watch, type Watched } from '../../integration/engines/support/watched'
import { startConsole, value } from '../../integration/support/console'
import { until } from '../../integration/support/until'

const OWN_VALUES = `SELECT @@server_uuid AS id, VERSION() AS version, @@global.gtid_executed AS executed,
  IF(@@read_only, 'follows', 'leads') AS role`

const untilValuesAreTheirOwn = (watched: Watched, mysql: MysqlCluster) =>
  watched.untilSeen("the servers' own values", async ({ moment }) => {
    const own = await Promise.all(mysql.names.map(async (name) => (await mysql.sql(name, OWN_VALUES))[0]))
    const seen = mysql.names.map((name) => {
      const { nodeId, version, extras, groups } = moment.observations.find((each) => each.name === name) ?? {}
      const leads = groups?.[0]?.role === 'leader' || groups?.[0]?.role === 'primary'
      return { id: nodeId, version, executed: extras?.['gtid_executed'], role: leads ? 'leads' : 'follows' }
    })
    return JSON.stringify(seen) === JSON.stringify(own).replaceAll('\\n', '')
  })

async function switchAndRestart(
  mysql: MysqlCluster,
  quorate: OperatedConsole,
  restart: () => Promise<unknown>,
): Promise<void> {
  await setHostCommands(quorate, mysql.servers, sameNames(mysql.names))
  const report = await underWriter(mysql.store(), async () => {
    await quorate.perform('switchover', '--to', mysql.names[2])
    expect(await mysql.primary()).toBe(mysql.names[2])
    await restart()
  })
  expect(report.lost).toBe(0)
}

describe.skipIf(!hasMysql())('MySQL', { timeout: 3 * PATIENCE_MS }, () => {
  testWithFirewall('replication: a paused, a cut-off and a killed primary are one incident each', async (firewall) => {
    const mysql = await MysqlCluster.start({ firewall })
    const [primary, replica] = mysql.names
    const watched = await watch(mysql.secureTarget())
    await untilValuesAreTheirOwn(watched, mysql)
    const faults = [
      [
        () => mysql.servers.pause(primary),
        /^Writes have stopped.* No member is primary/,
        () => mysql.servers.resume(primary),
      ],
      ...(firewall
        ? [
            [
              () => firewall.cut(primary),
              new RegExp(`^Writes go on\\. ${primary} is the leader.* are not following the leader; losing one more`),
              () => firewall.heal(),
            ] as const,
          ]
        : []),
      [
        () => mysql.servers.kill(primary),
        /^Writes have stopped.* No member is primary/,
        () => mysql.servers.restart(primary),
      ],
    ] as const
    for (const [inject, summary, clear] of faults) {
      const sinceMs = Date.now()
      await inject()
      await watched.untilSaid(summary)
      await expectOneIncident(watched, sinceMs)
      clear()
      await watched.untilRecovered()
    }

    await mysql.sql(replica, 'SET GLOBAL super_read_only = 0', "INSERT INTO shop.written VALUES ('errant')")
    await watched.untilSeen('the errant transaction', ({ derivation: { issues, margin } }) => {
      return issues.some(({ code }) => code === 'mysql.errant-transactions') && margin.canLose === 1
    })
  })

  testWithFirewall('a group: a paused, a cut-off and a killed primary are one incident each', async (firewall) => {
    const mysql = await MysqlCluster.start({ isGroup: true, firewall })
    const watched = await watch(mysql.target(mysql.names[1]))
    await untilValuesAreTheirOwn(watched, mysql)
    const faults = [
      [(name: string) => mysql.servers.pause(name), (name: string) => mysql.servers.resume(name)],
      ...(firewall ? [[(name: string) => firewall.cut(name), () => firewall.heal()] as const] : []),
      [(name: string) => mysql.servers.kill(name), (name: string) => mysql.servers.restart(name)],
    ] as const
    for (const [inject, clear] of faults) {
      const [primary, sinceMs] = [await mysql.primary(), Date.now()]
      await inject(primary)
      const next = await mysql.primary(mysql.names.filter((name) => name !== primary))
      const seen = await watched.untilSaid(
        new RegExp(`^Writes go on\\. ${next} is the leader.*losing one more stops writes`),
      )
      await mysql.sql(next, `INSERT INTO shop.written VALUES ('${sinceMs}')`)
      const old = seen.moment.observations.find(({ name }) => name === primary)
      if (old?.reachability === 'ok')
        expect(old.groups).toMatchObject([{ role: 'leader', writesRefused: 'mysql.no-majority' }])
      await expectOneIncident(watched, sinceMs)
      clear(primary)
      await mysql.rejoin(primary)
      await watched.untilRecovered()
    }
  })

  test('a server that requires TLS gets it, but no password that the address reserves for an RSA key', async () => {
    const mysql = await MysqlCluster.start()
    const [primary] = mysql.names
    const { client } = await startConsole()
    const stepsWith = async (options: Target['options'] = {}) =>
      value(await client.call('engines.probe', { target: { ...mysql.target(), endpoints: [primary], options } })).steps
    await mysql.sql(primary, 'SET GLOBAL require_secure_transport = ON')
    const steps = await stepsWith({ 'public-key': 'any' })
    expect([steps.some(isUnverifiedStep), steps.at(-1)?.ok]).toEqual([true, true])
    expect((await stepsWith(mysql.target().options)).at(-1)?.code).toBe('tls-failed')
    expect((await stepsWith()).at(-1)?.ok).toBe(true)
    expect((await stepsWith({ 'public-key': 'any', sslmode: 'disabled' })).at(-1)?.code).toBe('tls-failed')
  })

  test('replication: logins, what runs here, and operations that lose no acknowledged write', async () => {
    const mysql = await MysqlCluster.start()
    const [primary, replica] = mysql.names
    const { client } = await watch(mysql.target())
    const lastStep = async (changes: Partial<Target>) =>
      value(await client.call('engines.probe', { target: { ...mysql.target(), ...changes } })).steps.at(-1)
    // The server has cached the login by now.
    expect(await lastStep({ options: { sslmode: 'disabled' } })).toMatchObject({
      text: expect.stringMatching(/after each restart/),
    })
    expect(await lastStep({ options: { 'public-key': '0'.repeat(32), sslmode: 'disabled' } })).toMatchObject({
      text: expect.stringContaining(`not listed (${mysql.target().options?.['public-key']})`),
    })
    expect(await lastStep({ auth: { ...OPERATOR, password: 'wrong' } })).toMatchObject({ code: 'auth-failed' })
    expect(await lastStep({ auth: OPERATOR })).toMatchObject({ text: expect.stringMatching(/REPLICATION CLIENT/) })
    await mysql.sql(primary, 'REVOKE REPLICATION SLAVE ON *.* FROM quorate')
    expect(await lastStep({})).toMatchObject({ ok: true })

    const scan = execFileSync('sh', ['-c', hostScanScript([DISCOVERY.traces], 'mark')], { encoding: 'utf8' })
    const places = findCandidates(MYSQL, DISCOVERY.traces, parseScanOutput(scan)).flatMap((each) => each.places)
    expect(places.map(({ host, port }) => `${host}:${port}`)).toEqual(expect.arrayContaining([...mysql.names]))

    const quorate = await OperatedConsole.start({ target: { ...mysql.target(), endpoints: [...mysql.names] } })
    await until('the missing logins to block the plan', PATIENCE_MS, async () => {
      const blockers = blockersOf((await quorate.plan('switchover')).plan).join()
      return /privileges.*replication-login/.test(blockers)
    })
    await quorate.succeed(
      ...['cluster', 'operator', CLUSTER, '--user', OPERATOR.user, '--password-file', quorate.file(OPERATOR.password)],
      ...['--replication-user', REPLICATION.user, '--replication-password-file', quorate.file(REPLICATION.password)],
    )
    const plan = await quorate.readyPlan('switchover', '--to', replica)
    await quorate.applyAndKill(plan, { phase: 'after', stepId: 'detach' })
    expect((await quorate.recover(plan, 'undo')).state).toBe('rolled-back')
    expect(await mysql.primary()).toBe(primary)

    await switchAndRestart(mysql, quorate, () => restartAll(quorate, mysql.servers, mysql.names))
    const settings = 'SELECT CONCAT(@@super_read_only, @@rpl_semi_sync_source_enabled) AS flags'
    const flags = await Promise.all(mysql.names.map(async (name) => (await mysql.sql(name, settings))[0]?.['flags']))
    expect(flags.sort()).toEqual(['01', '10', '10'])
  })

  test('a group: switchover and restart lose no acknowledged write', async () => {
    const mysql = await MysqlCluster.start({ isGroup: true })
    const quorate = await OperatedConsole.start({ target: mysql.target(), operator: OPERATOR })
    const before = mysql.servers.pidOf(mysql.names[2])
    await switchAndRestart(mysql, quorate, () => quorate.perform('restart', mysql.names[2]))
    expect([null, before]).not.toContain(mysql.servers.pidOf(mysql.names[2]))
    expect(JSON.parse((await quorate.cli('incidents')).stdout).incidents).toEqual([])
  })
})
