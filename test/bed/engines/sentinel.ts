/** Redis with two replicas, without and with Sentinel. */
import { connect } from 'node:tls'
import { Redis } from 'ioredis'
import { sentinelSettings, serveRedis, type RedisProgram } from '../../recipes/redis'
import { grantsOf, redisOperatorGrants } from '../../integration/engines/support/grants'
import { redisInstalled } from '../../integration/engines/support/redis-servers'
import { chosenPrograms } from '../../integration/engines/support/versions'
import { localhostCertificate } from '../../integration/support/certificate'
import type { Database } from '../database'
import { BULK, MEMBERS, PASSWORD, type Engine } from '../engine'
import { DATA } from '../host'

const PORT = 6379
export const SENTINEL_PORT = 26379
const [SERVER_OPERATOR = '', SENTINEL_OPERATOR = ''] = redisOperatorGrants(PASSWORD)

const usersOf = (monitor: RegExp, operator: string): string[] =>
  [...grantsOf('redis', monitor, PASSWORD), operator].map((line) => line.replace('ACL SETUSER', 'user'))

const serverFile = (): string[] => ['appendonly yes', ...usersOf(/^ACL .*\+psubscribe/, SERVER_OPERATOR)]

const monitoring = (primary: string): string[] =>
  sentinelSettings({ primary: `${primary} ${PORT}`, password: PASSWORD, downAfterMs: 5_000, failoverTimeoutMs: 10_000 })

const sentinelFile = (primary: string): string[] => [
  ...monitoring(primary),
  ...usersOf(/^ACL .*\+sentinel\|/, SENTINEL_OPERATOR),
]

const isForSentinel = (line: string): boolean => line.startsWith('sentinel')

function serve(db: Database, member: string, program: RedisProgram, settings: readonly string[]): Promise<void> {
  const host = db.bed.host(member)
  return serveRedis(host.place(program), {
    program,
    binDir: chosenPrograms('redis-server') ?? '',
    file: `${DATA}/${program}.conf`,
    bind: `${host.address} 127.0.0.1`,
    port: program === 'redis-sentinel' ? SENTINEL_PORT : PORT,
    password: PASSWORD,
    settings,
  })
}

export const redis: Engine = {
  name: 'redis',
  port: PORT,
  service: 'redis-server',
  users: { monitor: 'quorate', operator: 'quorate-operator' },
  isInstalled: redisInstalled,
  address: (db) => `redis://${db.endpoints()}`,
  async start(db, settings) {
    for (const member of MEMBERS) {
      const role = member === 'n1' ? '' : `replicaof ${db.bed.host('n1').address} ${PORT}`
      await serve(db, member, 'redis-server', [...serverFile(), role, ...settings(member)])
      await db.until(member, 'info replication', /role:master|master_link_status:up/)
    }
  },
  async logIn(socket) {
    class Connector {
      check = () => true
      connect = () => Promise.resolve(socket)
      disconnect = () => socket.destroy()
    }
    const client = new Redis({
      Connector: Connector as never,
      password: PASSWORD,
      protocol: 2,
      lazyConnect: true,
      retryStrategy: null,
      enableReadyCheck: false,
      disableClientInfo: true,
    })
    await client.on('error', () => undefined).connect()
    return async (statement) => [await client.call(...(statement.split(' ') as [string]))].flat(3).join('\n')
  },
  identify: async (query, { bed }) => ({
    member: bed.nameOf((await query('config get bind')).split(/\s/)[1] ?? ''),
    isPrimary: (await query('role')).startsWith('master'),
  }),
  write: (query, key) => query(`sadd written ${key}`),
  keys: async (query) => (await query('smembers written')).split('\n'),
  connectionLimit: ['maxclients 40'],
  writeBulk: (query, key) => query(`set ${key} ${BULK}`),
  // Ends by itself within the second after which a pause is reported.
  lock: ['client pause 900 write', 'client unpause'],
  backUp: (db) => db.bed.switch.run(`REDISCLI_AUTH=${PASSWORD} redis-cli -h n1 --rdb dump.rdb`),
}

/** Each host also has a sentinel. They call the primary `shop`, and get the settings that begin with `sentinel`. */
export const sentinel: Engine = {
  ...redis,
  name: 'sentinel',
  address: (db) => `redis://${db.endpoints(SENTINEL_PORT)}`,
  async start(db, settings) {
    const shared = sentinelFile(db.bed.host('n1').address)
    await redis.start(db, (member) => settings(member).filter((line) => !isForSentinel(line)))
    for (const member of MEMBERS)
      await serve(db, member, 'redis-sentinel', [...shared, ...settings(member).filter(isForSentinel)])
    for (const member of MEMBERS) await db.until(member, 'info sentinel', /slaves=2,sentinels=3/, SENTINEL_PORT)
  },
  lookUp: (db, member, from) =>
    db.inSession(member, { port: SENTINEL_PORT, from, as: 'app' }, async (query) =>
      db.bed.nameOf((await query('sentinel get-master-addr-by-name shop')).replace('\n', ':')),
    ),
}

export const UNKIND_REDIS = {
  administrator: 'keeper',
  certificate: `${DATA}/tls.crt`,
  log: `${DATA}/spool/cache/events.out`,
}
/** It may manage users and save them, but read no key and no setting. */
const ADMINISTRATOR = `user ${UNKIND_REDIS.administrator} on >${PASSWORD} +acl +info +ping`

const onlyTls = (port: number): string[] => [
  'port 0',
  `tls-port ${port}`,
  `tls-cert-file ${UNKIND_REDIS.certificate}`,
  `tls-ca-cert-file ${UNKIND_REDIS.certificate}`,
  `tls-key-file ${DATA}/tls.key`,
  'tls-auth-clients no',
  'tls-replication yes',
]

/** Only TLS, with a certificate for the name localhost. It has no login of Quorate, and logs to an unusual place. */
export function unkindSentinel(): Engine {
  const { cert, key } = localhostCertificate()
  return {
    ...sentinel,
    users: {},
    address: (db) => `rediss://${db.endpoints(SENTINEL_PORT)}`,
    logIn: (socket, as) =>
      redis.logIn(
        connect({ socket, ca: cert, servername: 'localhost' }).on('error', () => undefined),
        as,
      ),
    async start(db) {
      const primary = db.bed.host('n1').address
      db.bed.host('console').write(UNKIND_REDIS.certificate, cert)
      for (const host of db.hosts) {
        host.write(UNKIND_REDIS.certificate, cert)
        host.write('tls.key', key)
        await host.run(`mkdir -p "$(dirname ${UNKIND_REDIS.log})"`)
        const own = [`logfile ${UNKIND_REDIS.log}`, 'appendonly yes', `${ADMINISTRATOR} +config|rewrite`]
        const role = host.name === 'n1' ? '' : `replicaof ${primary} ${PORT}`
        await serve(db, host.name, 'redis-server', [...onlyTls(PORT), ...own, role])
        await db.until(host.name, 'info replication', /role:master|master_link_status:up/)
      }
      const shared = [...onlyTls(SENTINEL_PORT), ...monitoring(primary), `${ADMINISTRATOR} +sentinel`]
      for (const member of MEMBERS) await serve(db, member, 'redis-sentinel', shared)
      for (const member of MEMBERS) await db.until(member, 'info sentinel', /slaves=2,sentinels=3/, SENTINEL_PORT)
    },
  }
}
