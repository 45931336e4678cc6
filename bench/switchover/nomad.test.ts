import { test } from 'vitest'
import { isInstalled } from '#test/integration/engines/support/hashicorp'
import { operated, setOperator } from '#test/integration/engines/support/hashicorp-stories'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { record } from './record'

test.skipIf(!isInstalled('nomad'))('Nomad', async () => {
  const { cluster, quorate } = await operated('nomad')
  await setOperator(quorate, cluster.tokens.operator)
  record({ setup: 'Nomad', quorate: await underWriter(cluster.store(), () => quorate.perform('switchover')) })
})
