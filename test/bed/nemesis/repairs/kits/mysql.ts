/** MariaDB and MySQL, with asynchronous or semi-synchronous replication. */
import type { Engine } from '#test/bed/engine'
import { REPAIRABLE } from '#test/bed/engines/repairable'
import { DATA } from '#test/bed/host'
import type { Traits } from '../draw'
import { PLANTED } from '../leaks'
import type { Kit } from './kit'

/** The server's user may write neither to its option file nor beside its data, and its binary logs are elsewhere. */
const PACKAGED = ['user=mysql', `log-bin=${DATA}/logs/log`, `pid-file=${DATA}/logs/pid`]
const BALLAST_ROWS = 900
/** A dump reaches it after the writers' table. A slow copy needs about 9 MB, to last. */
const ballast = (isSlow: boolean): string => `CREATE TABLE shop.years (id INT PRIMARY KEY, body TEXT);
  INSERT INTO shop.years WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${BALLAST_ROWS})
    SELECT i, REPEAT(SHA2(i, 256), ${isSlow ? 150 : 1}) FROM n`
const ODD_TYPES = `CREATE TABLE shop.odd (id INT PRIMARY KEY, f FLOAT, d DOUBLE, b BIT(9), raw VARBINARY(8), t TIMESTAMP(6) NULL,
    e ENUM('low', 'high'), l VARCHAR(8) CHARACTER SET latin1, g GEOMETRY, twice INT AS (id * 2) STORED, hidden INT INVISIBLE);
  INSERT INTO shop.odd (id, f, d, b, raw, t, e, l, g, hidden) VALUES
    (1, 16777215, 0.1, b'100000001', X'00FF275C', '2020-10-25 00:30:00.000001', 'high', _latin1 X'E981', POINT(1, 2), 7),
    (2, 13.404954, 1e-300, 0, '', NULL, NULL, '', NULL, NULL)`
/** A `FLOAT` is printed with six digits, and the same value as a `DOUBLE` with all. */
const COLUMNS: Readonly<Record<string, string>> = {
  written: 'id',
  years: 'id, body',
  odd: 'id, f + 0e0, d, b + 0, HEX(raw), UNIX_TIMESTAMP(t), e, HEX(l), HEX(ST_AsBinary(g)), twice, hidden',
}

interface Dialect {
  readonly engine: Engine
  readonly traits: Omit<Traits, 'replications' | 'isManaged'>
  /** Its words for the two roles. */
  readonly source: 'master' | 'source'
  readonly replica: 'slave' | 'replica'
  readonly changeSource: string
  /** The options that load semi-synchronous replication. */
  readonly semiSync: readonly string[]
}

const kitOf = ({ engine, traits, source, replica, changeSource, semiSync }: Dialect): Kit => ({
  traits: { ...traits, replications: ['sync', 'cascade'], isManaged: false },
  folder: 'db',
  innerLink: { name: 'client-ca.pem', isDirectory: false },
  engineOf: () => engine,
  settingsOf:
    ({ installation: { isPackaged, startsWritable, replication, flaws }, story }) =>
    (member) => [
      `init_connect="SET @api_key = '${PLANTED.setting}'"`,
      ...(isPackaged ? PACKAGED : []),
      ...(startsWritable && member === 'n1' ? ['read_only=0'] : []),
      ...(story.kind === 'copy-and-dead-leader' ? [`${replica}-net-timeout=8`] : []),
      ...(replication === 'sync'
        ? [
            ...semiSync,
            `rpl_semi_sync_${source}_timeout=3600000`,
            `rpl_semi_sync_${replica}_enabled=${Number(!flaws.includes('awaited') || member === story.member)}`,
          ]
        : []),
    ],
  prepare: ({ installation: { isPackaged, flaws } }) =>
    [
      isPackaged ? 'install -d -o mysql -g mysql logs' : '',
      flaws.includes('no-backup-tool')
        ? 'tool=$(command -v mariadb-backup) || exit 0; mount --bind /dev/null "$tool"'
        : '',
    ].join('\n'),
  async arrange(db, { installation: { replication, hasOddTypes }, story }) {
    if (replication === 'sync') await db.query('n1', `SET GLOBAL rpl_semi_sync_${source}_enabled = 1`)
    if (replication === 'cascade') {
      const { address } = db.bed.host('n2')
      await db.query('n3', `STOP ${replica}; ${changeSource} ${source}_host = '${address}'; START ${replica}`)
    }
    await db.query('n1', [...(hasOddTypes ? [ODD_TYPES] : []), ballast(story.kind.startsWith('copy-'))].join(';'))
    for (const member of ['n2', 'n3'])
      await db.until(member, 'SELECT COUNT(*) FROM shop.years', new RegExp(`${BALLAST_ROWS}`))
  },
  async expose(db, read) {
    await Promise.all([db.query('n1', `/* app */ SELECT SLEEP(3), '${PLANTED.statement}'`), read()])
  },
  async digest(db, member) {
    const tables = (await db.query(member, 'SHOW TABLES FROM shop')).split('\n')
    const sum = (table: string): string =>
      `SELECT '${table}', COUNT(*), SUM(CRC32(CONCAT_WS('|', ${COLUMNS[table] ?? 1}))) FROM shop.${table}`
    return db.query(member, [...tables.map(sum), 'SHOW COLUMNS FROM shop.written'].join(';'))
  },
  promote: (db, member) =>
    db.query(
      member,
      `STOP ${replica}; RESET ${replica} ALL; SET GLOBAL read_only = 0; INSERT INTO shop.written VALUES ('drill')`,
    ),
  addColumn: (name) => `ALTER TABLE shop.written ADD COLUMN ${name} INT INVISIBLE`,
})

export const mariadbKit = kitOf({
  engine: REPAIRABLE.mariadb,
  traits: { flaws: ['no-backup-tool', 'no-backup-tool'], hasRoleInFile: true },
  source: 'master',
  replica: 'slave',
  changeSource: 'CHANGE MASTER TO',
  semiSync: [],
})

export const mysqlKit = kitOf({
  engine: REPAIRABLE.mysql,
  traits: { flaws: [] },
  source: 'source',
  replica: 'replica',
  changeSource: 'CHANGE REPLICATION SOURCE TO',
  semiSync: ['plugin-load-add=semisync_source.so', 'plugin-load-add=semisync_replica.so'],
})
