import { test } from 'vitest'
import { hasMongodb, OPERATOR, ReplicaSet } from '#test/integration/engines/support/mongodb'
import { OperatedConsole } from '#test/integration/engines/support/operations'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { record } from './record'

test.skipIf(!hasMongodb())('MongoDB', async () => {
  const set = await ReplicaSet.start()
  const quorate = await OperatedConsole.start({ target: set.target(), operator: OPERATOR })
  const own = await underWriter(set.store(), () => quorate.perform('switchover'))
  const tool = await underWriter(set.store(), async () => set.ask(await set.primary(), { replSetStepDown: 60 }))
  record({ setup: 'MongoDB', quorate: own, tool: { name: 'rs.stepDown()', ...tool } })
})
