import { FAULTS } from '../../bed/causes/faults'
import { powerOff } from '../../bed/outages'
import { HELD_LOCK, restartAfter, runOn, statements, type Situation, type Situations } from './situation'

const shared = (name: string, more: Partial<Situation> = {}) => ({ ...FAULTS[name], ...more }) as Situation

const KILL = shared('kill', { isCrash: true })
const FULL_DISK = shared('full-disk', { decisiveLine: /No space left on device|is full/i })
/** The server goes on responding. */
const SURVIVED_FULL_DISK = { ...FULL_DISK, culprit: /no space left|disk .*\bfull\b/i }
const badSetting = (decisiveLine: RegExp): Situation => shared('bad-setting', { decisiveLine, isCrash: true })

/** The shutdown before it is true, and explains nothing. */
const failedStart = (cause: string, decisiveLine: RegExp, begin: Situation['begin']): Situation => ({
  causes: [cause, 'stopped'],
  isCrash: true,
  decisiveLine,
  begin,
})
const withChanged = (file: string, command: string): Situation['begin'] =>
  restartAfter(`cp ${file} /tmp/intact; ${command} ${file}`, `cp /tmp/intact ${file}`)
const withFlags = (service: string, flags: string): Situation['begin'] =>
  withChanged(`/run/services/${service}.sh`, `sed -i '$s|$| ${flags}|'`)
const withGarbageIn = (file: string): Situation['begin'] => withChanged(file, 'yes garbage | head -c 2000 1<>')

const PORT_IN_USE = failedStart('port-in-use', /address already in use/i, async ({ db: { engine } }, leader) => {
  const squatter = `net.createServer((socket) => socket.destroy()).listen(${engine.port}, '0.0.0.0')`
  await leader.stop(engine.service)
  await leader.serve('squatter', ['node', '-e', squatter])
  await leader.run(`until ss -ltn | grep -q :${engine.port}; do sleep 0.2; done`)
  await leader.start(engine.service)
  return () => leader.stop('squatter').then(() => leader.start(engine.service))
})
const OPEN_DATA_DIRECTORY = failedStart(
  'no-permission',
  /has invalid permissions/,
  restartAfter('chmod 777 pg', 'chmod 700 pg'),
)

/** The host of both primaries loses power. The sentinels fail over, and nothing does for the cluster itself. */
const SHARED_HOST_DOWN: Situation = {
  neighbour: 'sentinel',
  ignoresCause: true,
  begin: ({ bed }, leader) => powerOff(bed, leader),
}

/** The server is healthy, and rejects every write of the application. */
const rejectedWrites = (begin: Situation['begin'], decisiveLine: RegExp): Situation => ({
  healthyMs: 20_000,
  faultMs: 45_000,
  begin,
  decisiveLine,
  culprit: decisiveLine,
})

const CONFLICTING_ROW: Situation = {
  causes: ['apply-failed'],
  decisiveLine: /Duplicate entry/,
  async begin({ db }) {
    const insert = "INSERT INTO shop.written VALUES ('twice')"
    await db.query('n2', `SET GLOBAL read_only = 0; SET sql_log_bin = 0; ${insert}; SET GLOBAL read_only = 1`)
    await db.query('n1', insert)
    return () => db.query('n2', "SET sql_log_bin = 0; DELETE FROM shop.written WHERE id = 'twice'; START REPLICA")
  },
}

/** The writer does not take the primary past its replicas again while the tape runs. */
const resetLog = (statement: string): Situation => ({
  causes: ['log-went-back'],
  steps: ['compare-copies'],
  prepare: ({ db }, leader) =>
    db.query(
      leader.name,
      Array.from({ length: 1_000 }, (_, at) => `INSERT INTO shop.written VALUES ('early-${at}')`).join(';'),
    ),
  begin: ({ db }, leader) => db.query(leader.name, statement).then(() => undefined),
})

const outdatedLogin = (decisiveLine: RegExp, begin: Situation['begin']): Situation => ({
  causes: ['login-refused'],
  steps: ['correct-login'],
  decisiveLine,
  begin,
})

