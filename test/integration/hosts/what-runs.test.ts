/** "What runs here?" on a real SSH server. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { ok } from '#core/base'
import { findEnginesOnHost } from '#console/engines'
import { shellQuote, Tunnels } from '#main/ssh'
import { installed, PATIENCE_MS } from '../engines/support/servers'
import { runHere } from '../support/command-here'
import { startConsole, value } from '../support/console'
import { freePorts } from '../support/ports'
import { mayHaveHosts, openWay, printed, startHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

describe.skipIf(!mayHaveHosts() || !installed('redis-server', 'redis-server'))('what runs on a host', () => {
  it('is found at ports that nobody names, also of another user, and can be attached', async () => {
    const hosts = startHosts(1, 0)
    const [own, foreign] = (await freePorts(2)).map(String)
    const file = path.join(hosts.home('host1'), 'cache.conf')
    writeFileSync(file, `port ${own}\nbind 127.0.0.1\nsave ""\nset-proc-title no\ndaemonize yes\npidfile ""\n`, {
      mode: 0o644,
    })
    const { network } = openWay(hosts.config)
    const connection = value(await network.connect('host1'))
    await printed(connection, `redis-server '${file}'`)
    // Both end with the host.
    hosts.inside(
      'host1',
      `setpriv --reuid 54321 --regid 54321 --clear-groups redis-server --port ${foreign} --bind 127.0.0.1 --save '' --dir / --daemonize yes --pidfile /dev/null`,
    )
    const way = { via: 'host1', sshConfig: hosts.config }
    const { client } = await startConsole()

    const found = await until('both servers to answer', PATIENCE_MS, async () => {
      const running = value(await client.call('engines.survey', way)).filter(({ hasProcess }) => hasProcess)
      return running.filter(({ answers }) => answers).length === 2 && running
    })
    expect(found).toEqual([
      { engine: 'redis', endpoint: `127.0.0.1:${own}`, answers: true, isSecure: false, hasProcess: true, file },
      {
        engine: 'redis',
        endpoint: `127.0.0.1:${foreign}`,
        answers: true,
        isSecure: false,
        hasProcess: true,
        file: null,
      },
    ])
    expect(
      value(await client.call('engines.recognise', { endpoint: `127.0.0.1:${own}`, tls: null, ...way })).engine,
    ).toBe('redis')
    expect(await client.call('engines.recognise', { endpoint: '127.0.0.1:1', tls: null, ...way })).toMatchObject({
      error: { message: expect.stringContaining('is unreachable from host1') as unknown },
    })
    value(
      await client.call('engines.attach', {
        name: 'cache',
        target: { engine: 'redis', endpoints: [found[0]?.endpoint ?? ''], tls: null, auth: null, ...way },
      }),
    )

    const { stdout } = await runHere('hosts', 'host1', '--what-runs', '--ssh-config', hosts.config)
    expect(stdout).toMatch(new RegExp(`Redis +responds +redis://127.0.0.1:${foreign}`))

    // The user of these hosts is root. Any other sees only which user a socket belongs to.
    const asNobody = {
      run: (script: string) =>
        connection.run(`exec setpriv --reuid 65534 --regid 65534 --clear-groups sh -c ${shellQuote(script)}`),
    }
    const tunnels = new Tunnels(network, 'host1')
    expect(
      value(await findEnginesOnHost({ connectHost: async () => ok(asNobody), open: (to) => tunnels.open(to) })),
    ).toContainEqual(found[1])
  })
})
