/** The rejoin of MariaDB and of MySQL. */
import { describe, test } from 'vitest'
import { canRun, deploy, type Site } from '../../bed'
import type { Engine } from '../../bed/engine'
import { expectSaved, expectWhole, loseWrites, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'
import { leaveNoRoomForBoth, withoutBackup } from './copies'
import { expectListed } from './support'

/** As packages have it: an owner who may write neither to the option file nor beside the data, and logs elsewhere. */
const AS_PACKAGED = `mkdir logs; mv db/log.* logs; sed -i 's|^[.]/|/run/data/logs/|' logs/log.index
sed -i /^user=/d my.cnf
printf '%s\\n' user=mysql log-bin=/run/data/logs/log pid-file=/run/data/logs/pid read_only=0 >>my.cnf
chown -R mysql: db logs; rm -f /tmp/mysql.sock*`

/** On a busy machine, a condition may time out between plan and run. */
const failOver = ({ quorate }: Site): Promise<unknown> =>
  until(
    'a failover',
    120_000,
    async () => (await quorate.apply(await quorate.readyPlan('failover', '--accept-loss'))).code === 0,
  )

export function describeRejoin(engine: Engine): void {
  describe.runIf(canRun(engine)).concurrent(engine.name, () => {
    test('a diverged primary is saved and copied, and takes no write', async ({ expect }) => {
      await using site = await deploy(engine, {
        ...REPAIR_LAYOUT,
        settings: () => ['loose-slave-net-timeout=6', 'loose-replica-net-timeout=6'],
      })
      const [{ db, quorate }, host, n1] = [site, site.bed.host('n1'), site.db.endpoint('n1')]
      if (engine.name === 'mysql') await db.query('n1', 'SET PERSIST read_only = 0; SET PERSIST super_read_only = 0')
      await db.query('n1', 'FLUSH LOCAL BINARY LOGS')
      const loss = await loseWrites(site, () => failOver(site))
      await host.run(AS_PACKAGED)
      expect.soft(outputOf(await quorate.plan('start', n1))).toMatch(/second primary[^]*rejoin/)

      await db.query(loss.primary, 'CREATE TABLE shop.old (id INT) ENGINE = MyISAM')
      const reinstall = await withoutBackup(host)
      const refused = await quorate.plan('rejoin', n1)
      await reinstall()
      expect.soft(refused.plan ? blockersOf(refused.plan) : outputOf(refused)).toEqual(['copy-complete: not-met'])
      expect.soft(refused.plan?.summary).toMatch(/has diverged.* \d+ transactions.*free/)
      await db.query(loss.primary, 'DROP TABLE shop.old')

      await expectListed(site, 'on-disk', loss.lost)
      let atStart = ''
      quorate.atStep(
        { phase: 'after', stepId: 'start' },
        async () => (atStart = await db.query('n1', 'SELECT @@read_only')),
      )
      const { savedWrites, results } = await performOnce(site, 'rejoin', n1, '--max-rate', '50M')
      expect(atStart).toBe('1')
      // The last write may be on disk without having been acknowledged.
      expect.soft([0, 1]).toContain((savedWrites?.count ?? NaN) - loss.lost.length)
      expect.soft(Math.abs(Date.now() - (savedWrites?.fromMs ?? 0))).toBeLessThan(600_000)
      expect.soft(results.join()).toContain('rm -r')
      await expectSaved(site, loss, savedWrites?.path, 'cat lost-writes.sql')
      await expectListed(site, 'saved', loss.lost)
      await expectWhole(site, loss)

      // Without a writer, the next primary loses nothing.
      await site.bed.host(loss.primary).kill(engine.service)
      await failOver(site)
      const writer = await site.startWriter()
      expect((await performOnce(site, 'rejoin', db.endpoint(loss.primary))).summary).toContain('has not diverged')
      const leader = db.endpoint(await db.primary())
      await quorate.perform('stop', leader)
      await performOnce(site, 'start', leader)
      await expectWhole(site, { writer, lost: [] })
    }, 600_000)

    test('on a tight mount point, the data is deleted once its lost writes are saved', async ({ expect }) => {
      await using site = await deploy(engine, REPAIR_LAYOUT)
      const [{ db, quorate }, host, n3] = [site, site.bed.host('n3'), site.db.endpoint('n3')]
      const writer = await site.startWriter()
      await db.query('n3', "SET GLOBAL read_only = 0; INSERT INTO shop.written VALUES ('errant')")
      await host.kill(engine.service)
      await host.run('mount --bind db db; mkdir db/lost+found')
      await leaveNoRoomForBoth(host)
      const refused = await quorate.plan('rejoin', n3)
      expect.soft(refused.plan ? blockersOf(refused.plan) : outputOf(refused)).toEqual(['loss-accepted: not-met'])
      expect.soft(outputOf(refused)).toContain('password for quorate_operator will be sent to n3')
      const { savedWrites } = await performOnce(site, 'rejoin', n3, '--accept-loss')
      expect(await host.run(`cat ${savedWrites?.path}/lost-writes.sql`)).toContain('errant')
      await expectWhole(site, { writer, lost: [] })
    })

    test('bad days: a wrong directory, an errant write, a cancelled copy, and a killed console', async ({ expect }) => {
      await using site = await deploy(engine, REPAIR_LAYOUT)
      const [{ db, quorate }, host, n3] = [site, site.bed.host('n3'), site.db.endpoint('n3')]
      const writer = await site.startWriter()
      await db.query(
        'n3',
        "SET GLOBAL read_only = 0; INSERT INTO shop.written VALUES ('errant'); SET GLOBAL read_only = 1; FLUSH LOCAL BINARY LOGS",
      )
      const [file, edit] =
        engine.name === 'mysql' ? ['db/auto.cnf', 's/=..../=0000/'] : ['my.cnf', 's/server-id=3/server-id=2/']
      await host.run(`sed -i.own ${edit} ${file}`)
      expect.soft(outputOf(await quorate.plan('rejoin', n3))).toMatch(/does not have its UUID|server_id=2/)
      await host.run(`mv ${file}.own ${file}`)

      const slow = await quorate.readyPlan('rejoin', n3, '--max-rate', '32K')
      const applying = quorate.apply(slow)
      await until('the copy', 90_000, () => host.run('ls /tmp/tmp.*/socket || ls /tmp/tmp.*/end').catch(() => false))
      await quorate.cli('operations', 'cancel', slow.id)
      expect((await applying).run).toMatchObject({ state: 'rolled-back', savedWrites: { count: 1 } })
      expect(await host.run('ls db.quorate db/shop; cat /proc/[0-9]*/cmdline 2>/dev/null || :')).not.toMatch(
        /new-data|skip-networking|socat|mbstream/,
      )
      await until(
        'no backup on the leader',
        30_000,
        async () =>
          !/mariadb-backup|socat|\/pem/.test(
            await site.bed.host('n1').run('cat /proc/[0-9]*/comm 2>/dev/null; find /tmp/tmp.* || :'),
          ),
      )

      if (engine.name === 'mariadb') {
        const reinstall = await withoutBackup(host)
        const failing = quorate.apply(await quorate.readyPlan('rejoin', n3, '--max-rate', '128K'))
        await until('the dump', 90_000, () => host.run('grep -sx mariadb-dump /proc/[0-9]*/comm').catch(() => false))
        await host.kill('mariadb-dump')
        expect((await failing).run?.failure?.message).toContain('not loaded whole')
        expect(await host.run('ls db/shop')).toContain('written.ibd')
        await reinstall()
      }

      const plan = await quorate.readyPlan('rejoin', n3)
      quorate.atStep({ phase: 'sent', stepId: 'copy' }, () => quorate.host.kill('quorate'))
      await quorate.apply(plan)
      await until('the end of the copy', 120_000, () => host.run('cat db.quorate/*/job-copy/exit').catch(() => false))
      await quorate.start()
      await db.until('n3', `SELECT COUNT(*) FROM shop.written WHERE id = '${writer.writes.at(-1)?.key}'`, /1/)
      await expectWhole(site, { writer, lost: [] })
      expect(await host.run('cat db.quorate/*/lost-writes/lost-writes.sql')).toContain('errant')
    }, 600_000)
  })
}
