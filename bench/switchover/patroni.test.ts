import { test } from 'vitest'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { patroniInstalled } from '#test/integration/engines/support/patroni'
import { operatedPatroni } from '#test/integration/engines/support/patroni-operated'
import { record } from './record'

test.skipIf(!patroniInstalled())('Patroni', async () => {
  const { cluster, quorate, store, leader, second } = await operatedPatroni()
  const own = await underWriter(store, () => quorate.perform('switchover', '--to', second))
  const tool = await underWriter(store, async () => {
    const printed = await cluster.patronictl('switchover', '--candidate', leader, '--force')
    // It exits with 0 also if it has failed.
    if (!printed.includes('Successfully')) throw new Error(printed)
  })
  record({ setup: 'Patroni', quorate: own, tool: { name: 'patronictl switchover', ...tool } })
})
