/** Real Redis servers as the pods of a mock API server, from the command line. */
import { expect, onTestFinished, test } from 'vitest'
import { MockApiServer, nodeOf, podOf } from '#main/kubernetes/mock.fixture'
import { installed, Servers } from './engines/support/servers'
import { runHere } from './support/command-here'
import { momentOf, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { freePorts } from './support/ports'
import { until } from './support/until'

const PATIENCE_MS = 30_000

test.skipIf(!installed('redis-server', 'redis-server'))(
  'a cluster in pods is found, attached, placed on its nodes, and followed when a pod is recreated',
  async () => {
    const [mock, servers, [port = 0]] = [await MockApiServer.start(), new Servers('pods'), await freePorts(1)]
    onTestFinished(async () => {
      mock.close()
      await servers.close()
    })
    function startPod(name: string, ip: string, node: string): void {
      const replica = name === 'cache-0' ? [] : ['--replicaof', '127.0.7.1', String(port), '--replica-announce-ip', ip]
      const flags = [
        '--port',
        String(port),
        '--bind',
        ip,
        '--repl-diskless-sync-delay',
        '0',
        '--dir',
        servers.folder(ip),
      ]
      servers.start(name, ['redis-server', ...flags, '--protected-mode', 'no', ...replica])
      mock.put('pods', podOf(name, { ip, node, image: 'redis', args: ['--port', String(port)] }))
    }
    for (const at of [1, 2, 3]) mock.put('nodes', nodeOf(`node-${at}`, `eu-${at}`))
    mock.put('services', { metadata: { name: 'front', namespace: 'db' }, spec: { selector: { app: 'cache' } } })
    startPod('cache-0', '127.0.7.1', 'node-1')
    startPod('cache-1', '127.0.7.2', 'node-2')
    await until('replication', PATIENCE_MS, () =>
      /Synchronization with replica .* succeeded/.test(servers.logOf('cache-0')),
    )
    const issue = `console.log(JSON.stringify({ status: { token: '${mock.token}' } }))`
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: process.execPath, args: ['-e', issue] }
    const kubeconfig = ['--kubeconfig', mock.kubeconfig({ user: { exec } })]

    const unasked = await runHere('hosts', 'k8s://test', '--what-runs', ...kubeconfig)
    expect(unasked.stderr).toMatch(/has not been allowed[^]*--allow-commands/)
    const found = await runHere('hosts', 'k8s://test', '--what-runs', '--allow-commands', ...kubeconfig)
    expect(found.stdout).toMatch(/^Redis db\/cache: responds\n +cache-0 +node-1 +eu-1\n +cache-1 +node-2 +eu-2\n/)
    expect(found.stdout).toContain(
      `redis://cache-0.cache.db.svc:${port},cache-1.cache.db.svc:${port} db/cache --via k8s://test/db`,
    )

    const data = temporaryFolder()
    const { client } = await startConsole(data)
    const attach = ['cluster', 'attach', `redis://front:${port}`, 'cache', '--via', 'k8s://', '--allow-commands']
    expect(await runHere(...attach, ...kubeconfig, '--data', data)).toMatchObject({ code: 0, stderr: '' })
    const [{ id: clusterId } = { id: '' }] = value(await client.call('clusters.list', {}))
    expect(value(await client.call('engines.target', { clusterId })).target.via).toBe('k8s://test/db')
    const untilSeen = (...wanted: string[]) => {
      let seen: string[] = []
      return until(wanted.join(), PATIENCE_MS, async () => {
        const { expected, observations } = await momentOf(client, clusterId)
        seen = expected.map(({ id, endpoint, host, domain }) =>
          [endpoint.split('.')[0], host, domain, observations.find(({ nodeId }) => nodeId === id)?.reachability].join(
            ' ',
          ),
        )
        return seen.sort().join() === wanted.join()
      }).catch(() => expect(seen).toEqual(wanted))
    }
    await untilSeen('cache-0 node-1 eu-1 ok', 'cache-1 node-2 eu-2 ok')
    expect(await runHere('impact', 'node-2', '--data', data)).toMatchObject({ code: 0 })
    expect(await runHere('impact', 'node-1', '--data', data)).toMatchObject({ code: 4 })

    await servers.kill('cache-1')
    mock.put('pods', podOf('cache-1'), 'DELETED')
    await untilSeen('cache-0 node-1 eu-1 ok', 'cache-1 node-2 eu-2 refused')
    startPod('cache-1', '127.0.7.3', 'node-3')
    await untilSeen('cache-0 node-1 eu-1 ok', 'cache-1 node-3 eu-3 ok')
    await until('the replica to count', PATIENCE_MS, async () => {
      const { derivation, moment } = value(await client.call('clusters.view', { clusterId }))
      return derivation.state === 'quorate' && moment.expected.length === 2
    })
  },
)
