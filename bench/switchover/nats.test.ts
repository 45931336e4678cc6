import { test } from 'vitest'
import { hasNats, OPERATORS } from '#test/integration/engines/support/nats'
import { operatedNats, STREAM } from '#test/integration/engines/support/nats-operated'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { until } from '#test/integration/support/until'
import { record } from './record'

test.skipIf(!hasNats())('NATS', async () => {
  const { nats, quorate, store, leaderOf } = await operatedNats(OPERATORS.stream)
  const own = await underWriter(store, () => quorate.perform('switchover', '--group', STREAM))
  const tool = await underWriter(store, async () => {
    const before = await leaderOf()
    await nats.tryOnce(`$JS.API.STREAM.LEADER.STEPDOWN.${STREAM}`, '')
    await until('another leader', 30_000, async () => (await leaderOf()) !== before)
  })
  record({ setup: 'NATS, a stream', quorate: own, tool: { name: 'STREAM.LEADER.STEPDOWN', ...tool } })
})
