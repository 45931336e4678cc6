import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { PREVIOUS_VERSIONS } from '#scripts/setup/engines.mjs'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { runConnectionTest } from '#console/engines/attach/connection-test'
import { engineOf } from '#console/engines/driver-table'
import { record } from '#console/engines/drivers/kafka/recorded.fixture'
import { shellQuote } from '#main/ssh/shell'
import { grantsOf, operatorGrantsOf } from '../../integration/engines/support/grants'
import { hasKafka, Kafka, MONITOR, TOPIC } from '../../integration/engines/support/kafka'
import { KafkaClient } from '../../integration/engines/support/kafka-client'
import { java } from '../../recipes/kafka'
import { OperatedConsole, blockersOf } from '../../integration/engines/support/operations'
import { Relays } from '../../integration/engines/support/relays'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { watch } from '../../integration/engines/support/watched'
import { ZooKeeperCluster, zooKeeperInstalled } from '../../integration/engines/support/zookeeper'
import { localhostCertificate } from '../../integration/support/certificate'
import { value } from '../../integration/support/console'
import { freePorts } from '../../integration/support/ports'
import { until } from '../../integration/support/until'

const STRANGER = { ...MONITOR, user: 'stranger' }
const CONNECTIONS_MAX = 20
const at = (endpoint: string, more: Partial<Target> = {}): Target => ({
  engine: 'kafka',
  endpoints: [endpoint],
  tls: null,
  auth: null,
  ...more,
})

/** Returns the error with its hint, or `ok`. */
async function tryOut(target: Target): Promise<string> {
  const { failure } = value(await runConnectionTest(present(engineOf(target), 'it is listed'), target, Date.now, null))
  return failure === null ? 'ok' : `${failure.message} ${failure.hint}`
}

