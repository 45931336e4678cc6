import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Server } from 'node:net'
import path from 'node:path'
import { buffer } from 'node:stream/consumers'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Kubernetes, type KubernetesOptions } from '.'
import { MockApiServer, nodeOf, podOf } from './mock.fixture'

const LARGE = Buffer.alloc(3 * 1024 * 1024, 'large')

let mock: MockApiServer
let kubernetes: Kubernetes
/** Each tells its own address, and ends. */
let members: Server[]
let port = 0

beforeEach(async () => {
  ;[mock, members, port] = [await MockApiServer.start(), [], 0]
  for (const host of ['127.0.7.1', '127.0.7.2', '127.0.7.3']) {
    const server = createServer((socket) =>
      socket.on('error', () => undefined).end(host === '127.0.7.3' ? LARGE : host),
    )
    await once(server.listen(port, host), 'listening')
    ;({ port } = server.address() as AddressInfo)
    members.push(server)
  }
  mock.put('nodes', nodeOf('node-1', 'eu-1a'))
  mock.put('pods', podOf('db-0', { ip: '127.0.7.1', ports: [port] }))
})
afterEach(() => {
  kubernetes.close()
  mock.close()
  for (const server of members) server.close()
  vi.useRealTimers()
})

function open(options: Partial<KubernetesOptions> = {}, user?: object) {
  kubernetes = new Kubernetes({ mayRun: async () => false, ...options })
  const tunnels = kubernetes.tunnels('k8s://test/db', mock.kubeconfig(user && { user }))
  /** Returns what the member says, or else the tunnel's failure. */
  async function ask(host: string, to = port) {
    const tunnel = tunnels.open({ host, port: to })
    const text = String(await buffer(connect(tunnel.file)).catch(() => ''))
    tunnel.close()
    return text || tunnel.failure
  }
  return { tunnels, ask }
}
const listCount = (): number => mock.requests.filter((url) => url.includes('/pods?limit')).length

describe('addresses', () => {
  test('a pod is reached by every name that it has in the cluster', async () => {
    const service = { clusterIP: '127.96.0.9', selector: { app: 'db' }, ports: [{ port: 80, targetPort: 'client' }] }
    mock.put('services', { metadata: { name: 'front', namespace: 'db' }, spec: service })
    mock.put('pods', podOf('db-0', { namespace: 'other', ip: '127.0.7.2' }))
    const { ask, tunnels } = open()
    const names = ['127.0.7.1', 'db-0', 'DB-0.db', 'db-0.db.db', 'db-0.db.db.svc.cluster.local.', '127-0-7-1.db.pod']
    for (const host of names) expect(await ask(host), host).toBe('127.0.7.1')
    for (const host of ['front', 'front.db', 'front.db.svc', '127.96.0.9'])
      expect(await ask(host, 80), host).toBe('127.0.7.1')
    expect(await ask('db-0.db.other.svc')).toBe('127.0.7.2')
    expect(tunnels.podAt({ host: 'db-0', port })).toMatchObject({
      context: 'test',
      location: { host: 'node-1', zone: 'eu-1a', region: 'eu' },
    })
  })

  test('a large response arrives whole', async () => {
    mock.put('pods', podOf('big-0', { ip: '127.0.7.3' }))
    expect((await open().ask('big-0')) === String(LARGE)).toBe(true)
  })

  test.each(['drop', 'expire', 'freeze', null] as const)('a recreated pod is followed (watch: %s)', async (how) => {
    const { ask, tunnels } = open()
    expect(await ask('127.0.7.1')).toBe('127.0.7.1')
    await vi.waitFor(() => expect(mock.watchCount).toBe(2))
    if (how) mock.endWatches(how)
    mock.put('pods', podOf('db-0'), 'DELETED')
    if (how !== 'freeze') await vi.waitFor(() => expect(tunnels.podAt({ host: '127.0.7.1', port })?.isGone).toBe(true))
    // Only a watch that cannot be resumed costs another list.
    expect(listCount()).toBe(how === 'expire' ? 2 : 1)
    expect(await ask('127.0.7.1')).toMatchObject({ isRefused: true, message: 'The pod db-0 was deleted.' })
    mock.put('pods', podOf('db-0', { ip: '127.0.7.2', node: 'node-2' }))
    expect(await ask('127.0.7.1')).toBe('127.0.7.2')
    expect(tunnels.podAt({ host: '127.0.7.1', port })?.location).toEqual({ host: 'node-2' })
  })

  test('the only pod of a Deployment stands for its predecessor', async () => {
    mock.put(
      'pods',
      podOf('cache-7d9c5b8f4d-x2k9z', { ip: '127.0.7.2', owner: { kind: 'ReplicaSet', name: 'cache-7d9c5b8f4d' } }),
    )
    expect(await open().ask('cache-5c6b7d8f9g-bq4wt')).toBe('127.0.7.2')
  })

  test('what is wrong with a member is not blamed on the route', async () => {
    mock.put('pods', podOf('db-1'))
    mock.put('pods', podOf('db-2', { ip: '127.0.7.9' }))
    mock.put('pods', podOf('db-3', { ip: '127.0.7.2', node: 'dead' }))
    mock.deadNodes.add('dead')
    const { ask } = open()
    const failure = (message: RegExp, isRefused: boolean) => ({
      isBehindHost: true,
      isRefused,
      message: expect.stringMatching(message) as string,
    })
    expect(await ask('db-1')).toMatchObject(failure(/db-1 is not running \(Pending\)/, true))
    expect(await ask('db-2')).toMatchObject(failure(/connection refused/, true))
    expect(await ask('db-3')).toMatchObject(failure(/node dead is not forwarding/, false))
    expect(await ask('db-4.db')).toMatchObject(failure(/No pod or service in namespace db/, true))
    expect(await ask('127.0.7.77')).toMatchObject(failure(/No pod or service in namespace db/, false))
  })
})

