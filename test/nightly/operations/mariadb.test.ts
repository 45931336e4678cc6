/** Kills the console before and after every step of a MariaDB switchover. */
import { describe, expect, test } from 'vitest'
import { hasMariadb } from '../../integration/engines/support/mariadb'
import {
  GRANT_ALL,
  ledBy,
  mariadbStore,
  operatedMariadb,
  PRIVILEGED,
} from '../../integration/engines/support/mariadb-operated'
import { outputOf, type KillPoint } from '../../integration/engines/support/operations'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'

const REVERSIBLE = ['catch-up', 'read-only', 'lock', 'drain', 'detach']
const FINAL = ['promote', 'forget-source', 'disconnect', 'demote', 'repoint-3']
/** These may be found done at once. */
const WAITS = ['catch-up', 'drain', 'forget-source']

const pointsOf = (stepIds: readonly string[]): KillPoint[] =>
  stepIds.flatMap((stepId) =>
    (WAITS.includes(stepId) ? (['after'] as const) : (['before', 'after'] as const)).map((phase) => ({
      phase,
      stepId,
    })),
  )
const inFlight = (stepId: string): KillPoint => ({ phase: 'sent', stepId })

describe.skipIf(!hasMariadb())('MariaDB', () => {
  test.each([
    ['undo', 'before', [...pointsOf(REVERSIBLE), inFlight('read-only')]],
    ['continue', 'before', [...pointsOf(REVERSIBLE), inFlight('lock')]],
    ['continue', 'after', [...pointsOf(FINAL), inFlight('promote'), inFlight('demote')]],
  ] as const)(
    '%s finishes a run that was killed %s the point of no return',
    { timeout: 600_000 },
    async (decision, _when, points) => {
      const { quorate, store, roles } = await operatedMariadb()
      let primary = 1
      for (const point of points) {
        const [where, to] = [`${point.phase} ${point.stepId}`, 3 - primary]
        const { lost } = await underWriter(store, async () => {
          const plan = await quorate.readyPlan('switchover', '--to', String(to))
          expect(plan.steps.map(({ id }) => id)).toEqual([...REVERSIBLE, ...FINAL])
          await quorate.applyAndKill(plan, point)
          await quorate.recover(plan, decision)
        })
        if (decision === 'continue') primary = to
        expect({ lost, roles: await roles() }, where).toEqual({ lost: 0, roles: ledBy(primary) })
      }
    },
  )

  test('a privileged user who writes after the lock has lapsed loses nothing', async () => {
    const { mariadb, quorate, roles } = await operatedMariadb()
    await mariadb.sql(1, GRANT_ALL)
    const plan = await quorate.readyPlan('switchover', '--to', '2', '--waive', 'exempt-accounts-unused')
    await quorate.applyAndKill(plan, { phase: 'before', stepId: 'promote' })
    // Its clients connect while the primary looks writable, and keep their sessions.
    await mariadb.sql(1, 'SET GLOBAL read_only = 0')
    const writer = await Writer.start(mariadbStore(mariadb, PRIVILEGED))
    await mariadb.sql(1, 'SET GLOBAL read_only = 1')
    await writer.untilWriting()
    await quorate.recover(plan, 'continue')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    expect(await roles()).toEqual(ledBy(2))
  })

  test('undo makes no second primary, and a stray write keeps the old primary from following', async () => {
    const { mariadb, quorate, roles } = await operatedMariadb()
    const plan = await quorate.readyPlan('switchover', '--to', '2')
    await quorate.applyAndKill(plan, { phase: 'after', stepId: 'detach' })
    await mariadb.sql(2, 'SET GLOBAL read_only = 0')
    await quorate.restart()
    expect((await quorate.untilStopped(plan.id)).run).toMatchObject({ state: 'halted', recovery: 'watch' })
    expect(outputOf(await quorate.cli('operations', 'undo', plan.id))).toContain('there would be two primaries')
    expect(await mariadb.sql(1, 'SELECT @@read_only')).toBe('1')

    await mariadb.sql(2, 'SET GLOBAL read_only = 1')
    await quorate.cli('operations', 'undo', plan.id)
    await expect.poll(() => roles()).toEqual(ledBy(1))

    const next = await quorate.readyPlan('switchover', '--to', '2')
    await quorate.applyAndKill(next, { phase: 'after', stepId: 'promote' })
    await mariadb.sql(1, 'INSERT INTO shop.orders VALUES ()')
    await mariadb.catchUp(3, 1)
    await quorate.restart()
    const continued = await quorate.untilStopped(next.id)
    expect([continued.code, outputOf(continued)]).toEqual([6, expect.stringContaining('local writes')])
    // The other replica has the stray write too, so the new primary rejects its position.
    expect(await roles()).toEqual(['read-only semi-sync', 'writable semi-sync', 'read-only stopped'])
  })
})