describe.skipIf(!hasKafka() || !hasKafka(PREVIOUS_VERSIONS.kafka)).for([
  ['4', undefined],
  ['3', PREVIOUS_VERSIONS.kafka],
] as const)('Kafka %s, with one controller and two brokers', ([series, version]) => {
  const [{ cert, key }, relays] = [localhostCertificate(), new Relays()]
  const LISTENERS = ['TLS', 'BOTH', 'INSIDE', 'SHARED', 'closed'] as const
  let [cluster, ports] = [undefined as unknown as Kafka, [] as readonly number[]]
  const on = (id: number, name: (typeof LISTENERS)[number]): string =>
    `127.0.0.1:${ports[2 * LISTENERS.indexOf(name) + id - 2]}`
  const look = (name: string, target = cluster.target()) => record(`${series}-${name}`, target)

  beforeAll(async () => {
    ports = await freePorts(2 * LISTENERS.length)
    cluster = await Kafka.start({
      ...(version && { version }),
      roles: ['controller', 'broker', 'broker'],
      settings(id, kafka) {
        if (id === 1) return []
        const common = `APP://${kafka.endpointOf(id, 'APP')},SECURE://${kafka.endpointOf(id)},TLS://${on(id, 'TLS')},BOTH://${on(id, 'BOTH')}`
        return [
          `listeners=${common},INSIDE://${on(id, 'INSIDE')},SHARED://${on(id, 'SHARED')}`,
          `advertised.listeners=${common},INSIDE://${on(id, 'closed')},SHARED://${on(2, 'SHARED')}`,
          'listener.security.protocol.map=APP:PLAINTEXT,SECURE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL,BOTH:SASL_SSL,INSIDE:PLAINTEXT,SHARED:PLAINTEXT',
          'listener.name.both.sasl.enabled.mechanisms=SCRAM-SHA-256',
          'listener.name.both.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;',
          'listener.name.tls.ssl.client.auth=required',
          `listener.name.both.max.connections=${CONNECTIONS_MAX}`,
          'connections.max.reauth.ms=4000',
          'listener.name.both.scram-sha-256.connections.max.reauth.ms=0',
          'ssl.keystore.type=PEM',
          `ssl.keystore.location=${kafka.servers.file('keystore.pem', key + cert)}`,
          'ssl.truststore.type=PEM',
          `ssl.truststore.location=${kafka.servers.file('truststore.pem', cert)}`,
        ]
      },
    })
    await cluster.on(2, async (client) => {
      await client.createTopic('single', [[3]])
      await client.createTopic('relaxed', [[3, 2]], { 'min.insync.replicas': '1' })
    })
    for (const topic of ['single', 'relaxed']) await until('a write', PATIENCE_MS, () => cluster.produce(topic))
  })
  afterAll(async () => {
    relays.close()
    await cluster.close()
  })

  test('logs in by every means, and says what to do about a wrong one', async () => {
    const tls = { ca: cert, certificate: null, key: null, serverName: 'localhost' }
    const [secure, plain, controller] = [
      cluster.endpointOf(2),
      cluster.endpointOf(2, 'APP'),
      cluster.endpointOf(1, 'CONTROLLER'),
    ]
    const by = (mechanism: string) => ({ auth: MONITOR, options: { 'sasl-mechanism': mechanism } })
    const cases: [Target, RegExp][] = [
      ...['plain', 'SCRAM-SHA-256', 'SCRAM-SHA-512'].map((each): [Target, RegExp] => [at(secure, by(each)), /^ok/]),
      [at(on(2, 'TLS'), { tls: { ...tls, certificate: cert, key } }), /^ok/],
      [at(on(2, 'BOTH'), { tls, auth: MONITOR }), /^ok/],
      [at(on(2, 'BOTH'), { tls, ...by('PLAIN') }), /offers only these SASL mechanisms: SCRAM-SHA-256/],
      [at(on(2, 'BOTH'), { tls }), /requires a user and a password/],
      [at(on(2, 'TLS'), { tls }), /requires a client certificate/],
      [at(on(2, 'TLS')), /expects TLS.*kafkas:/],
      [at(plain, { tls }), /does not use TLS/],
      [at(plain, { auth: MONITOR }), /does not use SASL/],
      [at(secure), /requires a user and a password/],
      [at(secure, { auth: { ...MONITOR, password: 'wrong' } }), /rejected the user name or password/],
      [at(secure, by('GSSAPI')), /mechanism is not supported/],
      [at(controller), /is a controller listener\. Specify a broker/],
      [at(controller, { auth: MONITOR }), /is a controller listener/],
      [at(on(2, 'SHARED')), /Several brokers advertise/],
    ]
    for (const [target, outcome] of cases) expect.soft(await tryOut(target)).toMatch(outcome)
  })

  test("the manual's commands convert Java's stores", async () => {
    const { servers } = cluster
    const page = readFileSync(new URL('../../../docs/reference/engines/kafka.md', import.meta.url), 'utf8')
    const script = [
      'keytool -importcert -noprompt -file truststore.pem -keystore truststore.jks -storetype JKS -storepass sesame',
      'openssl pkcs12 -export -in keystore.pem -out first.p12 -passout pass:sesame',
      'keytool -importkeystore -srckeystore first.p12 -srcstorepass sesame -destkeystore keystore.jks -deststoretype JKS -deststorepass sesame',
      // Without a terminal, they read the passwords from standard input.
      ...(page.match(/^(keytool|openssl) .*/gm) ?? []).map((line) => `yes sesame | setsid --wait ${line}`),
    ]
    await servers.run(['sh', '-ec', script.join('\n')])
    const [ca, both] = [`${servers.directory}/ca.pem`, `${servers.directory}/client.pem`]
    const tls = { ca, certificate: both, key: both, serverName: 'localhost' }
    expect(await tryOut(at(on(2, 'TLS'), { tls }))).toBe('ok')
  })

  test('a listener at max.connections is found', async () => {
    const tls = { ca: cert, certificate: null, key: null, serverName: 'localhost' }
    const watched = await watch(at(on(2, 'BOTH'), { tls, auth: MONITOR }))
    await watched.untilWell()
    const port = Number(on(2, 'BOTH').split(':')[1])
    const held = Array.from({ length: CONNECTIONS_MAX }, () => connect(port, '127.0.0.1').on('error', () => undefined))
    onTestFinished(() => held.forEach((each) => each.destroy()))
    expect((await watched.untilFiring('connections-rejected')).derivation.writes).toBe('partial')
  })

  test("shows what Kafka's tools show, and creates no topic", async () => {
    const { moment, writes } = await look('healthy')
    expect.soft(writes).toBe('accepted')
    const led = moment.observations.flatMap(({ groups }) => groups).filter(({ role }) => role === 'leader')
    const [topics, offsets, quorum] = await Promise.all([
      cluster.tool('TopicCommand', 2, '--describe'),
      cluster.tool('GetOffsetShell', 2),
      cluster.tool('MetadataQuorumCommand', 2, 'describe', '--status'),
    ])
    const rows = [...topics.matchAll(/Topic: (\S+)\s+Partition: (\d+)\s+Leader: (\d+).*Isr: (\S+)/g)]
    const numberAfter = (label: string, text: string): bigint =>
      BigInt(new RegExp(`${label}:\\s*(\\d+)`).exec(text)?.[1] ?? -1)
    expect([rows.length, led.length]).toEqual([4, 5])
    for (const [, topic, index, leaderId, isr = ''] of rows)
      expect(led.find(({ groupId }) => groupId === `${topic}-${index}`)).toMatchObject({
        leaderId,
        isr: { ids: isr.split(',').sort() },
        log: { committed: { value: numberAfter(`${topic}:${index}`, offsets) } },
      })
    expect(led.find(({ kind }) => kind === 'controllers')).toMatchObject({
      leaderId: String(numberAfter('LeaderId', quorum)),
      fence: { value: numberAfter('LeaderEpoch', quorum) },
    })
  })

  test('leaves a load balancer for the brokers behind it', async () => {
    const port = await relays.through('balancer', Number(cluster.endpointOf(3).split(':')[1]))
    const { moment } = await look('balancer', at(`127.0.0.1:${port}`, { auth: MONITOR }))
    expect(moment.expected.map(({ endpoint }) => endpoint)).toEqual([
      cluster.endpointOf(2),
      cluster.endpointOf(3),
      cluster.endpointOf(1, 'CONTROLLER'),
    ])
  })

  test('an unreachable advertised address is no outage', async () => {
    expect(await look('inside', at(on(2, 'INSIDE')))).toMatchObject({
      writes: 'accepted',
      text: expect.stringContaining('correct advertised.listeners'),
    })
  })

  test('hidden topics stay unknown', async () => {
    expect.soft((await look('no-acls', at(cluster.endpointOf(2), { auth: STRANGER }))).writes).toBe('unknown')
    for (const id of cluster.brokers)
      await cluster.on(id, (client) =>
        client.allow('stranger', [
          ['cluster', 'Describe'],
          ['topic', 'Describe', TOPIC],
        ]),
      )
    expect(await look('hidden', at(cluster.endpointOf(2), { auth: STRANGER }))).toMatchObject({
      writes: 'unknown',
      codes: expect.arrayContaining(['kafka.topics-hidden', 'kafka.missing-acls']),
    })
  })

  test("the manual's commands grant what polls and elections need", async () => {
    const tool = [...java('OFF', version), `${version ? 'kafka.admin' : 'org.apache.kafka.tools'}.AclCommand`]
    const grant = (lines: readonly string[]): Promise<string> => {
      const script = lines
        .join('\n')
        .replaceAll('BROKER', cluster.endpointOf(2, 'APP'))
        .replaceAll(/User:\w+/g, 'User:stranger')
        .replaceAll('kafka-acls.sh', tool.map(shellQuote).join(' '))
      return cluster.servers.run(['sh', '-ec', script])
    }
    const target = at(cluster.endpointOf(2), { auth: STRANGER })
    await grant(grantsOf('kafka', /^kafka-acls/, ''))
    expect(await look('granted', target)).toMatchObject({ writes: 'accepted', codes: (await look('usual')).codes })
    const quorate = await OperatedConsole.start({ target })
    expect(blockersOf((await quorate.plan('rebalance')).plan)).toEqual(['may-elect: not-met'])
    await grant(operatorGrantsOf('kafka', ''))
    await quorate.readyPlan('rebalance')
  })

  test('a first look finds a dead broker, and then a dead controller', async () => {
    await cluster.servers.kill('3')
    await until('a failover', PATIENCE_MS, () => cluster.produce('relaxed'))
    expect.soft((await look('dead-broker')).writes).toBe('partial')
    await cluster.servers.kill('1')
    expect((await look('no-controller')).codes).toContain('kafka.no-controller')
  })
})

