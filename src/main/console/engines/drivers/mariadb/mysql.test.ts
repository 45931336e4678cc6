/** MySQL is named as not supported, however it is come upon. */
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { present } from '../../../../../core/base'
import { runConnectionTest } from '../../attach/connection-test'
import { detectEngine } from '../../attach/detect-engine'
import { ENGINES } from '../../driver-table'
import { parseMysqlGreeting } from '../../connection/transport'
import { connect } from './index'

/** Recorded from MySQL 9.6.0. */
const GREETING = Buffer.from(
  '490000000a392e362e30000800000047023b07381e5a6600ffffe00200ffdf1500000000000000000000055165693f5b356069256c7e0063616368696e675f736861325f70617373776f726400',
  'hex',
)
const AUTH = { user: 'quorate', password: 'a-secret-password' }

const greetingAs = (version: string, flags = '\xff\xff'): Buffer =>
  Buffer.from(GREETING.toString('latin1').replace('9.6.0', version).replace('\xff\xff', flags), 'latin1')

test('the version is read from the greeting, and MariaDB is not taken for MySQL', () => {
  expect(
    ['9.6.0', '5.7.44-log', '8.0.36-0ubuntu0.22.04.1', '8.4.3-3'].map((version) =>
      parseMysqlGreeting(greetingAs(version)),
    ),
  ).toEqual(['MySQL 9.6.0', 'MySQL 5.7.44', 'MySQL 8.0.36', 'MySQL 8.4.3'])
  expect(
    [
      greetingAs('5.5.5-10.11.19-MariaDB'),
      greetingAs('8.0.30', '\xfe\xf7'),
      GREETING.subarray(0, 12),
      Buffer.from('+OK\r\n'),
    ].map(parseMysqlGreeting),
  ).toEqual([null, null, null, null])
})

test('a poll, a probe and the question who answers all give the same sentence', async () => {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', () => socket.end(Buffer.from('\x09\0\0\x02\xff\x15\x04denied', 'latin1')))
      .write(GREETING),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const member = connect(endpoint, { tls: null, tunnel: null, auth: AUTH })
  onTestFinished(() => {
    member.close()
    server.close()
  })
  const connectionError = { code: 'wrong-engine', message: `${endpoint} runs MySQL 9.6.0, which is not supported.` }

  expect(await member.poll(60_000, [])).toMatchObject({ connectionError })
  expect(await detectEngine(endpoint, { tls: null, tunnel: null }, ENGINES)).toMatchObject({
    engine: null,
    connectionError,
  })
  for (const engine of ['mariadb', 'postgres']) {
    const probed = await runConnectionTest(
      present(
        ENGINES.find(({ id }) => id === engine),
        engine,
      ),
      { engine, endpoints: [endpoint], tls: null, auth: AUTH },
      Date.now,
      null,
    )
    expect(probed).toMatchObject({ value: { failure: connectionError } })
  }
})
