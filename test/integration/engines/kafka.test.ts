import { expect, onTestFinished, test } from 'vitest'
import { hasKafka, Kafka, TOPIC } from './support/kafka'
import { watch } from './support/watched'

test.skipIf(!hasKafka())('follows a real Kafka through a write and a kill', async () => {
  const cluster = await Kafka.start({ roles: ['broker,controller'] })
  onTestFinished(() => cluster.close())
  const watched = await watch(cluster.target())
  await cluster.on(1, (client) => client.produce(TOPIC, 0, 'last'))
  const records = await cluster.on(1, (client) => client.readAll(TOPIC, 0))

  const { moment } = await watched.untilSeen(
    'the write',
    ({ derivation, moment: { observations } }) =>
      derivation.state === 'quorate' &&
      derivation.totals?.total === 2 &&
      observations.some(({ groups }) =>
        groups.some(
          ({ isr, log: { committed } }) =>
            isr?.minimum === 1 && 'value' in committed && committed.value === BigInt(records.length),
        ),
      ),
  )
  expect(moment.expected).toMatchObject([{ id: '1', name: 'broker-1', rack: 'rack-1' }])

  await cluster.breakOne()
  const after = await watched.untilSeen('the outage', ({ derivation }) => derivation.writes === 'refused')
  expect(after.moment.observations).toMatchObject([{ location: { rack: 'rack-1' } }])
})