test.skipIf(!hasKafka(PREVIOUS_VERSIONS.kafka) || !zooKeeperInstalled())(
  'a cluster on ZooKeeper shows its partitions, and depends on it',
  async () => {
    const store = await ZooKeeperCluster.start({ isStandalone: true, words: 'srvr,mntr,conf' })
    onTestFinished(() => store.close())
    const [{ servers }, ports] = [store, await freePorts(2)]
    for (const [id, port] of ports.entries()) {
      const lines = [
        `broker.id=${id}`,
        `listeners=PLAINTEXT://127.0.0.1:${port}`,
        `zookeeper.connect=${store.endpointOf('server.1')}/kafka`,
        `log.dirs=${servers.folder(`kafka-${id}`)}`,
        'log.cleaner.enable=false',
      ]
      servers.start(`kafka-${id}`, [
        ...java('INFO', PREVIOUS_VERSIONS.kafka),
        'kafka.Kafka',
        servers.file(`${id}.properties`, lines.join('\n')),
      ])
    }
    for (const id of ports.keys())
      await until('a start', PATIENCE_MS, () => servers.logOf(`kafka-${id}`).includes(`id=${id}] started`))
    // Only the controller creates topics.
    const admins = ports.map((port) => new KafkaClient(connect(port, '127.0.0.1')))
    await until('the topic', PATIENCE_MS, () =>
      Promise.any(
        admins.map((each) =>
          each.createTopic(TOPIC, [
            [0, 1],
            [1, 0],
          ]),
        ),
      ).then(
        () => true,
        () => false,
      ),
    )
    for (const each of admins) each.close()
    const target = at(`127.0.0.1:${ports[0]}`)
    await record('3-zookeeper', target)

    const { client, clusterId, untilSeen, untilFiring } = await watch(target)
    await untilSeen(
      'both partitions',
      ({ derivation }) =>
        derivation.totals?.total === 2 && derivation.writes === 'accepted' && derivation.margin.canLose === null,
    )
    const { id: on } = value(await client.call('engines.attach', { name: 'Store', target: store.target() }))
    await expect
      .poll(async () => value(await client.call('dependencies.get', { clusterId })).suggested, { timeout: 20_000 })
      .toBe(on)
    value(await client.call('dependencies.set', { clusterId, on }))
    await untilSeen('the margin of ZooKeeper', ({ derivation }) => derivation.margin.canLose === 0)
    await servers.kill('server.1')
    expect((await untilFiring('dependency-down')).derivation.writes).toBe('accepted')
  },
)
