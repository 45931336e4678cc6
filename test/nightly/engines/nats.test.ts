import { readFileSync } from 'node:fs'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { ADMIN, APP, hasNats, isCurrentNats, MONITOR, NAMES, Nats } from '../../integration/engines/support/nats'
import { PATIENCE_MS, Servers } from '../../integration/engines/support/servers'
import { watch, type Seen } from '../../integration/engines/support/watched'
import { runHere } from '../../integration/support/command-here'
import { startConsole, value } from '../../integration/support/console'
import { makeCertificates } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import { freePorts } from '../../integration/support/ports'
import { until } from '../../integration/support/until'

const isShort = ({ derivation: { groups } }: Seen): boolean =>
  groups.length === 3 && groups.every(({ state }) => state === 'at-risk')

async function started(): Promise<Nats> {
  const cluster = await Nats.start()
  onTestFinished(() => cluster.close())
  return cluster
}

/** Returns what the step that failed says; '' if none did. */
async function prober() {
  const { client } = await startConsole()
  return async (target: Target): Promise<string> =>
    value(await client.call('engines.probe', { target }))
      .steps.flatMap(({ ok, text, hint }) => (ok ? [] : [text, hint]))
      .join(' ')
}

describe.skipIf(!hasNats())('NATS', () => {
  test('wrong passwords and users without the system account are told what to do', async () => {
    const [cluster, probe] = [await started(), await prober()]
    const as = (auth: Target['auth']) => probe({ ...cluster.target(), auth })
    expect(await as(MONITOR)).toBe('')
    expect(await as({ ...MONITOR, password: 'wrong' })).toContain('rejected the user name or password')
    expect(await as(null)).toContain('only to a user of the system account')
    for (const user of [APP, 'mute'])
      expect(await as({ user, password: user })).toMatch(
        /is not allowed to query the system account.*accounts \{ \$SYS/,
      )
  })

  test('at the monitoring ports, followers are not believed, and a hung replica is silent and never offline', async () => {
    const cluster = await started()
    const endpoints = NAMES.map((name) => cluster.endpointOf(name, 'monitoring'))
    const { untilWell, untilSeen } = await watch({ engine: 'nats', endpoints, tls: null, auth: null })
    for (let count = 0; count < 30; count += 1) await cluster.request('orders')
    const well = await untilWell()
    expect(
      well.moment.observations
        .flatMap(({ groups }) => groups)
        .filter(({ role, peers }) => role !== 'leader' && peers.length > 0),
    ).toEqual([])
    expect((await runHere('observe', `nats://${endpoints[0]}`)).stdout).toContain('has not found 2 of the servers')

    const { leader } = (await cluster.request('$JS.API.STREAM.INFO.ORDERS')).cluster ?? {}
    const replica = NAMES.find((name) => name !== leader) ?? ''
    cluster.servers.pause(replica)
    await untilSeen('the leader misses the replica', ({ moment }) =>
      moment.observations.some(({ groups }) =>
        groups.some(({ peers }) => peers.some(({ id, flow }) => id === replica && flow === 'silent')),
      ),
    )
    cluster.servers.resume(replica)
    await untilWell()
  })

  test('a server that is cut off answers and has no leader; a removed server is no member; two of three are lost', async () => {
    const cluster = await started()
    const { untilWell, untilSeen } = await watch(cluster.target())
    await untilWell()
    await cluster.servers.kill('n3')
    cluster.run('n3', { alone: true })
    await untilSeen(
      'n3 answers and does not count',
      (seen) => isShort(seen) && seen.moment.observations.every(({ reachability }) => reachability === 'ok'),
    )
    await cluster.servers.kill('n3')
    cluster.run('n3')
    await untilWell()

    await cluster.servers.kill('n3')
    await cluster.request('$JS.API.SERVER.REMOVE', { peer: 'n3' }, { user: ADMIN })
    const metaVoters =
      (count: number) =>
      ({ derivation }: Seen) =>
        derivation.groups.some(
          ({ groupId, state, margin }) => groupId === 'meta' && state === 'quorate' && margin.voters === count,
        )
    await untilSeen('the meta group has two voters', metaVoters(2))
    await untilSeen('two members', ({ moment }) => moment.expected.length === 2)

    await cluster.servers.kill('n2')
    await untilSeen('no quorum', ({ derivation }) => derivation.state === 'no-quorum')
  })

  test.skipIf(!isCurrentNats())('a client port with handshake_first', async () => {
    const [servers, probe, files] = [new Servers('nats'), await prober(), makeCertificates(temporaryFolder())]
    onTestFinished(() => servers.close())
    const endpoints = (await freePorts(1)).map((port) => `127.0.0.1:${port}`)
    const lines = [
      `listen: ${endpoints.join()}`,
      `jetstream { store_dir: "${servers.folder('first')}" }`,
      `tls { cert_file: "${files.serverCertificate}", key_file: "${files.serverKey}", handshake_first: true }`,
      `accounts { $SYS { users: [{ user: ${MONITOR.user}, password: "${MONITOR.password}" }] } }`,
    ]
    servers.start('first', ['nats-server', '-c', servers.file('first.conf', lines.join('\n'))])
    await until('the server', PATIENCE_MS, () => servers.logOf('first').includes('Server is ready'))
    const tls = { ca: readFileSync(files.ca, 'utf8'), certificate: null, key: null, serverName: null }
    expect(await probe({ engine: 'nats', endpoints, tls, auth: MONITOR })).toBe('')
    expect(await probe({ engine: 'nats', endpoints, tls: null, auth: MONITOR })).toContain('expects TLS')
  })

  test('TLS at both ports, against plain ports and the reverse; a client port finds the usual monitoring port', async () => {
    const [servers, probe, files] = [new Servers('nats'), await prober(), makeCertificates(temporaryFolder())]
    onTestFinished(() => servers.close())
    const [secure = 0, https = 0, http = 0] = await freePorts(3)
    const plain = http - 4_000
    const start = (name: string, ...lines: string[]) =>
      servers.start(name, [
        'nats-server',
        '-c',
        servers.file(
          `${name}.conf`,
          [`server_name: ${name}`, `jetstream { store_dir: "${servers.folder(name)}" }`, ...lines].join('\n'),
        ),
      ])
    start('plain', `listen: 127.0.0.1:${plain}`, `http: 127.0.0.1:${http}`)
    start(
      'secure',
      `listen: 127.0.0.1:${secure}`,
      `https: 127.0.0.1:${https}`,
      `tls { cert_file: "${files.serverCertificate}", key_file: "${files.serverKey}" }`,
      `accounts { $SYS { users: [{ user: ${MONITOR.user}, password: "${MONITOR.password}" }] } }`,
    )
    await until('both servers', PATIENCE_MS, () =>
      ['plain', 'secure'].every((name) => servers.logOf(name).includes('Server is ready')),
    )
    const tls = { ca: readFileSync(files.ca, 'utf8'), certificate: null, key: null, serverName: null }
    const at = (port: number, more: Partial<Target> = {}) =>
      probe({ engine: 'nats', endpoints: [`127.0.0.1:${port}`], tls: null, auth: null, ...more })
    expect([
      await at(secure, { tls, auth: MONITOR }),
      await at(https, { tls }),
      await at(plain),
      await at(http),
    ]).toEqual(['', '', '', ''])
    expect(await at(secure, { auth: MONITOR })).toBe('')
    expect(await at(https, { auth: MONITOR })).toContain('expects TLS')
    for (const port of [secure, https]) {
      expect(await at(port, { auth: MONITOR, options: { tls: 'false' } })).toContain('expects TLS')
      expect(await at(port, { tls: { ...tls, ca: null }, auth: MONITOR })).toContain('The certificate of')
    }
    for (const port of [plain, http]) expect(await at(port, { tls })).toContain('does not use TLS')
  })
})
