import { describe, test } from 'vitest'
import { canRun, deploy, type Site } from '../../bed'
import { PASSWORD } from '../../bed/engine'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { expectWhole, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'
import { addRows, leaveNoRoomForBoth, PAUSE_MS_MAX, testConfinement, untilCopying, withoutBackup } from './copies'

const { mariadb } = REPAIRABLE
const FLOATS = 'CREATE TABLE shop.floats (f FLOAT); INSERT INTO shop.floats VALUES (16777215), (1234567), (13.404954)'
/** As a mount point is after a rebuild. */
const ONCE_REBUILT = 'mkdir db/lost+found db/.quorate-old-1; cp -r db/shop db/ibdata1 db/aria_log* db/.quorate-old-1'
const ALTER = 'ALTER TABLE shop.written ADD note INT INVISIBLE'

const checksums = ({ db }: Site, tables: string): Promise<string[]> =>
  Promise.all(['n1', 'n3'].map((member) => db.query(member, `USE shop; CHECKSUM TABLE ${tables}`)))

const FORMAT = [
  'innodb-page-size=32k',
  'innodb-buffer-pool-size=32M',
  'innodb-data-file-path=ibdata1:12M;ibdata2:12M:autoextend',
  'innodb-file-per-table=0',
  // A server that creates its files turns this off until its next start.
  'innodb-buffer-pool-load-at-startup=0',
]

/** Gives a member new InnoDB files. The accounts are in Aria tables, and stay. */
async function reformat({ bed, db }: Site, member: string): Promise<void> {
  const host = bed.host(member)
  await host.run(`mariadb-dump --no-defaults -S /tmp/mysql.sock -B shop >shop.sql`)
  await db.query(
    member,
    'STOP SLAVE; SET sql_log_bin = 0; DROP DATABASE shop; ALTER TABLE mysql.gtid_slave_pos ENGINE = Aria',
  )
  await host.stop(mariadb.service)
  await host.run(
    `rm -f db/ib* db/undo* db/mysql/innodb_* db/mysql/transaction_registry.*; printf '\\n%s' '${FORMAT.join("' '")}' >>my.cnf`,
  )
  await host.start(mariadb.service)
  await db.until(member, 'SELECT @@innodb_page_size', /32768/)
  await host.run(`mariadb --no-defaults -S /tmp/mysql.sock --init-command='SET sql_log_bin = 0' <shop.sql`)
}

describe.runIf(canRun(mariadb)).concurrent('mariadb', () => {
  test('a backup is exact, lets schema changes pass, and leaves the member what was its own', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const [{ db, quorate }, host] = [site, site.bed.host('n3')]
    await addRows(site, 10)
    await db.query('n1', `${FLOATS}; CREATE EVENT shop.daily ON SCHEDULE EVERY 1 DAY DO DO 1`)
    await db.query(
      'n3',
      `SET sql_log_bin = 0; CREATE USER analyst; CREATE DATABASE scratch; CREATE TABLE scratch.t (id INT);
      STOP SLAVE; SET GLOBAL replicate_ignore_db = 'audit'; CHANGE MASTER TO MASTER_DELAY = 3600; START SLAVE`,
    )
    await host.run('mkdir db/tls; echo key >db/tls/keyring; ln -s /run/home db/link; fallocate -l 2M db/export.sql')
    await site.bed.host('n1').run(ONCE_REBUILT)
    const writer = await site.startWriter()

    const rebuild = ['rejoin', db.endpoint('n3'), '--rebuild', '--waive', 'keeps-intent']
    const plan = await quorate.readyPlan(...rebuild, '--max-rate', '1M')
    for (const own of ['analyst@%', 'scratch', 'Replicate_Ignore_DB=audit', 'export.sql'])
      expect.soft(plan.warnings.join()).toContain(own)
    const applying = quorate.apply(plan)
    await untilCopying(site, applying, 'ibdata1')
    await db.query('n1', ALTER)
    expect.soft(await site.bed.host('n1').run('cat /proc/[0-9]*/cmdline 2>/dev/null || :')).not.toContain(PASSWORD)
    const { code, run } = await applying
    expect(code, JSON.stringify(run?.failure)).toBe(0)

    const [original, copied] = await checksums(site, 'floats, zones')
    expect.soft(copied).toBe(original)
    expect.soft(await db.query('n3', 'SHOW SLAVE STATUS')).toContain('\t3600\t')
    expect.soft(await db.query('n3', 'SELECT status FROM mysql.event')).toBe('SLAVESIDE_DISABLED')
    expect.soft(await host.run('cat db/tls/keyring; readlink db/link')).toBe('key\n/run/home')
    expect.soft(await host.run('ls -A db')).not.toMatch(/quorate|backup|scratch/)
    await db.query('n3', 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 0; START SLAVE')
    await expectWhole(site, { writer, lost: [] })
    expect(writer.report(new Set()).longestPauseMs).toBeLessThan(PAUSE_MS_MAX)
  }, 600_000)

  test('a backup copies what no dump does, and says why it has failed', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const { db, quorate } = site
    const rebuild = ['rejoin', db.endpoint('n3'), '--rebuild']
    await db.query(
      'n1',
      `USE shop; CREATE TABLE a (id INT) ENGINE = Aria; CREATE TABLE m (id INT) ENGINE = MyISAM;
      CREATE TABLE v (id INT) WITH SYSTEM VERSIONING; CREATE TABLE slow (id INT) ENGINE = MyISAM;
      INSERT INTO a VALUES (1); INSERT INTO m VALUES (1); INSERT INTO v VALUES (1); UPDATE v SET id = 2`,
    )
    const writer = await site.startWriter()

    // The backup's lock waits for this write, and the writes of another client wait behind it.
    const plan = await quorate.readyPlan(...rebuild)
    const long = site.bed
      .host('n1')
      .exec([
        'mariadb',
        '--no-defaults',
        '-S',
        '/tmp/mysql.sock',
        '-e',
        'SET sql_log_bin = 0; INSERT INTO shop.slow VALUES (SLEEP(300))',
      ])
    const applying = quorate.apply(plan)
    await db.until('n1', 'SHOW PROCESSLIST', /Waiting for backup lock\tBACKUP STAGE/)
    await db.query('n1', 'INSERT INTO shop.m VALUES (2)')
    expect((await applying).run?.failure?.message).toContain('gave way')
    await db.query(
      'n1',
      `KILL ${await db.query('n1', "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'")}`,
    )
    await long

    await performOnce(site, ...rebuild)
    const [original, copied] = await checksums(site, 'a, m, v')
    expect(copied).toBe(original)
    await expectWhole(site, { writer, lost: [] })
  }, 600_000)

  test('a dump is refused unless it is exact, and gives way to the writes without a console', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const { db, quorate } = site
    const rebuild = ['rejoin', db.endpoint('n3'), '--rebuild']
    await withoutBackup(site.bed.host('n1'))
    await site.bed.host('n1').run(ONCE_REBUILT)
    await addRows(site, 20)
    await db.query(
      'n1',
      `${FLOATS}; USE shop; CREATE TABLE j (t TEXT CHARSET cp932); CREATE TABLE e (e ENUM('😀') CHARSET utf8mb4);
      CREATE TABLE d (t TIMESTAMP NULL, d DATE AS (DATE(t)) STORED);
      CREATE SEQUENCE c MAXVALUE 2 NOCACHE CYCLE; DO NEXTVAL(c), NEXTVAL(c), NEXTVAL(c)`,
    )
    const refused = await quorate.plan(...rebuild)
    expect.soft(refused.plan ? blockersOf(refused.plan) : outputOf(refused)).toEqual(['copy-complete: not-met'])
    for (const named of ['shop.floats.f', 'shop.j.t', 'shop.e.e', 'shop.d (', '`c`', 'mariadb-backup is not installed'])
      expect.soft(outputOf(refused)).toContain(named)
    await db.query(
      'n1',
      `USE shop; DROP TABLE floats, j, e, d, c; CREATE SEQUENCE s; DO NEXTVAL(s); SET sql_mode = 'ALLOW_INVALID_DATES';
      CREATE TABLE odd (id INT, d DOUBLE, i INT INVISIBLE, g INT AS (id + 1) STORED, b BIT(9), p POINT, u UUID, z DATETIME(6), t TIMESTAMP);
      CREATE VIEW rough AS SELECT CAST(d AS FLOAT) f FROM odd;
      INSERT INTO odd (id, d, i, b, p, u, z) VALUES (1, 0.1e0 + 0.2e0, 7, 257, POINT(1 / 3, 2), UUID(), '2020-02-31 1:2:3.456')`,
    )
    const writer = await site.startWriter()

    const applying = quorate.apply(await quorate.readyPlan(...rebuild, '--max-rate', '500K'))
    await untilCopying(site, applying, 'zones.ibd')
    const thaw = await quorate.host.freeze('quorate')
    await db.query('n1', ALTER)
    await writer.untilWriting()
    await until('the end of the dump', 60_000, () =>
      site.bed
        .host('n3')
        .run('cat db.quorate/*/job-copy/exit')
        .catch(() => false),
    )
    await thaw()
    expect.soft(await site.bed.host('n3').run('cat db.quorate/*/job-copy/output || :')).toContain('gave way')
    expect.soft((await applying).code).not.toBe(0)

    expect((await performOnce(site, ...rebuild)).summary).toContain('with a logical dump')
    const [original, copied] = await checksums(site, 'odd, s, zones')
    expect(copied).toBe(original)
    await expectWhole(site, { writer, lost: [] })
    expect(writer.report(new Set()).longestPauseMs).toBeLessThan(PAUSE_MS_MAX)
  }, 600_000)

  test('on a tight volume, a backup of another format is measured and prepared', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const host = site.bed.host('n3')
    for (const member of ['n1', 'n3']) await reformat(site, member)
    await site.db.query('n1', 'SET GLOBAL read_only = 0')
    await addRows(site, 15)
    await site.db.until('n3', 'SELECT COUNT(*) FROM shop.zones', /300/)
    const writer = await site.startWriter()
    await leaveNoRoomForBoth(host)
    const run = await site.quorate.perform('rejoin', site.db.endpoint('n3'), '--rebuild', '--accept-loss')
    expect.soft(run.summary).toContain('mariadb-backup runs')
    expect.soft(run.check).toEqual({ findings: [], unchecked: [] })
    expect.soft(Number(await host.run('cat db.quorate/*/copy-bytes'))).toBeGreaterThan(40e6)
    expect(new Set(await checksums(site, 'zones')).size).toBe(1)
    await expectWhole(site, { writer, lost: [] })
  }, 600_000)

  test('on a tight volume, a schema that the member cannot load deletes nothing', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const { db, quorate } = site
    const host = site.bed.host('n3')
    const rebuild = ['rejoin', db.endpoint('n3'), '--rebuild', '--accept-loss']
    const columns = Array.from({ length: 40 }, (_, i) => `c${i} BINARY(255)`).join()
    await withoutBackup(host)
    await db.query('n1', `SET sql_log_bin = 0, innodb_strict_mode = 0; CREATE TABLE shop.wide (${columns})`)
    const writer = await site.startWriter()
    await leaveNoRoomForBoth(host)
    const { run } = await quorate.apply(await quorate.readyPlan(...rebuild))
    expect.soft(run?.failure?.message).toContain('ERROR 1118')
    expect(await host.run('ls db/shop')).toContain('written.ibd')

    await db.query('n1', 'SET sql_log_bin = 0; DROP TABLE shop.wide')
    expect.soft((await performOnce(site, ...rebuild)).check?.findings).toEqual([])
    await expectWhole(site, { writer, lost: [] })
  }, 600_000)

  testConfinement(mariadb)
})
