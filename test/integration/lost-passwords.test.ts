import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { RedisSentinel } from './engines/support/redis-sentinel'
import { MONITOR, redisInstalled } from './engines/support/redis-servers'
import { runHere } from './support/command-here'
import { derivationOf, startConsole, untilState, value } from './support/console'
import { temporaryFolder } from './support/folders'

test.skipIf(!redisInstalled())(
  'a console that restarts without its passwords sends one alert, records no outage, and takes them again',
  async () => {
    const redis = await RedisSentinel.start()
    onTestFinished(() => redis.close())
    const sent: string[] = []
    const webhook = createServer(
      (request, response) =>
        void json(request).then((body) => {
          sent.push(JSON.stringify(body))
          response.end()
        }),
    ).listen(0, '127.0.0.1')
    onTestFinished(() => void webhook.close())
    await once(webhook, 'listening')

    const data = temporaryFolder()
    const first = await startConsole(data)
    const { id: clusterId } = value(
      await first.client.call('engines.attach', { name: 'cache', target: redis.target() }),
    )
    await untilState(first.client, clusterId, 'quorate')
    value(
      await first.client.call('receivers.add', {
        clusterId,
        target: { kind: 'webhook', url: `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/` },
      }),
    )
    await first.service.stop()

    const { client } = await startConsole(data)
    await expect.poll(() => sent.length, { timeout: 60_000 }).toBeGreaterThan(0)
    expect(sent).toEqual([expect.stringContaining('Quorate lacks the password or key')])
    expect(await derivationOf(client, clusterId)).toMatchObject({
      writes: 'unknown',
      issues: [{ code: 'not-observed', severity: 'critical' }],
    })
    expect(value(await client.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 10 }))).toMatchObject([
      { cause: 'not-observed', cost: { leaderlessMs: 0, leaderlessSinceMs: null } },
    ])

    const file = path.join(temporaryFolder(), 'password')
    const attach = (password: string) => {
      writeFileSync(file, password)
      return runHere(
        'cluster',
        'attach',
        `redis://${redis.target().endpoints.join()}`,
        'cache',
        '--user',
        MONITOR.user,
        '--password-file',
        file,
        '--data',
        data,
      )
    }
    expect([(await attach('wrong')).code, (await attach(MONITOR.password)).stdout]).toEqual([
      5,
      'The credentials for cache were restored.\n',
    ])
    await untilState(client, clusterId, 'quorate')
  },
)
