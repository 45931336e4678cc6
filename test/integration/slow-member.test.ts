/** The first poll of a member waits longer than the later ones. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { POLL_TIMEOUT_MS } from '#console/engines/limits'
import { startRedis } from './engines/support/lone-redis'
import { installed, PATIENCE_MS, Servers } from './engines/support/servers'
import { momentOf, startConsole, value } from './support/console'
import { serveSlowRelay } from './support/mock-servers'

it.skipIf(!installed('redis-server', 'redis-server'))(
  'identifies a member that turns slow after the connection test',
  async () => {
    const servers = new Servers('slow-member')
    onTestFinished(() => servers.close())
    const { client } = await startConsole()
    const { host } = await serveSlowRelay(await startRedis(servers, 'r1'), async () => {
      const hasPassedTest = value(await client.call('clusters.list', {})).length > 0
      if (hasPassedTest) await sleep(POLL_TIMEOUT_MS + 500)
    })
    const target = { engine: 'redis', endpoints: [host], tls: null, auth: null }
    const { id } = value(await client.call('engines.attach', { name: 'slow', target }, { timeoutMs: PATIENCE_MS }))
    expect((await momentOf(client, id)).observations).toMatchObject([{ reachability: 'ok' }])
  },
)
