import { test } from 'vitest'
import { isInstalled } from '#test/integration/engines/support/hashicorp'
import { operated, setOperator } from '#test/integration/engines/support/hashicorp-stories'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { record } from './record'

test.skipIf(!isInstalled('vault'))('Vault', async () => {
  const { cluster, quorate } = await operated('vault')
  await setOperator(quorate, cluster.tokens.operator)
  record({ setup: 'Vault', quorate: await underWriter(cluster.store(), () => quorate.perform('switchover')) })
})
