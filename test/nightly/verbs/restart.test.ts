/** The restart through host commands, on Redis and on the engines that have no other verb. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { serviceFlags } from '../../integration/engines/support/host-commands'
import { blockersOf, CLUSTER, OperatedConsole, outputOf } from '../../integration/engines/support/operations'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'
import { hasRabbitMq, NODES, RabbitMq } from '../../integration/engines/support/rabbitmq'
import {
  operatedCluster,
  operatedReplication,
  operatedSentinel,
} from '../../integration/engines/support/redis-operated'
import { redisInstalled } from '../../integration/engines/support/redis-servers'
import { ZooKeeperCluster, zooKeeperInstalled } from '../../integration/engines/support/zookeeper'
import { until } from '../../integration/support/until'

describe.skipIf(!redisInstalled())('Redis', () => {
  test('with Sentinel', async () => {
    const { redis, quorate, store } = await operatedSentinel()
    const names = [...redis.data, ...redis.sentinels]
    await setHostCommands(quorate, redis, sameNames(names))
    expect(await underWriter(store, () => restartAll(quorate, redis, names))).toMatchObject({ lost: 0 })
  })

  test('Cluster', async () => {
    const { redis, quorate, store } = await operatedCluster()
    await setHostCommands(quorate, redis, sameNames(redis.names))
    expect(await underWriter(store, () => restartAll(quorate, redis, redis.names))).toMatchObject({ lost: 0 })
  })

  test('plain replication, also with a command that fails and a console that is killed', async () => {
    const { redis, names, quorate, store } = await operatedReplication()
    const [, replica = ''] = names
    const hosts = await setHostCommands(quorate, redis, sameNames(names))
    const setStop = (stop: string) =>
      quorate.succeed('cluster', 'service', CLUSTER, replica, ...serviceFlags({ ...hosts.serviceOf(replica), stop }))
    const writer = await Writer.start(store)

    await setStop('echo no such unit; exit 5')
    const failed = await quorate.apply(await quorate.readyPlan('restart', replica))
    expect([failed.code, failed.run?.state]).toEqual([6, 'rolled-back'])
    expect(outputOf(failed)).toContain('no such unit')
    await setStop(hosts.serviceOf(replica).stop)

    for (const decision of ['undo', 'continue'] as const) {
      const plan = await quorate.readyPlan('restart', replica)
      await quorate.applyAndKill(plan, { phase: 'after', stepId: '1.stop' })
      expect(redis.pidOf(replica)).toBeNull()
      await quorate.recover(plan, decision)
      expect(redis.pidOf(replica)).not.toBeNull()
    }
    await quorate.perform('restart', '--all')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})

test.skipIf(!zooKeeperInstalled())('ZooKeeper keeps its znodes, and its majority', async () => {
  const zookeeper = await ZooKeeperCluster.start()
  onTestFinished(() => zookeeper.close())
  const names = zookeeper.members.map(({ name }) => name)
  const quorate = await OperatedConsole.start({ target: zookeeper.target() })
  await setHostCommands(quorate, zookeeper.servers, sameNames(names))
  await zookeeper.cli('server.1', 'create', '/written')
  let [acknowledged, isRestarting] = [0, true]
  const writing = (async () => {
    while (isRestarting) acknowledged += Number(await zookeeper.canCreateUnder('/written'))
  })()
  await restartAll(quorate, zookeeper.servers, names).finally(() => (isRestarting = false))
  await writing
  const held = (await zookeeper.cli(await zookeeper.leader(), 'ls', '/written')).match(/written-\d+/g) ?? []
  expect(acknowledged).toBeGreaterThan(0)
  expect(held.length).toBeGreaterThanOrEqual(acknowledged)

  const [down = '', other = ''] = await zookeeper.followers()
  await zookeeper.servers.kill(down)
  expect(blockersOf((await quorate.plan('restart', other)).plan)).toEqual(['member-can-be-spared: not-met'])
  await quorate.perform('restart', down)
})

test.skipIf(!hasRabbitMq())('RabbitMQ keeps every confirmed message', async () => {
  const rabbit = await RabbitMq.start()
  onTestFinished(() => rabbit.close())
  const quorate = await OperatedConsole.start({ target: rabbit.target() })
  await setHostCommands(quorate, rabbit.servers, sameNames(NODES))
  let [confirmed, isRestarting] = [0, true]
  const writing = (async () => {
    while (isRestarting) for (const node of NODES) confirmed += Number(await rabbit.publish(node, '/', 'orders'))
  })()
  await restartAll(quorate, rabbit.servers, NODES)
    .catch((error: unknown) => {
      for (const node of NODES) console.log(node, rabbit.servers.logOf(node).slice(-20_000))
      throw error
    })
    .finally(() => (isRestarting = false))
  await writing
  expect(confirmed).toBeGreaterThan(0)
  await until('the count of messages', 60_000, async () => {
    const { messages } = (await rabbit.api('GET', 'queues/%2F/orders')) as { messages: number }
    return messages >= confirmed
  })
})
