/** The console is killed in a switchover of PostgreSQL, and things change before it is back. */
import { describe, expect, test } from 'vitest'
import { canRun, CLUSTER, deploy, PATIENCE_MS, postgres, type Site } from '../../bed'
import { FOLDERS } from '../../bed/engines/postgres'
import { pagesOf } from '../../bed/pages'
import type { KillPoint } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

async function killAt({ db, quorate }: Site, point: KillPoint): Promise<string> {
  const plan = await quorate.readyPlan('switchover', '--to', db.endpoint('n2'))
  const killed = new Promise((resolve) => quorate.atStep(point, () => quorate.host.kill('quorate').then(resolve)))
  await quorate.apply(plan)
  await killed
  return plan.id
}

function untilState({ quorate }: Site, id: string, state: string): Promise<boolean> {
  const read = async () => (await quorate.call('operations.get', { id })).run
  return until(state, PATIENCE_MS, async () => (await read())?.state === state)
}

describe.skipIf(!canRun(postgres))('a console that finds its own pause', () => {
  test('pages with the command while the cluster is read-only, and undoes the run once it may', async () => {
    await using site = await deploy(postgres, { hasRoute: false, hasPager: true })
    const { bed, quorate } = site
    const writer = await site.startWriter()
    const id = await killAt(site, { phase: 'after', stepId: 'fence-primary' })
    const config = await quorate.host.run('cat quorate.yaml')
    quorate.host.write('quorate.yaml', config.replace('"operate"', '"read-only"'))
    await quorate.start()
    await expect
      .poll(() => pagesOf(bed, 0))
      .toContainEqual(expect.objectContaining({ rule: 'operation-unfinished', severity: 'critical' }))
    expect(bed.switch.log('pager')).toContain(`quorate operations undo ${id}`)
    const { json } = await quorate.cli('incidents', CLUSTER)
    expect(json).toMatchObject({ incidents: [{ nextStep: { command: `quorate operations undo ${id}` } }] })

    await quorate.host.stop('quorate')
    quorate.host.write('quorate.yaml', config)
    await quorate.start()
    await untilState(site, id, 'rolled-back')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('promotes nobody if the old primary was put back by hand', async () => {
    await using site = await deploy(postgres, { hasRoute: false })
    const [{ bed, db, quorate }, writer] = [site, await site.startWriter()]
    const id = await killAt(site, { phase: 'before', stepId: 'promote' })
    await bed.host('n1').run(`rm ${FOLDERS.pgdata}/standby.signal`)
    await bed.host('n1').start(postgres.service)
    await writer.untilWriting()
    await quorate.start()
    await untilState(site, id, 'rolled-back')
    expect(await db.primary()).toBe('n1')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
