/** From what people have at hand to an attached cluster, on real engines. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { startRedis } from './engines/support/lone-redis'
import { installed, PATIENCE_MS, Servers } from './engines/support/servers'
import { runHere } from './support/command-here'
import { momentOf, startConsole, value } from './support/console'
import { EtcdTestCluster, etcdInstalled, makeCertificates } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { until } from './support/until'

const PASSWORD = 'canary-51c9'
const PATIENT = ['--timeout', '30000']

describe.skipIf(!installed('redis-server', 'redis-server') || !etcdInstalled())('attaching', () => {
  let servers: Servers
  let etcd: EtcdTestCluster
  const at = { guarded: '', open: '', secure: '', etcd: '' }
  beforeAll(async () => {
    servers = new Servers('attaching')
    const files = makeCertificates(servers.folder('tls'))
    at.guarded = await startRedis(servers, 'guarded', (port) => ['--port', port, '--requirepass', PASSWORD])
    at.open = await startRedis(servers, 'open')
    at.secure = await startRedis(servers, 'secure', (port) => [
      '--port',
      '0',
      '--tls-port',
      port,
      '--tls-cert-file',
      files.serverCertificate,
      '--tls-key-file',
      files.serverKey,
      '--tls-auth-clients',
      'no',
    ])
    etcd = await EtcdTestCluster.start({ isCalm: true })
    at.etcd = etcd.endpoints[0] ?? ''
  })
  afterAll(async () => {
    await servers.close()
    await etcd.close()
  })

  it('each port says which engine it is, also under TLS, and Redis sees no HTTP', async () => {
    const { client } = await startConsole()
    for (const [endpoint, engine, isSecure] of [
      [at.open, 'redis', false],
      [at.secure, 'redis', true],
      [at.etcd, 'etcd', false],
    ] as const) {
      expect(value(await client.call('engines.recognise', { endpoint, tls: null }))).toEqual({
        engine,
        endpoint,
        isSecure,
      })
    }
    expect(servers.logOf('open') + servers.logOf('secure')).not.toContain('SECURITY ATTACK')
    expect(await client.call('engines.recognise', { endpoint: '127.0.0.1:1', tls: null })).toMatchObject({
      error: { message: '127.0.0.1:1 is refusing connections.' },
    })
  })

  it('a wrong port names the engine that answers there, and its address', async () => {
    const [silent, secure] = await Promise.all([
      runHere('observe', `postgres://${at.etcd}`),
      runHere('observe', `etcd://${at.secure}`),
    ])
    expect(silent).toMatchObject({
      code: 5,
      stderr: expect.stringMatching(`it is not PostgreSQL: it is etcd.\n.* etcd://${at.etcd}`) as unknown,
    })
    expect(secure).toMatchObject({ code: 5, stderr: expect.stringContaining(`rediss://${at.secure}`) as unknown })
  })

  it('a pasted password goes to the secret store, is used, and is in no answer', async () => {
    const sealed: string[] = []
    const { client, logged } = await startConsole(undefined, {
      secrets: {
        seal: async (clear) => String(sealed.push(clear) - 1),
        unseal: async (id) => sealed[Number(id)] ?? null,
      },
    })
    const first = value(await client.call('engines.understand', { text: `redis-cli -a ${PASSWORD}` }))
    expect(sealed.join()).toContain(PASSWORD)
    const second = value(
      await client.call('engines.understand', {
        text: `${first.masked} -p ${at.guarded.split(':')[1] ?? ''}`,
        held: first.held ?? '',
      }),
    )
    expect(second).toMatchObject({ draft: { engine: 'redis', endpoints: [at.guarded] }, hasPassword: true })
    const request = {
      target: { engine: 'redis', endpoints: [at.guarded], tls: null, auth: { user: 'default', password: '' } },
      held: second.held ?? '',
    }
    const attached = value(await client.call('engines.attach', { name: 'cache', ...request }))
    expect(sealed).toContain(PASSWORD)
    expect(await client.call('engines.probe', request)).toMatchObject({
      error: { message: 'The pasted password has expired.' },
    })
    expect(JSON.stringify([first, second, attached, logged])).not.toContain(PASSWORD)
  })

  it('a patronictl.yaml that names only the store leads to the members', async () => {
    const { client } = await startConsole()
    await servers.run(
      [
        'etcdctl',
        '--endpoints',
        at.etcd,
        'put',
        '/service/orders/members/a',
        JSON.stringify({ api_url: 'http://10.0.0.7:8008/patroni' }),
      ],
      { ETCDCTL_API: '3' },
    )
    const locate = (scope: string) =>
      client.call('engines.locate', { text: `scope: ${scope}\netcd3:\n  hosts: 127.0.0.1:1,${at.etcd}\n` })
    expect(value(await locate('orders'))).toEqual(['10.0.0.7:8008'])
    expect(await locate('order')).toMatchObject({
      error: { message: `The store at ${at.etcd} has no members in /service/order/members.` },
    })
  })

  it('the password of the environment is sent only to a server that asks for one', async () => {
    vi.stubEnv('QUORATE_PASSWORD', PASSWORD)
    onTestFinished(() => void vi.unstubAllEnvs())
    for (const endpoint of [at.guarded, at.open])
      expect(await runHere('observe', `redis://${endpoint}`, ...PATIENT)).toMatchObject({ stderr: '' })
    expect(await servers.run(['redis-cli', '-u', `redis://${at.open}`, 'info', 'commandstats'])).not.toContain(
      'cmdstat_auth',
    )
  })

  it('the command line says how a password is given, and detects the engine at HOST:PORT', async () => {
    expect((await runHere('observe', `redis://${at.guarded}`, ...PATIENT)).stderr).toContain('--password-file FILE')
    expect((await runHere('observe', at.open, '--data', temporaryFolder(), ...PATIENT)).stdout).toContain(
      `redis://${at.open} (Redis`,
    )
  })

  it('the command line attaches, forgets a member that is gone, and detaches; an address can be added', async () => {
    const data = ['--data', temporaryFolder()]
    const { client } = await startConsole(data[1])
    const replica = await startRedis(servers, 'replica', (port) => [
      '--port',
      port,
      '--replicaof',
      ...at.open.split(':'),
      '--repl-diskless-sync-delay',
      '0',
    ])
    expect(await runHere('cluster', 'attach', `redis://${replica}`, 'cache', ...data)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('cache is attached') as unknown,
    })
    const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
    const endpoints = async () => (await momentOf(client, clusterId)).expected.map(({ endpoint }) => endpoint).sort()
    await until('both members to be known', PATIENCE_MS, async () => (await endpoints()).length === 2)
    expect(await client.call('engines.addEndpoint', { clusterId, endpoint: at.etcd })).toMatchObject({
      error: { code: 'wrong-engine' },
    })
    value(await client.call('engines.addEndpoint', { clusterId, endpoint: at.open }))
    expect(await runHere('cluster', 'forget', 'cache', replica, ...data)).toMatchObject({
      code: 6,
      stderr: expect.stringContaining('still') as unknown,
    })

    await servers.kill('replica')
    await until(
      'the member to be forgotten',
      PATIENCE_MS,
      async () => (await runHere('cluster', 'forget', 'cache', replica, ...data)).code === 0,
    )
    expect(await endpoints()).toEqual([at.open])
    expect(value(await client.call('engines.target', { clusterId })).target.endpoints).toEqual([at.open])
    expect(await runHere('cluster', 'detach', 'cache', ...data)).toMatchObject({ code: 0 })
    expect(value(await client.call('clusters.list', {}))).toEqual([])
  })
})
