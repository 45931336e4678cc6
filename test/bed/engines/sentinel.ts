/** Redis with a sentinel on each host, which call it `shop`. Settings that begin with `sentinel` are theirs. */
import { Redis } from 'ioredis'
import { sentinelSettings, serveRedis, type RedisProgram } from '../../recipes/redis'
import { grantsOf, operatorGrantsOf } from '../../integration/engines/support/grants'
import { redisInstalled } from '../../integration/engines/support/redis-servers'
import { chosenPrograms } from '../../integration/engines/support/versions'
import { BULK, MEMBERS, PASSWORD, type Engine } from '../engine'
import { DATA } from '../host'

const PORT = 6379
export const SENTINEL_PORT = 26379
const [SERVER_OPERATOR = '', SENTINEL_OPERATOR = ''] = operatorGrantsOf('redis', PASSWORD)

const usersOf = (monitor: RegExp, operator: string): string[] =>
  [...grantsOf('redis', monitor, PASSWORD), operator].map((line) => line.replace('ACL SETUSER', 'user'))

const serverFile = (): string[] => ['appendonly yes', ...usersOf(/^ACL .*\+psubscribe/, SERVER_OPERATOR)]

const sentinelFile = (primary: string): string[] => [
  ...sentinelSettings({
    primary: `${primary} ${PORT}`,
    password: PASSWORD,
    downAfterMs: 5_000,
    failoverTimeoutMs: 10_000,
  }),
  ...usersOf(/^ACL .*\+sentinel\|/, SENTINEL_OPERATOR),
]

export const sentinel: Engine = {
  name: 'sentinel',
  port: PORT,
  service: 'redis-server',
  users: { monitor: 'quorate', operator: 'quorate-operator' },
  isInstalled: redisInstalled,
  address: (db) => `redis://${db.endpoints(SENTINEL_PORT)}`,
  async start(db, settings) {
    const { address } = db.bed.host('n1')
    async function serve(member: string, program: RedisProgram, lines: readonly string[]): Promise<void> {
      const host = db.bed.host(member)
      const isSentinel = program === 'redis-sentinel'
      await serveRedis(host.place(program), {
        program,
        binDir: chosenPrograms('redis-server') ?? '',
        file: `${DATA}/${program}.conf`,
        bind: `${host.address} 127.0.0.1`,
        port: isSentinel ? SENTINEL_PORT : PORT,
        password: PASSWORD,
        settings: [...lines, ...settings(member).filter((line) => line.startsWith('sentinel') === isSentinel)],
      })
    }
    for (const member of MEMBERS) {
      await serve(member, 'redis-server', [...serverFile(), member === 'n1' ? '' : `replicaof ${address} ${PORT}`])
      await db.until(member, 'info replication', /role:master|master_link_status:up/)
    }
    for (const member of MEMBERS) await serve(member, 'redis-sentinel', sentinelFile(address))
    for (const member of MEMBERS) await db.until(member, 'info sentinel', /slaves=2,sentinels=3/, SENTINEL_PORT)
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
  lookUp: (db, member, from) =>
    db.inSession(member, { port: SENTINEL_PORT, from, as: 'app' }, async (query) =>
      db.bed.nameOf((await query('sentinel get-master-addr-by-name shop')).replace('\n', ':')),
    ),
  write: (query, key) => query(`sadd written ${key}`),
  keys: async (query) => (await query('smembers written')).split('\n'),
  connectionLimit: ['maxclients 40'],
  writeBulk: (query, key) => query(`set ${key} ${BULK}`),
  // Ends by itself within the second after which a pause is reported.
  lock: ['client pause 900 write', 'client unpause'],
  backUp: (db) => db.bed.switch.run(`REDISCLI_AUTH=${PASSWORD} redis-cli -h n1 --rdb dump.rdb`),
}