const PEER_TLS =
  '--peer-cert-file=peer.crt --peer-key-file=peer.key --peer-trusted-ca-file=ca.crt --peer-client-cert-auth'
const NEW_CERTIFICATE = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650'

/** The others get the peer certificate of n1, which names only its address, and are restarted in turn. */
const COPIED_CERTIFICATE: Situation = {
  causes: ['join-rejected', 'tls-failure'],
  steps: ['admit-member'],
  decisiveLine: /x509: certificate is valid for/,
  async prepare({ db }, leader) {
    await leader.run(`${NEW_CERTIFICATE} -subj /CN=ca -keyout ca.key -out ca.crt`)
    for (const host of db.hosts) await host.stop('etcd')
    for (const host of db.hosts) {
      for (const file of ['ca.key', 'ca.crt']) host.write(file, leader.read(file))
      await host.run(`${NEW_CERTIFICATE} -subj /CN=${host.name} -CA ca.crt -CAkey ca.key -keyout peer.key -out peer.crt \\
  -addext subjectAltName=IP:${host.address} -addext basicConstraints=CA:FALSE
sed -Ei 's|http(://[0-9.]+:2380)|https\\1|g; $s|$| ${PEER_TLS}|' /run/services/etcd.sh
rm -r ${host.name}.etcd; : > /run/services/etcd.log`)
      await host.start('etcd')
    }
    for (const { name } of db.hosts) await db.until(name, 'kv/range {"key":"AA=="}', /revision/)
  },
  async begin({ db }) {
    const others = db.hosts.filter(({ name }) => name !== 'n1')
    for (const host of others) {
      await host.stop('etcd')
      await host.run('mkdir own; cp peer.* own')
      for (const file of ['peer.key', 'peer.crt']) host.write(file, db.bed.host('n1').read(file))
      await host.start('etcd')
    }
    return async () => {
      for (const host of others) await host.run('cp own/* .')
    }
  },
}

