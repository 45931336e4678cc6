/** What a console says of a real Redis just after it has begun to watch. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { freeNames, monitorOf, portOf, redisInstalled, RedisServers, targetAt } from './engines/support/redis-servers'
import { runHere } from './support/command-here'
import { derivationOf, startConsole, untilState, value } from './support/console'
import { temporaryFolder } from './support/folders'

const PATIENTLY = { timeout: 60_000 }
const PLAIN_SECRETS = { secrets: { seal: async (text) => text, unseal: async (text) => text } }

async function startRedis(...replicaSettings: string[]) {
  const servers = new RedisServers()
  onTestFinished(() => servers.close())
  const [primary, replica] = await freeNames(2)
  await servers.replicate([primary])
  const settings = [monitorOf('Server'), `replicaof 127.0.0.1 ${portOf(primary)}`, ...replicaSettings]
  servers.launch(replica, 'redis-server', settings)
  await servers.untilAll([replica], /master_link_status:up/, 'info', 'replication')
  return { servers, primary, replica }
}

describe.skipIf(!redisInstalled())('a first look at Redis', () => {
  test('a replica without REPLICAOF adds no fault tolerance', async () => {
    const { primary } = await startRedis('rename-command REPLICAOF ""')
    const { client } = await startConsole()
    const { id } = value(await client.call('engines.attach', { name: 'cache', target: targetAt(primary) }))
    const states = async () => (await derivationOf(client, id)).topology.nodes.map(({ reachability }) => reachability)
    await expect.poll(states, PATIENTLY).toEqual(['ok', 'ok'])
    expect((await untilState(client, id, 'quorate')).margin.canLose).toBe(0)
  })

  test('status and observe succeed only once the writes are checked', async () => {
    const [{ primary }, data] = [await startRedis(), temporaryFolder()]
    const { client } = await startConsole(data)
    for (const command of ['status', 'observe']) {
      const { id } = value(await client.call('engines.attach', { name: command, target: targetAt(primary) }))
      await untilState(client, id, 'quorate')
      expect(await runHere(command, command, '--data', data)).toMatchObject({ code: 0 })
      expect((await derivationOf(client, id)).evidence).toMatchObject({ sentence: { key: 'evidence.idle' } })
      value(await client.call('engines.detach', { clusterId: id }))
    }
  })

  test('failed logins raise an alert if the history shows that clients wrote', async () => {
    const [{ servers, primary }, data] = [await startRedis(), temporaryFolder()]
    const repeat = (...argv: string[]) => servers.send(primary, '-r', '-1', '-i', '0.1', ...argv)
    const first = await startConsole(data, PLAIN_SECRETS)
    await servers.cli(primary, 'acl', 'setuser', 'app', 'on', '>old', '+@all', '~*')
    repeat('--user', 'app', '--pass', 'old', 'incr', 'orders')
    const { id } = value(await first.client.call('engines.attach', { name: 'cache', target: targetAt(primary) }))
    await untilState(first.client, id, 'quorate')
    const { clientErrors } = first.service['modules'].diagnosis
    await expect
      .poll(() => clientErrors.recentActivity(id).some((each) => each.writesPerSecond > 0), PATIENTLY)
      .toBe(true)
    await first.service.stop()

    await servers.cli(primary, 'acl', 'deluser', 'app')
    repeat('auth', 'app', 'old')
    const { client } = await startConsole(data, { ...PLAIN_SECRETS, nowMs: () => Date.now() + 86_400_000 })
    await expect
      .poll(async () => (await derivationOf(client, id)).issues, PATIENTLY)
      .toMatchObject([{ code: 'client-writes-failing', severity: 'warning' }])
  })
})
