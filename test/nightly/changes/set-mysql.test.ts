import { describe, test } from 'vitest'
import { canRun, deploy } from '../../bed'
import { MEMBERS } from '../../bed/engine'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { DATA } from '../../bed/host'
import { pagesOf } from '../../bed/pages'
import { change, killAtEachStep, obstacles, onEach, restartEach } from './dynamic'
import { everywhere, LAYOUT } from './settings'

const { mariadb, galera, mysql, mysqlGroup } = REPAIRABLE
const REFUSED = Object.entries({
  'max_connections=12': /turn clients away/,
  'max_connections=99999999': /must be a number/,
  'wait_timeout=1': /cut off/,
  'innodb_buffer_pool_size=1000T': /memory-fits|size_max|must be a number/,
  'innodb_buffer_pool_size=200000001': /would round/,
  'max_allowed_packet=1M': /may rely/,
  'binlog_expire_logs_seconds=60': /deletes binary logs/,
  'innodb_flush_log_at_trx_commit=2': /lose more/,
  'innodb_io_capacity=900000': /must not exceed/,
  'time_zone=+01:00': /would not undo/,
  "long_query_time=1'; DO 1": /must be a number/,
})
const TUNING = ['max_connections=200', 'long_query_time=0.5', 'innodb_buffer_pool_size=128M', 'slow_query_log=1']
const SHOW = 'SELECT @@max_connections, @@global.long_query_time, @@innodb_buffer_pool_size, @@global.slow_query_log'
const TUNED = /^200\t0.50*\t134217728\t(1|ON)$/

describe.concurrent('set on MariaDB and MySQL', { timeout: 600_000 }, () => {
  for (const engine of [mariadb, mysql])
    test.runIf(canRun(engine))(`${engine.name} refuses harm, and outlasts kills and restarts`, async ({ expect }) => {
      await using site = await deploy(engine, LAYOUT)
      const [{ bed }, beganMs] = [site, performance.now()]
      const writer = await site.startWriter()
      const hosts = MEMBERS.map((each) => bed.host(each))
      for (const [text, reason] of REFUSED) expect.soft(await obstacles(site, text), text).toMatch(reason)
      if (engine === mariadb) {
        // n1 has no included folder.
        for (const host of hosts.slice(1))
          await host.run(
            `mkdir conf.d; printf '!includedir ${DATA}/conf.d\\n[mysqld]\\nloose-thread-cache=9\\n' >>my.cnf`,
          )
        expect.soft(await obstacles(site, 'thread_cache_size=20')).toMatch(/my.cnf sets it/)
      }
      await change(site, ...TUNING)
      for (const shown of await onEach(site, SHOW)) expect(shown).toMatch(TUNED)
      if (engine === mariadb) expect(await bed.host('n2').run('stat -c %a conf.d/zz-quorate.cnf')).toMatch(/^644/)
      expect(pagesOf(bed, beganMs)).toEqual([])
      const state = async () => [
        await onEach(site, 'SELECT @@global.wait_timeout'),
        await (engine === mysql
          ? onEach(site, 'SELECT * FROM performance_schema.persisted_variables ORDER BY 1')
          : Promise.all(hosts.map((host) => host.run('cat my.cnf conf.d/* 2>&1 || :')))),
      ]
      await killAtEachStep(site, 'wait_timeout=600', state)
      expect(await writer.finish()).toMatchObject({ lost: 0 })
      await restartEach(site, SHOW, TUNED)
      expect(await onEach(site, 'SELECT @@global.wait_timeout')).toEqual(everywhere('600'))
    })

  for (const engine of [galera, mysqlGroup])
    test.runIf(canRun(engine))(`${engine.name} gets the values on every node`, async ({ expect }) => {
      await using site = await deploy(engine, LAYOUT)
      const writer = await site.startWriter()
      for (const [text, reason] of REFUSED) expect.soft(await obstacles(site, text), text).toMatch(reason)
      if (engine === galera) {
        // Its servers do not run as root.
        const host = site.bed.host('n2')
        await host.run(`mkdir -m 700 conf.d; echo '!includedir ${DATA}/conf.d' >>my.cnf`)
        expect.soft(await obstacles(site, 'max_connections=200')).toMatch(/may skip/)
        await host.run('chmod 755 conf.d')
      }
      await change(site, ...TUNING)
      for (const shown of await onEach(site, SHOW)) expect(shown).toMatch(TUNED)
      expect(await writer.finish()).toMatchObject({ lost: 0 })
    })
})