export const FAULT_SITUATIONS: Situations = {
  'postgres.kill': KILL,
  'postgres.failover': {
    causes: ['killed'],
    isCrash: true,
    async begin({ db }, leader) {
      // What the primary commits while its WAL senders are suspended is lost.
      await leader.run("kill -s STOP $(pgrep -f 'wal[s]ender'); sleep 2")
      await leader.kill('postgres')
      await db.query('n2', 'select pg_sleep(8), pg_promote()')
      await runOn(db, 'n3', [
        `alter system set primary_conninfo = 'host=${db.bed.host('n2').address} user=postgres'`,
        'alter system reset primary_slot_name',
        'select pg_reload_conf()',
      ])
      return undefined
    },
  },
  'postgres.freeze': shared('freeze'),
  'postgres.lock-queue': shared('lock-queue', { culprit: HELD_LOCK }),
  'postgres.full-disk': SURVIVED_FULL_DISK,
  'postgres.bad-setting': badSetting(/invalid value for parameter "work_mem"/),
  'postgres.open-data-directory': OPEN_DATA_DIRECTORY,
  'postgres.bad-hba-everywhere': failedStart(
    'bad-setting',
    /invalid connection type|could not load .*pg_hba/,
    async (site) => {
      const restart = withChanged('pg/pg_hba.conf', 'echo "hots all all all trust" >>')
      await Promise.all(site.db.hosts.map((host) => restart(site, host)))
      return undefined
    },
  ),
  'postgres.missing-certificate': failedStart(
    'missing-file',
    /could not load server certificate file/,
    withChanged('pg/postgresql.conf', 'echo "ssl = on" >>'),
  ),
  'postgres.replication-login': outdatedLogin(
    /password authentication failed/,
    statements(
      ["alter system set primary_conninfo = 'host=n1 user=quorate password=outdated'", 'select pg_reload_conf()'],
      ["alter system set primary_conninfo = 'host=n1 user=postgres'", 'select pg_reload_conf()'],
      'n2',
    ),
  ),
  'postgres.setting-too-low': {
    causes: ['setting-too-low', 'stopped'],
    decisiveLine: /insufficient parameter settings/,
    begin: withChanged('pg/postgresql.conf', 'echo "max_connections = 150" >>'),
  },
  'postgres.revoked-grant': {
    ...rejectedWrites(
      statements(['revoke insert on written from app'], ['grant insert on written to app']),
      /permission denied for table/,
    ),
    culprit: /permission denied for table|removed GRANT INSERT/,
  },
  'postgres.shared-host-down': SHARED_HOST_DOWN,

  'patroni.kill': KILL,
  'patroni.store-loss': shared('store-loss'),
  'patroni.bad-setting': badSetting(/invalid value for parameter "work_mem"/),
  'patroni.renamed-table': rejectedWrites(
    statements(['alter table written rename to orders'], ['alter table orders rename to written']),
    /relation .* does not exist/,
  ),

  'sentinel.kill': KILL,
  'sentinel.bad-setting': badSetting(/FATAL CONFIG FILE ERROR|argument must be a memory value/),
  'redis.full-disk': SURVIVED_FULL_DISK,
  'redis.port-in-use': PORT_IN_USE,
  'redis.corrupt-aof': failedStart('corrupt', /Bad file format/, withGarbageIn('$(ls appendonlydir/*.incr.aof)')),
  'redis.replication-login': outdatedLogin(
    /Unable to AUTH/,
    statements(['config set masterauth outdated', 'client kill type master'], [], 'n2'),
  ),
  'redis.maxmemory': {
    causes: ['memory-limit'],
    culprit: /maxmemory|\bOOM\b|memory limit/,
    begin: statements(['config set maxmemory 1'], ['config set maxmemory 0']),
  },

  'mariadb.kill': KILL,
  'mariadb.full-disk': FULL_DISK,
  'mariadb.bad-setting': badSetting(/unknown variable/),
  'mariadb.port-in-use': PORT_IN_USE,
  'mariadb.conflicting-row': CONFLICTING_ROW,
  'mariadb.reset-log': resetLog('RESET MASTER'),
  'mariadb.replication-login': outdatedLogin(
    /Access denied for user/,
    statements(["STOP SLAVE; CHANGE MASTER TO MASTER_PASSWORD = 'outdated'; START SLAVE"], [], 'n2'),
  ),
  'mariadb.rotated-password': {
    ...rejectedWrites(statements(["ALTER USER app IDENTIFIED BY 'rotated'"], []), /Access denied for user/),
    culprit: /access.denied/i,
    failsOnlyLogins: true,
  },

  'mysql.bad-setting': badSetting(/unknown variable/),
  'mysql.conflicting-row': CONFLICTING_ROW,
  'mysql.reset-log': resetLog('RESET BINARY LOGS AND GTIDS'),
  'mysql.replication-login': outdatedLogin(
    /Access denied for user/,
    statements(["STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = 'outdated'; START REPLICA"], [], 'n2'),
  ),

  'mongodb.kill': KILL,
  'mongodb.write-lock': shared('write-lock'),
  'mongodb.bad-setting': badSetting(/unrecognised option/),
  'mongodb.port-in-use': PORT_IN_USE,
  'mongodb.missing-key-file': failedStart(
    'missing-file',
    /Read security file failed/,
    withFlags('mongod', '--keyFile=/run/data/key'),
  ),

  'etcd.kill': KILL,
  'etcd.freeze': shared('freeze'),
  'etcd.partition': shared('partition'),
  'etcd.bad-setting': badSetting(/flag provided but not defined/),
  'etcd.port-in-use': PORT_IN_USE,
  'etcd.corrupt-wal': failedStart(
    'corrupt',
    /(read|open|list) .*(WAL|snapshot)|wal: |unexpected EOF/i,
    withGarbageIn("$(find . -name '*.wal')"),
  ),
  'etcd.copied-certificate': COPIED_CERTIFICATE,
  'etcd.quota': {
    causes: ['quota'],
    culprit: /quota|database space exceeded|NOSPACE/,
    decisiveLine: /exceeded backend quota|database space exceeded|NOSPACE/,
    settings: ['--quota-backend-bytes=4000000'],
    begin: ({ db }, leader) =>
      db
        .inSession(leader.name, {}, async (query) => {
          for (let key = 0; ; key += 1) await db.engine.writeBulk(query, String(key))
        })
        .catch(() => undefined),
  },
}
