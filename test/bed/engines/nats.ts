/** JetStream with one stream of three replicas. A statement is a subject, a space and the body of a request. */
import { EventEmitter, once } from 'node:events'
import { createInterface } from 'node:readline'
import { serveNats } from '../../recipes/nats'
import { hasNats, MONITOR_GRANT } from '../../integration/engines/support/nats'
import { until } from '../../integration/support/until'
import { PATIENCE_MS } from '../database'
import { BULK, MEMBERS, PASSWORD, type Engine } from '../engine'
import { DATA } from '../host'

const ROUTE_PORT = 6222
const STREAM = { name: 'WRITTEN', subjects: ['written.*', 'bulk'], num_replicas: 3 }
const STREAM_INFO = '$JS.API.STREAM.INFO.WRITTEN'
/** The statement that returns the server's greeting. */
const GREETING = 'INFO'

export const nats: Engine = {
  name: 'nats',
  port: 4222,
  service: 'nats-server',
  users: { monitor: 'quorate', operator: 'operator' },
  connectionLimit: ['max_connections: 40'],
  isInstalled: hasNats,
  address: (db) => `nats://${db.endpoints()}`,
  async start(db, settings) {
    const peers = MEMBERS.map((member) => db.endpoint(member, ROUTE_PORT))
    for (const host of db.hosts)
      await serveNats(host.place('nats-server', { stopSignal: 'INT' }), {
        file: 'nats.conf',
        listen: db.endpoint(host.name),
        store: { folder: DATA, limits: [] },
        cluster: { name: 'bed', listen: db.endpoint(host.name, ROUTE_PORT), peers },
        settings: [
          `accounts { APP { jetstream: enabled, users: [{ user: app, password: "${PASSWORD}" }] }`,
          `$SYS { users: [{ user: quorate, password: "${PASSWORD}", ${MONITOR_GRANT} },`,
          `{ user: operator, password: "${PASSWORD}" }] } }`,
          ...settings(host.name),
        ],
      })
    // Nobody answers before the meta group has a leader, and an application waits less than an administrator.
    const create = `$JS.API.STREAM.CREATE.WRITTEN ${JSON.stringify(STREAM)}`
    await until('the stream', PATIENCE_MS, () =>
      db.inSession('n1', { as: 'app' }, (query) => query(create)).catch(() => false),
    )
    await db.primary()
  },
  async logIn(socket) {
    const [received, inbox] = [new EventEmitter(), `reply.${crypto.randomUUID()}`]
    let greeting = ''
    createInterface(socket)
      .on('error', () => undefined)
      .on('line', (line) => {
        if (line === 'PING') socket.write('PONG\r\n')
        else if (line.startsWith('INFO ')) greeting = line.slice('INFO '.length)
        else if (/^(\{|HMSG|PONG|-ERR)/.test(line)) received.emit('reply', line)
      })
    async function send(command: string): Promise<string> {
      socket.write(`${command}\r\n`)
      const [reply] = (await once(received, 'reply')) as [string]
      if (/^(HMSG|-ERR)|"error":/.test(reply)) throw new Error(reply)
      return reply
    }
    const options = { verbose: false, headers: true, no_responders: true, user: 'app', pass: PASSWORD }
    await send(`CONNECT ${JSON.stringify(options)}\r\nSUB ${inbox} 1\r\nPING`)
    return async (statement) => {
      const [subject, body = ''] = statement.split(/ (.*)/s)
      return subject === GREETING ? greeting : send(`PUB ${subject} ${inbox} ${Buffer.byteLength(body)}\r\n${body}`)
    }
  },
  async identify(query) {
    const member: string = JSON.parse(await query(GREETING)).server_name
    return { member, isPrimary: JSON.parse(await query(STREAM_INFO)).cluster.leader === member }
  },
  write: (query, key) => query(`written.${btoa(key)}`),
  writeBulk: (query) => query(`bulk ${BULK}`),
  keys: async (query) =>
    Object.keys(JSON.parse(await query(`${STREAM_INFO} {"subjects_filter":"written.*"}`)).state.subjects ?? {}).map(
      (subject) => atob(subject.slice('written.'.length)),
    ),
}
