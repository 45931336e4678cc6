import { describe, expect, onTestFinished, test } from 'vitest'
import { knownOr, type GroupObservation } from '#core/observation'
import { ALL_VARIANTS } from '../../variants'
import { value } from '../support/console'
import { hasRabbitMq, IS_CURRENT, NODES, RabbitMq } from './support/rabbitmq'
import { keepWriting } from './support/timed-writer'
import { watch, type Seen } from './support/watched'

const [FIRST, SECOND, THIRD] = NODES
const ordersAt = ({ moment }: Seen, node: string): GroupObservation | undefined =>
  moment.observations.find(({ nodeId }) => nodeId === node)?.groups.find(({ groupId }) => groupId === 'orders')
const silentIn = ({ moment }: Seen): string[] =>
  moment.observations.flatMap(({ nodeId, reachability }) => (reachability === 'ok' ? [] : [nodeId]))

/** In the words of `rabbitmq-queues quorum_status`. */
function statusOf(seen: Seen, node: string) {
  const group = ordersAt(seen, node)
  const [term, last, committed] = [group?.fence, group?.log.last, group?.log.committed].map((each) =>
    Number(knownOr<{ value: bigint } | undefined, undefined>(each, undefined)?.value),
  )
  return [node, group?.role, term, last, committed]
}

describe.skipIf(!hasRabbitMq())('RabbitMQ', () => {
  test.runIf(ALL_VARIANTS)(
    'a console attaches after a queue has lost its consumer, beside one that never had any',
    async () => {
      const cluster = await RabbitMq.start()
      onTestFinished(() => cluster.close())
      await cluster.declare('/', 'archive')
      await (await cluster.hold(FIRST, '/')).hoard('orders')
      await cluster.publish(FIRST, '/', 'orders')
      const statistics = async () => (await cluster.api('GET', 'queues/%2F/orders')) as object
      await expect.poll(statistics, { timeout: 30_000 }).toMatchObject({ message_stats: { deliver: 1 } })
      cluster.release()
      const publisher = await cluster.hold(FIRST, '/')
      const publish = () => publisher.publish('orders', 'x').then(() => publisher.publish('archive', 'x'))
      for (let count = 0; count < 300; count += 1) await publish()
      keepWriting(publish, 500)

      const { derivation } = await (await watch(cluster.target())).untilFiring('rabbitmq.consumers-lost')
      const issue = derivation.issues.find(({ code }) => code === 'rabbitmq.consumers-lost')
      expect(JSON.stringify(issue)).toMatch(/^(?!.*archive).*orders/)
    },
  )

  test('one address shows every queue as each node has it; a node hangs and comes back; the leader is killed', async () => {
    const cluster = await RabbitMq.start()
    onTestFinished(() => cluster.close())
    for (let count = 0; count < 20; count += 1)
      await cluster.api('POST', 'exchanges/%2F/amq.default/publish', {
        properties: {},
        routing_key: 'orders',
        payload: 'x',
        payload_encoding: 'string',
      })
    const { client, clusterId, untilSeen, untilFiring, untilWell, firedSince } = await watch(cluster.target(SECOND))
    // An election takes under a second, and on a busy machine longer than the usual 2 s of this rule.
    value(await client.call('health.setRule', { clusterId, code: 'no-leader', pendingForMs: 15_000 }))

    const rows = JSON.parse(
      await cluster.tool('rabbitmq-queues', FIRST, 'quorum_status', 'orders', '--formatter', 'json'),
    ) as Record<string, unknown>[]
    const own = rows
      .map((row) =>
        ['Node Name', 'Raft State', 'Term', IS_CURRENT ? 'Last Written' : 'Log Index', 'Commit Index'].map(
          (column) => row[column],
        ),
      )
      .sort()
    expect(own[0]?.[4]).toBeGreaterThan(20)
    await untilSeen(
      `the values ${JSON.stringify(own)}`,
      (seen) => JSON.stringify(NODES.map((node) => statusOf(seen, node))) === JSON.stringify(own),
    )
    const well = await untilWell()
    expect(well.derivation.groups.map(({ groupId }) => groupId).sort()).toEqual([
      ...(IS_CURRENT ? ['Khepri'] : []),
      'orders',
      'shop/payments',
    ])
    expect(well.sentence).toMatch(/2 queues/)
    expect(well.moment.observations.map(({ clientAddress }) => clientAddress).sort()).toEqual(
      NODES.map((node) => cluster.clientAddressOf(node)).sort(),
    )

    const pausedAtMs = Date.now()
    cluster.servers.pause(THIRD)
    await untilFiring('node-failed')
    const hung = await untilSeen(
      'only the hung node is silent',
      (seen) => silentIn(seen).join() === THIRD && seen.derivation.state === 'at-risk',
    )
    expect(hung.sentence).toMatch(/2 of 2 queues cannot lose another member/)
    cluster.servers.resume(THIRD)
    await untilWell()
    expect(await firedSince(pausedAtMs)).toEqual(['node-failed'])

    const killedAtMs = Date.now()
    await cluster.servers.kill(FIRST)
    await untilFiring('node-failed')
    const after = await untilSeen('a new leader in a later term', (seen) =>
      seen.derivation.groups.every(
        ({ kind, state, leader, fence }) =>
          state === 'at-risk' &&
          (kind === 'meta' ||
            ('value' in leader && leader.value !== FIRST && 'value' in fence && fence.value.value > 1n)),
      ),
    )
    expect(after.sentence).toMatch(/2 of 2 queues cannot lose another member/)
    expect(silentIn(after)).toEqual([FIRST])
    expect(await firedSince(killedAtMs)).toEqual(['node-failed'])
  })
})
