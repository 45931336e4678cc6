import dns from 'node:dns/promises'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import type { Document } from 'bson'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { targetOfDraft } from '#contract/attaching'
import { runConnectionTest, withAllMembers } from '../../attach/connection-test'
import { parsePastedInput } from '../../attach/parse-input'
import type { PollResult } from '../../engine'
import { connectToMockMember } from '../../polling/replay.fixture'
import type { Tunnel, Tunnels } from '../../ports'
import * as driver from '.'
import { CommandError, decodeMessage, encodeMessage, type Client } from './client'
import { MONGODB } from './description'
import { DISCOVERY } from './discovery'
import { authSourceOf, logIn } from './login'
import { recorded } from './recorded.fixture'
import { runScram } from '../../connection/scram'
import { saslPrep } from './login'
import { lookUpSeeds } from './srv'

const engine = { ...MONGODB, driver: async () => driver }
const read = (text: string) => parsePastedInput(text, [{ engine, ...DISCOVERY }])
afterEach(() => vi.restoreAllMocks())

/** The first byte of one. A server without TLS closes the connection. */
const TLS_HANDSHAKE = 0x16

function replyTo(request: Buffer, changes: Record<string, Document> = {}): Buffer {
  const replies: Record<string, Document> = { ...recorded(), buildInfo: { ok: 1, version: '8.3.7' }, ...changes }
  return encodeMessage(replies[Object.keys(decodeMessage(request))[0] ?? ''] ?? {}, 0, request.readInt32LE(4))
}

async function poll(changes: Record<string, Document>): Promise<PollResult> {
  const member = await connectToMockMember(driver.connect, onTestFinished, (request, socket) => {
    if (request[0] === TLS_HANDSHAKE && request[1] === 3) return void socket.destroy()
    const reply = replyTo(request, changes)
    socket.setNoDelay().write(reply.subarray(0, 10), () => socket.write(reply.subarray(10)))
  })
  return member.poll(60_000, [])
}

const hello = (fields: Document) => ({ hello: { ok: 1, isWritablePrimary: true, ...fields } })
const DENIED = { ok: 0, code: 13, errmsg: 'not authorized on admin to execute command' }

test.each([
  [hello({ msg: 'isdbgrid' }), /is a mongos router.* Attach each shard/],
  [hello({}), /is a standalone MongoDB server.* --replSet/],
  [hello({ isreplicaset: true }), /has no replica set configuration.* rs\.initiate/],
  [{ hello: { ok: 0, code: 59 }, buildInfo: { ok: 1, version: '4.0.1' } }, /4\.0\.1, which is too old/],
  [{ replSetGetConfig: DENIED }, /lacks the replSetGetConfig action.* db\.grantPrivilegesToRole/],
  [{ replSetGetStatus: { ok: 1, myState: 'x' } }, /cannot be read: myState/],
])('what cannot be observed gets a sentence: %#', async (changes, sentence) => {
  const result = await poll(changes)
  expect(result.ok || `${result.connectionError.message} ${result.connectionError.hint}`).toMatch(sentence)
})

test('serverStatus is optional', async () => {
  expect(await poll({ serverStatus: DENIED })).toMatchObject({
    response: { memberId: 'a:27017', report: { readings: [{ rule: 'mongodb.no-server-status' }] } },
  })
})

test('a serverStatus that fails is evidence, and leaves the commits unknown', async () => {
  const result = await poll({ serverStatus: { ok: 0, code: 50, errmsg: 'operation exceeded time limit' } })
  expect(result).toMatchObject({
    response: { progress: { requests: [{ name: 'serverStatus', error: 'operation exceeded time limit' }] } },
  })
  expect(result).not.toHaveProperty('response.progress.commits')
})

test('in a horizon, members keep their configured names, and are dialled by those of the horizon', async () => {
  const { hello: inside, replSetGetConfig } = recorded()
  for (const each of replSetGetConfig['config'].members)
    each.horizons = { vpn: `vpn.${each.host}`, out: `out.${each.host}` }
  expect(await poll({ hello: { ...inside, me: 'out.a:27017' }, replSetGetConfig })).toMatchObject({
    response: {
      memberId: 'a:27017',
      members: ['a', 'b', 'c'].map((host) => ({ id: `${host}:27017`, addresses: [`out.${host}:27017`] })),
      report: { clientAddress: 'out.a:27017' },
    },
  })
})

test('the greeting is a valid message, and its pattern matches the reply', () => {
  const request = Buffer.from('send' in MONGODB.greeting ? MONGODB.greeting.send : '', 'latin1')
  expect(request).toEqual(encodeMessage({ isMaster: 1, $db: 'admin' }, 1))
  expect(replyTo(request, { isMaster: recorded().hello }).toString('latin1')).toMatch(MONGODB.greeting.pattern)
})

