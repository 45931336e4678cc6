/** The index `written`, with one shard and a copy on each node. A statement is `METHOD PATH BODY`. */
import { Agent, request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { serveOpenSearch, USER } from '../../recipes/opensearch'
import { hasOpenSearch } from '../../integration/engines/support/opensearch'
import type { Database } from '../database'
import { BULK, MEMBERS, type Engine, type Query, type Settings } from '../engine'
import { DATA, type Host } from '../host'

const SERVER_HOME = '/tmp/opensearch'
const loopbackOf = (member: string): string => `127.0.1.${member.slice(1)}`

/**
 * With its transport on another address than loopback, a node needs 65,535 open files, which containers often deny.
 * So a proxy on each host carries the transport.
 */
async function startNode(db: Database, host: Host, settings: Settings, serve: typeof serveOpenSearch): Promise<void> {
  const relays = MEMBERS.map((member) => {
    const ends = [`${loopbackOf(member)}:9300`, db.endpoint(member, 9300)]
    const [from, to] = member === host.name ? ends.toReversed() : ends
    return `listen ${member}\n bind ${from}\n server peer ${to}\n`
  })
  const defaults = 'global\n maxconn 500\n nbthread 1\ndefaults\n retries 0\n timeout connect 30s\n'
  host.write('/tmp/transport.cfg', defaults + relays.join(''))
  await host.serve('transport', ['haproxy', '-q', '-db', '-f', '/tmp/transport.cfg'])
  await serve(host.place('opensearch', { user: USER, toolUser: USER }), SERVER_HOME, [
    `http.host=${host.address}`,
    `transport.host=${loopbackOf(host.name)}`,
    `discovery.seed_hosts=${MEMBERS.map(loopbackOf).join()}`,
    `path.data=${DATA}/data`,
    ...settings(host.name),
  ])
}

async function index(query: Query, key: string, document: object): Promise<void> {
  const response = await query(`POST /written/_bulk {"index":{"_id":"${key}"}}\n${JSON.stringify(document)}\n`)
  if (JSON.parse(response).errors) throw new Error(response)
}

export const startWith =
  (serve: typeof serveOpenSearch): Engine['start'] =>
  async (db, settings) => {
    await Promise.all(db.hosts.map((host) => startNode(db, host, settings, serve)))
    await db.until('n1', 'GET /_cluster/health?wait_for_nodes=3&timeout=2s', /green/)
    const definition = { settings: { number_of_replicas: 2, max_result_window: 1e6 }, mappings: { enabled: false } }
    await db.query('n1', `PUT /written?wait_for_active_shards=all ${JSON.stringify(definition)}`)
  }

export const opensearch: Engine = {
  name: 'opensearch',
  port: 9200,
  service: 'opensearch',
  serviceOptions: { logFiles: [`${SERVER_HOME}/logs/shop.log`] },
  users: {},
  isInstalled: hasOpenSearch,
  address: (db) => `opensearch://${db.endpoint('n1')}`,
  start: startWith(serveOpenSearch),
  async logIn(socket) {
    const agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => socket })
    return async (statement) => {
      const [method, path, ...body] = statement.split(' ')
      const response = await new Promise<IncomingMessage>((resolve, reject) =>
        request({ agent, method, path, headers: { 'content-type': 'application/json' } }, resolve)
          .on('error', reject)
          .end(body.join(' ')),
      )
      const content = await text(response)
      if (response.statusCode !== 200) throw new Error(content)
      return content
    }
  },
  async identify(query) {
    const { name } = JSON.parse(await query('GET /'))
    const { nodes, routing_table } = JSON.parse(await query('GET /_cluster/state/nodes,routing_table?local=true'))
    const copies: { primary: boolean; node: string }[] = routing_table.indices.written.shards[0]
    return { member: name, isPrimary: copies.some(({ primary, node }) => primary && nodes[node]?.name === name) }
  },
  write: (query, key) => index(query, key, {}),
  writeBulk: (query, key) => index(query, key, { text: BULK }),
  async keys(query) {
    await query('POST /written/_refresh')
    const { hits } = JSON.parse(await query('GET /written/_search?size=1000000&_source=false&preference=_local'))
    return hits.hits.map(({ _id }: { _id: string }) => _id)
  },
}
