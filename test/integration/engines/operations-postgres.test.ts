/** The switchover of PostgreSQL, under a writer. The nightly parts `operations` and `verbs` have the rest. */
import { expect, test } from 'vitest'
import { blockersOf } from './support/operations'
import { Writer } from './support/operations-writer'
import { operatedPostgres, postgresInstalled } from './support/postgres-operated'
import { expectPlansChangeNothing } from './support/planning'

test.skipIf(!postgresInstalled())(
  'a switchover of PostgreSQL loses nothing, also if the console is killed',
  async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres()
    const state = `select pg_is_in_recovery(), pg_conf_load_time(), (pg_control_checkpoint()).timeline_id,
      array(select name || setting from pg_file_settings), array(select slot_name from pg_replication_slots)`
    await expectPlansChangeNothing(quorate, () => Promise.all(db.names.map((name) => db.sql(name, state))), {
      slot: 'p2',
    })
    const writer = await Writer.start(store)

    await quorate.perform('switchover', '--to', 'p3', '--max-pause', '1m')
    expect(await findPrimary()).toBe('p3')
    await writer.untilWriting()

    expect(blockersOf((await quorate.plan('failover', '--accept-loss')).plan)).toEqual(
      expect.arrayContaining(['primary-down: not-met', 'primary-unheard: not-met']),
    )

    for (const [point, decision, primary] of [
      [{ phase: 'after', stepId: 'fence-primary' }, 'undo', 'p3'],
      [{ phase: 'sent', stepId: 'promote' }, 'continue', 'p1'],
    ] as const) {
      const plan = await quorate.readyPlan('switchover', '--to', 'p1', '--max-pause', '1m')
      await quorate.applyAndKill(plan, point)
      await quorate.recover(plan, decision)
      expect(await findPrimary()).toBe(primary)
      await writer.untilWriting()
    }

    expect(await writer.finish()).toMatchObject({ lost: 0 })
    await db.untilTrue(
      'p1',
      `count(*) = 2 from pg_stat_replication where state = 'streaming' and sync_state <> 'async'`,
    )
    expect(await db.sql('p3', 'select count(*) from pg_replication_slots')).toBe('0')
  },
)
