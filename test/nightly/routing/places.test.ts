/** Proxies on an SSH host, and among HA servers. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import {
  ADMIN_PASSWORD,
  freeNames,
  MONITOR,
  portOf,
  redisInstalled,
  RedisServers,
  targetAt,
} from '../../integration/engines/support/redis-servers'
import { ask } from '../../integration/engines/support/redis-store'
import { runHere } from '../../integration/support/command-here'
import { startConsole, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { HaServer, startEtcd } from '../../integration/support/ha-servers'
import {
  freeAddress,
  haproxyInstalled,
  reapProxiesIn,
  routeOf,
  untilRoute,
  usedAddresses,
} from '../../integration/support/proxies'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'
import { clientOf } from './clients'

async function startRedis() {
  const [redis, [first = '', second = '']] = [new RedisServers(), await freeNames(2)]
  onTestFinished(() => redis.close())
  await redis.replicate([first, second])
  const failOver = async (): Promise<void> => {
    await redis.cli(second, 'replicaof', 'no', 'one')
    await redis.cli(first, 'replicaof', '127.0.0.1', portOf(second))
  }
  return { redis, first, second, failOver }
}

describe.skipIf(!haproxyInstalled() || !redisInstalled())('a proxy', () => {
  test.skipIf(!mayHaveHosts())('runs on an SSH host without root, and is adopted there', async () => {
    const [hosts, data, listen] = [startHosts(1, 0), temporaryFolder(), await freeAddress()]
    const { first, second, failOver } = await startRedis()
    const { client, service } = await startConsole(data)
    value(await client.call('engines.attach', { name: 'cache', target: targetAt(first) }))
    const add = (host: string) =>
      runHere(
        'route',
        'add',
        'cache',
        '--listen',
        listen,
        '--host',
        host,
        '--ssh-config',
        hosts.config,
        '--accept-new',
        '--data',
        data,
      )
    const added = await add('host1')
    expect(added.code, added.stderr).toBe(0)
    expect(await ask(listen, ADMIN_PASSWORD, 'set', 'a', '1')).toBe('OK')
    const { proxy } = await routeOf(client, 'cache-primary')
    expect(hosts.inside('host1', `ps -o uid= --ppid ${present(proxy, 'it runs').pid}`).trim()).not.toBe('0')
    await failOver()
    await untilRoute(client, 'cache-primary', (route) => usedAddresses(route)[0] === second)
    await service.stop()
    expect(await ask(listen, ADMIN_PASSWORD, 'set', 'a', '2')).toBe('OK')

    // This console has lost the password, and so knows nothing.
    const next = (await startConsole(data)).client
    expect(await untilRoute(next, 'cache-primary', ({ state }) => state === 'serving')).toMatchObject({
      proxy,
      isStale: true,
    })
    hosts.act('stop', 'host1')
    await untilRoute(
      next,
      'cache-primary',
      ({ state, problem }) => state === 'unknown' && problem?.code === 'host-unreachable',
    )
    hosts.act('start', 'host1')
    await untilRoute(next, 'cache-primary', (route) => route.proxy !== null)
    expect(value(await next.call('routes.remove', { name: 'cache-primary' }))).toEqual({ isStopped: true })
    expect(hosts.processes('host1').join()).not.toContain('haproxy')
  })

  test('is changed only by the active server, and adopted by its successor', async () => {
    const [etcd, home, listen] = [await startEtcd(), temporaryFolder(), await freeAddress()]
    const { redis, first, second, failOver } = await startRedis()
    reapProxiesIn(home)
    const config = {
      ha: { etcd: `127.0.0.1:${etcd.member('n1').clientPort}` },
      clusters: [
        {
          name: 'cache',
          address: `redis://${first}`,
          user: MONITOR.user,
          passwordFile: redis.file('password', MONITOR.password),
        },
      ],
    }
    const [active, standby] = (await HaServer.startAll(2, config, { HOME: home })) as [HaServer, HaServer]
    await standby.untilRole('standby')
    const argv = ['route', 'add', 'cache', '--listen', listen]
    expect((await standby.cli(...argv)).json).toMatchObject({ error: { code: 'standby' } })
    expect((await active.cli(...argv)).code).toBe(0)
    const client = await clientOf(standby)
    await standby.until('the route', async () => (await standby.call('routes.list', {})).length === 1)
    const { proxy } = await untilRoute(client, 'cache-primary', ({ state }) => state === 'serving')
    expect(existsSync(path.join(home, '.quorate/routes'))).toBe(true)

    await active.stop('SIGKILL')
    await failOver()
    expect(await untilRoute(client, 'cache-primary', (route) => usedAddresses(route)[0] === second)).toMatchObject({
      proxy,
    })
    expect((await standby.call('system.status', {})).ha?.role).toBe('active')
    expect(await ask(listen, ADMIN_PASSWORD, 'set', 'a', '1')).toBe('OK')
  })
})
