import { describe, test } from 'vitest'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { operatedPostgres, postgresInstalled } from '#test/integration/engines/support/postgres-operated'
import { record } from './record'

// PostgreSQL has no tool for a switchover.
describe.skipIf(!postgresInstalled())('PostgreSQL', () => {
  test.each([
    ['asynchronous', { isPlain: true }],
    ['synchronous, with slots', {}],
  ])('%s', async (name, layout) => {
    const { quorate, store } = await operatedPostgres(layout)
    record({ setup: `PostgreSQL, ${name}`, quorate: await underWriter(store, () => quorate.perform('switchover')) })
  })
})
