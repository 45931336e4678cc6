/** Consumer groups of both protocols, beside kafka-consumer-groups. */
import { API } from 'kafka-ts'
import { expect, onTestFinished, test } from 'vitest'
import { consumerGroupsOf } from '#core/observe'
import * as driver from '#console/engines/drivers/kafka'
import { KAFKA } from '#console/engines/drivers/kafka/description'
import { ObservedCluster } from '#console/engines/polling/observed-cluster'
import { hasKafka, Kafka } from '../../integration/engines/support/kafka'
import { java } from '../../recipes/kafka'
import { watch } from '../../integration/engines/support/watched'
import { value } from '../../integration/support/console'
import { until } from '../../integration/support/until'

const WAIT_MS = 60_000
const PROTOCOLS = ['classic', 'consumer']
const SETTINGS = [
  'offsets.topic.num.partitions=4',
  'offsets.topic.replication.factor=1',
  'group.initial.rebalance.delay.ms=0',
  'group.coordinator.rebalance.protocols=classic,consumer',
]

test.runIf(hasKafka())(
  'lag equals that of kafka-consumer-groups, and a stall raises an alert until it ends',
  { timeout: 300_000 },
  async () => {
    const kafka = await Kafka.start({ roles: ['broker,controller', 'broker'], settings: () => SETTINGS })
    onTestFinished(() => kafka.close())
    const engine = { ...KAFKA, driver: () => Promise.resolve(driver) }
    const observe = async () => {
      const cluster = new ObservedCluster({
        clusterId: 'c',
        engine,
        target: kafka.target(),
        tls: null,
        tunnels: null,
        withheld: null,
        nowMs: Date.now,
        timeoutMs: 5_000,
      })
      onTestFinished(() => cluster.close())
      await cluster.discover()
      return cluster
    }
    const rowsOf = (cluster: ObservedCluster) => consumerGroupsOf(cluster.moment(), { issues: [] }).rows
    const watching = await observe()
    expect(watching.moment().observations.map(({ consumerGroups }) => consumerGroups?.total)).toEqual([0, 0])
    expect(await kafka.on(1, (client) => client.partitions('__consumer_offsets'))).toEqual([])

    // With the two writes of the start, there are 17 records.
    for (let at = 0; at < 15; at += 1) expect(await kafka.produce('orders', at % 2)).toBe(true)
    for (const [at, groupId] of ['classic', 'consumer', 'left-over'].entries()) {
      const partitions = [0, 1].map((partitionIndex) => ({
        partitionIndex,
        committedOffset: BigInt(at + partitionIndex),
        committedLeaderEpoch: -1,
        committedMetadata: '',
      }))
      const request = {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        topics: [{ name: 'orders', topicId: '', partitions }],
      }
      const commit = (id: number) =>
        kafka.on(id, async (client) => {
          await client.send(API.FIND_COORDINATOR, 4, { keyType: 0, keys: [groupId] })
          return client.send(API.OFFSET_COMMIT, 8, request)
        })
      await until('a commit', WAIT_MS, () => Promise.any(kafka.brokers.map(commit)).catch(() => undefined))
    }
    const consume = (protocol: string, commits: boolean): void =>
      kafka.servers.start(protocol, [
        ...java('OFF'),
        'org.apache.kafka.tools.consumer.ConsoleConsumer',
        `--bootstrap-server=${kafka.endpointOf(1, 'APP')}`,
        '--topic=orders',
        `--group=${protocol}`,
        ...[`group.protocol=${protocol}`, `enable.auto.commit=${commits}`].flatMap((each) => [
          '--consumer-property',
          each,
        ]),
      ])
    for (const protocol of PROTOCOLS) consume(protocol, false)
    const { client, clusterId, see, untilSeen, untilFiring } = await watch(kafka.target())
    value(await client.call('health.setRule', { clusterId, code: 'kafka.consumer-stalled', limit: 15_000 }))
    const found = async () => {
      const alerts = value(await client.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 100 }))
      return alerts
        .filter(({ code, phase }) => code.includes('consumer-') && phase === 'firing')
        .map(({ code, sentence }) => `${code} ${sentence.parameters['subject']}`)
        .sort()
    }
    await expect
      .poll(found, { timeout: WAIT_MS, interval: 1_000 })
      .toEqual(['kafka.consumer-stalled classic', 'kafka.consumer-stalled consumer'])

    const output = await kafka.tool('consumer.group.ConsumerGroupCommand', 1, '--describe', '--all-groups')
    const theirs = Array.from(
      output.matchAll(/^(\S+) +orders +(\d+) +(\d+) +(\d+) +(\d+) +\S+ +(\S+) +(\S+)/gm),
      ([, group, index, committed, end, lag, host, client]) =>
        `${group} orders-${index} ${committed} ${end} ${lag} ${client} ${host}`,
    )
    const rows = rowsOf(await observe())
    const ours = rows.flatMap(({ name, partitions }) =>
      partitions.map(
        ({ id, committed, end, lag, consumer }) => `${name} ${id} ${committed} ${end} ${lag} ${consumer ?? '- -'}`,
      ),
    )
    expect(ours.sort(), output).toEqual(theirs.sort())
    expect(rows.map(({ protocol, state, members, lag }) => [protocol, state, members, lag])).toEqual([
      ['classic', 'Stable', 1, 16],
      ['consumer', 'Stable', 1, 14],
      ['classic', 'Empty', 0, 12],
    ])

    const coordinator = rows[0]?.coordinator.slice(-1) ?? ''
    kafka.servers.pause(coordinator)
    await untilSeen('a missing group', ({ moment }) => consumerGroupsOf(moment, { issues: [] }).rows.length < 3)
    await untilFiring('node-failed')
    expect.soft(await found()).toHaveLength(2)
    kafka.servers.resume(coordinator)

    for (const protocol of PROTOCOLS) {
      process.kill(kafka.servers.pidOf(protocol) ?? NaN, 'SIGTERM')
      await until('the consumer to leave', WAIT_MS, () => kafka.servers.pidOf(protocol) === null)
      consume(protocol, true)
    }
    const lags = async () => consumerGroupsOf((await see()).moment, { issues: [] }).rows.map(({ lag }) => lag)
    await expect.poll(lags, { timeout: WAIT_MS, interval: 1_000 }).toEqual([12, 0, 0])
    await expect.poll(found, { timeout: WAIT_MS }).toEqual([])
  },
)
