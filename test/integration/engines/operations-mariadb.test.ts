/** The switchover of MariaDB, under a writer. The nightly parts `operations` and `verbs` have the rest. */
import { expect, test } from 'vitest'
import { hasMariadb } from './support/mariadb'
import { GRANT_ALL, ledBy, mariadbStore, operatedMariadb, PRIVILEGED } from './support/mariadb-operated'
import { blockersOf, outputOf } from './support/operations'
import { underWriter, Writer } from './support/operations-writer'
import { expectPlansChangeNothing } from './support/planning'

test.skipIf(!hasMariadb())('a switchover of MariaDB loses nothing, also if the console is killed', async () => {
  const { mariadb, quorate, store, roles } = await operatedMariadb()
  await expectPlansChangeNothing(quorate, () => Promise.all([roles(), mariadb.sql(1, 'SHOW GLOBAL VARIABLES')]))
  const writer = await Writer.start(store)

  await quorate.perform('switchover', '--to', '3')
  await expect.poll(() => roles()).toEqual(ledBy(3))
  await writer.untilWriting()

  for (const [point, decision, primary] of [
    [{ phase: 'after', stepId: 'detach' }, 'undo', 3],
    [{ phase: 'sent', stepId: 'promote' }, 'continue', 1],
  ] as const) {
    const plan = await quorate.readyPlan('switchover', '--to', '1')
    await quorate.applyAndKill(plan, point)
    await quorate.recover(plan, decision)
    await expect.poll(() => roles()).toEqual(ledBy(primary))
    await writer.untilWriting()
  }
  expect(await writer.finish()).toMatchObject({ lost: 0 })

  await mariadb.sql(1, GRANT_ALL)
  await underWriter(mariadbStore(mariadb, PRIVILEGED), async () => {
    const refused = await quorate.plan('switchover', '--waive', 'exempt-accounts-unused')
    expect(refused.code).toBe(1)
    expect(blockersOf(refused.plan)).toContain('read-only-binds: not-met')
    expect(outputOf(refused)).toContain("'legacy'@'%' are connected")
  })
})
