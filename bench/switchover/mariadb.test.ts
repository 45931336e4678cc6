import { test } from 'vitest'
import { hasMariadb } from '#test/integration/engines/support/mariadb'
import { operatedMariadb } from '#test/integration/engines/support/mariadb-operated'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { record } from './record'

// The server comes with no tool for a switchover.
test.skipIf(!hasMariadb())('MariaDB', async () => {
  const { quorate, store } = await operatedMariadb()
  record({ setup: 'MariaDB, semi-synchronous', quorate: await underWriter(store, () => quorate.perform('switchover')) })
})
