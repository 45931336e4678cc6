/** A replica set without access control. A statement is a command in Extended JSON, on `admin` unless it has `$db`. */
import { on } from 'node:events'
import { deserialize, EJSON, serialize } from 'bson'
import { initiateCommand, serveMongodb } from '../../recipes/mongodb'
import { hasMongodb } from '../../integration/engines/support/mongodb'
import { BULK, MEMBERS, type Engine } from '../engine'
import { DATA } from '../host'

const OP_MSG = { code: 2013, headerBytes: 21 }
const HELLO = '{"hello":1}'

export const mongodb: Engine = {
  name: 'mongodb',
  port: 27017,
  service: 'mongod',
  users: {},
  isInstalled: hasMongodb,
  address: (db) => `mongodb://${db.endpoints()}`,
  async start(db, settings) {
    for (const host of db.hosts)
      await serveMongodb(host.place('mongod'), DATA, ['--bind_ip_all', '--quiet', ...settings(host.name)])
    for (const member of MEMBERS) await db.until(member, HELLO, /"ok":1/)
    const members = MEMBERS.map((member) => ({ host: db.endpoint(member) }))
    const timings = { electionTimeoutMillis: 5_000, heartbeatIntervalMillis: 1_000 }
    await db.query('n1', JSON.stringify(initiateCommand(members, timings)))
    for (const member of MEMBERS) await db.until(member, HELLO, /"(secondary|isWritablePrimary)":true/)
    await db.until('n1', '{"replSetStepUp":1}', /"ok":1/)
    await db.until('n1', HELLO, /"isWritablePrimary":true/)
  },
  async logIn(socket) {
    const chunks = on(socket, 'data')
    return async (statement) => {
      const command = EJSON.parse(statement, { useBigInt64: true })
      const request = Buffer.concat([
        Buffer.alloc(OP_MSG.headerBytes),
        serialize({ ...command, $db: command.$db ?? 'admin' }),
      ])
      request.writeInt32LE(request.length, 0)
      request.writeInt32LE(OP_MSG.code, 12)
      socket.write(request)
      let bytes = Buffer.alloc(0)
      while (bytes.length < 4 || bytes.length < bytes.readInt32LE(0))
        bytes = Buffer.concat([bytes, (await chunks.next()).value?.[0]])
      const reply = deserialize(bytes.subarray(OP_MSG.headerBytes))
      if (reply['ok'] !== 1 || 'writeErrors' in reply || 'writeConcernError' in reply)
        throw new Error(JSON.stringify(reply))
      return JSON.stringify(reply)
    }
  },
  async identify(query, { bed }) {
    const { me, isWritablePrimary } = JSON.parse(await query(HELLO))
    return { member: bed.nameOf(me), isPrimary: isWritablePrimary }
  },
  // With the default write concern, a majority.
  write: (query, _id) => query(JSON.stringify({ insert: 'written', documents: [{ _id }], $db: 'shop' })),
  keys: async (query) => JSON.parse(await query('{"distinct":"written","key":"_id","$db":"shop"}')).values,
  connectionLimit: ['--maxConns=60'],
  writeBulk: (query, _id) => query(JSON.stringify({ insert: 'bulk', documents: [{ _id, body: BULK }], $db: 'shop' })),
  lock: ['{"fsync":1,"lock":true}', '{"fsyncUnlock":1}'],
  async backUp(db) {
    await db.query('n3', '{"fsync":1,"lock":true}')
    await db.bed.host('n3').run('cat *.wt | cksum; sleep 3')
    await db.query('n3', '{"fsyncUnlock":1}')
  },
  async delayReplica(db) {
    const { _id, version, members } = JSON.parse(await db.query('n1', '{"replSetGetConfig":1}')).config
    Object.assign(members[2], { priority: 0, hidden: true, secondaryDelaySecs: 3_600 })
    await db.query('n1', JSON.stringify({ replSetReconfig: { _id, version: version + 1, members } }))
  },
}
