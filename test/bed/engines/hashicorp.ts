/** Consul, Nomad and Vault. A statement is a path after `/v1/`. A space and a body make it a PUT. */
import { once } from 'node:events'
import { Agent, request, type IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import {
  formVault,
  ONE_UNSEAL_KEY,
  serveConsul,
  serveNomad,
  serveVault,
  type Config,
  type Product,
} from '../../recipes/hashicorp'
import { IN_FLIGHT_GRANT, isInstalled, POLICIES } from '../../integration/engines/support/hashicorp'
import { Database } from '../database'
import { BULK, MEMBERS, PASSWORD, type Engine, type Query, type Settings } from '../engine'
import { DATA } from '../host'

const MONITOR_TOKEN = 'bed-monitor'
const THREE_VOTERS = /("voter":true[^]*){3}/i

/** Only Vault has access control here. */
const logInWith =
  (token: string) =>
  async (socket: Socket): Promise<Query> => {
    const agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => socket })
    return async (statement) => {
      const [route, ...body] = statement.split(' ')
      const options = {
        agent,
        method: body.length > 0 ? 'PUT' : 'GET',
        path: `/v1/${route}`,
        headers: { 'x-vault-token': token },
      }
      const sent = request(options).on('error', () => undefined)
      const [response] = (await once(sent.end(body.join(' ')), 'response')) as [IncomingMessage]
      if ((response.statusCode ?? 0) >= 300) throw new Error(await text(response))
      return text(response)
    }
  }

const common = (product: Product, port: number) => ({
  name: product,
  port,
  service: product,
  users: {},
  isInstalled: () => isInstalled(product),
  address: (db: Database) => `${product}://${db.endpoints()}`,
  logIn: logInWith(PASSWORD),
})

/** Each of the settings is a JSON object with further keys of the configuration. */
async function serve(
  db: Database,
  recipe: typeof serveConsul,
  dataDir: string,
  settings: Settings,
  configOf = (_address: string): Config => ({}),
): Promise<void> {
  const { service } = db.engine
  const peers = db.hosts.map(({ address }) => address)
  for (const host of db.hosts) {
    const config = Object.assign(configOf(host.address), ...settings(host.name).map((each) => JSON.parse(each)))
    await recipe(host.place(service), { file: `/run/${service}.json`, dataDir, address: host.address, peers }, config)
  }
}

const AGENT = {
  connectionLimit: [JSON.stringify({ limits: { http_max_conns_per_client: 40 } })],
  async identify(query: Query) {
    const self = await query('agent/self')
    return { member: /"NodeName":"(\w+)"/.exec(self)?.[1] ?? '', isPrimary: self.includes('"state":"Leader"') }
  },
}

export const consul: Engine = {
  ...common('consul', 8500),
  ...AGENT,
  async start(db, settings) {
    await serve(db, serveConsul, `${DATA}/consul`, settings)
    await db.until('n1', 'operator/raft/configuration', THREE_VOTERS)
  },
  write: (query, key) => query(`kv/w/${key} 1`),
  writeBulk: (query, key) => query(`kv/bulk/${key} ${BULK}`),
  keys: async (query) => JSON.parse(await query('kv/w/?keys')).map((key: string) => key.slice('w/'.length)),
  backUp: (db) => db.query('n1', 'snapshot'),
}

export const nomad: Engine = {
  ...common('nomad', 4646),
  ...AGENT,
  async start(db, settings) {
    await serve(db, serveNomad, `${DATA}/nomad`, settings)
    await db.until('n1', 'operator/raft/configuration', THREE_VOTERS)
    await db.until('n1', 'namespace {"Name":"ready"}', /^/)
  },
  write: (query, key) => query(`var/w/${key} {"Items":{"a":"b"}}`),
  // A variable holds at most 64 KiB.
  writeBulk: (query, key) => query(`var/bulk/${key} {"Items":{"a":"${BULK.slice(0, 60_000)}"}}`),
  keys: async (query) =>
    JSON.parse(await query('vars?prefix=w/')).map(({ Path }: { Path: string }) => Path.slice('w/'.length)),
  backUp: (db) => db.query('n1', 'operator/snapshot'),
}

/** A member that restarts stays sealed. */
export const vault: Engine = {
  ...common('vault', 8200),
  async start(db, settings) {
    await serve(db, serveVault, DATA, settings, (address) => ({
      listener: [{ tcp: { address: `${address}:8200`, tls_disable: true } }],
      api_addr: `http://${address}:8200`,
      cluster_addr: `https://${address}:8201`,
    }))
    await db.until('n1', 'sys/seal-status', /sealed/)
    const { keys, root_token } = JSON.parse(await db.query('n1', `sys/init ${JSON.stringify(ONE_UNSEAL_KEY)}`))
    const root = new Database(db.bed, { ...vault, logIn: logInWith(root_token) })
    const put = (name: string, route: string, body: object) => root.until(name, `${route} ${JSON.stringify(body)}`, /^/)
    await formVault(put, MEMBERS, { key: keys[0], firstEndpoint: db.endpoint('n1') })
    await put('n1', 'sys/mounts/bulk', { type: 'kv' })
    await put('n1', 'sys/policies/acl/monitor', { policy: `${POLICIES.vault.monitor}\n${IN_FLIGHT_GRANT}` })
    await put('n1', 'auth/token/create', { id: MONITOR_TOKEN, policies: ['monitor'] })
    await put('n1', 'auth/token/create', { id: PASSWORD })
    await db.until('n1', 'sys/storage/raft/configuration', THREE_VOTERS)
  },
  /** A standby does not tell who it is. */
  async identify(query, db) {
    const { is_self: isPrimary, leader_address } = JSON.parse(await query('sys/leader'))
    return {
      member: MEMBERS.find((name) => isPrimary && leader_address === `http://${db.endpoint(name)}`) ?? '',
      isPrimary,
    }
  },
  monitorToken: () => MONITOR_TOKEN,
  write: (query, key) => query(`w/${key} {"a":"b"}`),
  writeBulk: (query, key) => query(`bulk/${key} {"a":"${BULK}"}`),
  keys: async (query) => JSON.parse(await query('w/?list=true')).data.keys,
  backUp: async (db) => db.query(await db.primary(), 'sys/storage/raft/snapshot'),
}
