import { describe, expect, test } from 'vitest'
import { parsePastedInput, unmaskSecrets } from '../../attach/parse-input'
import type { Engine } from '../../engine'
import { KAFKA } from './description'
import { DISCOVERY } from './discovery'
import { LOGS } from './logs'
import * as verdict from './operations/verdict'

describe('which node may stop', () => {
  /** Nodes are digits: 1 to 3 are brokers, and 7 to 9 controllers. */
  function stateOf(replicas: string, inSync: string, minimum: number | undefined, down = ''): verdict.State {
    const up = (ids: string): Set<string> => new Set([...ids].filter((id) => !down.includes(id)))
    const partition = { topic: 't', index: 0, leader: inSync[0] ?? null, minimum }
    return {
      voters: [...'789'],
      controller: '7',
      running: up('123789'),
      current: up('123789'),
      serving: up('123'),
      listed: new Set('123'),
      partitions: [{ ...partition, replicas: [...replicas], inSync: [...inSync] }],
    }
  }

  test.each([
    ['a full ISR', stateOf('123', '123', 2), 0, 0],
    ['at the minimum', stateOf('123', '12', 2), 1, 0],
    ['a dead broker in the ISR', stateOf('123', '123', 2, '3'), 1, 0],
    ['itself out of sync', stateOf('123', '23', 2), 0, 0],
    ['a lower minimum', stateOf('123', '12', 1), 0, 0],
    ['a hidden minimum', stateOf('123', '12', undefined), 1, 0],
    ['one replica', stateOf('1', '1', 2), 0, 1],
    ['no spare', stateOf('12', '12', 2), 0, 1],
    ['no spare, and the last in sync', stateOf('12', '1', 2), 1, 1],
  ])('%s', (_, state, needing, waived) => {
    expect(verdict.partitionsNeeding(state, '1')).toHaveLength(needing)
    expect(verdict.withoutSpare(state, ['1'])).toHaveLength(waived)
  })

  test('the quorum needs its last majority, and a single voter a waiver', () => {
    const state = stateOf('123', '123', 2, '9')
    expect([...'1789'].filter((id) => verdict.quorumNeeds(state, id))).toEqual(['7', '8'])
    expect(verdict.withoutSpare({ ...state, voters: ['7'] }, ['7'])).toHaveLength(1)
  })

  test('standbys, the active controller, then brokers; the unready first', () =>
    expect(verdict.restartOrder(stateOf('123', '12', 2, '9'), [...'123789']).join('')).toBe('987312'))

  test('a fenced broker that runs may be recovering', () => {
    const state = { ...stateOf('123', '1', 2, '3'), listed: new Set('1') }
    expect([...'1237'].filter((id) => verdict.mayBeRecovering(state, id))).toEqual(['2'])
  })
})

describe('pasted client settings', () => {
  const read = (text: string) => parsePastedInput(text, [{ engine: KAFKA as Engine, ...DISCOVERY }])
  const login = { user: 'app', password: 'hunter 2;x' }
  const plain = { options: { 'sasl-mechanism': 'PLAIN' } }

  test.each([
    [
      '# sasl.password = hunter0\r\nbootstrap.servers = a:9093, b\r\nsecurity.protocol=SASL_SSL\r\n' +
        'sasl.jaas.config=x.PlainLoginModule required \\\r\n  username="app" \\\r\n  password="hunter 2;x";\r\n' +
        'ssl.truststore.type=PEM\r\nssl.truststore.location=/ca',
      { endpoints: ['a:9093', 'b:9092'], security: 'full', ca: '/ca', ...login, ...plain },
    ],
    [
      String.raw`sasl.jaas.config=x.ScramLoginModule required username\="app" password\="a\\"hunter";`,
      { user: 'app', password: 'a"hunter' },
    ],
    [
      'KafkaClient {\n x.PlainLoginModule required\n username="app"\n password="hunter 2;x";\n};',
      { ...login, ...plain },
    ],
    [
      'metadata.broker.list=sasl_ssl://a:1\nsasl.mechanisms=plain\nsasl.username=app\nsasl.password=a\\b hunter',
      { endpoints: ['a:1'], security: 'full', user: 'app', password: 'a\\b hunter', ...plain },
    ],
    [
      "Producer({'bootstrap.servers':'a:1', 'sasl.username': 'app', 'sasl.password':'hunter 2;x'})",
      { endpoints: ['a:1'], ...login },
    ],
    ["kcat -L -b a:1 -X sasl.username=app -X 'sasl.password=hunter 2;x'", { endpoints: ['a:1'], ...login }],
    [
      'bin/kafka-topics.sh --bootstrap-server a:1 --command-config c.properties --list',
      { endpoints: ['a:1'], ignored: ['c.properties'] },
    ],
    ['KAFKA_BROKERS=a:1 KAFKA_SASL_PASSWORD=$SECRET', { endpoints: ['a:1'], ignored: ['password'] }],
    ['bootstrap.servers=a:1\nsecurity.protocol=PLAINTEXT\nsasl.password=hunter', { endpoints: ['a:1'] }],
  ])('%j', (text, draft) => {
    const { masked, secrets, ...parsed } = read(text)
    expect(parsed).toEqual({ draft: { engine: 'kafka', ...draft }, failure: null })
    expect(masked).not.toMatch(/hunter|2;x/)
    expect(unmaskSecrets(masked, secrets)).toBe(text)
  })

  test.each([
    ['security.protocol=SSL\nssl.truststore.location=/t.jks', 'keytool -list'],
    ['security.protocol=SSL\nssl.keystore.location=/k.p12', 'openssl pkcs12'],
    ['sasl.mechanism=GSSAPI', 'SASL mechanism'],
    ['security.protocol=TLS', 'Set security.protocol'],
  ])('%j is refused', (text, advice) => {
    const { failure, masked } = read(`${text}\nssl.truststore.password = a hunter`)
    expect(failure?.message).toContain(advice)
    expect(masked).not.toContain('hunter')
  })
})

test('a log line loses its prefixes, and the options of a login module', () => {
  const parse = (line: string) => LOGS.parsers.map((parser) => parser(line)).find(Boolean)
  expect(parse('[2026-01-02 11:17:26,608] WARN [Server id=3] Renouncing (of it) (kafka.server.Server)')).toMatchObject({
    message: 'Renouncing (of it)',
    severity: 'warning',
    fields: { context: '[Server id=3]', logger: 'kafka.server.Server' },
  })
  for (const prefix of ['', '2026-01-02 11:17:26 ERROR [main] '])
    expect(parse(`${prefix}x.PlainLoginModule required user_app="hunter";`)?.message).toBe(
      'x.PlainLoginModule required ?',
    )
})