describe('privileges', () => {
  test.each([
    [/pods\?/, 'list pods in namespace db'],
    [/portforward/, 'get and create pods/portforward in namespace db'],
  ])('a missing one is named: %s', async (forbidden, privilege) => {
    mock.forbidden = forbidden
    const message = `The user of context test is not allowed to ${privilege}.`
    expect(await open().ask('db-0')).toMatchObject({ isBehindHost: false, code: 'no-rights', message })
  })

  test('listing and forwarding to the pods of one namespace is enough', async () => {
    mock.forbidden = /nodes|services|watch|v1\/pods/
    const { ask, tunnels } = open()
    expect(await ask('db-0.db')).toBe('127.0.7.1')
    expect(tunnels.podAt({ host: 'db-0', port })?.location).toEqual({ host: 'node-1' })
  })
})

describe('credentials', () => {
  const later = (): void => void vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 5_000 })
  const runsFile = (): string => path.join(mock.directory, 'runs')
  const plugin = (script: string) => ({
    exec: {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: process.execPath,
      args: ['-e', `require('fs').appendFileSync(process.env.RUNS, process.pid + '\\n'); ${script}`],
      env: [{ name: 'RUNS', value: runsFile() }],
    },
  })
  const ISSUE = `console.log(JSON.stringify({ status: { token: 'run-' + require('fs').readFileSync(process.env.RUNS, 'utf8').trim().split('\\n').length } }))`

  test('an expired token is explained, and a renewed one is picked up', async () => {
    const { ask } = open()
    mock.token = 'second-token'
    const failure = await ask('db-0')
    expect(failure).toMatchObject({ isBehindHost: false, code: 'auth-failed' })
    expect(JSON.stringify(failure)).toMatch(/has expired.*Log in again/)
    expect(JSON.stringify(failure)).not.toContain('first-token')
    mock.kubeconfig()
    later()
    await vi.waitFor(async () => expect(await ask('db-0')).toBe('127.0.7.1'))
  })

  test('a plug-in does not run without consent', async () => {
    const mayRun = vi.fn(async () => false)
    expect(await open({ mayRun }, plugin(ISSUE)).ask('db-0')).toMatchObject({ code: 'commands-refused' })
    expect(mayRun).toHaveBeenCalledWith({ host: 'k8s://test', commands: [expect.objectContaining({ option: 'exec' })] })
    expect(existsSync(runsFile())).toBe(false)
  })

  test('a plug-in that the configuration allows runs once, and again when its token is rejected', async () => {
    const { ask } = open({}, plugin(ISSUE))
    kubernetes.declareAllowed([['k8s://test/db', path.join(mock.directory, 'kubeconfig')]])
    mock.token = 'run-1'
    expect(await Promise.all([ask('db-0'), ask('db-0')])).toEqual(['127.0.7.1', '127.0.7.1'])
    mock.token = 'run-2'
    later()
    expect(await ask('db-0')).toBe('127.0.7.1')
  })

  test.each([
    ['console.error("session expired"); process.exit(1)', /failed: session expired\./],
    ['console.log("SECRET")', /printed no token or certificate\.$/],
  ])('a plug-in that fails is explained: %s', async (script, message) => {
    const failure = await open({ mayRun: async () => true }, plugin(script)).ask('db-0')
    expect(failure).toMatchObject({ code: 'plugin-failed', message: expect.stringMatching(message) as string })
  })

  test('a plug-in that hangs is stopped, and not started again at once', async () => {
    const { ask, tunnels } = open(
      { mayRun: async () => true, pluginTimeoutMs: 1_000 },
      plugin('setInterval(() => {}, 1e3)'),
    )
    const connecting = tunnels.connectHost()
    const tunnel = tunnels.open({ host: 'db-0', port })
    expect((await tunnel.findBrokenHop(10))?.message).toMatch(/has not finished/)
    tunnel.close()
    expect(await connecting).toMatchObject({ error: { code: 'plugin-failed' } })
    expect(JSON.stringify(await ask('db-0'))).toMatch(/did not finish within 1 s/)
    const pids = existsSync(runsFile()) ? readFileSync(runsFile(), 'utf8').trim().split('\n') : []
    expect(pids.length).toBeLessThan(2)
    for (const pid of pids) await vi.waitFor(() => expect(() => process.kill(Number(pid), 0)).toThrow())
  })
})
