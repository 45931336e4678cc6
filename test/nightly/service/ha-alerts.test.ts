/** Pages, silences and tokens while servers and their etcd fail. */
import { rmSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, test } from 'vitest'
import { redisInstalled } from '../../integration/engines/support/redis-servers'
import { etcdInstalled, makeCertificates } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import { startCache, untilFiring } from '../../integration/support/ha-cache'
import { HaServer, startEtcd } from '../../integration/support/ha-servers'
import { until } from '../../integration/support/until'

const PAGE_DUE_MS = 15_000

describe.skipIf(!etcdInstalled() || !redisInstalled())('high availability', () => {
  test.each(['SIGKILL', 'SIGSTOP'] as const)('after %s before the page, the standby pages once', async (signal) => {
    const etcd = await startEtcd()
    const cache = await startCache({ etcd: `etcd://${etcd.endpoints.join()}` })
    const [first, second] = cache.servers
    await cache.failReplica()
    first.signal(signal)
    const signalledAtMs = performance.now()
    await until('the page', PAGE_DUE_MS, () => cache.pages().length > 0)
    console.info(`${signal}: the page arrived after ${Math.round(performance.now() - signalledAtMs)} ms`)
    if (signal === 'SIGSTOP') first.signal('SIGCONT')
    else await first.start()
    await first.untilRole('standby')
    await untilFiring(first)
    cache.restoreReplica()
    await second.until('the resolution', () => cache.pages().includes('resolved'))
    expect(cache.pages()).toEqual(['firing', 'resolved'])
  })

  test('a server that joins after a member has restarted takes its id, and repeats no page', async () => {
    const cache = await startCache({ etcd: (await startEtcd()).endpoints })
    const [first, second] = cache.servers
    const idsOn = async (server: HaServer): Promise<string> => {
      const { plan } = await server.cli('plan', 'cache', 'switchover')
      return JSON.stringify(plan?.input)
    }
    const ids = await idsOn(first)
    await second.stop('SIGKILL')
    rmSync(second.dataDirectory, { recursive: true })
    await cache.failReplica()
    await first.until('the page', () => cache.pages().length === 1)
    cache.restoreReplica()
    await second.start()
    await first.until('the resolution', () => cache.pages().length === 2)
    await second.until('the same ids', async () => (await idsOn(second)) === ids)
    await cache.failReplica()
    expect((await untilFiring(second)).nodeId).toBe((await untilFiring(first)).nodeId)
    await first.until('the next page', () => cache.pages().length === 3)
    await first.stop('SIGTERM')
    await second.untilRole('active')
    cache.restoreReplica()
    await second.until('its resolution', () => cache.pages().at(-1) === 'resolved')
    expect(cache.pages()).toEqual(['firing', 'resolved', 'firing', 'resolved'])
  })

  test('without etcd both notify and say so, and a server still starts', async () => {
    const etcd = await startEtcd()
    const cache = await startCache({ etcd: etcd.endpoints })
    const [first, second] = cache.servers
    await etcd.kill('n1')
    await second.stop('SIGKILL')
    await second.start()
    for (const server of cache.servers) await server.untilRole('isolated')
    expect((await first.call('system.status', {})).notices).toContainEqual(
      expect.objectContaining({ id: 'notice.ha-isolated' }),
    )
    await cache.failReplica()
    await first.until('two pages', () => cache.pages().length >= 2)
    expect(cache.pages()).toEqual(['firing', 'firing'])

    etcd.restart('n1')
    await first.until('an election', async () => {
      const statuses = await Promise.all(cache.servers.map((each) => each.call('system.status', {})))
      return (
        statuses
          .map(({ ha }) => ha?.role)
          .sort()
          .join() === 'active,standby'
      )
    })
    cache.restoreReplica()
    await first.until('the resolution', () => cache.pages().includes('resolved'))
    expect(cache.pages()).toEqual(['firing', 'firing', 'resolved'])
  })

  test('an acknowledgement and a silence reach the other server', async () => {
    const cache = await startCache({ etcd: (await startEtcd()).endpoints })
    const [first, second] = cache.servers
    await cache.failReplica()
    await second.call('health.acknowledge', { alertId: (await untilFiring(second)).id, note: 'On it' })
    await first.until('the acknowledgement', async () => (await untilFiring(first)).acknowledged !== null)
    expect((await second.cli('alerts', 'silence', 'cache', '--for', '1h', '--reason', 'Repair')).code).toBe(0)
    await first.until('the silence', async () => (await untilFiring(first)).silencedUntilMs !== null)
  })

  test('with TLS and a login, a revocation holds for a server that was away, and after a member fails', async () => {
    const tls = makeCertificates(path.join(temporaryFolder(), 'tls'))
    const etcd = await startEtcd({ members: 3, tls, clientCertificates: true })
    etcd.enableAuth()
    for (const command of [
      'role add ha',
      'role grant-permission ha --prefix readwrite eu/',
      'user grant-role quorate ha',
    ])
      etcd.must(command)
    const ha = {
      etcd: etcd.endpoints.map((each) => `https://${each}`).join(),
      prefix: 'eu',
      user: 'quorate',
      passwordEnv: 'STORE_PASSWORD',
      caFile: tls.ca,
      certFile: tls.clientCertificate,
      keyFile: tls.clientKey,
      serverName: 'etcd.test',
    }
    const servers = await HaServer.startAll(3, { ha }, { STORE_PASSWORD: 'quorate' })
    const [first, second, third] = servers as [HaServer, HaServer, HaServer]
    expect((await third.untilRole('standby')).peers).toHaveLength(2)
    const token = await third.createToken('ann')
    await first.untilTokens(1)
    expect(await first.accepts(token)).toBe(true)
    await third.stop('SIGKILL')
    await etcd.kill('n1')
    await second.cli('token', 'revoke', 'ann')
    await first.untilTokens(0)
    await third.start()
    await third.untilRole('standby')
    expect(await Promise.all(servers.map((each) => each.accepts(token)))).toEqual([false, false, false])
    expect(first.log).not.toContain('isolated')
  })
})
