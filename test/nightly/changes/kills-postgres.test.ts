import { describe, expect, it } from 'vitest'
import { canRun, deploy, MEMBERS, postgres, type Site } from '../../bed'
import { during, runWithKills, stepIdsOf } from './kills'
import { apply, everywhere, LAYOUT, readyPlan, shown } from './settings'

const TIMEOUT_MS = 900_000
const SAVED = `select setting from pg_file_settings where name = 'max_connections' and sourcefile like '%auto.conf'`

async function deploySynchronous(): Promise<Site> {
  const site = await deploy(postgres, LAYOUT)
  await site.db.query('n1', `alter system set synchronous_standby_names = 'FIRST 1 (n2, n3)'`)
  await site.db.query('n1', 'select pg_reload_conf()')
  await site.db.until('n1', 'select sync_state from pg_stat_replication', /^sync$/m)
  return site
}

describe
  .runIf(canRun(postgres))
  .concurrent('set on PostgreSQL with a synchronous standby', { timeout: TIMEOUT_MS }, () => {
    it('is continued after a kill at each step of a standby’s turn, and of the primary’s', async () => {
      await using site = await deploySynchronous()
      const [writer, plan] = [await site.startWriter(), await readyPlan(site, 'max_connections=120')]
      const ids = stepIdsOf(plan)
      const firstTurn = ids.slice(0, ids.findIndex((id) => id.endsWith('.verify')) + 1)
      // The next console undoes a run that was killed between the primary's stop and the promotion.
      const lastTurn = ids
        .slice(ids.findLastIndex((id) => id.endsWith('.alter-system')))
        .filter((id) => !/\.(stop-primary|fence-primary|await-shutdown-checkpoint)$/.test(id))
      await runWithKills(site, writer, plan, { direction: 'continue', points: during(...firstTurn, ...lastTurn) })
      expect(await shown(site, 'max_connections')).toEqual(everywhere('120'))
      await site.db.until(await site.db.primary(), 'select sync_state from pg_stat_replication', /^sync$/m)
      expect(await writer.finish()).toMatchObject({ lost: 0 })
    })

    it('is undone after a kill at each step that changes a member before the promotion', async () => {
      await using site = await deploySynchronous()
      const [{ db }, writer] = [site, await site.startWriter()]
      async function undoAt(ending: string): Promise<void> {
        const plan = await readyPlan(site, 'max_connections=120')
        const stepId = stepIdsOf(plan).find((id) => id.endsWith(ending)) ?? ending
        await runWithKills(site, writer, plan, { direction: 'undo', points: during(stepId) })
        // A hand-over rewrites postgresql.auto.conf unchanged. Without pg_file_settings, that looks like an edit.
        for (const member of MEMBERS) await db.query(member, 'select pg_reload_conf()')
      }
      for (const ending of ['.alter-system', '1.stop', '1.start']) {
        await undoAt(ending)
        expect(await Promise.all(MEMBERS.map((each) => db.query(each, SAVED))), ending).toEqual(everywhere(''))
      }
      const handOver = [
        'create-slots',
        'set-synchronous-standbys',
        'stop-primary',
        'fence-primary',
        'await-shutdown-checkpoint',
      ]
      for (const id of handOver) {
        await undoAt(`.hand-over.${id}`)
        expect([await db.primary(), await db.query('n1', SAVED), await shown(site, 'max_connections')], id).toEqual([
          'n1',
          '',
          ['100', '120', '120'],
        ])
      }
      expect(await apply(site, await readyPlan(site, 'max_connections=120'))).toMatchObject({ state: 'done' })
      expect(await writer.finish()).toMatchObject({ lost: 0 })
    })
  })