test('SCRAM-SHA-256 gives the messages of RFC 7677, and refuses a server that fails its part', async () => {
  const [nonce, login] = ['rOprNGfwEbeRWgbNEkqO', { user: 'user', password: saslPrep('pen\u00adcil') }]
  const challenge = `r=${nonce}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`
  const sent: string[] = []
  const run = (...replies: string[]) =>
    runScram('SCRAM-SHA-256', login, async (message) => (sent.push(message), replies.shift() ?? ''), nonce)
  await run(challenge, 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=')
  expect(sent[1]).toMatch(/,p=dHzbZapWIk4jUhN\+Ute9ytag9zjfMHgsqmmiz7AndVQ=$/)
  await expect(run(challenge, 'v=AAAA')).rejects.toThrow('did not prove')
  for (const invalid of [challenge.replace('4096', '1'), `${challenge}0000`, challenge.replace('rOpr', '')])
    await expect(run(invalid)).rejects.toThrow('challenge is invalid')
})

test.each([
  [
    'mongodb://ops:s3cret%40@a,b:27018/shop?replicaSet=rs&AUTHSOURCE=admin&retryWrites=true',
    {
      endpoints: ['a:27017', 'b:27018'],
      user: 'ops',
      password: 's3cret@',
      options: { database: 'shop', 'replica-set': 'rs', 'auth-source': 'admin' },
      ignored: ['retryWrites'],
    },
  ],
  [
    'mongodb://a/?tls=true&tlsCAFile=/ca.pem&tlsCertificateKeyFile=/me.pem&tlsAllowInvalidHostnames=true',
    { endpoints: ['a:27017'], security: 'ca', ca: '/ca.pem', certificate: '/me.pem', key: '/me.pem' },
  ],
  ['mongodb://a/?ssl=true&tlsInsecure=true', { endpoints: ['a:27017'], security: 'none' }],
  [
    'mongosh "mongodb+srv://rs.db.test/" --apiVersion 1 --username ops --password s3cret',
    {
      endpoints: ['rs.db.test:27017'],
      security: 'full',
      user: 'ops',
      password: 's3cret',
      options: { srv: 'rs.db.test' },
    },
  ],
  [
    'mongosh --host rs/a:1,b:2 -u ops -p --authenticationDatabase admin --tls --tlsCertificateKeyFile me.pem shop',
    {
      endpoints: ['a:1', 'b:2'],
      user: 'ops',
      security: 'full',
      certificate: 'me.pem',
      key: 'me.pem',
      options: { 'replica-set': 'rs', 'auth-source': 'admin', database: 'shop' },
    },
  ],
  ['mongo a:1/shop --quiet', { endpoints: ['a:1'], options: { database: 'shop' } }],
])('%s is understood', (text, expected) => {
  const { draft, masked } = read(text)
  expect(draft).toEqual({ engine: 'mongodb', ...expected })
  expect(masked).not.toContain('s3cret')
})

const srvRecords = (...names: string[]) =>
  vi.spyOn(dns, 'resolveSrv').mockResolvedValue(names.map((name) => ({ name, port: 1, priority: 0, weight: 0 })))

test('an SRV name leads to the members of the configuration, through the tunnels', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-srv-'))
  const server = createServer((socket) =>
    socket.on('error', () => undefined).on('data', (part: Buffer) => socket.write(replyTo(part))),
  )
  await once(server.listen(path.join(folder, 'up')), 'listening')
  onTestFinished(() => {
    server.close()
    rmSync(folder, { recursive: true, force: true })
  })
  const open = ({ host }: { host: string }): Partial<Tunnel> => ({
    file: path.join(folder, ['up.db.test', 'a'].includes(host) ? 'up' : 'down'),
    failure: null,
    findBrokenHop: async () => null,
    close: () => undefined,
  })
  const tunnels = { connectHost: async () => undefined, open } as unknown as Tunnels
  const lookUp = srvRecords('down.db.test', 'up.db.test')
  const target = targetOfDraft(read('mongodb+srv://rs.db.test/?tls=false').draft)
  const tested = await runConnectionTest(engine, target, Date.now, tunnels)
  if (!tested.ok) throw new Error(tested.error.message)
  expect(tested.value.failure).toBeNull()
  const { membersFound, observations } = await withAllMembers(tested.value.report, engine, target, Date.now, tunnels)
  expect(membersFound.map(({ endpoint }) => endpoint)).toEqual(['a:27017', 'b:27017', 'c:27017'])
  expect(observations[0]).toMatchObject({ nodeId: 'a:27017', reachability: 'ok' })
  expect(lookUp).toHaveBeenCalledWith('_mongodb._tcp.rs.db.test')
})

test('SRV records must exist, and stay in the domain', async () => {
  srvRecords('a.db.test', 'a.otherdb.test')
  await expect(lookUpSeeds('rs.db.test')).rejects.toThrow('points to a host outside db.test')
  srvRecords().mockRejectedValue(Object.assign(new Error('query failed'), { code: 'ENOTFOUND' }))
  await expect(lookUpSeeds('rs.db.test')).rejects.toThrow('has no SRV record')
})

test('authSource comes from the address, then the TXT record, then the path', async () => {
  vi.spyOn(dns, 'resolveTxt').mockResolvedValue([['replicaSet=rs&auth', 'Source=users']])
  const srv = { srv: 'rs.db.test', database: 'shop' }
  const options = [{ ...srv, 'auth-source': 'given' }, srv, { database: 'shop' }, {}]
  expect(await Promise.all(options.map((each) => authSourceOf(each)))).toEqual(['given', 'users', 'shop', 'admin'])
})

test.each([true, false])(
  'a failed login blames the password unless the member is an arbiter: %s',
  async (arbiterOnly) => {
    const client = {
      connection: { endpoint: 'c:27017', access: { auth: { user: 'monitor', password: 'secret' } } },
      command: async (command: Document) => {
        if ('hello' in command) return { arbiterOnly }
        throw new CommandError({ code: 18 })
      },
    } as unknown as Client
    const { connectionError } = await logIn(client).catch((error) => error)
    expect([connectionError.code, connectionError.needsPassword === true]).toEqual(['auth-failed', !arbiterOnly])
  },
)
