/**
 * PostgreSQL, MySQL and MariaDB as a hosted service or a strict operator has them: no login for Quorate, an
 * administrator who is no superuser, and TLS required. Like every member on a bed, they have no systemd unit.
 */
import type { Database } from '../database'
import { MEMBERS, PASSWORD, type Engine } from '../engine'
import { DATA } from '../host'
import { mariadb, mysql } from './mysql'
import { FOLDERS, postgres } from './postgres'

export const ADMINISTRATOR = 'dba'
/** No part of its name says that it holds logs. */
export const CSV_FOLDER = `${DATA}/var/diary`
const TLS = `${DATA}/tls`

async function issueCertificates(db: Database, owner: string): Promise<void> {
  for (const host of db.hosts)
    await host.run(`mkdir ${TLS}; cd ${TLS}; openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 \
      -subj /CN=${host.name} -keyout key.pem -out cert.pem 2>&1; chown -R ${owner} .`)
}

const CSV_LOG = [
  'logging_collector = on',
  "log_destination = 'csvlog'",
  `log_directory = '${CSV_FOLDER}'`,
  'log_file_mode = 0640',
  "log_statement = 'ddl'",
]

export const unkindPostgres: Engine = {
  ...postgres,
  address: (db) => `${postgres.address(db)}?sslmode=require`,
  async start(db, settings) {
    await issueCertificates(db, 'postgres')
    for (const host of db.hosts) await host.run(`install -d -m 700 -o postgres -g postgres ${DATA}/var ${CSV_FOLDER}`)
    const tls = ['ssl = on', `ssl_cert_file = '${TLS}/cert.pem'`, `ssl_key_file = '${TLS}/key.pem'`]
    await postgres.start(db, (member) => [...tls, ...CSV_LOG, ...settings(member)])
    await db.query(
      'n1',
      `drop owned by quorate, quorate_operator; drop role quorate, quorate_operator;
      create role ${ADMINISTRATOR} login createrole password '${PASSWORD}';
      grant pg_monitor, pg_signal_backend to ${ADMINISTRATOR} with admin option;
      grant create on schema public to ${ADMINISTRATOR}`,
    )
    for (const host of db.hosts) {
      // Only the other hosts of the bed keep their superuser.
      const rejection = `host all postgres ${db.bed.host('console').address}/32 reject`
      await host.run(`sed -i -e '1i ${rejection}' -e '$s/^host /hostssl /' ${FOLDERS.pgdata}/pg_hba.conf`)
      await db.query(host.name, 'select pg_reload_conf()')
    }
  },
}

/** What hosted services commonly give their administrator. With UPDATE on `mysql`, MySQL lets it grant anything. */
const HOSTED = `SELECT, INSERT, DELETE, CREATE, DROP, RELOAD, PROCESS, REFERENCES, INDEX, ALTER, SHOW DATABASES,
  REPLICATION SLAVE, REPLICATION CLIENT, SHOW VIEW, CREATE USER, EVENT, TRIGGER`

function hosted(engine: Engine, privileges: string): Engine {
  return {
    ...engine,
    async start(db, settings) {
      await issueCertificates(db, 'root')
      const own = [`ssl-cert=${TLS}/cert.pem`, `ssl-key=${TLS}/key.pem`]
      await engine.start(db, (member) => [...own, ...settings(member)])
      await db.query(
        'n1',
        `DROP USER IF EXISTS quorate, quorate_operator, quorate_canary;
        CREATE USER ${ADMINISTRATOR} IDENTIFIED BY '${PASSWORD}';
        GRANT ${privileges} ON *.* TO ${ADMINISTRATOR} WITH GRANT OPTION;
        GRANT UPDATE ON quorate.* TO ${ADMINISTRATOR} WITH GRANT OPTION`,
      )
      for (const member of MEMBERS) await db.until(member, 'SELECT user FROM mysql.user', new RegExp(ADMINISTRATOR))
      // The bed's own client has no TLS, so from here on a test can use only the members' sockets.
      for (const member of MEMBERS) await db.query(member, 'SET GLOBAL require_secure_transport = ON')
    },
  }
}

export const unkindMysql = hosted(mysql, HOSTED)

export const unkindMariadb: Engine = {
  ...hosted(mariadb, `${HOSTED}, SLAVE MONITOR`),
  address: (db) => `${mariadb.address(db)}?sslMode=required`,
}
