/** The printed fixes of the checks whose harm no experiment shows: each is pasted, and its finding must go for good. */
import { expect, test } from 'vitest'
import { canRun, deploy, mariadb, MEMBERS, PASSWORD, postgres, sentinel, type Database, type Engine } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { check, edit, findingOf, paste, restart, type Experiment } from './experiment'
import { grant } from './postgres-support'

interface Faulty extends Pick<Experiment, 'prepare' | 'apply'> {
  readonly engine: Engine
  /** By code: the settings with which n2 restarts. */
  readonly faults: Readonly<Record<string, readonly string[]>>
  readonly file: string
}

/** Follows the lines of PostgreSQL, MariaDB and MySQL. */
const applyIn =
  (file: string): Experiment['apply'] =>
  async (db, member, line) => {
    const setting = /^-- in (?:\/\S+|the option file): (.*)/.exec(line)?.[1]
    if (setting) await edit(db, member, file, (text) => `${text}${setting}\n`)
    else if (line.endsWith('restart it')) await restart(db, member)
    else if (!line.startsWith('--')) await db.query(member, line)
  }

const mysqlFamily = (engine: Engine, term: string, faults: Faulty['faults'] = {}): Faulty => ({
  engine,
  file: 'my.cnf',
  apply: applyIn('my.cnf'),
  faults: {
    'redo-not-flushed': ['innodb_flush_log_at_trx_commit=2'],
    'binlog-not-flushed': ['sync_binlog=0'],
    'no-doublewrite': ['innodb_doublewrite=OFF'],
    [`${term}-skips-errors`]: [`${term}_skip_errors=1062`],
    [`${term}-idempotent`]: [`${term}_exec_mode=IDEMPOTENT`],
    'statement-format': ['binlog_format=STATEMENT'],
    'short-binlog-retention': ['binlog_expire_logs_seconds=600'],
    ...faults,
  },
})

const CLUSTERS: readonly Faulty[] = [
  {
    engine: postgres,
    file: 'pg/postgresql.conf',
    apply: applyIn('pg/postgresql.conf'),
    prepare: grant,
    faults: {
      'fsync-off': ['fsync = off'],
      'full-page-writes-off': ['full_page_writes = off'],
      'synchronous-commit-off': ['synchronous_commit = off'],
      'zero-damaged-pages': ['zero_damaged_pages = on'],
      'replay-blockable': ['max_standby_streaming_delay = -1'],
      'fixed-timeline': ['recovery_target_timeline = current'],
      asynchronous: [],
    },
  },
  {
    engine: sentinel,
    file: 'redis-server.conf',
    apply: (db, member, line) => db.bed.host(member).run(`REDISCLI_AUTH=${PASSWORD} redis-cli`, `${line}\n`),
    async prepare(db: Database) {
      for (const member of MEMBERS)
        for (const command of ['acl setuser quorate +config|get +acl|list', 'config rewrite'])
          await db.query(member, command)
    },
    faults: {
      'replica-evicts': ['replica-ignore-maxmemory no'],
      'snapshots-only': ['appendonly no', 'save 3600 1'],
      'no-fsync': ['appendfsync no'],
      'replication-timeout': ['repl-timeout 10', 'repl-ping-replica-period 1'],
      'unbounded-loss': ['min-replicas-to-write 0'],
    },
  },
  mysqlFamily(mariadb, 'slave', { 'gtid-not-strict': ['gtid_strict_mode=OFF'] }),
  mysqlFamily(REPAIRABLE.mysql, 'replica'),
]

for (const { engine, file, faults, ...steps } of CLUSTERS)
  test.runIf(canRun(engine))(`${engine.name}: the other fixes work as printed`, { timeout: 600_000 }, async () => {
    await using site = await deploy(engine, { hasRoute: false })
    const [{ db }, codes] = [site, Object.keys(faults)]
    const remaining = async () =>
      (await check(site)).findings.flatMap(({ code, fix }) => (codes.includes(code) ? `${code}\n${fix}` : []))
    await steps.prepare?.(db)
    await edit(db, 'n2', file, (text) => [text, ...Object.values(faults).flat(), ''].join('\n'))
    await restart(db, 'n2')
    for (const code of codes) {
      const finding = await findingOf(site, code)
      await paste(db, steps.apply, finding).catch((error: unknown) => expect.soft(String(error), finding.fix).toBe(''))
    }
    await expect.poll(remaining, { timeout: 20_000, interval: 1_000 }).toEqual([])
    await restart(db, 'n2')
    await expect.poll(async () => (await check(site)).unchecked.filter(({ isUnread }) => isUnread)).toEqual([])
    expect(await remaining()).toEqual([])
  })
