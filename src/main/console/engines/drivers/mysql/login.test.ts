/** Who gets the password, and which engine a server is taken for. */
import { constants, createHash, generateKeyPairSync, privateDecrypt } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { withActualEngine } from '../../attach/actual-engine'
import { runConnectionTest } from '../../attach/connection-test'
import { withKnownEngines } from '../../attach/declared'
import { detectEngine } from '../../attach/detect-engine'
import { loadEngineParsers, parsePastedInput } from '../../attach/parse-input'
import { engineOf, ENGINES } from '../../driver-table'
import { newMembership } from '../../polling/membership'
import { connect } from './index'

/** Recorded from MySQL 9.6.0, less the capability of TLS. */
const GREETING = Buffer.from(
  '0a392e362e30000800000047023b07381e5a6600fff7e00200ffdf1500000000000000000000055165693f5b356069256c7e0063616368696e675f736861325f70617373776f726400',
  'hex',
).toString('latin1')
const MARIADB_GREETING = GREETING.replace('9.6.0', '5.5.5-10.11.19-MariaDB').replace('\xff\xf7', '\xfe\xf7')
const AUTH = { user: 'quorate', password: 'a-secret-password' }
const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 })
const PEM = publicKey.export({ type: 'spki', format: 'pem' }).toString()
const HASH = createHash('sha256').update(`${PEM}\0`).digest('hex')
/** The password is masked with the nonce, which zeros leave as it is. */
const switchTo = (plugin: string): string => `\xfe${plugin}\0${'\0'.repeat(21)}`
const FULL_AUTHENTICATION = [switchTo('caching_sha2_password'), '\x01\x04', `\x01${PEM}`]

/** The server sends one reply after each packet of the client, and then denies access. */
async function serverSaying(greeting: string, ...replies: readonly string[]) {
  const heard: Buffer[] = []
  const server = createServer((socket) => {
    const rest = [...replies]
    const send = (sequence: number, text: string) =>
      socket.write(String.fromCodePoint(text.length % 256, text.length >> 8, 0, sequence) + text, 'latin1')
    socket
      .on('error', () => undefined)
      .on('data', (part: Buffer) => {
        heard.push(part.subarray(4))
        send((part[3] ?? 0) + 1, rest.shift() ?? '\xff\x15\x04denied')
      })
    send(0, greeting)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const readable = (packet: Buffer): Buffer =>
    packet.length === 128
      ? privateDecrypt({ key: privateKey, padding: constants.RSA_PKCS1_OAEP_PADDING }, packet)
      : packet
  return {
    endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    hasPassword: () => heard.some((packet) => readable(packet).includes(AUTH.password)),
  }
}

async function logIn(key: string, ...replies: readonly string[]) {
  const { endpoint, hasPassword } = await serverSaying(GREETING, ...replies)
  const member = connect(endpoint, { tls: null, tunnel: null, auth: AUTH, options: { 'public-key': key } })
  const outcome = await member.poll(60_000, [])
  member.close()
  return { hasPassword: hasPassword(), message: outcome.ok ? '' : outcome.connectionError.message }
}

test.each<[string, boolean, RegExp]>([
  ['', false, /needs the full password after each restart/],
  ['false', false, /needs the full password/],
  ['abc', false, /neither "any" nor a list/],
  ['0'.repeat(64), false, new RegExp(`not listed \\(${HASH}\\)`)],
  [`${'0'.repeat(32)},${HASH.slice(0, 32)}`, true, /./],
  ['any', true, /./],
])('without TLS and with public-key=%s, a server gets the password: %s', async (key, hasPassword, message) => {
  const expected = { hasPassword, message: expect.stringMatching(message) as string }
  expect(await logIn(key, ...FULL_AUTHENTICATION)).toEqual(expected)
  expect(await logIn(key, switchTo('sha256_password'), `\x01${PEM}`)).toEqual(expected)
})

test('a login that only the cache would allow is refused, and no option sends clear text', async () => {
  expect((await logIn('', switchTo('caching_sha2_password'), '\x01\x03')).message).toMatch(/after each restart/)
  expect(await logIn('any', switchTo('mysql_clear_password'))).toMatchObject({ hasPassword: false })
})

test.each([
  ['', {}],
  ['--get-server-public-key', { options: { 'public-key': 'true' } }],
  ['--ssl-mode=PREFERRED', { security: 'none' }],
])('a pasted mysql command says who may get the password: %s', async (flag, expected) => {
  const { draft } = parsePastedInput(`mysql -h db1 -u quorate -p shop ${flag}`, await loadEngineParsers(ENGINES))
  expect(draft).toEqual({ engine: 'mysql', endpoints: ['db1:3306'], user: 'quorate', ...expected })
})

const targetAt = (engine: string, endpoint: string): Target => ({
  engine,
  endpoints: [endpoint],
  tls: null,
  auth: AUTH,
})

test.each([
  ['mysql', GREETING],
  ['mysql', GREETING.replace('9.6.0', '8.0.36-28')],
  ['mariadb', MARIADB_GREETING],
])('%s is detected, also at mysql://', async (engine, greeting) => {
  const { endpoint } = await serverSaying(greeting)
  expect((await detectEngine(endpoint, { tls: null, tunnel: null }, ENGINES)).engine?.id).toBe(engine)
  expect(await withActualEngine(targetAt('mysql', endpoint), null, 0, 60_000)).toEqual(targetAt(engine, endpoint))
})

test('at mariadb://, MySQL is named with its address', async () => {
  const target = targetAt('mariadb', (await serverSaying(GREETING)).endpoint)
  expect(await runConnectionTest(present(engineOf(target), 'it is listed'), target, Date.now, null)).toMatchObject({
    value: { failure: { code: 'wrong-engine', hint: expect.stringContaining('mysql://') as string } },
  })
})

test('a MariaDB that a file has declared at mysql:// stays one while it is down', async () => {
  const target = targetAt('mysql', '127.0.0.1:1')
  const members = [{ id: '1', name: 'db1', addresses: [], voter: true }]
  const record = {
    target: { ...target, engine: 'mariadb' },
    password: { kind: 'none' },
    key: { kind: 'none' },
    membership: { ...newMembership(target.endpoints), members },
  }
  const declared = [{ id: 'mariadb-1', name: 'shop', kind: 'mariadb', engine: 'MariaDB', createdAtMs: 0, record }]
  const clusters = ['shop', 'renamed', 'new'].map((name) => ({
    name,
    target: name === 'new' ? targetAt('mysql', '127.0.0.1:2') : target,
    critical: false,
    group: null,
    certificates: [],
  }))
  const list = { known: () => ({ stored: [], declared }), declare: () => undefined }
  const resolved = await withKnownEngines(clusters, list, async (each) => ({ ...each, engine: 'detected' }))
  expect(resolved.map((each) => each.target.engine)).toEqual(['mariadb', 'mariadb', 'detected'])
})
