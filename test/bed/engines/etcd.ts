/** etcd, as a cluster and as the store of others. A statement is a path of its JSON gateway, a space and the body. */
import { once } from 'node:events'
import { Agent, request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { serveEtcd } from '../../recipes/etcd'
import { installed } from '../../integration/engines/support/servers'
import { IS_OLDEST } from '../../integration/engines/support/versions'
import type { Bed } from '../bed'
import { Database } from '../database'
import { BULK, MEMBERS, type Engine, type Query, type Settings } from '../engine'

const GATEWAY = IS_OLDEST ? 'v3alpha' : 'v3'
const PEER_PORT = 2380
const READ_ALL = `kv/range ${JSON.stringify({ key: btoa('written/'), range_end: btoa('written0'), keys_only: true })}`

async function startMembers(db: Database, names: readonly string[], settings: Settings): Promise<void> {
  const url = (name: string, port?: number): string => `http://${db.endpoint(name, port)}`
  const peers = Object.fromEntries(names.map((name) => [name, url(name, PEER_PORT)]))
  for (const name of names) {
    const flags = ['--heartbeat-interval=200', '--election-timeout=2000', ...settings(name)]
    await serveEtcd(db.bed.host(name).place('etcd'), { clientUrl: url(name), peers, flags })
  }
  for (const name of names) await db.until(name, READ_ALL, /revision/)
}

/** Starts an etcd of one member, and returns its endpoint. */
export async function startStore(bed: Bed, name: string): Promise<string> {
  const db = new Database(bed, etcd)
  await startMembers(db, [name], () => [])
  return db.endpoint(name)
}

const statusOf = async (query: Query): Promise<{ header: { member_id: string }; leader?: string }> =>
  JSON.parse(await query('maintenance/status {}'))

export const etcd: Engine = {
  name: 'etcd',
  port: 2379,
  service: 'etcd',
  users: {},
  isInstalled: () => installed('etcd-server', 'etcd'),
  address: (db) => `etcd://${db.endpoints()}`,
  async start(db, settings) {
    await startMembers(db, MEMBERS, settings)
    const { header } = await db.inSession('n1', {}, statusOf)
    await db.query(await db.primary(), `maintenance/transfer-leadership {"targetID":"${header.member_id}"}`)
  },
  async logIn(socket) {
    const agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => socket })
    return async (statement) => {
      const [method, ...body] = statement.split(' ')
      const sent = request({ agent, method: 'POST', path: `/${GATEWAY}/${method}` }).on('error', () => undefined)
      const [response] = (await once(sent.end(body.join(' ')), 'response')) as [IncomingMessage]
      if (response.statusCode !== 200) throw new Error(await text(response))
      return text(response)
    }
  },
  async identify(query) {
    const { header, leader } = await statusOf(query)
    const members: { ID: string; name: string }[] = JSON.parse(await query('cluster/member/list {}')).members
    return {
      member: members.find(({ ID }) => ID === header.member_id)?.name ?? '',
      isPrimary: leader === header.member_id,
    }
  },
  write: (query, key) => query(`kv/put {"key":"${btoa(`written/${key}`)}"}`),
  writeBulk: (query, key) => query(`kv/put {"key":"${btoa(`bulk/${key}`)}","value":"${btoa(BULK)}"}`),
  backUp: (db) => db.bed.switch.run(`etcdctl --endpoints=${db.endpoint('n1')} snapshot save snapshot.db`),
  keys: async (query) =>
    (JSON.parse(await query(READ_ALL)).kvs ?? []).map(({ key }: { key: string }) => atob(key).slice('written/'.length)),
}
